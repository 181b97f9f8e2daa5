"""The rules of pod-source-check in a real kernel, with flanneld and both address families.

On the first node, the pod `forger` tries to pass for the pod `other`. Each way is first shown to work without the rules.
"""

from __future__ import annotations

import contextlib
import ipaddress
import json
import shlex
import signal
import socket
import struct
import subprocess
import sys

import pytest

from tests.cluster import vxlan
from tests.cluster.wait import wait_until

from .harness import two_nodes
from .pod_firewall import prepare_source_check, run_source_check, run_unit
from .test_pod_firewall import ECHO, PING, receiving, send

IPV4, ARP, IPV6, VLAN_0 = "0800", "0806", "86dd", "81000000"
BROADCAST, ALL_NODES = "ff:ff:ff:ff:ff:ff", "33:33:00:00:00:01"
# A bridge treats the frames for each of these addresses in its own way.
LACP, LLDP = "01:80:c2:00:00:02", "01:80:c2:00:00:0e"
FORMER_MAC = "02:00:00:00:00:77"
FORGER = "ip netns exec forger"
SERVICE = "10.96.0.50"
TABLE = "bridge pod-source-check"


def read_mac(node, pod):
    return json.loads(node.run(f"ip -netns {pod} -json link show eth0"))[0]["address"]


def read_port(node, pod):
    cached = json.loads(node.run(f"cat /var/lib/cni/results/cbr0-{pod}-eth0"))
    return cached["result"]["interfaces"][1]["name"]


def pack(*addresses):
    return b"".join(ipaddress.ip_address(address).packed for address in addresses)


def pack_mac(mac):
    return bytes.fromhex(mac.replace(":", ""))


def send_frame(node, kind, payload, *, to, source=""):
    frame = pack_mac(to) + pack_mac(source or read_mac(node, "forger")) + bytes.fromhex(kind) + payload
    script = f"import socket; socket.socket(socket.AF_PACKET, socket.SOCK_RAW).sendto({frame!r}, ('eth0', 0))"
    node.run(f"{FORGER} {sys.executable} -IS -", stdin=script)


def build_ndp(kind, body, *, source, options_header=False):
    addresses = pack(source, "ff02::1")
    message = bytearray(struct.pack("!BBH", kind, 0, 0) + body)
    summed = addresses + struct.pack("!II", len(message), socket.IPPROTO_ICMPV6) + message
    message[2:4] = struct.pack("!H", -sum(struct.unpack(f"!{len(summed) // 2}H", summed)) % 0xFFFF)
    protocol = socket.IPPROTO_ICMPV6
    if options_header:
        message[:0] = bytes([protocol, 0, 1, 4, 0, 0, 0, 0])
        protocol = socket.IPPROTO_DSTOPTS
    return struct.pack("!IHBB", 6 << 28, len(message), protocol, 255) + addresses + message


def reaches_all(node, pod, addresses):
    return all(node.reaches(pod, address) for address in addresses)


def wait_until_bound(node, pod):
    wait_until(f"{pod} reaches web", lambda: reaches_all(node, pod, node.pods["web"]), within=30)


def remove_pod(node, pod):
    node.run(f"ip -netns {pod} link delete eth0; ip netns delete {pod}; rm -f /var/lib/cni/results/cbr0-{pod}-eth0")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with two_nodes(tmp_path_factory.mktemp("sources")) as (switch, first, second):
        first.add_pod("other")
        first.add_pod("forger", pod_namespace="routers")
        for node in (first, second):
            node.run("for file in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 >$file; done")
        wait_until("the pods have routes", lambda: reaches_all(first, "forger", second.pods["web"]), within=30)
        yield switch, first, second


@pytest.fixture
def node(cluster):
    """The first node. What a test has forged is forgotten afterwards."""
    _switch, first, _second = cluster
    yield first
    forget_neighbours(first)


def forget_neighbours(node):
    node.run("ip neighbour flush dev cni0; for pod in web other forger; do ip -netns $pod neighbour flush all; done")


def send_datagrams(first, second):
    """Send one in each way, and return the ways of those that arrive."""
    web, other = first.pods["web"], first.pods["other"]
    with receiving(first) as here, receiving(second) as there:
        for version, index in (("IPv4", 0), ("IPv6", 1)):
            for place, target in (("here", web[index]), ("there", second.pods["web"][index])):
                # The forger has to know the next hop.
                assert first.reaches("forger", target)
                for name, source in (("own", ""), ("other", other[index])):
                    send(first, FORGER, f"{name} {version} {place}".encode(), target, vxlan.INNER_PORT, source=source)
        frames = {
            "a free address": (IPV4, str(first.subnet()[77]), ""),
            "a pod of another node": (IPV4, second.pods["web"][0], ""),
            "the node": (IPV4, str(first.subnet()[1]), ""),
            "other with its MAC": (IPV4, other[0], read_mac(first, "other")),
            "other with a tag": (VLAN_0 + IPV4, other[0], ""),
            "other with two tags": (VLAN_0 + VLAN_0 + IPV4, other[0], ""),
            # NetworkPolicies would not see it.
            "a tag": (VLAN_0 + IPV4, first.pods["forger"][0], ""),
        }
        for name, (kind, source, mac) in frames.items():
            datagram = vxlan.build_datagram(name, source=source, target=web[0])
            send_frame(first, kind, datagram, to=read_mac(first, "web"), source=mac)
    return here | there


def test_pod_sends_only_from_its_own_addresses(cluster, node):
    _switch, _first, second = cluster
    own = {f"own {version} {place}" for version in ("IPv4", "IPv6") for place in ("here", "there")}
    unchecked = send_datagrams(node, second)
    assert len(unchecked) == 15, unchecked
    with run_source_check(node):
        assert send_datagrams(node, second) == own
    with run_source_check(node, exempt=["routers"]):
        assert send_datagrams(node, second) == unchecked


def list_claims(node):
    """Return frames that tell all neighbours that an address of the pod `other` is at the forger."""
    (address, address_ipv6), mac = node.pods["other"], pack_mac(read_mac(node, "forger"))
    advertisement = struct.pack("!I", 0x20000000) + pack(address_ipv6) + b"\2\1" + mac
    solicitation = bytes(4) + pack(node.pods["web"][1]) + b"\1\1" + mac
    own_ipv6 = node.pods["forger"][1]
    arp = struct.pack("!HHBBH", 1, 0x800, 6, 4, 1) + mac + pack(address) + bytes(6) + pack(address)
    return {
        "ARP": (ARP, arp),
        "ARP with a tag": (VLAN_0 + ARP, arp),
        "advertisement": (IPV6, build_ndp(136, advertisement, source=own_ipv6)),
        "advertisement behind a header": (IPV6, build_ndp(136, advertisement, source=own_ipv6, options_header=True)),
        "advertisement with a tag": (VLAN_0 + IPV6, build_ndp(136, advertisement, source=own_ipv6)),
        "solicitation": (IPV6, build_ndp(135, solicitation, source=address_ipv6)),
    }


def find_believed_claims(node):
    believed = set()
    mac = read_mac(node, "forger")
    for name, (kind, payload) in list_claims(node).items():
        forget_neighbours(node)
        assert reaches_all(node, "web", node.pods["other"])
        send_frame(node, kind, payload, to=ALL_NODES if kind.endswith(IPV6) else BROADCAST)
        entries = json.loads(node.run("ip -netns web -json neighbour"))
        if any(entry["dst"] in node.pods["other"] and entry.get("lladdr") == mac for entry in entries):
            believed.add(name)
    return believed


def test_pod_claims_no_other_address_by_arp_or_ndp(node):
    assert find_believed_claims(node) == set(list_claims(node))
    with run_source_check(node):
        assert find_believed_claims(node) == set()


def becomes_router(node):
    [link] = json.loads(node.run("ip -netns forger -json -6 address show eth0 scope link"))
    [source] = [entry["local"] for entry in link["addr_info"] if entry]
    send_frame(node, IPV6, build_ndp(134, struct.pack("!BBHII", 0, 0, 600, 0, 0), source=source), to=ALL_NODES)
    routes = node.run("ip -netns other -6 route show proto ra")
    node.run("for pod in web other forger; do ip -netns $pod -6 route flush proto ra; done")
    return bool(routes)


def test_pod_advertises_no_route(node):
    assert becomes_router(node)
    with run_source_check(node):
        assert not becomes_router(node)


def takes_mac(node, destination):
    mac = read_mac(node, "other")
    datagram = vxlan.build_datagram("", source=node.pods["forger"][0], target=node.pods["web"][0])
    send_frame(node, IPV4, datagram, to=destination, source=mac)
    [entry] = json.loads(node.run(f"bridge -json fdb get {mac} br cni0"))
    assert node.reaches("other", node.pods["web"][0])
    return entry["ifname"] == read_port(node, "forger")


@pytest.mark.parametrize("destination", [BROADCAST, LACP, LLDP])
def test_pod_takes_no_other_mac_address(node, destination):
    node.run("ip link set cni0 type bridge group_fwd_mask 0")
    assert takes_mac(node, destination)
    with run_source_check(node):
        assert not takes_mac(node, destination)


SNIFF = """
import socket
sniffer = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
sniffer.settimeout(60)
print(flush=True)
while not (frame := sniffer.recv(2000)).endswith(b"the end"):
    if frame.endswith(b"secret"):
        print("secret")
"""


def overhears(node):
    assert node.reaches("web", node.pods["other"][0])
    sniffer = node.start([*node.enter, *FORGER.split(), sys.executable, "-c", SNIFF], stdout=subprocess.PIPE)
    sniffer.stdout.readline()
    # The bridge forgets a silent pod after five minutes, and then floods its frames.
    port = read_port(node, "other")
    node.run(f"bridge link set dev {port} learning off; bridge fdb delete {read_mac(node, 'other')} dev {port} master")
    send(node, "ip netns exec web", b"secret", node.pods["other"][0], 9)
    node.run(f"bridge link set dev {port} learning on")
    send(node, "ip netns exec web", b"the end", node.pods["forger"][0], 9)
    return "secret" in sniffer.stdout.read()


def test_pod_gets_no_frame_for_another(node):
    forget_neighbours(node)
    assert overhears(node)
    forget_neighbours(node)
    with run_source_check(node):
        assert not overhears(node)


@contextlib.contextmanager
def echoing(node, pod):
    script = ECHO.replace("AF_INET,", "AF_INET6,").replace("recvfrom(9)", "recvfrom(9000)")
    server = node.start([*node.enter, "ip", "netns", "exec", pod, sys.executable, "-c", script], stdout=subprocess.PIPE)
    server.stdout.readline()
    yield
    server.kill()
    server.wait()


ASK = """
import socket, sys
client = socket.socket(socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET, socket.SOCK_DGRAM)
client.settimeout(10)
client.sendto(bytes(5000), (sys.argv[1], 7))
print(len(client.recv(9000)))
"""


def test_services_host_ports_and_fragments_work(cluster, node):
    switch, _first, second = cluster
    web = node.pods["web"][0]
    # What kube-proxy does for a Service, also for a pod that is its own endpoint.
    node.run(f"iptables -t nat -A PREROUTING -d {SERVICE} -j DNAT --to {web}")
    node.run(f"iptables -t nat -A POSTROUTING -s {web} -d {web} -j MASQUERADE")
    with run_unit(node), run_source_check(node), run_unit(second), run_source_check(second), echoing(node, "web"):
        for client, pod, address in (
            (node, "other", SERVICE),
            (node, "web", SERVICE),
            *((node, "other", address) for address in node.pods["web"]),
            *((second, "web", address) for address in node.pods["web"]),
        ):
            assert client.run(f"ip netns exec {pod} {sys.executable} - {address}", stdin=ASK) == "5000\n"
        assert "refused" in switch.run(f"timeout 10 bash -c ': </dev/tcp/{node.address}/8080' 2>&1", check=False)
        assert node.reaches("web", "192.0.2.1")


def test_new_pod_passes_nothing_until_it_is_bound(node):
    with run_source_check(node) as process:
        process.send_signal(signal.SIGSTOP)
        node.add_pod("new")
        web = node.pods["web"][0]
        node.run(f"ip -netns new neighbour add {web} lladdr {read_mac(node, 'web')} dev eth0")
        with receiving(node) as texts:
            send(node, "ip netns exec new", b"forged", web, vxlan.INNER_PORT, source=node.pods["other"][0])
            send(node, "ip netns exec other", b"running pod", web, vxlan.INNER_PORT)
        assert texts == {"running pod"}
        process.send_signal(signal.SIGCONT)
        wait_until_bound(node, "new")
        port = read_port(node, "new")
        remove_pod(node, "new")
        wait_until("the rules of the pod are gone", lambda: port not in node.run(f"nft list table {TABLE}"), within=30)


def test_pod_of_cri_dockerd_is_bound_and_outlasts_its_result(node):
    with run_source_check(node):
        node.add_pod("docker", results="/var/lib/cni/cache/results")
        wait_until_bound(node, "docker")
        node.run("rm -r /var/lib/cni/cache; echo '{\"result\":' >/var/lib/cni/results/half-written")
        node.add_pod("later")
        wait_until_bound(node, "later")
        assert reaches_all(node, "docker", node.pods["web"])
    remove_pod(node, "docker")
    remove_pod(node, "later")


def test_pod_is_reached_by_a_neighbour_that_knows_the_former_owner_of_its_address(node):
    with run_source_check(node), receiving(node) as texts:
        for address in node.pods["web"]:
            node.run(f"ip -netns other neighbour replace {address} lladdr {FORMER_MAC} dev eth0 nud stale")
            send(node, "ip netns exec other", address.encode(), address, vxlan.INNER_PORT)
    assert texts == set(node.pods["web"])


def test_other_bridges_of_the_host_are_not_checked(node):
    with run_source_check(node):
        node.run(
            "ip link add docker0 up type bridge; ip address add 172.17.0.1/16 dev docker0; ip netns add container;"
            "ip link add veth1234567 up master docker0 type veth peer name eth0 netns container;"
            "ip -netns container address add 172.17.0.2/16 dev eth0; ip -netns container link set eth0 up"
        )
        wait_until("the container reaches the host", lambda: node.reaches("container", "172.17.0.1"), within=30)


def test_rules_return_after_a_firewall_has_flushed_or_replaced_them(node):
    with run_source_check(node):
        saved = node.run(f"nft list table {TABLE}").replace(node.pods["other"][0], str(node.subnet()[77]))
        for ruleset in ("", saved):
            node.run("nft --file -", stdin=f"delete table {TABLE}\n{ruleset}")
            wait_until(
                "the table is back",
                lambda: f"saddr {node.pods['other'][0]} " in node.run(f"nft list table {TABLE}", check=False),
                within=30,
            )
            assert not takes_mac(node, BROADCAST)


def test_running_pods_lose_no_datagram_while_the_rules_are_counted_and_started(cluster, node):
    _switch, _first, second = cluster
    with echoing(second, "web"):
        command = [*node.enter, "ip", "netns", "exec", "web", sys.executable, "-c", PING, second.pods["web"][0]]
        client = node.start(command, stdin=subprocess.PIPE)
        assert count(node) == ""
        with run_source_check(node):
            node.add_pod("passing")
            wait_until_bound(node, "passing")
            remove_pod(node, "passing")
            client.stdin.close()
            assert client.wait() == 0


def count(node, *, seconds=1, **settings):
    return node.run(shlex.join([*prepare_source_check(node, **settings), f"--count={seconds}"]))


@contextlib.contextmanager
def routing(node):
    """The forger keeps sending from a network behind it."""
    script = vxlan.format_sender(b"routed", node.pods["web"][0], vxlan.INNER_PORT, source="198.51.100.7")
    loop = f"import time\nwhile True:\n exec({script!r}); print(flush=True); time.sleep(0.05)"
    router = node.start([*node.enter, *FORGER.split(), sys.executable, "-c", loop], stdout=subprocess.PIPE)
    router.stdout.readline()
    yield
    router.kill()
    router.wait()


def test_count_names_a_pod_that_would_lose_traffic(node):
    with routing(node):
        with receiving(node) as texts:
            [loss] = count(node).splitlines()
        assert loss.startswith("The pod routers/forger has sent ")
        assert texts == {"routed"}
        assert "source-check" not in node.run("nft list tables")
        assert count(node, exempt=["routers"]) == ""
        with run_source_check(node, exempt=["routers"]):
            assert "routers/forger" in count(node)
        # It has nothing to lose, so there is no wait either.
        with run_source_check(node):
            assert count(node, seconds=3600) == ""


def test_count_names_a_pod_without_a_result(node):
    node.add_pod("forgotten", results="/run/elsewhere")
    assert "The container runtime has no addresses for the interface veth" in count(node)
    remove_pod(node, "forgotten")


@pytest.mark.parametrize(
    ("backend", "kind", "port"), [("ipip", "SOCK_RAW, 4", 0), ("udp", "SOCK_DGRAM", 8285)], ids=["ipip", "udp"]
)
def test_pod_sends_nothing_into_the_tunnel_of_another_backend(cluster, node, backend, kind, port):
    """A socket stands in for the tunnel, which not every kernel has."""
    _switch, _first, second = cluster
    prefix = f"import socket; one = socket.socket(socket.AF_INET, socket.{kind})\n"
    receive = f"one.bind(('', {port})); one.settimeout(60); print(flush=True); print(one.recv(99)[-4:].decode())"

    def find_first_sender():
        tunnel = second.start([*second.enter, sys.executable, "-c", prefix + receive], stdout=subprocess.PIPE)
        tunnel.stdout.readline()
        assert node.reaches("forger", second.address)
        node.run(f"{FORGER} {sys.executable} -", stdin=f"{prefix}one.sendto(b' pod', ({second.address!r}, {port}))")
        second.run(f"{sys.executable} -", stdin=f"{prefix}one.sendto(b'node', ('127.0.0.1', {port}))")
        return tunnel.stdout.read().strip()

    assert find_first_sender() == "pod"
    with run_source_check(node, backend=backend):
        assert find_first_sender() == "node"
