"""Runs the steps of the module connection_probe on nodes without pods, with faults on their switch and in their firewalls."""

from __future__ import annotations

import contextlib
import json
import sys

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules.connection_probe import ARGUMENT_SPEC
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections import _causes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections._answers import Failure
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections._paths import Path
from tests.cluster.wait import wait_until

from .harness import CNI, RESERVATIONS, ROOT, Node, Switch, programs
from .pod_firewall import run_source_check

KUBELET = 10250
LISTEN = f"""
import socket, sys
server = socket.create_server(("", {KUBELET}), family=socket.AF_INET6, dualstack_ipv6=True)
while True:
    server.accept()[0].close()
"""


class Network:
    """The node C(new) joins C(old). Both have a listener in place of kubelet."""

    def __init__(self, stack, folder, backend):
        self.switch = Switch(stack, folder)
        self.switch.configure(**backend)
        self.new, self.old = Node(self.switch, 11), Node(self.switch, 12)
        # The lab's version of the plugin flannel is from before IPv6.
        script = (ROOT / "molecule/runtimes/dual-bridge").read_text()
        (folder / "dual-bridge").write_text(script.replace("/opt/cni/bin", str(programs("cni_plugins"))))
        (folder / "dual-bridge").chmod(0o755)
        self.cni_directories = [str(folder), str(programs("flannel_cni")), str(programs("cni_plugins"))]
        plugin = {"type": "flannel", "delegate": {"type": "dual-bridge", "isDefaultGateway": True, "isGateway": True}}
        for node in (self.new, self.old):
            node.write("/run/flannel.conflist", json.dumps({**CNI, "plugins": [plugin]}))
            # As on real hosts, new IPv6 addresses do not answer at first.
            node.run("sysctl -qw net.ipv6.conf.default.accept_dad=1")
            node.start_flanneld()
            node.start([*node.enter, sys.executable, "-c", LISTEN])
            wait_until("kubelet listens", lambda node=node: take(node, "begin", ports=[KUBELET])["ports"], within=30)

    def try_pods(self, *, seconds=0):
        """Connect from a pod on the new node to the old one, and return what a run would say."""
        addresses = take(self.old, "begin")["pod_addresses"]
        assert len(addresses) == 2
        targets = [{"address": address, "port": KUBELET} for address in addresses]
        answer = take(self.new, "connect", pod_targets=targets, cni_directories=self.cni_directories, seconds=seconds)
        assert answer["pod_problem"] == ""
        failures = [
            Failure(Path("new", "old", address, KUBELET), attempt["outcome"], attempt)
            for address, attempt in zip(addresses, answer["pods"])
            if _causes.has_failed(attempt, is_new=True)
        ]
        return _causes.describe(failures, {"new": ["old"], "old": ["new"]})[0]


def take(node, step, **options):
    defaults = {name: option.get("default") for name, option in ARGUMENT_SPEC.items()}
    return node.call("connection_probe", {**defaults, "step": step, "address": node.address, **options})


@contextlib.contextmanager
def filtering(namespace, family, hook, rule):
    namespace.run(f"nft 'table {family} fault {{ chain one {{ type filter hook {hook} priority 0; {rule}; }}; }}'")
    try:
        yield
    finally:
        namespace.run(f"nft delete table {family} fault")


@pytest.fixture(scope="module")
def vxlan(tmp_path_factory):
    with contextlib.ExitStack() as stack:
        network = Network(stack, tmp_path_factory.mktemp("vxlan"), {})
        wait_until("the tunnels answer", lambda: len(take(network.old, "begin")["pod_addresses"]) == 2, within=30)
        assert network.try_pods(seconds=30) == []
        yield network


def test_check_leaves_no_pod_and_nothing_to_repair(vxlan):
    assert not any(name[0].isdigit() or ":" in name for name in vxlan.new.run(f"ls {RESERVATIONS}").split())
    assert "veth" not in vxlan.new.mtus()
    assert vxlan.new.call("repairs") + vxlan.new.call("losses") == []


def test_check_passes_the_source_check(vxlan):
    with run_source_check(vxlan.new), run_source_check(vxlan.old):
        assert vxlan.try_pods(seconds=30) == []
    assert vxlan.new.run("ls /var/lib/cni/results") == ""


def test_bridge_without_pods_answers(vxlan):
    addresses = take(vxlan.old, "begin", cni_directories=vxlan.cni_directories)["pod_addresses"]
    assert addresses == [str(vxlan.old.subnet(key)[1]) for key in ("SUBNET", "IPV6_SUBNET")]
    assert vxlan.try_pods(seconds=30) == []


BLOCKED = "UDP port 8472 (VXLAN of the {}pod network) is blocked between new, old, in one or both directions."
LOSES = "UDP port 8472 (VXLAN of the {}pod network) loses large packets from new to old."


@pytest.mark.parametrize(
    ("rule", "expected"),
    [
        ("udp dport 8472 drop", [BLOCKED.format(""), BLOCKED.format("IPv6 ")]),
        ("ip saddr 192.0.2.12 udp dport 8472 drop", [BLOCKED.format("")]),
        ("ip6 saddr 2001:db8::11 udp dport 8472 drop", [BLOCKED.format("IPv6 ")]),
        ("udp length > 1400 drop", [LOSES.format(""), LOSES.format("IPv6 ")]),
    ],
)
def test_fault_on_the_switch_is_named(vxlan, rule, expected):
    with filtering(vxlan.switch, "bridge", "forward", rule):
        assert vxlan.try_pods() == expected


@pytest.mark.parametrize("verdict", ["drop", "reject", "reject with tcp reset"])
def test_node_that_does_not_forward_is_named(vxlan, verdict):
    with filtering(vxlan.new, "ip", "forward", f"ip protocol tcp {verdict}"):
        assert vxlan.try_pods() == ["Packets of the pod network are not forwarded on new."]


def test_network_that_begins_to_work_when_the_host_tries_is_no_fault(vxlan):
    rules = f"""
    table ip late {{
        set tried {{ type ipv4_addr; flags dynamic; }}
        chain of_host {{ type filter hook output priority 0; tcp dport {KUBELET} add @tried {{ ip daddr }}; }}
        chain of_pod {{ type filter hook forward priority 0; tcp dport {{ 9, {KUBELET} }} ip daddr != @tried drop; }}
    }}
    """
    vxlan.new.run(f"nft '{rules}'")
    try:
        assert vxlan.try_pods() == []
        assert "elements" in vxlan.new.run("nft list set ip late tried")
    finally:
        vxlan.new.run("nft delete table ip late")


def test_policy_of_the_other_iptables_is_named(vxlan):
    if not vxlan.new.run("test -e /proc/net/ip_tables_names && command -v iptables-legacy", check=False):
        pytest.skip("the machine has no legacy iptables")
    vxlan.new.run("iptables-legacy --policy FORWARD DROP")
    try:
        [found] = vxlan.try_pods()
    finally:
        vxlan.new.run("iptables-legacy --policy FORWARD ACCEPT")
    assert "on new: the chain FORWARD of iptables-legacy has the policy DROP" in found


@pytest.mark.parametrize("rule", [f"tcp dport {KUBELET} drop", f"tcp dport {KUBELET} reject", "tcp dport 9 drop"])
def test_firewall_that_keeps_pods_from_a_port_of_the_node_is_no_fault(vxlan, rule):
    with filtering(vxlan.old, "inet", "input", rule):
        assert vxlan.try_pods(seconds=30) == []


@pytest.mark.parametrize(
    ("place", "rule", "outcome"),
    [
        ("switch", "tcp dport 2379 drop", "open"),
        ("switch", "tcp dport 2380 drop", "silent"),
        ("switch", "tcp dport 2380 ip length > 1400 drop", "loses_large"),
        ("host", "tcp dport 2380 reject", "refused"),
        ("host", "tcp dport 2380 reject with tcp reset", "refused"),
    ],
)
def test_temporary_listener_tells_what_happens_to_a_port(vxlan, place, rule, outcome):
    assert take(vxlan.old, "begin", ports=[2380], listen=[2380], seconds=300)["ports"] == [2380]
    fault = (vxlan.switch, "bridge", "forward") if place == "switch" else (vxlan.old, "inet", "input")
    with filtering(*fault, rule):
        assert take(vxlan.new, "connect", targets=[{"address": vxlan.old.address, "port": 2380}])["ports"] == [outcome]
    assert take(vxlan.old, "end", ports=[2380])["ports"] == [2380]
    assert take(vxlan.old, "end", ports=[2380])["ports"] == []


def test_hosts_with_different_mtus_are_no_fault(vxlan):
    vxlan.new.run("ip link set eth0 mtu 9000")
    try:
        targets = [{"address": vxlan.old.address, "port": KUBELET}]
        assert take(vxlan.new, "connect", targets=targets, seconds=30)["ports"] == ["open"]
    finally:
        vxlan.new.run("ip link set eth0 mtu 1500")


def test_without_a_tunnel(tmp_path):
    with contextlib.ExitStack() as stack:
        network = Network(stack, tmp_path, {"Type": "host-gw"})
        assert take(network.old, "begin")["pod_addresses"] == []
        take(network.old, "begin", cni_directories=network.cni_directories)
        assert network.try_pods(seconds=30) == []

        # As a cloud does, which checks source addresses.
        with filtering(network.switch, "bridge", "forward", "ip saddr 10.244.0.0/16 drop"):
            assert network.try_pods() == [
                "The traffic of the pod network is blocked between new, old, in one or both directions."
            ]
        # It would add the route again.
        network.new.flanneld.kill()
        network.new.run(f"ip route delete {network.old.subnet()}")
        assert network.try_pods() == ["Routes of the pod network are missing from new to old."]


def test_wireguard(tmp_path):
    with contextlib.ExitStack() as stack:
        if not Switch(stack, tmp_path).run("ip link add probe type wireguard && echo yes", check=False):
            pytest.skip("the kernel has no WireGuard")
        network = Network(stack, tmp_path, {"Type": "wireguard"})
        assert network.try_pods(seconds=30) == []
        with filtering(network.switch, "bridge", "forward", "udp dport 51820 drop"):
            [found] = network.try_pods()
        assert found.startswith("UDP port 51820 (WireGuard of the pod network) is blocked")
