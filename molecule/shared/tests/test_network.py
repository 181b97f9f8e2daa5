"""Pods reach pods, Services and DNS names from every node, and clients outside the cluster reach pods."""

from __future__ import annotations

import ipaddress
import socket
import urllib.request
from collections.abc import Callable, Mapping
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, SERVICE_PORTS, Pod, Workload


def test_each_node_has_its_own_pod_network(
    workload: Workload,
    api: Api,
    hosts: Mapping[str, Host],
    node_names: list[str],
    variables: Mapping[str, Mapping[str, Any]],
) -> None:
    texts = run_parallel(lambda name: run_command(hosts[name], "cat /run/flannel/subnet.env"), node_names)
    leases = {name: dict(line.split("=", 1) for line in text.splitlines()) for name, text in texts.items()}
    networks = {name: ipaddress.IPv4Interface(lease["FLANNEL_SUBNET"]).network for name, lease in leases.items()}
    assert len(set(networks.values())) == len(node_names)
    assert {
        name for name, network in networks.items() if not network.subnet_of(ipaddress.IPv4Network("10.244.0.0/14"))
    } == set()
    pods = {pod.node: ipaddress.IPv4Address(pod.address) for pod in workload.pods()}
    assert {name for name in node_names if pods[name] not in networks[name]} == set()
    if all(variables[name].get("flannel_store", "kubernetes") == "kubernetes" for name in node_names):
        pod_cidrs = {node["metadata"]["name"]: node["spec"]["podCIDR"] for node in api.get("/api/v1/nodes")["items"]}
        assert pod_cidrs == {name: str(network) for name, network in networks.items()}


def test_all_pods_reach_each_other(workload: Workload) -> None:
    wait_until_empty("every pod reaches every pod by TCP and UDP", workload.connection_problems, within=30)


@pytest.mark.parametrize("protocol", ["http", "udp"])
@pytest.mark.parametrize("target", ["its address", "its name", "its short name"])
def test_services_are_reachable_from_every_node(workload: Workload, api: Api, protocol: str, target: str) -> None:
    address = api.get(f"/api/v1/namespaces/{NAMESPACE}/services/agnhost")["spec"]["clusterIP"]
    host = {"its address": address, "its name": f"agnhost.{NAMESPACE}.svc.cluster.local", "its short name": "agnhost"}[
        target
    ]
    pods = workload.pods()

    def responses_to(pod: Pod) -> list[str]:
        def responses() -> list[str]:
            return workload.dial(pod, to=host, port=SERVICE_PORTS[protocol], protocol=protocol, tries=6)

        return wait_until(f"responses in {pod.node}", responses, within=60)

    def responding_pods() -> set[str]:
        found = run_parallel(responses_to, pods)
        assert {pod.node: len(responses) for pod, responses in found.items()} == {pod.node: 6 for pod in pods}
        names = {name for responses in found.values() for name in responses}
        # The Service may use any pod. A kube-proxy may need some seconds to add all ready pods.
        return names if len(names) > 1 or len(pods) == 1 else set()

    assert wait_until("responses from more than one pod", responding_pods, within=60) <= {pod.name for pod in pods}


def test_pods_reach_the_api_by_its_dns_name(workload: Workload, kubectl: Callable[..., str]) -> None:
    words = ("/agnhost", "connect", "--timeout=10s", "kubernetes.default.svc.cluster.local:443")
    run_parallel(lambda pod: kubectl("exec", f"--namespace={NAMESPACE}", pod.name, "--", *words), workload.pods())


def hostname_by_udp(address: str) -> str:
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(5)
        client.sendto(b"hostname", (address, 30081))
        return client.recv(1024).decode()


def hostname_by_http(address: str) -> str:
    with urllib.request.urlopen(f"http://{address}:30080/hostname", timeout=10) as response:
        return str(response.read().decode())


@pytest.mark.parametrize(
    "get_hostname", [pytest.param(hostname_by_http, id="tcp"), pytest.param(hostname_by_udp, id="udp")]
)
def test_node_port_works_on_every_node(
    workload: Workload, addresses: Mapping[str, str], node_names: list[str], get_hostname: Callable[[str], str]
) -> None:
    names = {pod.name for pod in workload.pods()}
    found = run_parallel(
        lambda node: wait_until(f"a response from {node}", lambda: get_hostname(addresses[node]), within=60), node_names
    )
    assert {node: hostname in names for node, hostname in found.items()} == dict.fromkeys(node_names, True)


def test_kubectl_logs_works_on_every_node(workload: Workload, kubectl: Callable[..., str]) -> None:
    logs = run_parallel(lambda pod: kubectl("logs", f"--namespace={NAMESPACE}", pod.name), workload.pods())
    assert {pod.node for pod, text in logs.items() if "8080" not in text} == set()


def test_kubectl_exec_works_on_every_node(workload: Workload, kubectl: Callable[..., str]) -> None:
    def run(pod: Pod) -> str:
        return kubectl(
            "exec", f"--namespace={NAMESPACE}", pod.name, "--", "/agnhost", "entrypoint-tester", f"in-{pod.node}"
        )

    outputs = run_parallel(run, workload.pods())
    assert {pod.node for pod, text in outputs.items() if f"in-{pod.node}" not in text} == set()
