"""Breaks the pod network of a node in each way, and checks that it is named and that pods reach each other afterwards."""

from __future__ import annotations

import json
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects
from tests.cluster.wait import wait_until, wait_until_empty

from .harness import PREFIX, RESERVATIONS, Node, two_nodes


@pytest.fixture(scope="module")
def shared(tmp_path_factory):
    with two_nodes(tmp_path_factory.mktemp("network")) as found:
        yield found


@pytest.fixture
def nodes(shared):
    assert_whole(*shared[1:])
    return shared[1:]


def assert_whole(node, other):
    wait_until_empty(
        "no difference",
        lambda: [text for one in (node, other) for text in (*one.call("losses"), *one.call("repairs"))],
        within=10,
    )
    for address in node.pods["web"]:
        wait_until(f"{address} answers", lambda address=address: other.reaches("web", address), within=15)
    assert [one.call("observe")["stale"] for one in (node, other)] == ["", ""]


def damage(node, other, script):
    names = {
        "own": node.subnet(),
        "other": other.subnet(),
        "own6": node.subnet("IPV6_SUBNET"),
        "other6": other.subnet("IPV6_SUBNET"),
    }
    node.run(script.format(**names, first=node.subnet()[0], gateway=node.subnet()[1], peer=other.subnet()[0]))


def replaced(options):
    """flanneld would create a deleted tunnel again, so the old one is renamed first."""
    return (
        "ip link set flannel.1 down name old; ip link delete old;"
        f"ip link add flannel.1 up type vxlan {options}; ip address add {{first}}/32 dev flannel.1"
    )


LOSSES = {
    "ip link set flannel.1 address 02:00:5e:10:00:22": "flannel.1 has the MAC address 02:00:5e:10:00:22, but the other nodes send to",
    "ip link set flannel-v6.1 address 02:00:5e:10:00:23": "flannel-v6.1 has the MAC address",
    "ip link set flannel.1 down": "flannel.1 is down",
    "ip link set flannel.1 down; ip link set flannel.1 up": "routes of the interface flannel.1 are missing",
    # flanneld restores a tunnel that is deleted under its own name.
    "ip link set flannel.1 down name old; ip link delete old": "flannel.1 is missing",
    "ip link delete flannel-v6.1": "flannel-v6.1 is missing",
    "ip address flush dev flannel.1": "flannel.1 lacks its address",
    "ip route delete {other}": "routes of the interface flannel.1 are missing",
    "ip route delete {other6}": "routes of the interface flannel-v6.1 are missing",
    "ip route replace {other} via 192.0.2.1": "routes of the interface flannel.1 are missing",
    "ip route delete {other}; ip neighbour delete {peer} dev flannel.1": "routes of the interface flannel.1 are missing",
    "ip neighbour delete {peer} dev flannel.1": "neighbour entries of the interface flannel.1 are missing",
    "bridge fdb show dev flannel.1 | while read -r mac _; do bridge fdb delete $mac dev flannel.1; done": "FDB entries of",
    replaced("id 7 dstport 8472 local 192.0.2.11 dev eth0"): "has the VNI 7 instead of 1",
    replaced("id 1 dstport 4789 local 192.0.2.11 dev eth0"): "has the UDP port 4789 instead of 8472",
    replaced("id 1 dstport 8472 local 192.0.2.99 dev eth0"): "has the local address 192.0.2.99 instead of 192.0.2.11",
    "iptables --flush FORWARD": "the forward rules of flannel are missing in iptables",
    "ip6tables --table nat --flush FLANNEL-POSTRTG": "the masquerade rules of flannel are missing in ip6tables",
    "echo >/run/flannel/subnet.env": "subnet.env is damaged",
}


@pytest.mark.parametrize(("script", "expected"), LOSSES.items())
def test_start_of_flanneld_restores(nodes, script, expected):
    node, other = nodes
    damage(node, other, script)
    assert re.search(expected, "\n".join(node.call("losses")))
    assert other.call("losses") == []
    node.restart()
    assert_whole(node, other)


REPAIRS = {
    "ip link set cni0 down": "the bridge cni0 is down",
    "ip link delete cni0": "the bridge cni0 is missing",
    "ip address flush dev cni0": "the bridge cni0 lacks its address",
    "ip address add 10.88.0.1/16 dev cni0": "has the address 10.88.0.1/16, but should have only",
    "ip -4 address flush dev cni0; ip address add 10.88.0.1/16 dev cni0": "has the address 10.88.0.1/16",
    "ip -6 address flush dev cni0 scope link; ip -6 neighbour flush dev cni0": "the bridge cni0 lacks a link-local address",
    "ip route delete {own}": "through the bridge cni0 is missing",
    "ip route delete {own6}": "through the bridge cni0 is missing",
    "ip link set $(ip -o link show master cni0 | grep -o 'veth[0-9a-f]*') nomaster": "not attached to the bridge",
    "ip link set $(ip -o link show master cni0 | grep -o 'veth[0-9a-f]*') down": "ports of the bridge cni0 are down",
    "ip link set cni0 mtu 1300": "the MTU of the bridge cni0 is 1300, less than 1450",
    "ip link set flannel.1 mtu 1300": "the MTU of the interface flannel.1 is 1300, less than 1450",
    "ip link add flannel.9 type vxlan id 9 dstport 8472": "flannel.9 of a former VNI",
}


@pytest.mark.parametrize(("script", "expected"), REPAIRS.items())
def test_repair_in_place(nodes, script, expected):
    node, other = nodes
    damage(node, other, script)
    assert expected in "\n".join(node.call("repairs"))
    assert (node.call("losses"), node.call("observe")["stale"]) == ([], "")
    node.call("repair")
    assert_whole(node, other)


def test_rules_of_host_ports_come_back(nodes):
    node, other = nodes

    def rules():
        return sorted(node.run("iptables -t nat -S; ip6tables -t nat -S").splitlines())

    before = rules()
    node.run("for program in iptables ip6tables; do $program -t nat -F; $program -t nat -X; done")
    assert node.call("repairs") == ["the rules for the hostPorts of running pods are missing"]
    assert _effects.NO_HOST_PORTS in node.call("effects")
    node.restart()
    assert rules() == before
    assert_whole(node, other)


def test_flushed_rules_of_kube_proxy(nodes):
    node = nodes[1]
    jumps = (
        ("-t nat -A PREROUTING", "SERVICES"),
        ("-t nat -A OUTPUT", "SERVICES"),
        ("-t nat -A POSTROUTING", "POSTROUTING"),
        ("-A FORWARD", "FORWARD"),
    )
    for table, chain in (("nat", "SERVICES"), ("nat", "POSTROUTING"), ("filter", "FORWARD")):
        node.run(f"iptables -t {table} -N KUBE-{chain}; iptables -t {table} -A KUBE-{chain} -j RETURN")
    node.run(";".join(f"iptables {rule} -j KUBE-{chain}" for rule, chain in jumps))
    assert node.call("proxy_rules") == []
    node.run("iptables -t nat -F KUBE-SERVICES")
    assert node.call("proxy_rules") == ["the rules of kube-proxy are missing in iptables"]


def test_only_addresses_that_nothing_uses_are_released(nodes):
    node, other = nodes
    subnet, before = node.subnet(), set(node.run(f"ls {RESERVATIONS}").split())
    owners = {200: "stopped", 201: "connecting", 202: "starting", 203: "", 204: "gone"}
    for number, owner in owners.items():
        node.write(f"{RESERVATIONS}/{subnet[number]}", owner and f"{owner}\r\neth0")
    node.run(
        f"ip netns add starting; ip -netns starting address add {subnet[202]}/32 dev lo; cp /bin/sleep /run/bridge"
    )
    plugin = node.start([*node.enter, "env", "CNI_CONTAINERID=connecting", "/run/bridge", "600"])
    wait_until("the plugin runs", lambda: node.run(f"cat /proc/{plugin.pid}/comm") == "bridge\n", within=10)

    node.write("/run/sandboxes.json", "null")
    assert node.call("repairs") == [], "the runtime does not answer"
    node.write("/run/sandboxes.json", json.dumps({"web": True, "stopped": False}))
    assert node.call("repairs") == [f"2 leaked addresses are reserved in {RESERVATIONS} for pods that no longer exist"]
    assert node.call("effects") == [_effects.FEWER_ADDRESSES]
    node.call("repair")
    assert set(node.run(f"ls {RESERVATIONS}").split()) - before == {str(subnet[number]) for number in (200, 201, 202)}
    assert json.loads(node.run("cat /var/lib/quorate/released-addresses.json")) == {
        str(subnet[203]): "",
        str(subnet[204]): "gone",
    }

    plugin.kill()
    node.run(
        f"ip netns delete starting; cd {RESERVATIONS}; for n in $(seq 3 254); do echo gone >{str(subnet[0])[:-1]}$n; done"
    )
    assert node.call("repairs") == [
        f"252 leaked addresses are reserved in {RESERVATIONS} for pods that no longer exist, and no address is free"
    ]
    node.call("repair")
    assert set(node.run(f"ls {RESERVATIONS}").split()) == before
    assert_whole(node, other)


def test_mtu_follows_the_uplink_and_the_configuration(tmp_path):
    with two_nodes(tmp_path) as (switch, node, other):

        def check(expected, uplink, pods, tunnel_ipv6):
            assert node.call("losses") == [f"the MTU of new pods is {expected}"]
            node.restart()
            assert node.mtus() == {
                "eth0": uplink,
                "flannel-v6.1": tunnel_ipv6,
                **dict.fromkeys(("flannel.1", "cni0", "veth"), pods),
            }
            assert node.mtus("web") == {"eth0": pods}
            assert (node.call("repairs"), node.call("outdated_pods")) == ([], "")

        node.run("ip link set eth0 mtu 1400")
        check("1450, more than 1350", 1400, 1350, 1330)
        node.run("ip link set eth0 mtu 9000")
        check("1350, less than 8950", 9000, 8950, 8930)
        switch.configure(MTU=1380)
        check("8950, more than 1330", 9000, 1330, 1330)
        other.restart()
        assert_whole(node, other)

        node.add_pod("nested")
        node.run("ip -netns nested link add docker0 up type bridge")
        switch.configure(MTU=1340)
        node.restart()
        assert (node.mtus("web")["eth0"], node.mtus("nested")["eth0"]) == (1290, 1330)
        assert (node.call("repairs"), node.call("outdated_pods")) == ([], "have the MTU 1330 instead of 1290")


@pytest.mark.parametrize("backend", [{"Type": "host-gw"}, {"DirectRouting": True}, {"VNI": 7, "Port": 4789}], ids=str)
@pytest.mark.long
def test_other_backends(tmp_path, backend):
    with two_nodes(tmp_path, **backend) as (_switch, node, other):
        assert_whole(node, other)
        damage(node, other, "ip route replace {other} via 192.0.2.1")
        [loss] = node.call("losses")
        assert loss.startswith("routes ")
        node.restart()
        assert_whole(node, other)


@pytest.mark.long
def test_options_of_the_backend_are_taken_back(tmp_path):
    with two_nodes(tmp_path, VNI=7, Port=4789) as (switch, node, other):
        for backend in ({"VNI": 7}, {}):
            switch.configure(**backend)
            for one in (node, other):
                assert one.call("losses")
                one.restart()
            assert_whole(node, other)
        tunnel = node.call("observe")["tunnel"]
        assert (tunnel["vni"], tunnel["port"], tunnel["routes"], "flannel.7" in node.mtus()) == (1, 8472, 1, False)


def test_node_gets_other_subnets_without_its_file_and_its_lease(tmp_path):
    """The playbook status gives these commands for two nodes with one subnet."""
    with two_nodes(tmp_path) as (switch, node, _other):
        before = node.subnet(), node.subnet("IPV6_SUBNET")
        node.run("rm /run/flannel/subnet.env")
        assert (
            switch.etcdctl("del", f"{PREFIX}/subnets/" + "&".join(str(one).replace("/", "-") for one in before))
            == "1\n"
        )
        node.flanneld.wait(timeout=60)
        # Two other nodes have them.
        for number, key in enumerate([f"{before[0]}&fd00:10:244:ff::/64", f"10.244.255.0/24&{before[1]}"]):
            switch.etcdctl(
                "put", f"{PREFIX}/subnets/{key.replace('/', '-')}", json.dumps({"PublicIP": f"192.0.2.{number + 20}"})
            )
        node.restart()
        assert node.call("observe")["stale"] == f"its subnet has changed from {before[0]} to {node.subnet()}"


def test_flanneld_takes_over_reserved_subnets(shared, nodes):
    """The module flannel_network writes such a lease."""
    switch, (node, other) = shared[0], nodes
    switch.etcdctl(
        "put", f"{PREFIX}/subnets/10.244.200.0-24&fd00:10:244:c8::-64", json.dumps({"PublicIP": "192.0.2.13"})
    )
    assert_whole(node, other)
    new = Node(switch, 13)
    new.start_flanneld()
    new.add_pod("web")
    assert (str(new.subnet()), str(new.subnet("IPV6_SUBNET"))) == ("10.244.200.0/24", "fd00:10:244:c8::/64")
    assert_whole(new, node)
