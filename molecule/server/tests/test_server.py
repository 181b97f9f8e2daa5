"""A master and a worker with their own kernels. The tests use features of these kernels, reboot a server, and cut the power of another."""

from __future__ import annotations

import datetime
import ipaddress
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import NAMESPACE, Workload

# Time limit for the recovery of a server whose processor QEMU emulates.
RECOVERY_TIMEOUT = 600.0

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


def assert_system_is_configured(server: Host) -> None:
    assert server.sysctl("net.bridge.bridge-nf-call-iptables") == 1
    assert server.sysctl("net.ipv4.ip_forward") == 1
    assert run_command(server, "swapon --show") == ""
    assert " swap " in server.file("/etc/fstab").content_string, "swap must be turned off without a change of fstab"
    assert run_command(server, "systemctl list-units --failed --plain --no-legend") == ""


def service_address(api: Api, name: str) -> str:
    return str(api.get(f"/api/v1/namespaces/{NAMESPACE}/services/{name}")["spec"]["clusterIP"])


def test_kernel_and_swap_are_configured(hosts: Mapping[str, Host]) -> None:
    for server in hosts.values():
        assert_system_is_configured(server)


def test_pods_reach_each_other_through_wireguard(workload: Workload, hosts: Mapping[str, Host]) -> None:
    wait_until_empty("the connections between all pods", workload.connection_problems, within=60)
    pod = next(pod for pod in workload.pods() if pod.node == "w1")
    assert " dev flannel-wg " in run_command(hosts["m1"], f"ip route get {pod.address}")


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


@pytest.mark.parametrize("node", [pytest.param("m1", id="nftables"), pytest.param("w1", id="ipvs")])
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


def reboot_by_playbook(name: str, server: Host, inventory: Path) -> None:
    run_command(server, "touch /run/reboot-required")
    # The scenario upgrade_failure tests the drain. Here it would move CoreDNS to the emulated master.
    run = assert_ok(run_playbook("reboot", "--extra-vars=upgrade_drain=false", inventory=inventory))
    assert f"1. {name}: reboot host (/run/reboot-required exists)" in run.flat_output


def cut_power(name: str, _server: Host, _inventory: Path) -> None:
    run_lab_command("kill", name)
    run_lab_command("start", name)


@pytest.mark.parametrize(("name", "interrupt"), [("w1", reboot_by_playbook), ("m1", cut_power)])
def test_server_recovers(
    workload: Workload,
    hosts: Mapping[str, Host],
    inventory: Path,
    name: str,
    interrupt: Callable[[str, Host, Path], None],
) -> None:
    server = hosts[name]
    boot_id = run_command(server, "cat /proc/sys/kernel/random/boot_id")
    since = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0)
    interrupt(name, server, inventory)
    assert run_command(server, "cat /proc/sys/kernel/random/boot_id") != boot_id
    wait_until_empty(
        "the connections of a restarted pod",
        lambda: workload.connection_problems(nodes=[name], since=since),
        within=RECOVERY_TIMEOUT,
        every=2,
    )
    assert_system_is_configured(server)
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
