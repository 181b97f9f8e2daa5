"""Problems of the groups and labels in an inventory."""

from __future__ import annotations

import re
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _group_checks, _label_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._model import Inventory

DEFAULTS = {"cluster_name": "kubernetes", "cluster_allow_even_etcd": False, "cluster_foreign_groups": []}


def inventory(
    groups: dict[str, str], *, connections: dict[str, str] | None = None, **variables: dict[str, Any]
) -> Inventory:
    """An inventory from groups with space-separated hosts. `connections` overrides the default addresses."""
    split = {name: hosts.split() for name, hosts in groups.items()}
    names = sorted({host for hosts in split.values() for host in hosts})
    addresses = {name: f"192.0.2.{number}" for number, name in enumerate(names, start=1)}
    return Inventory(
        groups=split, variables=variables, connections={**addresses, **(connections or {})}, defaults=DEFAULTS
    )


def problems_of(cluster: Inventory) -> list[str]:
    found = [*_group_checks.find_problems(cluster), *_label_checks.find_problems(cluster)]
    return [f"{problem.place or '+'.join(problem.hosts)}: {problem.what}" for problem in found]


@pytest.mark.parametrize(
    "groups",
    [
        pytest.param({"masters": "a", "workers": "a"}, id="one host"),
        pytest.param({"masters": "a b c", "workers": "d"}, id="stacked"),
        pytest.param(
            {"masters": "a b c", "workers": "d", "kube_etcd": "a b c"}, id="stacked, by the group of another tool"
        ),
        pytest.param({"masters": "a b", "workers": "c", "etcd": "d e f"}, id="external, two masters"),
        pytest.param(
            {"masters": "a b c", "workers": "d", "etcd": "", "etcd_spares": "e"}, id="empty group etcd, one spare"
        ),
        pytest.param(
            {"masters": "a", "workers": "b", "worker": "b", "worker2": "b"},
            id="misspelt group whose hosts are also in the correct one",
        ),
        pytest.param(
            {"masters": "a", "workers": "b", "nodes": "b", "kube_node": ""},
            id="group of another tool, empty or with known hosts",
        ),
        pytest.param({"masters": "a", "workers": "b", "workers_gpu": "c", "web": "d"}, id="other groups"),
        pytest.param(
            {
                "masters": "a",
                "workers": "b",
                **dict.fromkeys(("nodes", "agents", "server", "brokers", "testers", "etc"), "c"),
            },
            id="groups of a company",
        ),
        pytest.param({"masters": "a.x b.x c.x", "workers": "a.y"}, id="same host name in two domains"),
        pytest.param({"masters": "a b c", "workers": "d", "leaving": "c"}, id="one of three masters leaving"),
        pytest.param(
            {"masters": "a b c", "workers": "d", "etcd": "a b c d e f", "leaving_etcd": "a b c"},
            id="move to external etcd",
        ),
    ],
)
def test_inventory_without_problems(groups: dict[str, str]) -> None:
    assert problems_of(inventory(groups)) == []


@pytest.mark.parametrize(
    ("groups", "expected"),
    [
        pytest.param({}, ["group masters: there is no host in it"], id="empty inventory"),
        pytest.param({"masters": "", "workers": "b"}, ["group masters: there is no host in it"], id="no masters"),
        pytest.param({"masters": "a"}, ["group workers: there is no host in it"], id="no workers"),
        pytest.param(
            {"masters": "a", "workers": "b", "leaving": "b"},
            ["group workers: no host would remain in it without b"],
            id="last worker leaving",
        ),
        pytest.param(
            {"masters": "a", "workers": "b", "leaving": "a"},
            ["group masters: no host would remain in it", "group etcd: no member would remain"],
            id="last master leaving",
        ),
        pytest.param(
            {"masters": "a", "workers": "b", "etcd": "c", "leaving_etcd": "c"},
            ["group etcd: no member would remain"],
            id="last etcd member leaving",
        ),
        pytest.param(
            {"master": "a b c", "workers": "c"},
            [
                "group masters: there is no host in it",
                "group master: not a group of quorate.kubernetes, and a, b, c not in masters",
            ],
            id="master",
        ),
        pytest.param(
            {"server": "a", "agent": "b"},
            [
                "group masters: there is no host",
                "group agent: .* b not in workers",
                "group server: .* a not in masters",
            ],
            id="k3s-ansible",
        ),
        pytest.param({"masters": "a", "workers": "b", "ETCD": "c"}, ["group ETCD: .* c not in etcd"], id="capitals"),
        pytest.param({"masters": "a b c", "workers": "d", "etcds": "a"}, ["group etcds: .* a not in etcd"], id="etcds"),
        pytest.param(
            {"masters": "a", "workers": "b", "kube_node": "c"},
            ["group kube_node: .* c not in workers"],
            id="group name of another tool",
        ),
        pytest.param(
            {"masters": "a", "workers": "b", "etcd": "c", "etcd_spares": "c"},
            ["c: in the groups etcd and etcd_spares"],
            id="spare",
        ),
    ],
)
def test_groups(groups: dict[str, str], expected: list[str]) -> None:
    problems = problems_of(inventory(groups))
    assert len(problems) == len(expected), problems
    assert [pattern for pattern, problem in zip(expected, problems) if not re.match(pattern, problem)] == []


@pytest.mark.parametrize(
    ("groups", "expected"),
    [
        ({"masters": "a b"}, "group masters: 2 etcd members (the masters"),
        (
            {"masters": "a", "etcd": "d e f g"},
            "group etcd: 4 etcd members tolerate the loss of 1. So does a cluster of 3",
        ),
    ],
)
def test_even_number_of_etcd_members_is_a_problem(groups, expected):
    [problem] = _group_checks.check_member_count(inventory(groups))
    assert f"{problem.place}: {problem.what}".startswith(expected)


def test_even_number_of_masters_is_no_problem_with_external_etcd():
    assert list(_group_checks.check_member_count(inventory({"masters": "a b", "etcd": "c d e"}))) == []


def test_even_number_of_etcd_members_can_be_accepted() -> None:
    accepted = {"cluster_allow_even_etcd": True}
    cluster = inventory({"masters": "a b", "workers": "a"}, a=accepted, b=accepted)
    assert list(_group_checks.check_member_count(cluster)) == []


@pytest.mark.parametrize(
    ("member", "other", "spare", "expected"),
    [
        pytest.param({}, {}, {}, "", id="defaults"),
        pytest.param(
            {"etcd_quota_bytes": 1}, {"etcd_quota_bytes": 1}, {"etcd_quota_bytes": 1}, "", id="same as members"
        ),
        pytest.param(
            {"etcd_quota_bytes": 1},
            {"etcd_quota_bytes": 1},
            {},
            "1 on the etcd members, but not set here",
            id="set only for members",
        ),
        pytest.param(
            {"etcd_flags": {"a": 1}},
            {"etcd_flags": {"a": 1}},
            {"etcd_flags": {}},
            '{"a": 1} on the etcd members',
            id="other value",
        ),
        pytest.param({"etcd_quota_bytes": 1}, {"etcd_quota_bytes": 2}, {}, "", id="members differ"),
        pytest.param({}, {}, {"node_zone": "a"}, "", id="variable of another role"),
    ],
)
def test_spares_need_the_same_etcd_variables_as_members(
    member: dict[str, Any], other: dict[str, Any], spare: dict[str, Any], expected: str
) -> None:
    groups = {"masters": "a", "workers": "a", "etcd": "b c d", "etcd_spares": "e"}
    problems = problems_of(inventory(groups, b=member, c=other, d=member, e=spare))
    assert len(problems) == bool(expected), problems
    assert not expected or (problems[0].startswith("e: ") and expected in problems[0])


def test_problem_names_hosts_with_different_values() -> None:
    problems = problems_of(
        inventory({"masters": "a", "workers": "b c"}, a={"cluster_name": "prod"}, b={"cluster_name": "prod"})
    )
    assert problems == [
        'all hosts: cluster_name must be the same everywhere, but is "prod" on a, b; "kubernetes" (the default) on c'
    ]


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        pytest.param(
            {"node_zone": "a", "node_labels": {"disk": "ssd"}, "node_taints": ["gpu:NoSchedule"]}, "", id="valid"
        ),
        pytest.param(
            {"node_labels": {"node.kubernetes.io/rack": "7", "topology.kubernetes.io/zone": "a"}},
            "",
            id="labels that a kubelet may set",
        ),
        pytest.param({"node_zone": "a b"}, 'node_zone "a b" is not a valid label value', id="zone"),
        pytest.param({"node_region": "-"}, 'node_region "-" is not a valid label value', id="region"),
        pytest.param({"node_labels": {"a b": "c"}}, 'the key "a b" in node_labels is not a valid key', id="key"),
        pytest.param(
            {"node_labels": {"a": "c d"}},
            'the value "c d" of "a" in node_labels is not a valid label value',
            id="value",
        ),
        pytest.param(
            {"node_labels": {"a": True}},
            'the value true of "a" in node_labels is not a string: quote it',
            id="not quoted",
        ),
        pytest.param(
            {"node_labels": {"node-role.kubernetes.io/edge": "", "node-restriction.kubernetes.io/a": "b"}},
            "",
            id="roles",
        ),
        pytest.param(
            {"node_labels": {"kubernetes.io/hostname": "b"}}, "the key .* belongs to kubelet", id="label of kubelet"
        ),
        pytest.param({"node_taints": ["gpu"]}, '"gpu" in node_taints is not a valid taint', id="taint"),
    ],
)
def test_zones_labels_and_taints(variables: dict[str, Any], expected: str) -> None:
    problems = problems_of(inventory({"masters": "a", "workers": "a"}, a=variables))
    assert len(problems) == bool(expected), problems
    assert not expected or re.match(f"a: {expected}", problems[0])


def test_group_can_be_declared_foreign() -> None:
    foreign = {"cluster_foreign_groups": ["mast*"]}
    assert problems_of(inventory({"masters": "a", "workers": "a", "master": "db"}, a=foreign)) == []


def test_two_clusters_are_the_only_problem() -> None:
    prod, test = {"cluster_name": "prod"}, {"cluster_name": "test"}
    [problem] = problems_of(inventory({"masters": "a b", "workers": "c d"}, a=prod, c=prod, b=test, d=test))
    assert 'several clusters: cluster_name is "prod" on a, c; "test" on b, d' in problem


@pytest.mark.parametrize(
    ("groups", "variables", "kept", "refused"),
    [
        pytest.param({"leaving": ["a"]}, {}, [], True, id="host of the cluster"),
        pytest.param({"leaving": ["db"]}, {}, [], False, id="other host"),
        pytest.param({"leaving": ["a", "b"]}, {"remove_hosts": "a, b"}, ["a", "b"], False, id="made by remove"),
        pytest.param(
            {"leaving": ["a", "db"]}, {"remove_hosts": ["a"]}, ["a"], True, id="other host that remove would reset"
        ),
        pytest.param(
            {"leaving": [], "leaving_etcd": ["a"]}, {"remove_members": "a"}, [], False, id="member named for remove"
        ),
        pytest.param({"leaving": [], "leaving_etcd": ["a"]}, {}, [], True, id="member"),
    ],
)
def test_groups_of_remove_are_reserved(
    groups: dict[str, list[str]], variables: dict[str, Any], kept: list[str], *, refused: bool
) -> None:
    result, problems = _group_checks.clean_removal_groups(groups, {"a": variables, "b": variables})
    assert (result["leaving"], bool(problems)) == (kept, refused)


def test_number_of_hosts_is_limited() -> None:
    assert [len(_group_checks.check_host_count(["h"] * count)) for count in (6000, 6001)] == [0, 1]


def test_leaving_hosts_are_not_part_of_the_cluster() -> None:
    cluster = inventory(
        {"masters": "a b c", "workers": "a d", "etcd": "a b c e", "leaving": "a d", "leaving_etcd": "b"}
    )
    assert (cluster.masters, cluster.workers, cluster.etcd, cluster.hosts) == (
        ["b", "c"],
        [],
        ["c", "e"],
        ["b", "c", "e"],
    )
    assert cluster.leaving == {"a": ("etcd", "master", "worker"), "b": ("etcd",), "d": ("worker",)}
