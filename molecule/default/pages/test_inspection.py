"""The commands with which the manual looks into a cluster."""

from __future__ import annotations

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import kill_playbook_when

pytestmark = pytest.mark.usefixtures("healthy_cluster")

OF_SMOKE_TEST = {"labelSelector": "quorate.io/smoke-test"}


def test_journal_has_the_log_of_a_component(reader, hosts):
    run_command(hosts["m2"], "systemctl restart kube-apiserver")
    assert "Serving securely on" in reader.follow_on(hosts["m2"], "component-log")


def test_etcdctl_lists_all_members(reader, hosts, addresses, group_hosts):
    output = reader.follow_on(hosts["m1"], "etcdctl")
    assert [name for name in group_hosts("etcd") if f"https://{addresses[name]}:2379" not in output] == []


def test_disk_usage_has_the_large_directories(reader, hosts):
    paths = [line.split()[-1] for line in reader.follow_on(hosts["w1"], "disk-usage").splitlines()]
    assert {"/var/lib/containerd", "/var/lib/kubelet"} <= {*paths}
    assert [path for path in paths if path.startswith("/opt/quorate/kubernetes/")]


def test_expiry_of_each_certificate_is_listed(reader, node_names):
    lines = reader.follow("list-expiry").output.splitlines()
    of_kubelet = [line for line in lines if line.endswith("/etc/kubernetes/kubelet/serving.crt")]
    assert [line.startswith("notAfter=") for line in of_kubelet] == [True] * len(node_names)


def test_leftovers_of_a_killed_smoke_test_are_deleted(reader, inventory, api):
    def list_leftovers():
        paths = ("/api/v1/namespaces", "/apis/scheduling.k8s.io/v1/priorityclasses")
        return [one for path in paths for one in api.get(path, query=OF_SMOKE_TEST)["items"]]

    def has_pods():
        return any(pod["spec"].get("priority", 0) < 0 for pod in api.get("/api/v1/pods")["items"])

    kill_playbook_when("smoke_test", inventory=inventory, condition=has_pods)
    assert list_leftovers()
    reader.follow("delete-smoke-test")
    assert list_leftovers() == []
