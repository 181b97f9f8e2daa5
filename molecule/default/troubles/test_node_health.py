"""Nodes that are Ready, and cannot do their job."""

from __future__ import annotations

import json
import shlex

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")


@pytest.fixture
def find_broken(inventory, tmp_path):
    def run_status():
        run = run_playbook("status", f"--extra-vars=status_directory={tmp_path}", inventory=inventory)
        findings = json.loads((tmp_path / "status.json").read_text())["findings"]
        broken = [finding for finding in findings if finding["state"] == "broken"]
        assert run.code == (2 if broken else 0), run.last_lines
        return broken

    return run_status


def test_kubelets_that_api_servers_do_not_reach_are_named(hosts, addresses, find_broken):
    rules = {"w1": "tcp dport 10250 reject with tcp reset", "w2": f"ip saddr {addresses['m2']} tcp dport 10250 drop"}
    try:
        for name, rule in rules.items():
            chain = f"chain input {{ type filter hook input priority raw; iif != lo {rule}; }};"
            run_command(hosts[name], f"nft 'table ip no_kubelet {{ {chain} }}'")
        found = {finding["hosts"][0]: finding["what"] for finding in find_broken()}
    finally:
        for name in rules:
            hosts[name].run("nft delete table ip no_kubelet")
    assert set(found) == {"w1", "w2"}
    assert "on m1, m2, m3 does not reach" in found["w1"]
    assert "connection refused" in found["w1"]
    assert "on m2 does not reach kubelet there: TCP port 10250" in found["w2"]


def test_full_file_systems_that_kubelet_does_not_watch_are_named(hosts, find_broken):
    mounts = {"w1": ("nr_inodes=1", "/var/log/containers"), "w2": ("ro", "/var/lib/cni")}
    try:
        for name, (options, directory) in mounts.items():
            run_command(hosts[name], f"mkdir -p {directory} && mount -t tmpfs -o {options} test {directory}")
        found = {finding["hosts"][0]: finding["what"] for finding in find_broken() if finding["category"] == "nodes"}
    finally:
        for name, (_options, directory) in mounts.items():
            hosts[name].run(f"umount {directory}")
    assert set(found) == {"w1", "w2"}
    assert found["w1"].endswith("/var/log/containers: No space left on device (no free inodes)")
    assert found["w2"].endswith("/var/lib/cni: Read-only file system")
    assert find_broken() == []


def test_add_on_whose_pod_is_never_created_fails_with_the_words_of_kubelet(inventory, hosts, kubectl):
    image = run_command(hosts["w1"], "grep ^sandbox /etc/containerd/config.toml").split('"')[1]
    labels = {"app": "stuck"}
    pod = {
        "containers": [{"name": "idle", "image": image, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}],
        "volumes": [{"name": "data", "configMap": {"name": "absent"}}],
    }
    spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": pod}}
    manifest = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "stuck"}, "spec": spec}
    kubectl("create", "--namespace=kube-system", "--filename=-", stdin=json.dumps(manifest))
    try:
        run = run_playbook("status", inventory=inventory)
    finally:
        kubectl("delete", "--namespace=kube-system", "deployment/stuck", "--cascade=foreground", "--timeout=60s")
    assert 'configmap "absent" not found' in run.flat_output, run.last_lines


def test_remove_names_the_finalizer_of_a_node_and_its_command_helps(reader, inventory, kubectl):
    kubectl("patch", "node", "w2", "--type=merge", '--patch={"metadata": {"finalizers": ["example.com/agent"]}}')
    run = reader.follow("remove-worker", fails=True)
    assert run.code == 2
    assert "nothing has removed the finalizers example.com/agent" in run.flat_output, run.last_lines
    command = run.flat_output.replace('\\"', '"').partition("remove them: kubectl ")[2].partition("}'")[0] + "}'"
    kubectl(*shlex.split(command))
    reader.follow("remove-worker")
    assert_ok(run_playbook("site", inventory=inventory))
