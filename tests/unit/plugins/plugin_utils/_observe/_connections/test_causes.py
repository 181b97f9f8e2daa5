"""Which failed connections count, and how they are described."""

from __future__ import annotations

import itertools

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections import _causes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections._answers import Answers, Failure
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observe._connections._paths import Path

HOSTS = "abcd"
PEERS = {name: [other for other in HOSTS if other != name] for name in HOSTS}
ALL_PAIRS = " ".join(map("".join, itertools.permutations(HOSTS, 2)))
STATE = {
    "is_running": True,
    "ports": [2380],
    "runs_flannel": True,
    "has_stopped_firewall": False,
    "pod_addresses": ["10.244.1.1"],
}


def fail_ports(pairs):
    return [Failure(Path(*pair, "192.0.2.1", 2380, "etcd peers"), "silent") for pair in pairs.split()]


def build_attempt(**changes):
    return {"outcome": "silent", "from_host": "silent", "route": "vxlan", "port": 8472, "drop_policy": "", **changes}


def fail_pods(pairs, **changes):
    attempt = build_attempt(**changes)
    return [Failure(Path(*pair, "10.244.1.1", 10250), attempt["outcome"], attempt) for pair in pairs.split()]


@pytest.mark.parametrize(
    ("pairs", "hosts"),
    [
        (ALL_PAIRS, "between a, b, c, d"),
        ("ab", "from a to b"),
        ("ad bd cd", "from a, b, c to d"),
        ("ac ad bc bd", "from a, b to c, d"),
        ("ad bd cd da db dc", "from d to a, b, c; from a, b, c to d"),
        ("ab cd", "from a to b; from c to d"),
    ],
)
def test_ports_name_no_pair_that_works(pairs, hosts):
    assert _causes.describe(fail_ports(pairs), PEERS) == (
        [f"TCP port 2380 (etcd peers) is blocked {hosts}."],
        [_causes.OPEN_PORTS],
    )


@pytest.mark.parametrize(
    ("failures", "expected", "remedy"),
    [
        (fail_pods(ALL_PAIRS), "UDP port 8472 (VXLAN of the pod network) is blocked between a, b, c, d,", "Open"),
        (fail_pods("ad bd dc"), "is blocked between d and a, b, c, in one or both directions.", "Open"),
        (fail_pods("ab", route="wireguard", port=51820), "UDP port 51820 (WireGuard of the pod network)", "Open"),
        (fail_pods("ab", route="direct", from_host="open"), "The traffic of the pod network is blocked", "source and"),
        (fail_pods("ab", route="ipip", port=0), "The traffic of the pod network is blocked", "flannel_backend"),
        (fail_pods("ab", outcome="loses_large"), "loses large packets from a to b.", "MTU in flannel_backend"),
        (fail_pods("ab", route="direct", outcome="loses_large"), "loses large packets", "Set the MTU of the hosts"),
        (fail_pods("ab", route="ipip", outcome="loses_large"), "loses large packets", "Set the MTU of the hosts"),
        (fail_pods("ab ac", from_host="open"), "are not forwarded on a.", "FORWARD"),
        (fail_pods("ab", from_host="open", drop_policy="iptables-legacy"), "DROP", "iptables-legacy --policy"),
        (
            fail_pods("ab") + fail_pods("ba", route="none"),
            "Routes of the pod network are missing from b to a.",
            "flanneld",
        ),
    ],
)
def test_each_cause_in_the_pod_network_has_one_sentence(failures, expected, remedy):
    [sentence], remedies = _causes.describe(failures, PEERS)
    assert expected in sentence
    assert remedy in remedies[0]


def test_many_scattered_failures_fit_a_line():
    peers = {f"w{number}": [f"w{(number + step) % 1000}" for step in (-1, 1, 2)] for number in range(1000)}
    failures = [Failure(Path(name, others[1], "", 1, "kubelet"), "silent") for name, others in peers.items()]
    [sentence], _remedies = _causes.describe(failures, peers)
    assert sentence.endswith("; and for more hosts.")
    assert len(sentence) < 200


@pytest.mark.parametrize(
    ("changes", "if_new", "otherwise"),
    [
        ({"outcome": "open"}, False, False),
        ({}, True, False),
        ({"route": "none"}, True, True),
        ({"outcome": "loses_large"}, True, True),
        ({"outcome": "refused", "from_host": "refused"}, False, False),
        ({"outcome": "refused", "from_host": "open"}, True, False),
        # Without a tunnel the host has another source address than its pods, which the peer may treat differently.
        ({"outcome": "refused", "from_host": "open", "route": "direct"}, False, False),
    ],
)
def test_attempts_that_show_a_fault(changes, if_new, otherwise):
    assert [_causes.has_failed(build_attempt(**changes), is_new=new) for new in (True, False)] == [if_new, otherwise]


@pytest.mark.parametrize(
    ("source", "target", "count"),
    [
        pytest.param(STATE, STATE, 2, id="both answer"),
        pytest.param(STATE, None, 0, id="target has died"),
        pytest.param(None, STATE, 0, id="source has died"),
        pytest.param(STATE, {**STATE, "ports": []}, 1, id="listener has ended"),
        pytest.param(STATE, {**STATE, "pod_addresses": []}, 1, id="flanneld has ended"),
    ],
)
def test_failure_counts_only_if_the_target_could_have_answered(source, target, count):
    answers = {"a": Answers(STATE, source, (*fail_ports("ab"), *fail_pods("ab"))), "b": Answers(STATE, target)}
    assert len(_causes.confirm(answers)) == count


@pytest.mark.parametrize(
    ("pairs", "most", "blamed"),
    [("ad bd dc", 1, ["d"]), ("ac bd", 2, ["c", "d"]), ("ac bd", 1, []), ("ad ab", 2, []), ("ad", 0, [])],
)
def test_run_goes_on_only_if_a_few_workers_explain_all(pairs, most, blamed):
    assert _causes.blame_workers(fail_ports(pairs), workers="cd", most=most) == blamed


def test_new_node_without_flanneld_has_not_passed():
    stopped = Answers({**STATE, "runs_flannel": False})
    answers = {"a": Answers(STATE), "b": stopped, "etcd": stopped, "c": Answers(error="lost"), "left out": Answers()}
    assert sorted(_causes.find_unchecked(answers, flannel_nodes=["a", "b", "c", "left out"])) == ["b", "c"]


def test_stopped_firewall_is_named_in_place_of_security_groups():
    answers = {"a": Answers({**STATE, "has_stopped_firewall": True}), "b": Answers(STATE), "c": Answers()}
    stopped = _causes.list_stopped_firewalls(answers)
    [sentence], remedies = _causes.describe(fail_pods("da ab"), PEERS, stopped_firewalls=stopped)
    assert sentence.startswith("pod-firewall is stopped on a,")
    assert _causes.OPEN_PORTS not in remedies
    assert _causes.OPEN_PORTS in _causes.describe(fail_pods("da db"), PEERS, stopped_firewalls=stopped)[1]
