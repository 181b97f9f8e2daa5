"""status names what is broken in the pod network of a node, and site repairs it without replacing a pod. tests/integration/network has more cases."""

from __future__ import annotations

import ipaddress
import json

import pytest

from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

RESERVATIONS = "/var/lib/cni/networks/cbr0"
HOST_PORT = 18080


@pytest.fixture(scope="module")
def pods(kubectl, hosts):
    """The address of a pod with a hostPort on each worker. Nothing listens in it."""
    image = run_command(hosts["w1"], "grep ^sandbox /etc/containerd/config.toml").split('"')[1]
    container = {"name": "idle", "image": image, "ports": [{"containerPort": 9, "hostPort": HOST_PORT}]}
    kubectl("create", "namespace", "pod-network")
    try:
        kubectl("label", "namespace", "pod-network", "pod-security.kubernetes.io/enforce=privileged")
        for name in ("w1", "w2"):
            spec = {"nodeName": name, "containers": [container], "terminationGracePeriodSeconds": 1}
            pod = json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name}, "spec": spec})
            wait_until(
                "the pod is accepted",
                lambda pod=pod: kubectl("apply", "-n", "pod-network", "-f", "-", stdin=pod),
                within=30,
            )
        kubectl("wait", "-n", "pod-network", "--for=condition=Ready", "pods", "--all", "--timeout=60s")
        yield {
            name: kubectl("get", "pod", "-n", "pod-network", name, "--output=jsonpath={.status.podIP}")
            for name in ("w1", "w2")
        }
    finally:
        kubectl("delete", "namespace", "pod-network", "--wait=false")


@pytest.fixture
def play(inventory):
    return lambda name, *arguments: run_playbook(name, *arguments, inventory=inventory)


def findings(play, folder):
    play("status", f"--extra-vars=status_directory={folder}")
    report = json.loads((folder / "status.json").read_text())
    return "\n".join(f"{one['state']}: {one['what']}" for one in report["findings"] if one["category"] == "network")


def answers(host, address):
    """A refusal has travelled both ways."""
    return "refused" in host.run(f"timeout 2 bash -c ': </dev/tcp/{address}/9'").stderr


def mtus(host):
    """Those of the tunnel, the bridge, and both ends of each pod."""
    script = (
        "ip -o link | grep -E 'flannel|cni0'; for one in /run/netns/*; do nsenter --net=$one ip -o link show eth0; done"
    )
    return {int(line.partition(" mtu ")[2].split()[0]) for line in run_command(host, script).splitlines()}


def test_several_troubles_are_named_and_repaired(play, hosts, pods, tmp_path):
    subnet = ipaddress.ip_interface(f"{pods['w1']}/24").network
    reserved = run_command(hosts["w1"], f"ls {RESERVATIONS}")
    started = start_times(hosts["w1"])
    leak = f"cd {RESERVATIONS}; for n in $(seq 2 254); do [ -e {str(subnet[0])[:-1]}$n ] || echo gone >{str(subnet[0])[:-1]}$n; done"
    damage = {
        "m1": "ip link set flannel.1 down; ip link set flannel.1 up",
        "w1": f"{leak}; ip link set cni0 down",
        "w2": "ip link set flannel.1 address 02:00:5e:10:00:22; nft flush ruleset; iptables -F; iptables -t nat -F",
    }
    try:
        for name, script in damage.items():
            run_command(hosts[name], script)
        found = findings(play, tmp_path)
    finally:
        run = play("site")
    for expected in (
        "broken: pods on m1 are cut off: routes of the interface flannel.1 are missing",
        "broken: no pod can start on w1: ",
        "broken: pods on w1 are cut off: the bridge cni0 is down",
        "broken: pods on w2 are cut off: the interface flannel.1 has the MAC address 02:00:5e:10:00:22",
        "broken: hostPorts do not work on w2",
    ):
        assert expected in found
    assert "firewall" not in found
    assert "w1: repair flanneld (" in assert_ok(run).flat_output
    assert start_times(hosts["w1"]) == started
    assert run_command(hosts["w1"], f"ls {RESERVATIONS}") == reserved
    assert f"dport {HOST_PORT}" in run_command(hosts["w2"], "nft list table ip cni_hostport")
    assert [answers(hosts["m1"], address) for address in pods.values()] == [True, True]
    assert findings(play, tmp_path) == ""


def test_pod_firewall_and_the_rules_of_nftables_come_back(play, hosts, pods):
    run_command(hosts["w2"], "systemctl stop pod-firewall")
    try:
        assert answers(hosts["w1"], pods["w2"])
        run_command(hosts["w2"], "nft flush table ip flannel-ipv4")
    finally:
        run = assert_ok(play("site", "--limit=w2"))
    assert hosts["w2"].service("pod-firewall").is_running
    assert "rules are missing in the table ip flannel-ipv4" in run.flat_output
    assert "masquerade" in run_command(hosts["w2"], "nft list table ip flannel-ipv4")


def test_running_pods_get_a_new_mtu(play, hosts, pods):
    [before] = mtus(hosts["w2"])
    settings = json.dumps({"flannel_backend": {"Type": "vxlan", "MTU": 1300}})
    try:
        assert_ok(play("site", "--limit=w2", f"--extra-vars={settings}"))
        assert mtus(hosts["w2"]) == {1250}
        assert answers(hosts["w1"], pods["w2"])
    finally:
        assert_ok(play("site", "--limit=w2"))
    assert mtus(hosts["w2"]) == {before}
    assert_unchanged(assert_ok(play("site", "--check")))
