"""A cluster with a single host, and optional settings of the collection."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from testinfra.host import Host

from tests.cluster.hosts import run_command, run_script
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until


def test_pods_without_toleration_run_on_the_only_node(
    kubectl: Callable[..., str], node_names: list[str], workload_image: str
) -> None:
    """The pod uses the scheduler profile that the inventory adds."""
    name = "quorate-test-plain"
    kubectl("delete", "pod", name, "--ignore-not-found", "--grace-period=0", "--force")
    scheduler = f"--overrides={json.dumps({'spec': {'schedulerName': 'second-scheduler'}})}"
    kubectl("run", name, f"--image={workload_image}", "--image-pull-policy=Never", scheduler, "--", "pause")

    def running_pod() -> dict[str, Any]:
        pod = json.loads(kubectl("get", "pod", name, "--output=json"))
        return dict(pod) if pod["status"]["phase"] == "Running" else {}

    try:
        assert [wait_until("a running pod", running_pod, within=60)["spec"]["nodeName"]] == node_names
    finally:
        kubectl("delete", "pod", name, "--grace-period=0", "--force")


def test_disabled_controller_does_not_run(hosts: Mapping[str, Host]) -> None:
    [host] = hosts.values()
    [manager] = [
        process for process in run_script(host, "processes") if process["program"] == "kube-controller-manager"
    ]
    assert "--controllers=*,-ttl-after-finished-controller" in manager["arguments"]


def test_etcd_log_is_in_its_own_folder(hosts: Mapping[str, Host]) -> None:
    [host] = hosts.values()
    assert run_command(host, "ls /var/lib/etcd-log/wal").split()
    assert not host.file("/var/lib/etcd/member/wal").exists


def test_host_metrics_are_served(hosts: Mapping[str, Host]) -> None:
    """The metrics of node_exporter itself, and those in a file of the textfile collector."""
    [host] = hosts.values()
    file = "/var/lib/quorate/metrics/test.prom"
    run_command(host, f"echo 'quorate_test 42' >{file} && chmod 0644 {file}")
    try:
        lines = run_command(
            host, "curl --silent --show-error --fail --max-time 30 http://127.0.0.1:9100/metrics"
        ).splitlines()
    finally:
        run_command(host, f"rm {file}")
    assert "quorate_test 42" in lines
    assert [line for line in lines if line.startswith("node_memory_MemTotal_bytes ")]


def test_custom_template_is_used(hosts: Mapping[str, Host]) -> None:
    [host] = hosts.values()
    assert run_command(host, "head -1 /etc/sysctl.d/99-zz-kubernetes.conf").startswith(
        "# Written by a custom template for "
    )


def test_containerd_is_rolled_back_if_kubelet_cannot_use_it(
    inventory: Path, kubectl: Callable[..., str], node_names: list[str]
) -> None:
    """With this setting containerd starts, but without the CRI plugin that kubelet needs."""
    settings = {"plugins": {"io.containerd.cri.v1.runtime": {"containerd": {"default_runtime_name": "absent"}}}}
    run = run_playbook(
        "site", f"--extra-vars={json.dumps({'container_runtime_config': settings})}", inventory=inventory
    )
    assert run.code != 0, run.output
    messages = ["containerd did not become ready", "it runs again", 'default_runtime_name = "absent"']
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    kubectl("wait", "--for=condition=Ready", f"node/{node_names[0]}", "--timeout=60s")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
