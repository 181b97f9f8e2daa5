"""The playbook status names the troubles of nodes, also if it finds several at once.

Some checks leave out a node that an earlier check has found broken, so troubles that would hide each other get different nodes.
"""

from __future__ import annotations

import contextlib
import json

import pytest

from tests.cluster.dns import dns_address
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.workload import is_ready

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def read_report(inventory):
    return json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))


def select_findings(report, check):
    return [finding for finding in report["findings"] if finding["check"] == check]


@contextlib.contextmanager
def changed(host, command, *, undo):
    run_command(host, command)
    try:
        yield
    finally:
        run_command(host, undo)


def filtering(host, rule, *hooks):
    chains = "".join(f"chain {hook} {{ type filter hook {hook} priority raw; {rule}; }}; " for hook in hooks)
    return changed(host, f"nft 'table ip trouble {{ {chains} }}'", undo="nft delete table ip trouble")


def mounted(host, directory, options):
    command = f"mkdir -p {directory} && mount -t tmpfs -o {options} test {directory}"
    return changed(host, command, undo=f"umount {directory}")


def stopped(host, unit):
    return changed(host, f"systemctl stop {unit}", undo=f"systemctl start {unit}")


@pytest.fixture
def image(hosts):
    return run_command(hosts["w1"], "grep ^sandbox /etc/containerd/config.toml").split('"')[1]


@pytest.fixture
def pod_on_m2(kubectl, image):
    """The playbook asks DNS from the network of a pod, if the node has one."""
    spec = {"nodeName": "m2", "containers": [{"name": "idle", "image": image}]}
    manifest = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "idle"}, "spec": spec}
    kubectl("create", "--namespace=kube-system", "--filename=-", stdin=json.dumps(manifest))
    try:
        kubectl("wait", "--namespace=kube-system", "--for=condition=Ready", "pod/idle", "--timeout=60s")
        yield
    finally:
        kubectl("delete", "--namespace=kube-system", "pod/idle", "--timeout=60s")


@pytest.fixture
def stuck_add_on(kubectl, image):
    """Its pod is never created, because a ConfigMap is missing."""
    labels = {"app": "stuck"}
    pod = {
        "containers": [{"name": "idle", "image": image, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}],
        "volumes": [{"name": "data", "configMap": {"name": "absent"}}],
    }
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "stuck"}, "spec": spec}
    kubectl("create", "--namespace=kube-system", "--filename=-", stdin=json.dumps(manifest))
    yield
    kubectl("delete", "--namespace=kube-system", "deployment/stuck", "--cascade=foreground", "--timeout=60s")


@pytest.mark.usefixtures("stuck_add_on", "pod_on_m2")
def test_firewalls_and_a_stuck_add_on_are_named(inventory, api, hosts, addresses):
    no_dns = f"ip daddr {dns_address(api)} drop"
    with (
        filtering(hosts["w1"], "iif != lo tcp dport 10250 reject with tcp reset", "input"),
        filtering(hosts["w2"], f"iif != lo ip saddr {addresses['m2']} tcp dport 10250 drop", "input"),
        # Queries of the host pass the hook output, and those of its pods the hook prerouting.
        filtering(hosts["m3"], no_dns, "output", "prerouting"),
        filtering(hosts["m2"], no_dns, "prerouting"),
    ):
        run = run_playbook("status", inventory=inventory)
    assert run.code == 2, run.last_lines
    report = read_report(inventory)

    kubelets = select_findings(report, "kubelets")
    assert sorted((one["state"], one["hosts"]) for one in kubelets) == [("broken", ["w1"]), ("broken", ["w2"])]
    causes = {one["hosts"][0]: one["what"] for one in kubelets}
    assert "on m1, m2, m3 does not reach" in causes["w1"]
    assert "connection refused" in causes["w1"]
    assert "on m2 does not reach kubelet there: TCP port 10250" in causes["w2"]

    of_dns = [(one["check"], one["state"], one["hosts"]) for one in report["findings"] if one["category"] == "dns"]
    assert sorted(of_dns) == [("dns_path", "broken", ["m3"]), ("dns_path", "warning", ["m2"])]
    assert 'configmap "absent" not found' in run.flat_output, run.last_lines
    assert {one["check"] for one in report["findings"] if one["state"] == "broken"} <= {
        "kubelets",
        "dns_path",
        "addons",
    }


def test_stopped_units_and_full_file_systems_are_named(reader, inventory, api, hosts):
    """kubelet does not watch these file systems."""
    run_command(hosts["w1"], "systemctl stop kubelet")
    try:
        with (
            stopped(hosts["m3"], "etcd"),
            stopped(hosts["w2"], "pod-firewall"),
            mounted(hosts["w2"], "/var/log/containers", "nr_inodes=1"),
            mounted(hosts["w2"], "/var/lib/cni", "ro"),
        ):
            run = reader.follow("troubleshoot", fails=True)
        assert reader.follow("status-script", fails=True).output == "false\n"
    finally:
        reader.follow("repair-node")
    assert hosts["w1"].service("kubelet").is_running
    assert is_ready(api.get("/api/v1/nodes/w1"))

    assert (run.code, "\nBROKEN  " in run.output) == (2, True), run.last_lines
    assert "kubelet is stopped on w1" in run.flat_output, run.last_lines
    assert "etcd is stopped on m3; no further member may fail" in run.output, run.last_lines
    report = read_report(inventory)
    assert report["categories"]["etcd"] == "broken"
    components = [(one["state"], one["category"], one["what"]) for one in select_findings(report, "components")]
    assert ("broken", "network", "pod-firewall is stopped on w2") in components

    shortages = select_findings(report, "node_shortages")
    assert [(one["state"], one["category"], one["hosts"]) for one in shortages] == [("broken", "nodes", ["w2"])] * 2
    assert sorted(one["what"].partition("written to ")[2] for one in shortages) == [
        "/var/lib/cni: Read-only file system",
        "/var/log/containers: No space left on device (no free inodes)",
    ]


def test_nothing_is_broken_once_the_troubles_have_ended(inventory):
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
