"""The rules of pod-firewall in a real kernel, with flanneld and both address families. The switch is the stranger."""

from __future__ import annotations

import contextlib
import json
import subprocess
import sys

import pytest

from tests.cluster import vxlan
from tests.cluster.wait import wait_until

from .harness import Node, two_nodes
from .pod_firewall import run_unit
from .test_isolation import IN_POD, LISTEN, connects

STRANGER = ("192.0.2.1", "2001:db8::1")
SECOND_ADDRESS = "192.0.2.112"
# Not the defaults, so that the rules have to follow the tunnel.
PORT, VNI = 4789, 7
NODE_PORT, HOST_PORT = 30001, 30002


def send(sender, how, *arguments, **options):
    sender.run(f"{how} {sys.executable} -IS -", stdin=vxlan.format_sender(*arguments, **options))


@contextlib.contextmanager
def receiving(node, port=vxlan.INNER_PORT):
    """Yields the set that has, at the end, the texts that the pod of a node has got."""
    script = vxlan.RECEIVE.replace(str(vxlan.INNER_PORT), str(port))
    server = node.start([*node.enter, *IN_POD.split(), sys.executable, "-c", script], stdout=subprocess.PIPE)
    assert server.stdout.readline() == "listening\n"
    texts = set()
    yield texts
    send(node, "", b"end", node.pods["web"][0], port)
    texts.update(server.stdout.read().splitlines())


def list_ways(switch, first, second):
    """Each way into the tunnel of the second node has a sender, how it sends, an address, a port and a source."""
    return {
        "stranger": (switch, "", second.address, PORT, ""),
        "stranger with IPv6": (switch, "", second.address_ipv6, PORT, ""),
        "stranger to a NodePort of another node": (switch, "", first.address, NODE_PORT, ""),
        "pod": (first, IN_POD, second.address, PORT, ""),
        "pod with IPv6": (first, IN_POD, second.address_ipv6, PORT, ""),
        "pod to a second address": (first, IN_POD, SECOND_ADDRESS, PORT, ""),
        "pod to the bridge": (first, IN_POD, str(second.subnet()[1]), PORT, ""),
        "pod to a NodePort": (first, IN_POD, second.address, NODE_PORT, ""),
        "pod to its own node": (second, IN_POD, second.address, PORT, ""),
        "pod with the address of a node": (second, IN_POD, second.address, PORT, first.address),
    }


def find_open_ways(switch, first, second, names=None):
    ways = list_ways(switch, first, second)
    with receiving(second) as texts:
        for name in names or ways:
            sender, how, address, port, source = ways[name]
            tunnel = f"flannel-v6.{VNI}" if ":" in address else f"flannel.{VNI}"
            [link] = json.loads(second.run(f"ip -json link show {tunnel}"))
            inner = {"source": str(first.subnet()[77]), "pod": second.pods["web"][0], "tunnel_mac": link["address"]}
            send(sender, how, vxlan.build_packet(name, vni=VNI, **inner), address, port, source=source)
    return texts


def reach_each_other(one, other):
    return all(one.reaches("web", address) for address in other.pods["web"])


def list_nodes(node):
    listings = [json.loads(node.run(f"nft --json list set inet pod-firewall nodes-{name}")) for name in ("ip", "ip6")]
    return {address for listing in listings for address in listing["nftables"][1]["set"].get("elem", ())}


def list_addresses(*nodes):
    return {address for node in nodes for address in (node.address, node.address_ipv6)}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with two_nodes(tmp_path_factory.mktemp("firewall"), Port=PORT, VNI=VNI) as (switch, first, second):
        switch.run(f"ip address add {STRANGER[1]}/64 dev switch nodad")
        second.run(f"ip address add {SECOND_ADDRESS}/24 dev eth0")
        for node in (first, second):
            node.run("for file in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$file; done")
            # What kube-proxy does for a Service whose endpoint is the port of the tunnel.
            translate = f"-p udp --dport {NODE_PORT} -m addrtype --dst-type LOCAL -j DNAT --to {second.address}:{PORT}"
            node.run(f"iptables -t nat -A PREROUTING {translate}")
        first.run(f"iptables -t nat -A POSTROUTING -m conntrack --ctstate DNAT -d {second.address} -j MASQUERADE")
        every_way = set(list_ways(switch, first, second))
        wait_until(
            "without the rules, each way is open", lambda: find_open_ways(switch, first, second) == every_way, within=30
        )
        yield switch, first, second


def test_only_nodes_send_into_the_tunnel(cluster):
    _switch, first, second = cluster
    with run_unit(first), run_unit(second):
        assert find_open_ways(*cluster) == set()
        assert reach_each_other(first, second)


def test_peer_networks_are_accepted_but_not_from_pods(cluster):
    _switch, first, second = cluster
    peers = ["192.0.2.0/24", "2001:db8::/64", "10.0.0.0/8"]
    with run_unit(first, peers=peers), run_unit(second, peers=peers):
        assert find_open_ways(*cluster) == {"stranger", "stranger with IPv6"}


def test_announced_address_is_open_only_for_nodes(cluster):
    switch, first, second = cluster
    announced = [second.address, SECOND_ADDRESS]
    [link] = json.loads(second.run(f"ip -json link show flannel.{VNI}"))
    inner = {"source": str(first.subnet()[77]), "pod": second.pods["web"][0], "tunnel_mac": link["address"]}
    senders = {"node": (first, ""), "pod": (first, IN_POD), "stranger": (switch, "")}
    with run_unit(first, announced=announced), run_unit(second, announced=announced), receiving(second) as texts:
        for name, (sender, how) in senders.items():
            send(sender, how, vxlan.build_packet(name, vni=VNI, **inner), SECOND_ADDRESS, PORT)
    assert texts == {"node"}


def test_pods_may_use_the_port_among_themselves(cluster):
    switch, first, second = cluster
    pod, pod_ipv6 = second.pods["web"]
    second.run(f"iptables -t nat -A PREROUTING -p udp --dport {HOST_PORT} -j DNAT --to {pod}:{PORT}")
    with run_unit(first, peers=["10.0.0.0/8"]), run_unit(second), receiving(second, PORT) as texts:
        send(first, IN_POD, b"IPv4", pod, PORT)
        send(first, IN_POD, b"IPv6", pod_ipv6, PORT)
        send(switch, "", b"hostPort", second.address, HOST_PORT)
    assert texts == {"IPv4", "IPv6", "hostPort"}


def test_sets_follow_the_peers_and_outlast_the_process(cluster):
    switch, first, second = cluster
    with run_unit(second) as process:
        new = Node(switch, 13)
        with run_unit(new):
            new.start_flanneld()
            new.add_pod("web")
            wait_until("the new node reaches the other", lambda: reach_each_other(new, second), within=30)
            assert list_nodes(new) == list_nodes(second) == list_addresses(first, second, new)
        new.flanneld.kill()
        switch.etcdctl("del", "--prefix", f"/coreos.com/network/subnets/{new.subnet()[0]}-")
        wait_until("the node is no peer", lambda: list_nodes(second) == list_addresses(first, second), within=30)
        process.kill()
        process.wait()
        assert reach_each_other(first, second)
        assert find_open_ways(*cluster, names=["stranger"]) == set()


PING = """
import select, socket, sys
client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
client.settimeout(10)
while not select.select([0], [], [], 0)[0]:
    client.sendto(b"x", (sys.argv[1], 7))
    client.recv(9)
"""
ECHO = """
import socket
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("", 7))
print(flush=True)
while True:
    server.sendto(*server.recvfrom(9))
"""


def test_no_datagram_is_lost_while_the_rules_start_and_follow_2000_peers(cluster):
    _switch, first, second = cluster
    server = second.start([*second.enter, *IN_POD.split(), sys.executable, "-c", ECHO], stdout=subprocess.PIPE)
    server.stdout.readline()
    command = [*first.enter, *IN_POD.split(), sys.executable, "-c", PING, second.pods["web"][0]]
    client = first.start(command, stdin=subprocess.PIPE)
    peers = {
        f"02:00:00:00:{number // 250:02x}:{number % 250:02x}": f"198.18.{number // 250}.{number % 250}"
        for number in range(2000)
    }

    def change_peers(verb):
        lines = [f"fdb {verb} {mac} dev flannel.{VNI} dst {address} self permanent\n" for mac, address in peers.items()]
        second.run("bridge -batch -", stdin="".join(lines))

    own = list_addresses(first, second)
    with run_unit(second) as process:
        change_peers("add")
        wait_until("all are peers", lambda: list_nodes(second) == own | set(peers.values()), within=60)
        process.kill()
        with run_unit(second):
            assert list_nodes(second) == own | set(peers.values())
            change_peers("del")
            wait_until("none is a peer", lambda: list_nodes(second) == own, within=60)
    client.stdin.close()
    assert client.wait() == 0
    server.kill()


def test_pods_reach_only_dns_of_the_metadata_service(cluster):
    """The switch stands in for the service."""
    switch, first, _second = cluster
    service = STRANGER[0]
    switch.start([*switch.enter, sys.executable, "-c", LISTEN, "53", "80"])
    wait_until("without the rules, a pod connects", lambda: connects(first, IN_POD, service, 80), within=30)
    with run_unit(first, metadata=[service]):
        assert not connects(first, IN_POD, service, 80)
        assert connects(first, IN_POD, service, 53)
        assert connects(first, "", service, 80)


def test_rules_return_after_a_firewall_has_flushed_or_replaced_them(cluster):
    _switch, first, second = cluster
    nodes = list_addresses(first, second)
    with run_unit(second):
        saved = second.run("nft list table inet pod-firewall").replace(first.address, STRANGER[0])
        for ruleset in ("", saved):
            second.run("nft --file -", stdin=f"flush ruleset\n{ruleset}")
            wait_until("the table is back", lambda: first.address in second.run("nft list ruleset"), within=30)
            assert list_nodes(second) == nodes
            assert find_open_ways(*cluster, names=["stranger"]) == set()
            assert reach_each_other(first, second)


def test_nodes_with_direct_routes_are_peers(tmp_path):
    with two_nodes(tmp_path, Port=PORT, VNI=VNI, DirectRouting=True) as (switch, first, second):
        wait_until("the pods have routes", lambda: reach_each_other(first, second), within=30)
        names = ["stranger", "pod", "pod to the bridge"]
        assert find_open_ways(switch, first, second, names) == set(names)
        with run_unit(first), run_unit(second):
            assert list_nodes(first) == list_addresses(first, second)
            assert find_open_ways(switch, first, second, names) == set()
            assert reach_each_other(first, second)
