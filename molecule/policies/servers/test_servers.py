"""Workers with their own kernels get their packages and settings, and Services work with IPVS and SCTP."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command
from tests.cluster.machines import NODE_PROGRAMS, assert_system_is_configured, list_node_programs
from tests.cluster.wait import wait_until
from tests.cluster.workload import NAMESPACE, Workload

# A pod that serves its host name by SCTP, and its Service.
SCTP = f"""\
apiVersion: v1
kind: Pod
metadata: {{name: sctp, namespace: {NAMESPACE}, labels: {{app: sctp}}}}
spec:
  nodeName: w1
  terminationGracePeriodSeconds: 0
  containers: [{{name: sctp, image: IMAGE, imagePullPolicy: Never, args: [netexec, --sctp-port=8082]}}]
---
apiVersion: v1
kind: Service
metadata: {{name: sctp, namespace: {NAMESPACE}}}
spec: {{selector: {{app: sctp}}, ports: [{{port: 82, targetPort: 8082, protocol: SCTP}}]}}
"""


def service_address(api: Api, name: str) -> str:
    return str(api.get(f"/api/v1/namespaces/{NAMESPACE}/services/{name}")["spec"]["clusterIP"])


@pytest.mark.parametrize("name", ["w1", "w2"])
def test_packages_kernel_and_swap_are_configured(hosts: Mapping[str, Host], name: str) -> None:
    assert list_node_programs(hosts[name]) == list(NODE_PROGRAMS)
    assert_system_is_configured(hosts[name])


def test_service_with_ipvs(workload: Workload, api: Api, hosts: Mapping[str, Host]) -> None:
    address, pods = service_address(api, "agnhost"), workload.pods()
    client = next(pod for pod in pods if pod.node == "w1")
    wait_until(
        "a response of each pod",
        lambda: set(workload.dial(client, to=address, port=80, protocol="http", tries=4)) == {pod.name for pod in pods},
        within=120,
        every=2,
    )
    assert f"TCP  {int(ipaddress.ip_address(address)):08X}:0050 rr" in run_command(hosts["w1"], "cat /proc/net/ip_vs")


@pytest.mark.parametrize("node", [pytest.param("w2", id="nftables"), pytest.param("w1", id="ipvs")])
def test_service_with_sctp(workload: Workload, api: Api, node: str) -> None:
    workload.apply(SCTP)
    address = service_address(api, "sctp")
    client = next(pod for pod in workload.pods() if pod.node == node)
    wait_until(
        "a response by SCTP",
        lambda: workload.dial(client, to=address, port=82, protocol="sctp") == ["sctp"],
        within=120,
        every=2,
    )
