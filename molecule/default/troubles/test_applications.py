"""The playbook status names what keeps applications from running while all nodes are Ready, with commands that work."""

from __future__ import annotations

import contextlib
import json
import shlex
import time

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ("m1", "m2", "m3")
NAME = "status-test"
WEBHOOK = {
    "name": "gate.example.com",
    "admissionReviewVersions": ["v1"],
    "sideEffects": "None",
    "clientConfig": {"service": {"namespace": "default", "name": NAME}},
    "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
}
SETTLE_SECONDS = 37
"""DNS may cache an answer for 30 s, and a Lease lasts 20 s."""


def status(inventory, folder, *options):
    run = run_playbook("status", f"--extra-vars=status_directory={folder}", *options, inventory=inventory)
    return run, json.loads((folder / "status.json").read_text(encoding="utf-8"))


@contextlib.contextmanager
def changed(host, command, *, undo):
    run_command(host, command)
    try:
        yield
    finally:
        run_command(host, undo)


def test_troubles_of_applications_are_named(inventory, hosts, api, kubectl, tmp_path, report):
    dns_node = api.get("/api/v1/namespaces/kube-system/pods", query={"labelSelector": "k8s-app=kube-dns"})["items"][0][
        "spec"
    ]["nodeName"]
    worker = "w1" if dns_node == "w2" else "w2"
    image = run_command(hosts[worker], """sed -n 's/^sandbox = "\\(.*\\)"/\\1/p' /etc/containerd/config.toml""").strip()
    plugin = "find /opt -type f -name host-local -exec chmod {} {{}} +"
    firewall = "for pid in $(pgrep -x coredns); do nsenter --target=$pid --net iptables --{} INPUT -p tcp --sport 443 -j DROP; done"
    with contextlib.ExitStack() as stack:
        stack.callback(
            kubectl, "delete", "pod,service,validatingwebhookconfiguration", NAME, "--ignore-not-found", "--wait=false"
        )
        stack.enter_context(changed(hosts[worker], plugin.format("a-x"), undo=plugin.format("a+x")))
        kubectl("run", NAME, f"--image={image}", f"--overrides={json.dumps({'spec': {'nodeName': worker}})}")
        stack.enter_context(changed(hosts[dns_node], firewall.format("insert"), undo=firewall.format("delete")))
        kubectl("create", "service", "clusterip", NAME, "--tcp=443")
        for name in MASTERS:
            signal = "systemctl kill --signal={} kube-scheduler"
            stack.enter_context(changed(hosts[name], signal.format("STOP"), undo=signal.format("CONT")))
        path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
        assert api.request(path, method="POST", body={"metadata": {"name": NAME}, "webhooks": [WEBHOOK]}).status == 201
        time.sleep(SETTLE_SECONDS)

        run, found = status(inventory, tmp_path)
        broken = {one["check"]: one for one in found["findings"] if one["state"] == "broken"}
        for one in broken.values():
            report(f"{one['what']} | {one['command']}")
        assert (run.code, sorted(broken)) == (2, ["dns", "leaders", "sandboxes", "webhooks"]), run.last_lines
        assert broken["webhooks"]["what"].endswith(
            f"the Service default/{NAME} has no ready endpoint. So no pod can be created"
        )
        assert broken["leaders"]["what"].startswith("kube-scheduler has no working leader")
        assert f"lags behind the API: for {NAME}.default.svc" in broken["dns"]["what"]
        assert (broken["sandboxes"]["hosts"], "host-local" in broken["sandboxes"]["what"]) == ([worker], True)
        for one in broken.values():
            program, *arguments = shlex.split(one["command"])
            assert kubectl(*arguments) if program == "kubectl" else run_command(hosts["m1"], shlex.join(arguments[1:]))

    run, found = status(inventory, tmp_path, "--extra-vars=status_wait=120")
    assert_unchanged(assert_ok(run))
    assert [one for one in found["findings"] if one["category"] != "backups"] == []
    assert [one for one in found["unchecked"] if one["category"] != "backups"] == []
    assert (found["categories"]["admission"], found["categories"]["workloads"]) == ("healthy", "healthy")


def test_node_under_pressure_is_named(inventory, api, kubectl, variables, tmp_path, report):
    """It is memory, because under DiskPressure kubelet would delete the images of other tests."""

    def is_tainted():
        return "node.kubernetes.io/memory-pressure" in json.dumps(api.get("/api/v1/nodes/w2")["spec"])

    config = variables["w2"]["workers_kubelet_config"]
    thresholds = {**config["evictionHard"], "memory.available": "99.99%"}
    # kubelet does not start if the threshold and the reserved memory together exceed the capacity.
    tight = {"workers_kubelet_config": {**config, "evictionHard": thresholds, "kubeReserved": {"memory": "0"}}}
    try:
        assert_ok(run_playbook("site", "--limit=w2", f"--extra-vars={json.dumps(tight)}", inventory=inventory))
        wait_until("the taint", is_tainted, within=60)
        run, found = status(inventory, tmp_path)
    finally:
        assert_ok(run_playbook("site", "--limit=w2", inventory=inventory))
        wait_until("the end of the taint", lambda: not is_tainted(), within=60)
    [finding] = [one for one in found["findings"] if one["category"] == "nodes"]
    report(finding["what"])
    assert (run.code, finding["state"], finding["hosts"]) == (2, "broken", ["w2"])
    assert finding["what"].startswith("w2 has MemoryPressure (KubeletHasInsufficientMemory")
    assert "MemoryPressure" in kubectl(*shlex.split(finding["command"])[1:])
