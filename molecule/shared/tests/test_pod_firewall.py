"""A node accepts VXLAN only from other nodes. tests/integration/network has more ways into the tunnel."""

from __future__ import annotations

import ipaddress
import subprocess
import sys

import pytest

from tests.cluster import vxlan
from tests.cluster.hosts import run_command
from tests.cluster.wait import wait_until

RECEIVED = "/run/received-vxlan"


def find_namespace(host, pod):
    search = f"for one in /run/netns/*; do nsenter --net=$one ip -oneline address | grep -qF ' {pod.address}/' && echo $one; done; true"
    return run_command(host, search).strip()


@pytest.mark.parametrize(("variable", "tunnel"), [("ansible_host", "flannel.1"), ("node_address_ipv6", "flannel-v6.1")])
def test_only_a_node_sends_into_the_tunnel(workload, hosts, variables, variable, tunnel):
    if len(workload.pods()) < 2:
        pytest.skip("the cluster has one node")
    source, *_others, target = workload.pods()
    sender, receiver = hosts[source.node], hosts[target.node]
    mac = receiver.run(f"cat /sys/class/net/{tunnel}/address").stdout
    if not mac:
        pytest.skip(f"the cluster has no {tunnel}")
    forged = str(ipaddress.ip_interface(f"{source.address}/24").network[250])

    def format_sender(text):
        packet = vxlan.build_packet(text, source=forged, pod=target.address, tunnel_mac=mac)
        return vxlan.format_sender(packet, variables[target.node][variable], 8472)

    def read_texts():
        return run_command(receiver, f"touch {RECEIVED} && cat {RECEIVED}").split()

    listen = f"systemd-run --collect --property=StandardOutput=truncate:{RECEIVED} nsenter --net=%s python3 -c %s"
    run_command(receiver, listen, find_namespace(receiver, target), vxlan.RECEIVE)
    wait_until("the pod listens", lambda: read_texts() == ["listening"], within=30)
    # This machine may have no route to the IPv6 addresses of the hosts.
    if variable == "ansible_host":
        subprocess.run([sys.executable, "-c", format_sender("stranger")], check=True)
    run_command(sender, "nsenter --net=%s python3 -c %s", find_namespace(sender, source), format_sender("pod"))
    run_command(sender, "python3 -c %s", format_sender("node"))
    wait_until("the packet of the node", lambda: "node" in read_texts(), within=30)
    run_command(sender, "python3 -c %s", format_sender("end"))
    assert read_texts() == ["listening", "node"]
    run_command(receiver, f"rm {RECEIVED}")
