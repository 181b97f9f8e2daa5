"""Nodes with containerd, CRI-O and Docker work in one cluster, and a running node can change to another one."""

from __future__ import annotations

import ipaddress
import json
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from lab import paths, platform
from tests.cluster.api import Api
from tests.cluster.applications import DNS_DEPLOYMENT
from tests.cluster.dns import dns_ports
from tests.cluster.hosts import run_parallel
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, run_playbook
from tests.cluster.registry import run_registry
from tests.cluster.ssh import pipe_file
from tests.cluster.wait import wait_until_empty
from tests.cluster.workload import NAMESPACE, PODS, PORTS, Workload, image_name
from tests.manual.reader import Reader

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SCENARIO = Path(__file__).parents[1]
RUNTIMES = {"w1": "crio", "w2": "docker"}
SERVICES = ("containerd", "crio", "docker", "cri-dockerd")
CONTAINERD = {"containerd": True, "crio": False, "docker": False, "cri-dockerd": False}
EXPECTED = {
    "m1": ("containerd", CONTAINERD),
    "w1": ("cri-o", {**CONTAINERD, "containerd": False, "crio": True}),
    "w2": ("docker", {**CONTAINERD, "containerd": False, "docker": True, "cri-dockerd": True}),
}

# A runtime class, and a pod that uses it.
RUNTIME_CLASS = f"""\
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {{name: recorded}}
handler: recorded
---
apiVersion: v1
kind: Pod
metadata: {{name: class-NODE, namespace: {NAMESPACE}}}
spec:
  nodeName: NODE
  runtimeClassName: recorded
  terminationGracePeriodSeconds: 0
  containers: [{{name: pause, image: IMAGE, imagePullPolicy: Never, args: [pause]}}]
"""


# With cgroup v1, the first container of a pod ends up in the pod's slice of the hierarchy "devices", and not in its own scope.
# Docker then finds no process of it after a restart, as docs/runtime.md says. This moves it back. It does nothing with cgroup v2.
RETURN_TO_SCOPE = """\
for pid in $(pgrep --exact pause); do
    scope=$(sed --quiet 's/^[0-9]*:name=systemd://p' /proc/$pid/cgroup)
    [ -z "$scope" ] || echo $pid >/sys/fs/cgroup/devices$scope/cgroup.procs
done
"""
# kubelet asks the runtime for its containers once a second. Until it has replaced a lost one, the API shows the old state.
SECONDS_TO_NOTICE = 10


def services(host: Host) -> dict[str, bool]:
    return {name: host.service(name).is_running for name in SERVICES}


def runtime_of_nodes(api: Api) -> dict[str, str]:
    """The name of the container runtime that each node reports."""
    nodes = api.get("/api/v1/nodes")["items"]
    return {
        node["metadata"]["name"]: node["status"]["nodeInfo"]["containerRuntimeVersion"].partition(":")[0]
        for node in nodes
    }


@pytest.fixture(scope="module")
def settings(tmp_path_factory: pytest.TempPathFactory, find_program: Callable[..., Path]) -> Iterator[str]:
    """The argument of a playbook that changes the runtimes. A registry has the images for CRI-O meanwhile."""
    folder = tmp_path_factory.mktemp("registry")
    with run_registry(folder) as registry:
        for package in ("pause", "coredns", "agnhost"):
            # The cache can have several versions of CoreDNS.
            for archive in (paths.cache().artifacts / package).glob(f"*/{platform.architecture()}/{package}.tar"):
                registry.push(archive, image_name(archive).partition("/")[2])
        variables = {
            # The image that the nodes have. Otherwise w1 would ask upstream for the official digest before its drain.
            "addons_coredns_image": image_name(find_program("coredns", "coredns.tar")),
            "test_runtimes": RUNTIMES,
            "test_registries": registry.as_mirror_of("registry.k8s.io"),
            "test_classes": {"recorded": {"path": "/usr/local/bin/class.sh"}},
        }
        file = folder / "settings.json"
        file.write_text(json.dumps(variables), encoding="utf-8")
        yield f"--extra-vars=@{file}"


def change_runtimes(workload: Workload, *arguments: str, inventory: Path) -> Run:
    """Run site without the pods of the tests, because new runtimes do not have their image yet."""
    workload.remove()
    run = assert_ok(run_playbook("site", *arguments, inventory=inventory))
    workload.deploy()
    return run


@pytest.fixture(scope="module")
def changed(
    settings: str, inventory: Path, addresses: Mapping[str, str], workload: Workload, find_program: Callable[..., Path]
) -> Run:
    """The run that changed the runtimes of two nodes."""
    programs = {
        "/usr/local/bin/runc.sh": SCENARIO / "runc.sh",
        "/usr/local/bin/class.sh": SCENARIO / "class.sh",
        "/opt/class/runc": find_program("runc", "runc"),
    }
    for address in addresses.values():
        for path, file in programs.items():
            pipe_file(address, file=file, command=f"install -D -m 0755 /dev/stdin {path}")
    return change_runtimes(workload, settings, inventory=inventory)


def test_two_nodes_change_their_runtime(changed: Run, api: Api, hosts: Mapping[str, Host]) -> None:
    assert "before, its pods have moved" in changed.flat_output, "site drains a node only if its runtime changes"
    assert {name: services(host) for name, host in hosts.items()} == {
        name: running for name, (_reported, running) in EXPECTED.items()
    }
    assert runtime_of_nodes(api) == {name: reported for name, (reported, _running) in EXPECTED.items()}
    assert not hosts["w1"].file("/etc/systemd/system/containerd.service").exists


@pytest.mark.usefixtures("changed")
def test_next_run_changes_nothing(settings: str, inventory: Path) -> None:
    assert_unchanged(assert_ok(run_playbook("site", settings, inventory=inventory)))


@pytest.mark.usefixtures("changed")
def test_status_has_no_finding_for_any_runtime(settings: str, inventory: Path) -> None:
    assert_ok(run_playbook("status", settings, "--extra-vars=status_wait=120", inventory=inventory))
    findings = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))["findings"]
    assert [one["what"] for one in findings if any(node in one["what"] for node in RUNTIMES)] == []


@pytest.mark.usefixtures("changed")
def test_pods_of_all_runtimes_reach_each_other(workload: Workload) -> None:
    assert workload.connection_problems() == []


@pytest.mark.usefixtures("changed")
def test_coredns_binds_port_53_with_all_runtimes(api: Api, kubectl: Callable[..., str]) -> None:
    """It exits if it cannot. These pods have no labels, so they get no queries."""
    assert dns_ports(api) == {53}
    spec = api.get(DNS_DEPLOYMENT)["spec"]["template"]["spec"]
    pods = [
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": f"dns-{node}"}, "spec": {**spec, "nodeName": node}}
        for node in EXPECTED
    ]
    options, text = (
        ("--namespace=kube-system", "--filename=-"),
        json.dumps({"apiVersion": "v1", "kind": "List", "items": pods}),
    )
    try:
        kubectl("create", "--validate=false", *options, stdin=text)
        kubectl("wait", "--for=condition=Ready", "--timeout=100s", *options, stdin=text)
    finally:
        kubectl("delete", "--ignore-not-found", *options, stdin=text)


@pytest.mark.usefixtures("changed")
def test_pods_of_all_runtimes_have_ipv6(api: Api, workload: Workload) -> None:
    found = {pod["spec"]["nodeName"]: [one["ip"] for one in pod["status"]["podIPs"]] for pod in api.get(PODS)["items"]}
    for node in EXPECTED:
        assert [ipaddress.ip_address(one).version for one in found[node]] == [4, 6], node
        for pod in workload.pods():
            assert workload.dial(pod, to=found[node][1], port=PORTS["http"], protocol="http", tries=4), (
                f"{pod.node} to {node}"
            )


@pytest.mark.usefixtures("changed")
def test_kubectl_reads_logs_and_runs_commands(workload: Workload, kubectl: Callable[..., str]) -> None:
    for pod in workload.pods():
        assert "Started HTTP server" in kubectl("logs", f"--namespace={NAMESPACE}", pod.name), pod.node
        output = kubectl("exec", f"--namespace={NAMESPACE}", pod.name, "--", "/agnhost", "--help")
        assert "Usage:" in output, pod.node


@pytest.mark.usefixtures("changed")
def test_crictl_of_crio_lists_the_containers(reader: Reader, workload: Workload, hosts: Mapping[str, Host]) -> None:
    [pod] = [pod for pod in workload.pods() if pod.node == "w1"]
    assert pod.name in reader.follow_on(hosts["w1"], "crictl")


@pytest.mark.usefixtures("changed")
def test_pods_survive_a_restart_of_the_runtime(workload: Workload, hosts: Mapping[str, Host]) -> None:
    before = workload.pods()
    hosts["w2"].check_output(RETURN_TO_SCOPE)
    for name, units in {"m1": "containerd", "w1": "crio", "w2": "docker cri-dockerd"}.items():
        hosts[name].check_output(f"systemctl restart {units}")
    time.sleep(SECONDS_TO_NOTICE)
    workload.wait_until_ready(within=60)
    wait_until_empty("connections between all pods", workload.connection_problems, within=60)
    assert sorted(pod.started for pod in workload.pods()) == sorted(pod.started for pod in before)


@pytest.mark.usefixtures("changed")
@pytest.mark.parametrize("node", ["m1", "w1"], ids=["containerd", "crio"])
def test_pod_runs_with_its_runtime_class(
    node: str, workload: Workload, hosts: Mapping[str, Host], kubectl: Callable[..., str]
) -> None:
    workload.apply(RUNTIME_CLASS.replace("NODE", node))
    pod = (f"--namespace={NAMESPACE}", f"pod/class-{node}")
    kubectl("wait", *pod, "--for=condition=Ready", "--timeout=60s")
    container = (
        kubectl("get", *pod, "--output=jsonpath={.status.containerStatuses[0].containerID}").strip().partition("://")[2]
    )
    assert f"start {container}" in hosts[node].file("/run/class.log").content_string
    kubectl("delete", *pod)


@pytest.mark.usefixtures("changed")
def test_nodes_change_back(api: Api, hosts: Mapping[str, Host], inventory: Path, workload: Workload) -> None:
    change_runtimes(workload, inventory=inventory)
    assert run_parallel(lambda name: services(hosts[name]), hosts) == dict.fromkeys(hosts, CONTAINERD)
    assert set(runtime_of_nodes(api).values()) == {"containerd"}
    leftovers: dict[str, Any] = {
        name: host.run("pgrep --list-full 'conmon|dockerd|crio'").stdout for name, host in hosts.items() if name != "m1"
    }
    assert leftovers == dict.fromkeys(leftovers, "")
    assert workload.connection_problems() == []
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
