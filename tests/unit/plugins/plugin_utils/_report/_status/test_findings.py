"""What is broken in a cluster, and what to do next."""

from __future__ import annotations

import dataclasses
import shlex
import time
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _effects, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._effects import Difference
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import ERROR, NOTE, Finding, Severity
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action._contact_causes import ContactFailure
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _backups, _findings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._model import (
    ApiServerState,
    CertificateExpiry,
    MemberState,
    NodeState,
    SystemWorkload,
    VxlanTunnel,
    find_newest_backup_time,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status._terms import get_state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _rotation_repair
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._witness._categories import Category

from .examples import DAY, MASTERS, NOW, UNREACHABLE, facts, host

NOT_READY = {"ready": False, "reason": "NodeStatusUnknown", "since": NOW - 600}
NO_ANSWER = {name: ApiServerState("", "no answer") for name in MASTERS}


def units(kinds: list[str], **changes: str) -> dict[str, Any]:
    return {"units": {**host(kinds).units, **changes}}


def shown(changes: dict[str, Any]) -> list[str]:
    """Each finding as its first letter, its category and what is wrong."""
    return [f"{get_state(one)[0]} {one.category}: {one.what}" for one in _findings.run_checks(facts(**changes))]


def test_healthy_cluster_has_no_findings() -> None:
    healthy = facts()
    assert _findings.run_checks(healthy) == []
    assert _findings.compute_cluster_state([]) == "healthy"
    assert set(_findings.compute_category_states(healthy, []).values()) == {"healthy"}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        pytest.param({"hosts": {"w1": units(["node", "containerd"], etcd="reloading")}}, [], id="reloading"),
        pytest.param(
            {
                "hosts": {"m3": units(["etcd", "master", "node", "containerd"], etcd="inactive")},
                "members": {"m3": {"healthy": False, "cause": "refused"}},
            },
            ["b etcd: etcd is stopped on m3; no further member may fail"],
            id="stopped member",
        ),
        pytest.param(
            {"members": {"m3": {"healthy": False, "cause": "it answers 503"}}},
            ["b etcd: the member m3 is not healthy: it answers 503; no further member may fail"],
            id="unhealthy member that runs",
        ),
        pytest.param(
            {
                "hosts": {"m3": UNREACHABLE},
                "members": {"m3": {"healthy": False}},
                "servers": {"m3": "no answer"},
                "nodes": {"m3": NOT_READY},
            },
            ["b etcd: m3 is unreachable; no further member may fail"],
            id="unreachable master is one finding",
        ),
        pytest.param(
            {"hosts": {"m3": UNREACHABLE}},
            ["w hosts: m3 is unreachable, but all components there work"],
            id="only ssh fails",
        ),
        pytest.param(
            {
                "hosts": {"w1": {**UNREACHABLE, "unreachable": False, "problem": "no python"}},
                "nodes": {"w1": NOT_READY},
            },
            ["b nodes: w1 cannot be observed: no python"],
            id="host that cannot be observed",
        ),
        pytest.param(
            {
                "hosts": dict.fromkeys(("m1", "m2"), units(["etcd", "master", "node", "containerd"], etcd="failed")),
                "etcd": {"members": (), "problem": "nobody answers"},
                "api": {"servers": NO_ANSWER, "nodes": {}, "addons": ()},
            },
            [
                "b etcd: etcd has failed on m1, m2",
                "b etcd: there is no quorum, so the API does not work. nobody answers",
            ],
            id="lost quorum",
        ),
        pytest.param(
            {"etcd": {"members": (), "problem": "no etcd node is reachable"}, "external": True},
            ["b etcd: the members could not be queried: no etcd node is reachable"],
            id="etcd works, but could not be queried",
        ),
        pytest.param(
            {"members": {"m2": {"learner": True}}}, ["w etcd: m2 is still a learner and has no vote"], id="learner"
        ),
        pytest.param({"etcd": {"alarms": ("NOSPACE",)}}, ["b etcd: there is the alarm NOSPACE"], id="alarm"),
        pytest.param({"members": {"m1": {"leader": False}}}, ["b etcd: there is no leader"], id="no leader"),
        pytest.param(
            {"members": {"m2": {"size": 9e8, "quota": 1e9}}},
            ["w etcd: the database of m2 has 90 % of its maximum size"],
            id="full database",
        ),
        pytest.param(
            {"servers": {"m2": "etcd failed"}},
            ["b api: the API server of m2 is not ready: etcd failed"],
            id="API server",
        ),
        pytest.param(
            {
                "hosts": {"m2": units(["etcd", "master", "node", "containerd"], **{"kube-apiserver": "failed"})},
                "servers": {"m2": "refused"},
            },
            ["b api: kube-apiserver has failed on m2"],
            id="stopped API server",
        ),
        pytest.param(
            {"api": {"unread": ("/apis/apps/v1: forbidden",), "addons": ()}},
            ["b api: not readable: /apis/apps/v1: forbidden"],
            id="missing permission",
        ),
        pytest.param(
            {"nodes": {"w1": NOT_READY, "w3": NOT_READY}},
            ["b nodes: w1, w3 are not ready: NodeStatusUnknown"],
            id="nodes with one reason",
        ),
        pytest.param(
            {
                "hosts": {"w1": units(["node", "containerd"], **{"api-load-balancer": "activating"})},
                "nodes": {"w1": NOT_READY},
            },
            ["b load_balancers: api-load-balancer does not run (activating) on w1"],
            id="node without its load balancer",
        ),
        pytest.param(
            {"hosts": {"w1": units(["node", "containerd"], flanneld="failed")}},
            ["b network: flanneld has failed on w1"],
            id="flannel",
        ),
        pytest.param({"nodes": {"w2": {"cordoned": True}}}, ["w nodes: w2 is cordoned"], id="cordoned node"),
        pytest.param(
            {
                "api": {
                    "addons": (
                        SystemWorkload("Deployment", "coredns", "0 of 2 replicas available"),
                        SystemWorkload("DaemonSet", "agent", "ImagePullBackOff"),
                    )
                }
            },
            [
                "b dns: coredns is not ready: 0 of 2 replicas available",
                "b addons: agent is not ready: ImagePullBackOff",
            ],
            id="add-ons",
        ),
        pytest.param({"api": {"addons": ()}}, ["b dns: there is no Deployment coredns"], id="deleted CoreDNS"),
        pytest.param(
            {"hosts": {"w2": {"certificates": (CertificateExpiry("kubelet", NOW + 21.5 * DAY),)}}},
            ["w certificates: w2: the certificate of kubelet expires in 21 days"],
            id="certificate that should have been renewed",
        ),
        pytest.param(
            {
                "hosts": {
                    "w2": {
                        "certificates": (
                            CertificateExpiry("kubelet", NOW - DAY),
                            CertificateExpiry("flanneld", NOW - DAY + 1),
                        )
                    }
                }
            },
            ["b certificates: w2: the certificate of kubelet expired 1 day ago, and 1 other cannot be used either"],
            id="expired certificates",
        ),
        pytest.param(
            {"hosts": {"w2": {"certificates": (CertificateExpiry("kubelet", 0),)}}},
            ["b certificates: w2: the certificate of kubelet cannot be read"],
            id="damaged certificate",
        ),
        pytest.param(
            {"authorities": {"etcd": NOW + 89.5 * DAY}}, ["w certificates: the CA etcd expires in 89 days"], id="CA"
        ),
        pytest.param(
            {"rotations": ("kubernetes", "etcd", "encryption")},
            [
                "w certificates: the rotation of kubernetes, etcd has not ended",
                "w keys: the rotation of encryption has not ended",
            ],
            id="rotations under way",
        ),
        pytest.param(
            {"hosts": {"m2": {"keys": {"encryption": "1", "service_account": "9"}}}},
            ["b keys: m1, m2, m3 do not have the same keys that sign tokens"],
            id="different keys",
        ),
        pytest.param(
            {"hosts": {"m2": units(["etcd", "master", "node", "containerd"], **{"etcd-snapshot": "failed"})}},
            [
                "w backups: etcd-snapshot has failed on m2. It saves no snapshot if the disk has too little room, or if the member is not healthy"
            ],
            id="failed snapshot",
        ),
        pytest.param({"snapshot": 0.0, "backup": 0.0}, ["w backups: there is no etcd snapshot"], id="no backup"),
        pytest.param(
            {"snapshot": NOW - 9 * DAY, "backup": NOW - 9 * DAY},
            ["w backups: the last etcd snapshot is 9 days old"],
            id="old backup",
        ),
        pytest.param(
            {"snapshot": 0.0, "backup": 0.0, "hosts": {"m2": {"snapshot": NOW - 60}}},
            ["w backups: there is no backup; the snapshots on the etcd members would be lost with their hosts"],
            id="snapshot of a timer",
        ),
        pytest.param(
            {"hosts": {"w1": {"versions": {"kubelet": "1.36.4", "kube-proxy": "1.36.4"}}}},
            ["w versions: kubernetes 1.36.4 runs instead of 1.37.1 (on w1)"],
            id="other version",
        ),
        pytest.param(
            {"hosts": {"w1": {"versions": {"kubelet": "1.38.0"}}}},
            [
                "w versions: kubernetes 1.38.0 runs instead of 1.37.1 (on w1)",
                "w versions: unsupported by Kubernetes: kubelet 1.38.0 is newer than API server 1.37.1 (on w1)",
            ],
            id="version skew",
        ),
        pytest.param(
            {"hosts": {"m1": {"versions": {"kube-apiserver": "1.35.4"}}}},
            [
                "w versions: kubernetes 1.35.4 runs instead of 1.37.1 (on m1)",
                "w versions: unsupported by Kubernetes: API servers 1.35.4 and 1.37.1 are more than one minor version apart (on m1, m2, m3)",
                "w versions: unsupported by Kubernetes: kubelet 1.37.1 is newer than API server 1.35.4 (on w1, w2, w3)",
            ],
            id="API servers of different versions",
        ),
        pytest.param(
            {"hosts": {"w1": {"versions": {"kubelet": "9.0.0"}}}},
            ["w versions: kubernetes 9.0.0 runs instead of 1.37.1 (on w1)"],
            id="version that cannot be compared",
        ),
        pytest.param(
            {"hosts": {"w1": {"free": 5e8}, "w2": {"clock_skew": -7.0}, "w3": {"reboot": ("new kernel",)}}},
            [
                "w hosts: less than 1 GiB is free on a disk of w1",
                "w hosts: the clock is wrong on w2",
                "w hosts: a reboot is pending on w3: new kernel",
            ],
            id="hosts",
        ),
        pytest.param(
            {"hosts": {"w3": {"units": {}, "versions": {}}}},
            ["w inventory: w3 is in the inventory, but not built yet"],
            id="new host",
        ),
        pytest.param(
            {
                "hosts": {"w3": {"units": {"kubelet": "active"}}},
                "wanted": {"api": {"balanced": False, "virtual_address": ""}},
            },
            [f"w inventory: {name} is not installed yet on w3" for name in ("kube-proxy", "containerd", "flanneld")],
            id="missing components",
        ),
        pytest.param(
            {"etcd": {"members": (*(MemberState(name, leader=name == "m1") for name in MASTERS), MemberState("m9"))}},
            ["w inventory: m9 is in etcd, but not in the inventory"],
            id="unknown member",
        ),
        pytest.param(
            {"wanted": {"etcd_replaced": {"e2": "m3"}}},
            ["w inventory: m3 has replaced e2 in etcd, but not in the inventory"],
            id="recorded replacement",
        ),
    ],
)
def test_findings(changes: dict[str, Any], expected: list[str]) -> None:
    assert shown(changes) == expected


EMPTY = {"units": {}, "versions": {}, "certificates": (), "keys": {}}


@pytest.mark.parametrize("node", [{}, NOT_READY], ids=["still Ready", "NotReady"])
def test_master_with_an_empty_disk_is_one_finding_with_its_repair(node):
    cluster = facts(
        hosts={"m2": EMPTY},
        members={"m2": {"healthy": False, "cause": "refused"}},
        servers={"m2": "refused"},
        nodes={"m2": node},
    )
    [one] = _findings.run_checks(cluster)
    assert (get_state(one), one.hosts, one.name) == ("broken", ("m2",), "wiped_hosts")
    assert {one.category, *one.also} == {"etcd", "api", "nodes"}
    assert "no further member may fail" in one.what
    assert one.remedy.endswith("quorate.kubernetes.site")


def test_worker_with_an_empty_disk_is_not_taken_for_a_new_one():
    [one] = _findings.run_checks(facts(hosts={"w2": EMPTY}, nodes={"w2": NOT_READY}))
    assert (get_state(one), one.category, one.also, one.name) == ("broken", "nodes", (), "wiped_hosts")


def test_node_of_kubeadm_that_is_not_ready_has_not_lost_its_disk():
    cluster = facts(hosts={"w2": {**EMPTY, "has_other_installation": True}}, nodes={"w2": NOT_READY})
    [one] = _findings.run_checks(cluster)
    assert (get_state(one), one.hosts, one.name) == ("broken", ("w2",), "nodes_ready")


def test_hosts_of_kubeadm_are_sent_to_the_adoption():
    foreign = {**EMPTY, "has_other_installation": True}
    for hosts in ({"w2": foreign}, dict.fromkeys(facts().hosts, foreign)):
        [one] = _findings.run_checks(facts(hosts=hosts))
        assert (set(one.hosts), one.remedy.split()[-1]) == (set(hosts), "quorate.kubernetes.adopt_survey")


def test_nodes_and_inventory_are_compared() -> None:
    known = facts()
    nodes = {**{name: node for name, node in known.api.nodes.items() if name != "w3"}, "w9": known.api.nodes["w1"]}
    assert shown({"api": {"nodes": nodes}}) == [
        "b nodes: w3 is not registered as a node",
        "w inventory: w9 is in the cluster, but not in the inventory",
    ]


def test_thousands_of_hosts_with_one_cause_are_one_finding() -> None:
    lost = [f"w{number}" for number in range(1, 2001)]
    [one] = _findings.run_checks(
        facts(workers=3000, hosts=dict.fromkeys(lost, UNREACHABLE), nodes=dict.fromkeys(lost, NOT_READY))
    )
    assert one.what == "w1, w10, w100, w1000 and 1996 more are unreachable"
    assert (len(one.hosts), one.since) == (2000, NOW - 600)


def test_fresh_hosts_are_one_finding() -> None:
    changes = {
        "hosts": dict.fromkeys((*MASTERS, "w1", "w2", "w3"), EMPTY),
        "etcd": {"members": (), "problem": "no certificate"},
    }
    assert shown(changes) == ["b inventory: the cluster is not built yet"]


def test_limit_to_an_empty_host_says_nothing_about_the_rest_of_the_cluster():
    cluster = facts(hosts={"w2": EMPTY})
    [one] = _findings.run_checks(dataclasses.replace(cluster, hosts={"w2": cluster.hosts["w2"]}))
    assert (get_state(one), one.what) == ("broken", "nothing is installed on w2")


@pytest.mark.parametrize(
    ("changes", "command"),
    [
        pytest.param(
            {"members": {"m3": {"healthy": False}}},
            "ansible m3 -m shell -a 'journalctl --unit=etcd --lines=50'",
            id="on a host",
        ),
        pytest.param({"snapshot": 0.0, "backup": 0.0}, "ansible-playbook quorate.kubernetes.backup", id="playbook"),
        pytest.param(
            {"rotations": ("etcd",)},
            "ansible-playbook quorate.kubernetes.rotate_ca -e rotate_only=etcd",
            id="unfinished rotation",
        ),
        pytest.param({"nodes": {"w2": {"cordoned": True}}}, "kubectl uncordon w2", id="kubectl"),
    ],
)
def test_each_finding_has_a_command(changes: dict[str, Any], command: str) -> None:
    assert [one.remedy for one in _findings.run_checks(facts(**changes))] == [command]


def test_no_command_connects_to_a_host_that_is_not_in_the_inventory() -> None:
    members = tuple(
        MemberState(name, healthy=name != "evil.example", leader=name == "m1") for name in (*MASTERS, "evil.example")
    )
    servers = {**dict.fromkeys(MASTERS, ApiServerState("1.37.1")), "evil.example": ApiServerState("", "no answer")}
    commands = [one.remedy for one in _findings.run_checks(facts(etcd={"members": members}, api={"servers": servers}))]
    assert "ansible m1 -m shell -a 'journalctl --unit=etcd --lines=50'" in commands
    assert not any(command.startswith("ansible evil") for command in commands)


def test_what_could_not_be_checked_is_not_healthy() -> None:
    unreachable = facts(api={"servers": NO_ANSWER, "nodes": {}, "addons": ()})
    states = _findings.compute_category_states(unreachable, _findings.run_checks(unreachable))
    assert {name for name, state in states.items() if state == "unknown"} == {
        "nodes",
        "dns",
        "addons",
        "admission",
        "workloads",
        "inventory",
    }
    assert states["api"] == "broken"
    lost = facts(hosts={"m3": UNREACHABLE}, members={"m3": {"healthy": False}}, nodes={"m3": NOT_READY})
    states = _findings.compute_category_states(lost, _findings.run_checks(lost))
    assert (states["etcd"], states["nodes"], states["api"]) == ("broken", "broken", "healthy")


def test_rotation_of_everything_is_continued_as_a_whole() -> None:
    findings = _findings.run_checks(
        facts(rotations=("kubernetes", "etcd", "front_proxy", "encryption", "service_account"))
    )
    assert {finding.remedy.split()[-1] for finding in findings} == {"quorate.kubernetes.rotate_all"}


def test_members_with_a_dropped_ca_lead_to_rotate_ca_and_not_to_a_lost_quorum() -> None:
    cut_off = _rotation_repair.CutOffProcesses(
        "etcd", mock.Mock(), {"etcd": list(MASTERS), "kube-apiserver": list(MASTERS)}
    )
    [finding] = _findings.run_checks(
        facts(cut_off=(cut_off,), etcd={"problem": "unknown ca", "members": ()}, servers=dict.fromkeys(MASTERS, "500"))
    )
    assert (get_state(finding), finding.category, finding.hosts) == ("broken", "etcd", tuple(MASTERS))
    assert finding.remedy.endswith("quorate.kubernetes.rotate_ca")


def tunnels(**of_first: Any) -> dict[str, Any]:
    """w2 gets no answer from w1, whose tunnel has these changes."""
    first, second = (VxlanTunnel(1, 4789, f"mac{number}", f"host{number}", routes=1) for number in (1, 2))
    first = dataclasses.replace(first, **of_first)
    return {
        "hosts": {"w1": {"subnet": "1", "tunnel": first}, "w2": {"subnet": "2", "silent": ("1",), "tunnel": second}}
    }


def subnets(**silent: str) -> dict[str, Any]:
    """Each worker has the subnet of its number, and gets no answer from those with these numbers."""
    return {"hosts": {name: {"subnet": name[1], "silent": tuple(silent.get(name, ""))} for name in ("w1", "w2", "w3")}}


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        pytest.param(
            {
                "hosts": {
                    "w1": {
                        "drift": (
                            ("systemd-sysctl", Difference("net.ipv4.ip_forward is 0 instead of 1", _effects.CUT_OFF)),
                        )
                    }
                }
            },
            ["b network: pods on w1 are cut off: net.ipv4.ip_forward is 0 instead of 1"],
            id="no forwarding",
        ),
        pytest.param(
            {"hosts": {"w1": {"drift": (("systemd-sysctl", Difference("kernel.panic is 0 instead of 10")),)}}},
            ["w hosts: kernel.panic is 0 instead of 10 on w1"],
            id="other kernel setting",
        ),
        pytest.param(
            {
                "hosts": {
                    "w1": {"drift": (("flanneld", Difference("hostPorts are left over", "invented by the host")),)}
                }
            },
            ["b network: pods on w1 are cut off: hostPorts are left over"],
            id="unknown effect",
        ),
        pytest.param(
            {"hosts": {"w1": {"subnet": "1", "confined": True}}},
            [
                "w network: pods on w1 do not reach other nodes: a firewall may drop forwarded packets, or a network policy forbids it"
            ],
            id="only pods get no answer",
        ),
        pytest.param(
            {"hosts": {"w1": {"subnet": "1", "confined": True, "drop_policy": "iptables-legacy"}}},
            [
                "b network: pods on w1 do not reach other nodes: "
                "the chain FORWARD of iptables-legacy has the policy DROP, which the command iptables does not show"
            ],
            id="the other variant of iptables drops their packets",
        ),
        pytest.param(
            {"nodes": {"w1": {"waits_for_cloud": True}}},
            ["w nodes: the cloud controller manager has not initialized w1, so no pods start there"],
            id="no cloud controller manager",
        ),
        pytest.param(
            {"wanted": {"pools": {"web": {"maximum": 1}}}, "nodes": {"w1": {"pool": "web", "problem": "no space"}}},
            [
                "w nodes: the agent of w1 reports: no space",
                "w nodes: the pool web has its maximum of 1 nodes, so no machine can join",
            ],
            id="pools",
        ),
        pytest.param(
            {"wanted": {"pools": {"web": {"maximum": 1}}}, "workers": 0},
            ["w nodes: the inventory has no worker and no machine has joined a pool, so pods stay Pending"],
            id="only pools, without a machine",
        ),
        pytest.param(
            {
                "hosts": {
                    "w1": {
                        "drift": (
                            ("flanneld", Difference("its Node was deleted", _effects.CUT_OFF)),
                            ("kubelet", Difference("its Node was deleted", _effects.CUT_OFF)),
                        )
                    }
                },
                "api": {"nodes": {name: NodeState() for name in (*MASTERS, "w2", "w3")}},
            },
            ["b network: pods on w1 are cut off: its Node was deleted"],
            id="deleted Node",
        ),
        pytest.param(
            {"hosts": {"w1": {"damage": ("/a is missing", "/b is missing")}}},
            ["w hosts: w1: /a is missing, and 1 more difference"],
            id="files",
        ),
        pytest.param(
            {
                "hosts": {
                    "w1": {"repairs": (Difference("2 leaked addresses", _effects.FEWER_ADDRESSES),)},
                    "w2": {
                        "repairs": (
                            Difference("253 leaked addresses, and no address is free", _effects.NO_FREE_ADDRESS),
                        )
                    },
                }
            },
            [
                "b network: no pod can start on w2: 253 leaked addresses, and no address is free",
                "w network: fewer pods can start on w1: 2 leaked addresses",
            ],
            id="leaked addresses",
        ),
        pytest.param(
            {
                "hosts": {
                    "w1": {
                        "drift": (
                            (
                                "kube-proxy",
                                Difference("the table ip kube-proxy of nftables is missing", _effects.NO_SERVICES),
                            ),
                        )
                    }
                }
            },
            ["b network: Services do not work on w1: the table ip kube-proxy of nftables is missing"],
            id="flushed firewall",
        ),
        pytest.param(
            {"hosts": {name: {"subnet": name, "subnet_ipv6": "fd00::/64"} for name in ("w1", "w2")}},
            ["b network: w1, w2 have the same subnet fd00::/64, so other nodes reach the pods of only one"],
            id="one subnet twice",
        ),
        pytest.param(
            tunnels(mac="mac2"),
            ["b network: the tunnels of w1, w2 have the same MAC address mac2, as cloned machines may get from udev"],
            id="clones",
        ),
        *(
            pytest.param(tunnels(**changes), [f"b network: pods on w1 do not reach those on w2: {cause}"], id=cause)
            for changes, cause in (
                ({}, "a firewall may block UDP port 4789 between them"),
                ({"vni": 2}, "its tunnel has VNI 2 and UDP port 4789, and theirs 1 and 4789"),
                (
                    {"sends_to": {"2": ("old", "host2")}},
                    "w1 sends to the MAC address old, but the tunnel of w2 has mac2",
                ),
                ({"sends_to": {"2": ("mac2", "host1")}}, "w1 sends the packets for w2 to host1, which is another node"),
                ({"routes": 0}, "w1 has routes to only 0 of 1 other nodes"),
            )
        ),
        pytest.param(subnets(), [], id="all answer"),
        pytest.param(subnets(w1="9"), [], id="node outside of the run"),
        pytest.param(
            subnets(w1="2", w2="13", w3="2"),
            ["b network: pods on w2 do not reach those on w1, w3: a firewall may block UDP port 8472 between them"],
            id="one node behind a firewall",
        ),
    ],
)
def test_drift_and_the_network_of_pods(changes: dict[str, Any], expected: list[str]) -> None:
    assert shown(changes) == expected


@pytest.mark.parametrize(
    ("severity", "category", "also"), [(NOTE, "api", ()), (ERROR, "apis", ()), (ERROR, "api", ("apis",))]
)
def test_finding_that_the_report_would_miss_is_an_error(
    severity: Severity, category: str, also: tuple[str, ...]
) -> None:
    with pytest.raises(ValueError, match="what is wrong"):
        _findings.validate(Finding(severity, "what is wrong", "command", category=category, also=also))


@pytest.mark.parametrize(("room", "warns"), [(8, False), (7, True), (0, False)])
def test_pod_network_that_fills_up(room: int, warns: bool) -> None:
    found = shown({"wanted": {"room_for_nodes": room, "networks": {"pods": "10.244.0.0/21"}}})
    assert (
        found
        == [f"w network: 6 nodes use the pod network 10.244.0.0/21, which has room for {room} and cannot grow"] * warns
    )


@pytest.mark.parametrize(
    ("store", "prefix", "warns"), [("kubernetes", 24, True), ("kubernetes", 26, False), ("etcd", 24, False)]
)
def test_nodes_keep_their_larger_subnets(store: str, prefix: int, warns: bool) -> None:
    """Three /24 leave room for four /26."""
    network = {**facts().topology["network"], "store": store}
    wanted = {"room_for_nodes": 16, "networks": {"pods": "10.244.0.0/22"}, "network": network}
    subnets = [*(f"10.244.{number}.0/{prefix}" for number in range(3)), "10.244.3.0/26", "10.0.0.0/8", "no subnet"]
    warning = "w network: 6 nodes use the pod network 10.244.0.0/22, which has room for 7 and cannot grow"
    assert shown({"wanted": wanted, "api": {"pod_subnets": subnets}}) == [warning] * warns


MEMBER = units(["etcd", "etcd_events", "master", "node", "containerd"])
HEALTHY_EVENTS = {**MEMBER, "events_quorum": True}


@pytest.mark.parametrize(
    ("others", "m3", "servers", "expected"),
    [
        (HEALTHY_EVENTS, HEALTHY_EVENTS, {}, []),
        (HEALTHY_EVENTS, {**HEALTHY_EVENTS, "events_percent": 79.9}, {}, []),
        (
            {**HEALTHY_EVENTS, "events_percent": 80},
            {**HEALTHY_EVENTS, "events_percent": 91.2},
            {},
            ["w etcd: the database of etcd-events on m3 has 91 % of its maximum size"],
        ),
        (HEALTHY_EVENTS, {}, {}, ["w inventory: etcd-events is not installed yet on m3"]),
        (HEALTHY_EVENTS, MEMBER, {}, ["b etcd: etcd-events is not healthy on m3: it does not answer"]),
        (
            HEALTHY_EVENTS,
            {"units": {**MEMBER["units"], "etcd-events": "failed"}},
            {},
            ["b etcd: etcd-events has failed on m3"],
        ),
        (
            HEALTHY_EVENTS,
            {**HEALTHY_EVENTS, "events_trouble": "ALARM NOSPACE", "events_percent": 100},
            {},
            ["b etcd: etcd-events is not healthy on m3: ALARM NOSPACE"],
        ),
        (
            MEMBER,
            MEMBER,
            dict.fromkeys(MASTERS, "it answers 500"),
            ["b etcd: the etcd for Events has no quorum, so no API server is ready"],
        ),
    ],
)
def test_etcd_for_events(others, m3, servers, expected):
    found = facts(hosts={"m1": others, "m2": others, "m3": m3}, servers=servers)
    hosts = {
        name: {**one, "kinds": [*one["kinds"], "etcd_events"]} if name in MASTERS else one
        for name, one in found.topology["hosts"].items()
    }
    found = _findings.run_checks(dataclasses.replace(found, topology={**found.topology, "hosts": hosts}))
    assert [f"{get_state(one)[0]} {one.category}: {one.what}".partition(". ")[0] for one in found] == expected


@pytest.mark.parametrize(
    ("days", "expected"),
    [(None, ["there is no backup in b/c"]), (9, ["the last backup in b/c is 9 days old"]), (1, [])],
)
def test_backup_on_the_remote_counts_also_beside_a_newer_local_one(days, expected):
    name = time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(NOW - days * DAY)) if days else ""
    found = facts()
    found = dataclasses.replace(
        found, topology={**found.topology, "remote": {"path": "b/c", "snapshot": name, "problem": ""}}
    )
    assert [one.what for one in _findings.run_checks(found)] == expected


def name_snapshot(age):
    return time.strftime("%Y%m%dT%H%M%SZ.db", time.gmtime(NOW - age))


FAILED_UPLOAD = units(["etcd", "master", "node", "containerd"], **{"etcd-upload": "failed"})
LATE_UPLOAD = "w the newest snapshot of m2 is not in b/c"


@pytest.mark.parametrize(
    ("host", "remote", "expected"),
    [
        pytest.param({"snapshot": NOW - DAY}, {}, [], id="usual"),
        pytest.param(
            {"snapshot": NOW - DAY},
            {"snapshot": name_snapshot(9 * DAY)},
            ["w the last backup in b/c is 9 days old"],
            id="an upload hides no old backup",
        ),
        pytest.param(
            {"snapshot": NOW - DAY},
            {"snapshot": ""},
            ["w there is no backup in b/c"],
            id="an upload hides no missing backup",
        ),
        pytest.param(
            {"snapshot": NOW - 9 * DAY},
            {"uploads": {"m1": name_snapshot(DAY), "m2": name_snapshot(9 * DAY), "former": name_snapshot(90 * DAY)}},
            ["w the last upload of m2 is 9 days old"],
            id="a backup and another member hide no old upload",
        ),
        pytest.param({"snapshot": NOW - 600}, {}, [], id="new snapshot"),
        pytest.param({"snapshot": NOW - 7200}, {}, [LATE_UPLOAD], id="late"),
        pytest.param(
            {"snapshot": NOW - 600}, {"uploads": {"m2": name_snapshot(3 * DAY)}}, [LATE_UPLOAD], id="frequent snapshots"
        ),
        pytest.param(
            {"snapshot": NOW - 7200},
            {"uploads": {}},
            [LATE_UPLOAD],
            id="never",
        ),
        pytest.param(
            {"snapshot": NOW - 7200, **FAILED_UPLOAD}, {}, ["w the upload of snapshots has failed on m2"], id="failed"
        ),
        pytest.param(
            {"snapshot": NOW - 7200, **FAILED_UPLOAD},
            {"problem": "It is down.", "uploads": {}},
            ["w the backup storage cannot be read: It is down", "w the upload of snapshots has failed on m2"],
            id="storage is down",
        ),
        pytest.param(
            {},
            {"misdated_uploads": ["members/m2/20990101T000000Z.db"]},
            ["w uploads in b/c are named after a later time, and are ignored: members/m2/20990101T000000Z.db"],
            id="misdated",
        ),
    ],
)
def test_uploads_of_members(host, remote, expected):
    usual = {"path": "b/c", "snapshot": name_snapshot(DAY), "problem": "", "uploads": {"m2": name_snapshot(DAY)}}
    found = facts(hosts={"m2": host})
    found = dataclasses.replace(found, topology={**found.topology, "remote": {**usual, **remote}})
    assert sorted(f"{get_state(one)[0]} {one.what}" for one in _findings.run_checks(found)) == expected


@pytest.mark.parametrize(
    ("days", "keys", "expected"),
    [
        (None, False, ["there is no backup"]),
        (9, True, ["the last backup is 9 days old"]),
        (1, False, ["the last backup has no CAs and keys"]),
        (1, True, []),
    ],
)
def test_snapshots_on_members_are_no_backup(days, keys, expected):
    found = facts()
    hosts = {name: dataclasses.replace(host, snapshot=NOW - 60) for name, host in found.hosts.items()}
    found = dataclasses.replace(
        found, hosts=hosts, snapshot=0, backup=NOW - days * DAY if days else 0, backup_has_keys=keys
    )
    assert [one.what.replace(",", ";").partition(";")[0] for one in _findings.run_checks(found)] == expected


@pytest.mark.parametrize(
    ("days", "remote", "expected"),
    [
        pytest.param(None, {}, ["there is no backup"], id="never"),
        pytest.param(9, {}, ["the last backup is 9 days old"], id="old"),
        pytest.param(9, {"snapshot": "20990101T000000Z.db"}, ["the last backup is 9 days old"], id="misdated file"),
        pytest.param(None, {"snapshot": name_snapshot(DAY)}, [], id="new hosts after a restore from the storage"),
    ],
)
def test_snapshot_of_a_reboot_is_no_backup(days, remote, expected):
    found = facts(snapshot=NOW - 60, backup=NOW - days * DAY if days else 0)
    storage = {"path": "b/c", "problem": "", **remote} if remote else {}
    found = dataclasses.replace(found, topology={**found.topology, "remote": storage})
    assert [one.what.partition(";")[0] for one in _findings.run_checks(found)] == expected


@pytest.mark.parametrize(
    ("archive_age", "expected"),
    [(70, []), (9 * DAY + 10, ["the last backup is 9 days old"]), (5 * DAY, ["there is no backup"])],
)
def test_without_a_record_only_a_snapshot_with_its_archive_counts(archive_age, expected):
    files = [name_snapshot(60), name_snapshot(9 * DAY), name_snapshot(archive_age).replace(".db", ".pki.vault")]
    found = facts(backup=0, snapshot_with_keys=find_newest_backup_time(files))
    assert [one.what.partition(";")[0] for one in _findings.run_checks(found)] == expected


def test_members_without_any_upload_get_a_note():
    found = facts()
    storage = {"path": "b/c", "problem": "", "uploads": {"m2": name_snapshot(DAY)}}
    [note] = _backups.build_notes(dataclasses.replace(found, topology={**found.topology, "remote": storage}))
    assert "no upload of m1, m3" in note["what"]
    assert list(_backups.build_notes(found)) == []


@pytest.mark.parametrize(("holders", "where"), [(["m2"], ""), ([], "no master"), (["m1", "m3"], "m1, m3")])
def test_virtual_address_is_on_one_master(holders, where):
    running = units(["etcd", "master", "node", "containerd", "virtual_address"])
    hosts = {name: {**running, "addresses": ("192.0.2.5",) * (name in holders)} for name in ("m1", "m2", "m3")}
    found = shown({"hosts": hosts, "wanted": {"api": {"balanced": True, "virtual_address": "192.0.2.5"}}})
    assert found == [f"b api: the virtual address 192.0.2.5 is on {where}"] * bool(where)


def test_policies_without_an_engine():
    assert shown({"hosts": {"m1": {"policies": ("shop/deny",)}}}) == [
        "w network: nothing enforces the NetworkPolicies shop/deny"
    ]


@pytest.mark.parametrize(
    ("kind", "changes", "category"),
    [
        pytest.param(Category.OLDER_TOKEN, {}, "inventory", id="token"),
        pytest.param(
            Category.RUNNING_HOST,
            {"etcd": {"members": (MemberState("m1", leader=True), *map(MemberState, ("m2", "m3", "m4")))}},
            "inventory",
            id="member",
        ),
        pytest.param(
            Category.OLDER_KEYS,
            {"rotations": ("encryption", "etcd"), "authorities": {"etcd": NOW - DAY}},
            "keys",
            id="old pki",
        ),
    ],
)
def test_outdated_checkout_is_one_warning(kind, changes, category):
    outdated = facts(**changes, outdated=(Finding(ERROR, "It is old", "Update it", category=kind),))
    [found] = _findings.run_checks(outdated)
    assert (get_state(found), found.category, found.what.endswith("It is old"), found.remedy) == (
        "warning",
        category,
        True,
        "Update it",
    )
    assert _findings.compute_category_states(outdated, [found])["api"] == "healthy"


def test_outdated_checkout_hides_nothing_that_is_broken():
    stopped = {"m2": units(["etcd", "master", "node", "containerd"], **{"kube-apiserver": "failed"})}
    for kind, changes, checkout in (
        (Category.OLDER_KEYS, {"servers": {"m2": "no answer"}}, "w key"),
        (Category.OTHER_AUTHORITIES, {"hosts": stopped, "api": {"servers": NO_ANSWER}}, "b key"),
    ):
        assert [
            one[:5]
            for one in shown({**changes, "outdated": (Finding(ERROR, "It is old", "Update it", category=kind),)})
        ] == ["b api", checkout]


def test_command_for_a_shared_subnet_deletes_one_lease() -> None:
    hosts = {name: {"subnet": "10.244.1.0/24", "subnet_ipv6": f"fd00:{name[1]}::/64"} for name in ("w1", "w2")}
    [found] = _findings.run_checks(facts(hosts=hosts, wanted={"fixed_settings": {"flannel_etcd_prefix": "/net"}}))
    forget, delete, _site = (shlex.split(one) for one in found.remedy.split(" && "))
    assert forget == ["ansible", "w2", "-m", "shell", "-a", "rm /run/flannel/subnet.env"]
    assert shlex.split(delete[-1])[-2:] == ["del", "/net/subnets/10.244.1.0-24&fd00:2::-64"]


def test_unsupported_version_is_a_warning() -> None:
    version = f"{_version.NEXT_MINOR['etcd']}.0"
    tried = facts(hosts={name: {"versions": {"etcd": version}} for name in MASTERS})
    tried = dataclasses.replace(
        tried, topology={**tried.topology, "versions": {**tried.topology["versions"], "etcd": version}}
    )
    found = [(get_state(one), one.what) for one in _findings.run_checks(tried)]
    assert found == [("warning", f"etcd {version} is not supported by this collection (on m1, m2, m3)")]


@pytest.mark.parametrize(
    ("contact", "what", "command"),
    [
        pytest.param(
            ContactFailure("its key is new", "Accept it", "ssh -p 2222 m3 true"),
            "m3 is unreachable: its key is new, but all components there work. Accept it",
            "ssh -p 2222 m3 true",
            id="command",
        ),
        pytest.param(
            ContactFailure("sudo asks", "Answer", option="--ask-become-pass"),
            "m3 is unreachable: sudo asks, but all components there work. Answer",
            "quorate.kubernetes.status --ask-become-pass",
            id="option",
        ),
    ],
)
def test_host_that_cannot_be_used_has_its_cause_and_remedy(contact: ContactFailure, what: str, command: str) -> None:
    [finding] = _findings.run_checks(facts(hosts={"m3": {**UNREACHABLE, "contact": contact}}))
    assert finding.what == what
    assert finding.remedy.endswith(command)


def test_what_only_hosts_can_tell_is_unknown_if_none_was_observed() -> None:
    unobserved = facts(hosts=dict.fromkeys(facts().hosts, UNREACHABLE))
    states = _findings.compute_category_states(unobserved, [])
    assert {states[category] for category in ("network", "certificates", "keys", "hosts")} == {"unknown"}
