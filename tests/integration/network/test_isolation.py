"""The rules of cluster_isolation in a real kernel, with flanneld and both address families. The switch is the outside."""

from __future__ import annotations

import contextlib
import sys

import jinja2
import pytest

from tests.cluster.wait import wait_until
from tests.unit.plugins.plugin_utils._settings._network.test_network_checks import DUAL
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

from .harness import ROOT, two_nodes

OUTSIDE = ("192.0.2.1", "2001:db8::1")
DATABASE, NAMED, API, KUBELET, ETCD = 5432, 5433, 6443, 10250, 2382
SERVICE = "10.96.0.50"
LISTEN = """
import socket, sys, time
servers = [socket.create_server(("", int(port)), family=socket.AF_INET6, dualstack_ipv6=True) for port in sys.argv[1:]]
time.sleep(600)
"""
# This machine has no user kube-apiserver.
AS_API_SERVER = "setpriv --reuid=nobody"
IN_POD = "ip netns exec web"


def connects(source, how, address, port):
    return source.run(f"timeout 2 {how} bash -c ': </dev/tcp/{address}/{port}' && echo yes", check=False) == "yes\n"


def render(name, *, kinds=(), allows=()):
    topology = fact(**DUAL, cluster_isolation="enforce", cluster_isolation_allows=list(allows))
    template = jinja2.Template((ROOT / f"roles/node/templates/pod-isolation.{name}.j2").read_text(), trim_blocks=True)
    text = template.render({"cluster_topology": topology, "__node_kinds": kinds})
    return text.replace('"kube-apiserver"', '"nobody"') + "\n"


def write_files(node, kinds):
    allows = [f"{OUTSIDE[0]}:{NAMED}", f"[{OUTSIDE[1]}]:{NAMED}", "198.51.100.0/24"]
    for name in ("rules.nft", "tables.sh"):
        node.write(f"/run/isolation/{name}", render(name, kinds=kinds, allows=allows))


@contextlib.contextmanager
def run_unit(node):
    """What systemd does, but for ExecStop. All processes end with the first one of their PID namespace."""
    node.run("sh /run/isolation/tables.sh load")
    command = "RUNTIME_DIRECTORY=$(mktemp -d -p /run) exec unshare --pid --kill-child sh /run/isolation/tables.sh own"
    process = node.start([*node.enter, "sh", "-c", command])
    try:
        node.run(f"MAINPID={process.pid} sh /run/isolation/tables.sh wait")
        yield
    finally:
        process.kill()
        wait_until("the owned table is gone", lambda: "owned" not in node.run("nft list tables"), within=30)


def list_ways_out(master, worker):
    """Each has a source, the way to connect from there, an address and a port."""
    bridges = [str(node.subnet(key)[1]) for node in (master, worker) for key in ("SUBNET", "IPV6_SUBNET")]
    nodes = [address for node in (master, worker) for address in (node.address, node.address_ipv6)]
    ways = [(master, IN_POD, address, DATABASE) for address in (*OUTSIDE, SERVICE, *nodes, *bridges)]
    ways += [(master, IN_POD, master.address, ETCD), (worker, IN_POD, worker.address, API)]
    ways += [(master, IN_POD, OUTSIDE[0], port) for port in (API, KUBELET)]
    ways += [(master, AS_API_SERVER, address, DATABASE) for address in (*OUTSIDE, SERVICE, master.address)]
    return ways


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    with two_nodes(tmp_path_factory.mktemp("isolation")) as (switch, master, worker):
        switch.run(f"ip address add {OUTSIDE[1]}/64 dev switch nodad")
        ports = [str(port) for port in (DATABASE, NAMED, API, KUBELET, ETCD)]
        for host in (switch, master, worker):
            host.start([*host.enter, sys.executable, "-c", LISTEN, *ports])
        for node in (master, worker):
            node.run("ip -netns web link set lo up")
            node.start([*node.enter, *IN_POD.split(), sys.executable, "-c", LISTEN, "80"])
        # What kube-proxy does for a Service whose endpoint is outside.
        master.run(f"ip route add default via {OUTSIDE[0]}")
        for chain in ("PREROUTING", "OUTPUT"):
            master.run(f"iptables -t nat -A {chain} -d {SERVICE} -j DNAT --to-destination {OUTSIDE[0]}")
        for way in list_ways_out(master, worker):
            wait_until(f"without the rules, {way[1:]} answers", lambda way=way: connects(*way), within=30)
        write_files(master, ["master"])
        write_files(worker, [])
        with run_unit(worker):
            yield switch, master, worker


def test_nothing_else_is_reached(cluster):
    _switch, master, worker = cluster
    with run_unit(master):
        assert [way[1:] for way in list_ways_out(master, worker) if connects(*way)] == []


def test_pods_the_api_and_named_destinations_are_reached(cluster):
    switch, master, worker = cluster
    ways = [(switch, "", worker.address, 8080), (switch, "", master.address, API), (master, "", OUTSIDE[0], DATABASE)]
    ways += [(master, AS_API_SERVER, master.address, ETCD), (master, IN_POD, worker.subnet()[1], KUBELET)]
    for source, how in ((master, IN_POD), (worker, IN_POD), (master, AS_API_SERVER)):
        ways += [(source, how, address, 80) for address in (*master.pods["web"], *worker.pods["web"])]
        ways += [(source, how, address, NAMED) for address in OUTSIDE]
        ways += [(source, how, master.address, API), (source, how, worker.address, KUBELET)]
    with run_unit(master):
        assert [way[1:] for way in ways if not connects(*way)] == []


def test_rules_outlast_their_unit_and_a_flush(cluster):
    switch, master, _worker = cluster
    # A flush also deletes the masquerading.
    switch.run(f"ip route add {master.subnet()} via {master.address}")
    way = (master, IN_POD, OUTSIDE[0], DATABASE)
    with run_unit(master):
        pass
    assert not connects(*way)
    with run_unit(master):
        master.run("nft flush ruleset")
        assert not connects(*way)
    assert connects(*way)
