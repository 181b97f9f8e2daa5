"""Which node the smoke test blames for requests that fail."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _network_findings as verdict
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._model import LARGE, TCP, UDP
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke._network_findings import NetworkPath

ALL = [TCP, UDP, LARGE]
FIVE = ["m1", "m2", "m3", "w1", "w2"]


def observed(nodes: list[str], fails: Callable[[NetworkPath], bool], kinds: list[str]) -> dict[NetworkPath, list[str]]:
    """What the master m1 sees."""
    results = {
        path: kinds if fails(path) else [] for path in (NetworkPath("m1", node, from_host=True) for node in nodes)
    }
    asked = [path.target for path, failed in results.items() if not failed]
    return results | {path: kinds if fails(path) else [] for path in verdict.plan_paths(asked, nodes)}


def not_forwarding(*nodes: str) -> Callable[[NetworkPath], bool]:
    return lambda path: (
        path.source != path.target and (path.target in nodes or (path.source in nodes and not path.from_host))
    )


@pytest.mark.parametrize(
    ("nodes", "fails", "kinds", "expected"),
    [
        pytest.param(FIVE, lambda _path: False, ALL, [], id="healthy"),
        pytest.param(["m1"], lambda _path: False, ALL, [], id="one node"),
        pytest.param(
            ["m1"], lambda path: not path.from_host, ALL, [(("m1",), verdict.BRIDGE_CAUSE)], id="bridge of one node"
        ),
        pytest.param(FIVE, not_forwarding("w1"), ALL, [(("w1",), verdict.NODE_CAUSE)], id="worker"),
        pytest.param(FIVE, not_forwarding("w1", "m3"), ALL, [(("m3", "w1"), verdict.NODE_CAUSE)], id="two nodes"),
        pytest.param(FIVE, not_forwarding("m1"), ALL, [(("m1",), verdict.NODE_CAUSE)], id="the master of the test"),
        pytest.param(
            ["m1", "w1"], not_forwarding("m1"), ALL, [(("m1",), verdict.NODE_CAUSE)], id="the master of two nodes"
        ),
        pytest.param(
            FIVE,
            lambda path: path.source == "w2" != path.target,
            ALL,
            [(("w2",), verdict.NODE_CAUSE)],
            id="only outgoing",
        ),
        pytest.param(FIVE, not_forwarding("w1"), [LARGE], [(("w1",), verdict.MTU_CAUSE)], id="MTU of a node"),
        pytest.param(FIVE, not_forwarding(*FIVE), [LARGE], [(tuple(FIVE), verdict.MTU_CAUSE)], id="MTU of all"),
        pytest.param(FIVE, not_forwarding("w1"), [UDP], [(("w1",), verdict.PROTOCOL_CAUSE)], id="only UDP"),
        pytest.param(
            FIVE,
            lambda path: path == NetworkPath("w1", "w2"),
            ALL,
            [(("w1", "w2"), verdict.FIREWALL_CAUSE)],
            id="one pair",
        ),
    ],
)
def test_blame(
    nodes: list[str],
    fails: Callable[[NetworkPath], bool],
    kinds: list[str],
    expected: list[tuple[tuple[str, ...], str]],
) -> None:
    findings, broken = verdict.judge_network(observed(nodes, fails, kinds))
    assert [(finding.hosts, finding.remedy) for finding in findings] == expected
    assert bool(broken) == bool(expected)
    assert broken <= {node for named, _cause in expected for node in named}


def test_without_a_working_path_no_single_node_is_blamed() -> None:
    (finding,), broken = verdict.judge_network(observed(FIVE, lambda path: path.source != path.target, ALL))
    assert finding.hosts == tuple(FIVE)
    assert broken == set(FIVE) - {"m1"}


def test_path_from_another_master_puts_the_blame_on_this_one() -> None:
    results = observed(FIVE, lambda path: path.source != path.target, ALL) | {
        NetworkPath("m2", "w1", from_host=True): []
    }
    (finding,), broken = verdict.judge_network(results)
    assert finding.hosts == ("m1",)
    assert broken == {"m1"}


def test_paths_grow_with_the_nodes_and_cover_each_one_alike() -> None:
    nodes = [f"w{number}" for number in range(100)]
    paths = verdict.plan_paths(nodes, nodes)
    assert (
        set(Counter(path.source for path in paths).values())
        == set(Counter(path.target for path in paths).values())
        == {10}
    )


def test_services_tell_kube_proxy_from_the_bridge() -> None:
    proxy, bridge = verdict.judge_services(
        any_node={"m1": [], "w1": [TCP, UDP], "w2": []}, same_node={"m1": [], "w1": [TCP, UDP], "w2": [UDP]}
    )
    assert (proxy.hosts, bridge.hosts) == (("w1",), ("w2",))
    assert "bridge-nf-call-iptables" in bridge.remedy
    assert "bridge-nf-call-iptables" not in proxy.remedy
    assert UDP in bridge.what


@pytest.mark.parametrize(
    ("clients", "servers", "named", "cause"),
    [
        pytest.param(
            {"w1": {}},
            {"m1": "", "m2": "no answer"},
            ("m2",),
            "does not reach the API",
            id="one server, hidden by the other",
        ),
        pytest.param(
            {"w1": {UDP: "no answer"}},
            {"m2": "no answer"},
            ("m2",),
            "does not reach the API",
            id="a server and its client",
        ),
        pytest.param({"w1": {UDP: "no answer"}, "w2": {}}, {"m1": ""}, ("w1",), "clusterDNS", id="one client"),
        pytest.param(
            {"w1": {UDP: "SERVFAIL"}, "w2": {UDP: "SERVFAIL"}}, {}, ("w1", "w2"), "No CoreDNS pod", id="no server"
        ),
    ],
)
def test_dns(clients: dict[str, dict[str, str]], servers: dict[str, str], named: tuple[str, ...], cause: str) -> None:
    (finding,) = verdict.judge_dns(clients=clients, servers=servers)
    assert finding.hosts == named
    assert cause in finding.remedy
