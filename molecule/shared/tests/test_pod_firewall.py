"""A node accepts VXLAN only from other nodes, and a pod keeps to its address. tests/integration/network has more ways."""

from __future__ import annotations

import ipaddress
import subprocess
import sys

import pytest

from tests.cluster import vxlan
from tests.cluster.hosts import run_command
from tests.cluster.wait import wait_until
from tests.cluster.workload import NAMESPACE, PODS, is_ready, parse_pod

RECEIVED = "/run/received-datagrams"
RECEIVER = f"""
apiVersion: v1
kind: Pod
metadata: {{name: receiver, namespace: {NAMESPACE}}}
spec:
  nodeName: NODE
  terminationGracePeriodSeconds: 0
  tolerations: [{{operator: Exists}}]
  containers: [{{name: agnhost, image: IMAGE, imagePullPolicy: Never, args: [netexec]}}]
"""


def find_namespace(host, pod):
    search = f"for one in /run/netns/* /run/docker/netns/*; do nsenter --net=$one ip -oneline address | grep -qF ' {pod.address}/' && echo $one; done; true"
    return run_command(host, search).split()[0]


def read_texts(host):
    return run_command(host, f"touch {RECEIVED} && cat {RECEIVED}").split()


def listen(host, pod):
    command = f"systemd-run --collect --property=StandardOutput=truncate:{RECEIVED} nsenter --net=%s python3 -c %s"
    run_command(host, command, find_namespace(host, pod), vxlan.RECEIVE)
    wait_until("the pod listens", lambda: read_texts(host) == ["listening"], within=30)


@pytest.fixture
def new_pod(workload, api, kubectl):
    workload.apply(RECEIVER.replace("NODE", workload.pods()[0].node))
    wait_until("the pod is ready", lambda: is_ready(api.get(f"{PODS}/receiver")), within=120)
    yield parse_pod(api.get(f"{PODS}/receiver"))
    kubectl("delete", "pod", "receiver", f"--namespace={NAMESPACE}")


def test_pods_send_only_from_their_own_addresses(workload, hosts, new_pod):
    def send(pod, text, *, source=""):
        script = vxlan.format_sender(text.encode(), new_pod.address, vxlan.INNER_PORT, source=source)
        run_command(hosts[pod.node], "nsenter --net=%s python3 -c %s", find_namespace(hosts[pod.node], pod), script)

    pods, receiver = workload.pods(), hosts[new_pod.node]
    listen(receiver, new_pod)
    for pod in pods:
        send(pod, "forged", source=str(ipaddress.ip_interface(f"{pod.address}/24").network[250]))
        send(pod, pod.name)
    expected = {"listening", *(pod.name for pod in pods)}
    wait_until("a datagram of each pod", lambda: expected <= set(read_texts(receiver)), within=30)
    send(pods[0], "end")
    assert set(read_texts(receiver)) == expected
    run_command(receiver, f"rm {RECEIVED}")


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

    listen(receiver, target)
    # This machine may have no route to the IPv6 addresses of the hosts.
    if variable == "ansible_host":
        subprocess.run([sys.executable, "-c", format_sender("stranger")], check=True)
    run_command(sender, "nsenter --net=%s python3 -c %s", find_namespace(sender, source), format_sender("pod"))
    run_command(sender, "python3 -c %s", format_sender("node"))
    wait_until("the packet of the node", lambda: "node" in read_texts(receiver), within=30)
    run_command(sender, "python3 -c %s", format_sender("end"))
    assert read_texts(receiver) == ["listening", "node"]
    run_command(receiver, f"rm {RECEIVED}")
