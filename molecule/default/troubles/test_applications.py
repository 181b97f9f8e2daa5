"""The playbook status names what keeps applications from running while all nodes are Ready, with commands that work."""

from __future__ import annotations

import contextlib
import json
import time

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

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


def test_troubles_of_applications_are_named(reader, inventory, hosts, api, kubectl, tmp_path, report):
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
            assert reader.type(one["command"]).output

    run, found = status(inventory, tmp_path, "--extra-vars=status_wait=120")
    assert_unchanged(assert_ok(run))
    assert [one for one in found["findings"] if one["category"] != "backups"] == []
    assert [one for one in found["unchecked"] if one["category"] != "backups"] == []
    assert (found["categories"]["admission"], found["categories"]["workloads"]) == ("healthy", "healthy")
