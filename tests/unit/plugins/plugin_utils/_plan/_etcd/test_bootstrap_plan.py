"""Whether each etcd host bootstraps, keeps its data, joins or refuses, for all combinations of observed hosts."""

from __future__ import annotations

import dataclasses
from typing import Optional

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd._bootstrap_plan import (
    MemberObservation,
    decide,
    decide_for_events,
    parse_bootstrap,
)

CLUSTER = "m1=https://192.0.2.1:2380,m2=https://192.0.2.2:2380,m3=https://192.0.2.3:2380"
OTHER = CLUSTER.replace("192.0.2.3", "192.0.2.33")

FRESH = MemberObservation(data=False)
BOOTSTRAPPING = MemberObservation(data=True, state="new", running=True, initial_cluster=CLUSTER)
BOOTSTRAPPING_OTHER_ADDRESSES = MemberObservation(data=True, state="new", initial_cluster=OTHER)
PREPARED = MemberObservation(data=False, state="new", initial_cluster=CLUSTER)
MEMBER = MemberObservation(data=True, state="existing", running=True)
STOPPED = MemberObservation(data=True, state="existing")
DATA_LOST = MemberObservation(data=False, state="existing")
DATA_LOST_RUNNING = MemberObservation(data=False, state="existing", running=True)
JOINING = MemberObservation(data=True, state="joining")
JOINING_WITHOUT_DATA = MemberObservation(data=False, state="joining")
NO_BOOTSTRAP_FILE = MemberObservation(data=True, state="absent")
FIRST_QUORUM = MemberObservation(data=True, state="new", running=True, quorum=True, initial_cluster=CLUSTER)
# Hosts with data of cluster a, and of cluster b, which existed before a restore.
HEALTHY_A = MemberObservation(data=True, state="existing", running=True, started=True, cluster_id="a", quorum=True)
NO_QUORUM_A = MemberObservation(data=True, state="existing", running=True, started=True, cluster_id="a")
DOWN_A = MemberObservation(data=True, state="existing", cluster_id="a")
CRASHING_A = MemberObservation(data=True, state="existing", running=True, cluster_id="a")
STARTING_A = MemberObservation(data=True, state="existing", running=True, cluster_id="a", quorum=True)
HEALTHY_B = MemberObservation(data=True, state="existing", running=True, started=True, cluster_id="b", quorum=True)
NO_BOOTSTRAP_FILE_B = MemberObservation(data=True, cluster_id="b")
BOOTSTRAPPING_A, BOOTSTRAPPING_B = (
    MemberObservation(data=True, state="new", cluster_id="a"),
    MemberObservation(data=True, state="new", cluster_id="b"),
)
UNOBSERVED = None


@pytest.mark.parametrize(
    ("hosts", "actions"),
    [
        pytest.param([FRESH], "bootstrap", id="one fresh host"),
        pytest.param([FRESH, FRESH, FRESH], "bootstrap bootstrap bootstrap", id="three fresh hosts"),
        pytest.param(
            [BOOTSTRAPPING, FRESH, PREPARED], "bootstrap bootstrap bootstrap", id="bootstrap interrupted before quorum"
        ),
        pytest.param(
            [BOOTSTRAPPING, BOOTSTRAPPING, BOOTSTRAPPING],
            "bootstrap bootstrap bootstrap",
            id="all members started, quorum not recorded",
        ),
        pytest.param([MEMBER, BOOTSTRAPPING, BOOTSTRAPPING], "keep keep keep", id="quorum recorded on one host only"),
        pytest.param([MEMBER, BOOTSTRAPPING, PREPARED], "keep keep join", id="a host that missed the bootstrap joins"),
        pytest.param([FIRST_QUORUM, FIRST_QUORUM, FRESH], "keep keep join", id="quorum observed but not recorded"),
        pytest.param([MEMBER, MEMBER, MEMBER], "keep keep keep", id="running cluster"),
        pytest.param([STOPPED, STOPPED, STOPPED], "keep keep keep", id="stopped cluster"),
        pytest.param([MEMBER, MEMBER, FRESH], "keep keep join", id="new or rebuilt host"),
        pytest.param([FRESH, MEMBER, MEMBER], "join keep keep", id="first host rebuilt"),
        pytest.param([MEMBER, MEMBER, DATA_LOST], "keep keep join", id="data directory lost"),
        pytest.param(
            [MEMBER, MEMBER, DATA_LOST_RUNNING], "keep keep join", id="data directory of a running process lost"
        ),
        pytest.param([MEMBER, MEMBER, JOINING], "keep keep join", id="join interrupted"),
        pytest.param([MEMBER, JOINING_WITHOUT_DATA], "keep join", id="join interrupted before the first start"),
        pytest.param([MEMBER, MEMBER, NO_BOOTSTRAP_FILE], "keep keep keep", id="bootstrap file lost"),
        pytest.param([NO_BOOTSTRAP_FILE], "keep", id="single member, bootstrap file lost"),
        pytest.param(
            [NO_BOOTSTRAP_FILE, NO_BOOTSTRAP_FILE, NO_BOOTSTRAP_FILE], "keep keep keep", id="all bootstrap files lost"
        ),
        pytest.param(
            [NO_BOOTSTRAP_FILE, FRESH, FRESH],
            "refuse refuse refuse",
            id="data without a bootstrap file, and fresh hosts",
        ),
        pytest.param([FRESH, FRESH, UNOBSERVED], "refuse refuse", id="no bootstrap while one host is down"),
        pytest.param([FRESH, UNOBSERVED, UNOBSERVED], "refuse", id="no bootstrap with a limit to one host"),
        pytest.param(
            [BOOTSTRAPPING, BOOTSTRAPPING, UNOBSERVED],
            "bootstrap bootstrap",
            id="bootstrap resumed while one host is down",
        ),
        pytest.param(
            [BOOTSTRAPPING, FRESH, UNOBSERVED],
            "bootstrap refuse",
            id="bootstrap not extended to a fresh host while one is down",
        ),
        pytest.param([MEMBER, FRESH, UNOBSERVED], "keep join", id="one host down in an existing cluster"),
        pytest.param([DATA_LOST, UNOBSERVED, UNOBSERVED], "join", id="former member without data, others not observed"),
        pytest.param([DATA_LOST, DATA_LOST, DATA_LOST], "join join join", id="all data lost: needs a restore"),
        pytest.param([HEALTHY_A, HEALTHY_A, HEALTHY_A], "keep keep keep", id="running cluster with one cluster ID"),
        pytest.param([HEALTHY_A, HEALTHY_A, DOWN_A], "keep keep join", id="stopped member, may have been removed"),
        pytest.param([HEALTHY_A, HEALTHY_A, CRASHING_A], "keep keep join", id="crashing member, may have been removed"),
        pytest.param([HEALTHY_A, HEALTHY_A, NO_QUORUM_A], "keep keep keep", id="slow member"),
        pytest.param([HEALTHY_A, HEALTHY_A, STARTING_A], "keep keep keep", id="member that has just reached quorum"),
        pytest.param([HEALTHY_A, HEALTHY_A, STOPPED], "keep keep keep", id="stopped member with unknown cluster ID"),
        pytest.param([HEALTHY_A, HEALTHY_A, JOINING], "keep keep join", id="join interrupted, unknown cluster ID"),
        pytest.param([NO_QUORUM_A, DOWN_A, DOWN_A], "keep keep keep", id="no quorum: start all members"),
        pytest.param([DOWN_A, DOWN_A, DOWN_A], "keep keep keep", id="stopped cluster with one cluster ID"),
        pytest.param([FIRST_QUORUM, DOWN_A], "keep keep", id="quorum on a member with unknown cluster ID"),
        pytest.param(
            [HEALTHY_A, HEALTHY_B, HEALTHY_B],
            "refuse refuse refuse",
            id="two hosts still run the cluster from before a restore",
        ),
        pytest.param([HEALTHY_A, HEALTHY_B, FRESH], "refuse refuse refuse", id="two clusters and a fresh host"),
        pytest.param(
            [HEALTHY_A, HEALTHY_A, NO_BOOTSTRAP_FILE_B],
            "refuse refuse refuse",
            id="two clusters, one bootstrap file lost",
        ),
        pytest.param(
            [MemberObservation(data=True, cluster_id="a"), NO_BOOTSTRAP_FILE_B],
            "refuse refuse",
            id="two clusters, all bootstrap files lost",
        ),
        pytest.param([HEALTHY_A, BOOTSTRAPPING_B], "refuse refuse", id="failed bootstrap beside a running cluster"),
        pytest.param(
            [BOOTSTRAPPING_A, BOOTSTRAPPING_B, FRESH],
            "bootstrap bootstrap bootstrap",
            id="two bootstraps that never had quorum",
        ),
        pytest.param([HEALTHY_A, UNOBSERVED, HEALTHY_B], "refuse refuse", id="two clusters, one host down"),
    ],
)
def test_decide(hosts: list[Optional[MemberObservation]], actions: str) -> None:
    named = {f"m{number}": one for number, one in enumerate(hosts, 1)}
    decided = decide(named, initial_cluster=CLUSTER)
    assert [decision.action for decision in decided.values()] == actions.split()
    assert list(decided) == [name for name, one in named.items() if one is not None]
    assert all(decision.reason for decision in decided.values())
    assert not any(decision.back_up for decision in decided.values())


def test_a_member_that_is_down_returns_before_others_join() -> None:
    decided = decide({"m1": FRESH, "m2": DOWN_A, "m3": JOINING, "m4": HEALTHY_A}, initial_cluster=CLUSTER)
    assert {name: one.returns for name, one in decided.items() if one.action == "join"} == {
        "m1": False,
        "m2": True,
        "m3": False,
    }


@pytest.mark.parametrize(
    ("hosts", "actions"),
    [
        pytest.param([FRESH, FRESH, FRESH], "refuse refuse refuse", id="all etcd hosts replaced or rebuilt"),
        pytest.param([FRESH, UNOBSERVED], "refuse", id="one host not observed"),
        pytest.param([PREPARED], "refuse", id="bootstrap prepared, no data yet"),
        pytest.param([BOOTSTRAPPING, FRESH], "bootstrap bootstrap", id="bootstrap interrupted"),
        pytest.param([MEMBER, FRESH], "keep join", id="one member left"),
    ],
)
def test_no_bootstrap_if_kubernetes_hosts_of_an_existing_cluster_remain(
    hosts: list[Optional[MemberObservation]], actions: str
) -> None:
    names = dict(zip(("e1", "e2", "e3"), hosts))
    decided = decide(names, kubernetes_hosts=["w1", "m1"])
    assert " ".join(decided[name].action for name, one in names.items() if one) == actions
    if not any(one is None for one in hosts) and "refuse" in actions:
        assert "m1, w1 belong to an existing cluster, but no etcd host of the inventory" in decided["e1"].reason
        assert "restore" in decided["e1"].reason


def test_order_of_hosts_does_not_matter() -> None:
    hosts = {"m1": FRESH, "m2": MEMBER, "m3": BOOTSTRAPPING}
    reordered = dict(reversed(hosts.items()))
    assert decide(hosts) == decide(reordered)


def test_bootstrap_without_quorum_starts_over_if_addresses_changed() -> None:
    decided = decide({"m1": BOOTSTRAPPING_OTHER_ADDRESSES, "m2": BOOTSTRAPPING, "m3": FRESH}, initial_cluster=CLUSTER)
    assert [(one.action, one.back_up) for one in decided.values()] == [
        ("bootstrap", True),
        ("bootstrap", True),
        ("bootstrap", False),
    ]


@pytest.mark.parametrize(
    ("tokens", "expected"),
    [
        pytest.param([None, None, None], "now now now", id="no bootstrap yet"),
        pytest.param(["first", None, None], "first first first", id="resumed bootstrap keeps its token"),
        pytest.param(["first", "first", None], "first first first", id="bootstrap resumed on two hosts"),
        pytest.param(["first", "second", None], "now now now", id="two bootstraps: all start over"),
        pytest.param(["", None, None], "  ", id="resumed bootstrap without a token"),
    ],
)
def test_token_of_a_bootstrap(tokens: list[Optional[str]], expected: str) -> None:
    hosts = {
        f"m{number}": FRESH if token is None else dataclasses.replace(BOOTSTRAPPING, token=token)
        for number, token in enumerate(tokens, 1)
    }
    decided = decide(hosts, initial_cluster=CLUSTER, token="now")
    assert " ".join(one.token for one in decided.values()) == expected
    assert {one.action for one in decided.values()} == {"bootstrap"}
    started_over = len({token for token in tokens if token is not None}) > 1
    assert [one.back_up for one in decided.values()] == [started_over and token is not None for token in tokens]


def test_token_without_data_is_ignored() -> None:
    prepared = dataclasses.replace(PREPARED, token="first")
    assert {
        one.token for one in decide({"m1": prepared, "m2": FRESH}, initial_cluster=CLUSTER, token="now").values()
    } == {"now"}


def test_data_of_an_existing_cluster_is_not_backed_up() -> None:
    decided = decide({"m1": MEMBER, "m2": BOOTSTRAPPING_OTHER_ADDRESSES}, initial_cluster=CLUSTER)
    assert [(one.action, one.back_up) for one in decided.values()] == [("keep", False), ("keep", False)]


def test_errors_name_the_hosts_and_the_solution() -> None:
    reason = decide({"m1": FRESH, "m2": None, "m3": None})["m1"].reason
    assert "m2, m3 could not be observed" in reason
    assert "--limit" in reason
    reason = decide({"m1": FRESH, "m2": NO_BOOTSTRAP_FILE})["m1"].reason
    assert "m2 has etcd data" in reason
    assert "rename its data directory" in reason


def test_error_for_two_clusters_names_their_hosts_and_the_solution() -> None:
    decided = decide(
        {"m1": HEALTHY_A, "m2": HEALTHY_B, "m3": dataclasses.replace(DOWN_A, cluster_id="b"), "m4": DOWN_A}
    )
    reasons = {one.reason for one in decided.values()}
    assert len(reasons) == 1, "all hosts report the same error"
    assert "m1, m4: cluster a (has quorum on m1); m2, m3: cluster b (has quorum on m2)" in reasons.pop()
    reason = decide({"m1": NO_QUORUM_A, "m2": dataclasses.replace(DOWN_A, cluster_id="b")})["m1"].reason
    assert "m2: cluster b (no host reports quorum)" in reason
    assert "the playbook reset with --limit HOST,HOST and -e reset_confirmed=true" in reason


@pytest.mark.parametrize(
    ("text", "state", "cluster"),
    [
        pytest.param("", "absent", "", id="empty file"),
        pytest.param("ETCD_INITIAL_CLUSTER_STATE=existing\n", "existing", "", id="existing"),
        pytest.param(f"ETCD_INITIAL_CLUSTER={CLUSTER}\nETCD_INITIAL_CLUSTER_STATE=new\n", "new", CLUSTER, id="new"),
        pytest.param(
            f'ETCD_INITIAL_CLUSTER_STATE="new"\nETCD_INITIAL_CLUSTER="{CLUSTER}"', "new", CLUSTER, id="quoted"
        ),
        pytest.param(
            f"ETCD_INITIAL_CLUSTER_STATE=existing\nETCD_INITIAL_CLUSTER={CLUSTER}\n", "joining", CLUSTER, id="joining"
        ),
        pytest.param("ETCD_INITIAL_CLUSTER_STATE=exis", "absent", "", id="truncated"),
        pytest.param("# ETCD_INITIAL_CLUSTER_STATE=new\n", "absent", "", id="comment"),
    ],
)
def test_parse_bootstrap(text: str, state: str, cluster: str) -> None:
    assert parse_bootstrap(text) == MemberObservation(data=False, state=state, initial_cluster=cluster)


def test_parse_bootstrap_token() -> None:
    assert (
        parse_bootstrap("ETCD_INITIAL_CLUSTER_STATE=new\nETCD_INITIAL_CLUSTER_TOKEN=kubernetes-1\n").token
        == "kubernetes-1"
    )


@pytest.mark.parametrize(
    ("hosts", "problem"),
    [
        pytest.param([FRESH, FRESH], "", id="a new cluster"),
        pytest.param([BOOTSTRAPPING, FRESH], "", id="an interrupted bootstrap"),
        pytest.param([FRESH, NO_BOOTSTRAP_FILE], "m2 has etcd data without a bootstrap file", id="unknown data"),
        pytest.param(
            [BOOTSTRAPPING_OTHER_ADDRESSES, BOOTSTRAPPING],
            "An earlier bootstrap never had quorum, and names or addresses have changed since, or there were several: all hosts start over. "
            "Run the playbook reset for the etcd nodes, which backs up their data, and then site again.",
            id="data of a bootstrap that cannot be resumed",
        ),
    ],
)
def test_problem_that_prevents_the_start(hosts: list[Optional[MemberObservation]], problem: str) -> None:
    reported = decide({f"m{number}": one for number, one in enumerate(hosts, 1)}, initial_cluster=CLUSTER)["m1"].problem
    assert problem in reported
    assert bool(reported) is bool(problem)


@pytest.mark.parametrize(
    ("hosts", "former_host", "actions"),
    [
        pytest.param(
            [FRESH, FRESH, FRESH],
            MEMBER,
            "refuse refuse refuse",
            id="all etcd hosts replaced: would be a second cluster",
        ),
        pytest.param(
            [FRESH, FRESH, UNOBSERVED], STOPPED, "refuse refuse", id="all etcd hosts replaced, former member stopped"
        ),
        pytest.param([MEMBER, FRESH, FRESH], MEMBER, "keep join join", id="move to other hosts in progress"),
        pytest.param(
            [FRESH, FRESH, FRESH], DATA_LOST, "bootstrap bootstrap bootstrap", id="former member without data"
        ),
    ],
)
def test_no_bootstrap_if_a_former_etcd_host_has_data(
    hosts: list[Optional[MemberObservation]], former_host: MemberObservation, actions: str
) -> None:
    names = dict(zip(("e1", "e2", "e3"), hosts))
    decided = decide(names, other_hosts={"m1": former_host})
    assert " ".join(decided[name].action for name, one in names.items() if one) == actions
    assert "m1 holds" in decided["e1"].reason or actions[:6] != "refuse"


LOOKS_EMPTY = dataclasses.replace(HEALTHY_A, data=False, cluster_id="")


@pytest.mark.parametrize(
    ("hosts", "actions"),
    [
        pytest.param([LOOKS_EMPTY] * 3, "refuse refuse refuse", id="all look empty"),
        pytest.param([LOOKS_EMPTY], "refuse", id="the only member looks empty"),
        pytest.param([HEALTHY_A, HEALTHY_A, LOOKS_EMPTY], "keep keep join", id="one has lost its data"),
        pytest.param([None, None, LOOKS_EMPTY], "join", id="one has lost its data, with a limit"),
    ],
)
def test_healthy_members_whose_directory_looks_empty(hosts: list[Optional[MemberObservation]], actions: str) -> None:
    decided = decide({f"m{number}": one for number, one in enumerate(hosts)})
    assert " ".join(one.action for one in decided.values()) == actions


@pytest.mark.parametrize(
    ("hosts", "actions", "advice"),
    [
        pytest.param([FRESH, FRESH, FRESH], "bootstrap bootstrap bootstrap", "", id="new"),
        pytest.param([HEALTHY_A, DATA_LOST, UNOBSERVED], "keep join", "", id="data lost"),
        pytest.param([FRESH, FRESH, UNOBSERVED], "refuse refuse", "m3 could not be observed", id="new, with a limit"),
        pytest.param(
            [HEALTHY_A, HEALTHY_A, HEALTHY_B], "refuse refuse refuse", "Only the Events are lost", id="two clusters"
        ),
        pytest.param(
            [BOOTSTRAPPING_OTHER_ADDRESSES, FRESH, FRESH],
            "refuse bootstrap bootstrap",
            "Only the Events are lost",
            id="start over",
        ),
    ],
)
def test_etcd_for_events_never_leads_to_a_reset(hosts, actions, advice):
    found = decide_for_events(dict(zip(("m1", "m2", "m3"), hosts)), initial_cluster=CLUSTER, token="one")
    assert " ".join(one.action for one in found.values()) == actions
    assert advice in found["m1"].problem
    assert "reset" not in found["m1"].problem
