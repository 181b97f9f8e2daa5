"""Quorum rules: which members may be restarted, removed or added, for one to seven voters."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._quorum import (
    MemberCounts,
    Peer,
    compute_quorum,
    confirm_recovery,
    may_add,
    may_remove,
    may_remove_all,
    may_restart,
)


def peers(healthy: int, down: int = 0, learners: int = 0) -> list[Peer]:
    """Voters m1, m2, ...: first the healthy ones, then those that are down; then learners l1, l2, ..."""
    up = [Peer(f"m{number}", leader=1, term=7) for number in range(1, healthy + 1)]
    dead = [
        Peer(f"m{number}", healthy=False, cause="connection refused")
        for number in range(healthy + 1, healthy + down + 1)
    ]
    return [*up, *dead, *(Peer(f"l{number}", learner=True) for number in range(1, learners + 1))]


@pytest.mark.parametrize(("voters", "needed"), [(1, 1), (2, 2), (3, 2), (4, 3), (5, 3), (6, 4), (7, 4)])
def test_quorum(voters: int, needed: int) -> None:
    assert compute_quorum(voters) == needed


# stop, remove: whether a healthy member may be stopped or removed. remove_dead: whether a dead member may be removed.
@pytest.mark.parametrize(
    ("voters", "down", "stop", "remove", "remove_dead"),
    [
        (1, 0, False, False, None),
        (2, 0, False, False, None),
        (2, 1, False, False, False),
        (3, 0, True, True, None),
        (3, 1, False, False, True),
        (3, 2, False, False, False),
        (4, 0, True, True, None),
        (4, 1, False, True, True),
        (4, 2, False, False, True),
        (4, 3, False, False, False),
        (5, 0, True, True, None),
        (5, 1, True, True, True),
        (5, 2, False, False, True),
        (5, 3, False, False, False),
        (6, 0, True, True, None),
        (6, 1, True, True, True),
        (6, 2, False, True, True),
        (6, 3, False, False, True),
        (7, 0, True, True, None),
        (7, 1, True, True, True),
        (7, 2, True, True, True),
        (7, 3, False, False, True),
        (7, 4, False, False, False),
    ],
)
@pytest.mark.parametrize("learners", [0, 1])
def test_restart_and_removal_by_number_of_voters(
    *, voters: int, down: int, stop: bool, remove: bool, remove_dead: bool | None, learners: int
) -> None:
    cluster = peers(voters - down, down, learners)
    assert may_restart(cluster, "m1").allowed is stop
    assert may_remove(cluster, "m1").allowed is remove
    if remove_dead is not None:
        # With force, the rules allow the removal of the dead one of two voters. etcd itself rejects it, because it has no quorum.
        expected = remove_dead or (voters, down) == (2, 1)
        assert may_remove(cluster, f"m{voters}", force=True).allowed is expected


@pytest.mark.parametrize(
    ("healthy", "down", "allowed"),
    [
        pytest.param(2, 1, True, id="one of three, the others have quorum"),
        pytest.param(3, 2, True, id="one of two of five"),
        pytest.param(1, 2, False, id="the others have no quorum"),
        pytest.param(3, 3, False, id="three of six"),
    ],
)
def test_an_unhealthy_member_may_be_stopped_if_the_others_have_quorum(
    *, healthy: int, down: int, allowed: bool
) -> None:
    """The member may only be slow, or its address may have changed."""
    assert may_restart(peers(healthy, down), f"m{healthy + 1}").allowed is allowed


def test_no_member_may_be_stopped_during_a_corruption_alarm() -> None:
    assert not may_restart(peers(2, 1), "m3", alarms=["CORRUPT on m3"]).allowed


def test_a_learner_may_be_stopped_and_removed() -> None:
    cluster = peers(2, 1, 1)
    assert may_restart(cluster, "l1").allowed
    assert may_remove(cluster, "l1").allowed


def test_learners_do_not_count() -> None:
    assert not may_restart(peers(2, 1, 4), "m1").allowed
    assert may_restart(peers(3, 0, 1), "m1").counts == MemberCounts(
        voters=3, healthy=3, learners=1, quorum=2, voters_after=3, healthy_after=2, quorum_after=2
    )


def test_one_of_two_is_removed_only_by_force() -> None:
    decision = may_remove(peers(2), "m2")
    assert not decision.allowed
    assert "force" in decision.explanation
    assert may_remove(peers(2), "m2", force=True).allowed
    assert not may_remove(peers(1), "m1", force=True).allowed, "force never removes the last member"


@pytest.mark.parametrize(
    ("voters", "down", "downtime", "allowed"),
    [
        pytest.param(1, 0, 1, True, id="only member"),
        pytest.param(1, 0, 0, False, id="only member, no downtime allowed"),
        pytest.param(2, 0, 2, True, id="two members"),
        pytest.param(2, 0, 1, False, id="more members than allowed"),
        pytest.param(2, 1, 2, False, id="one of two down"),
        pytest.param(3, 1, 3, False, id="never with three members"),
    ],
)
def test_allowed_downtime(*, voters: int, down: int, downtime: int, allowed: bool) -> None:
    assert may_restart(peers(voters - down, down), "m1", downtime=downtime).allowed is allowed


@pytest.mark.parametrize(
    ("voters", "down", "learners", "allowed"),
    [
        pytest.param(1, 0, 0, True, id="one"),
        pytest.param(3, 0, 0, True, id="three"),
        pytest.param(3, 1, 0, False, id="one of three down"),
        pytest.param(5, 1, 0, False, id="one of five down"),
        pytest.param(3, 0, 1, False, id="another learner"),
    ],
)
def test_may_add(*, voters: int, down: int, learners: int, allowed: bool) -> None:
    assert may_add(peers(voters - down, down, learners), "m9").allowed is allowed


def test_a_host_that_is_already_a_learner_may_be_added() -> None:
    assert may_add(peers(3, 0, 1), "l1").allowed


@pytest.mark.parametrize(
    ("changed", "alarms", "words"),
    [
        pytest.param({}, [], "", id="all members agree"),
        pytest.param({1: Peer("m2", healthy=False, cause="connection refused")}, [], "", id="another member down"),
        pytest.param(
            {0: Peer("m1", healthy=False, cause="it answers 503")}, [], "not ready (it answers 503)", id="not ready"
        ),
        pytest.param({0: Peer("m1", leader=1, term=6)}, [], "do not agree", id="older term"),
        pytest.param({2: Peer("m3", leader=2, term=7)}, [], "do not agree", id="another leader"),
        pytest.param({0: Peer("m1", learner=True)}, [], "learner", id="learner"),
        pytest.param({}, ["NOSPACE on m2"], "NOSPACE on m2", id="alarm"),
    ],
)
def test_confirm(changed: dict[int, Peer], alarms: list[str], words: str) -> None:
    cluster = [changed.get(number, peer) for number, peer in enumerate(peers(3))]
    decision = confirm_recovery(cluster, "m1", alarms)
    assert decision.allowed is (words == "")
    assert words in decision.explanation


def test_confirm_requires_a_leader() -> None:
    assert "no member knows a leader" in confirm_recovery([Peer(name) for name in ("m1", "m2", "m3")], "m1").explanation


def test_with_an_alarm_only_a_dead_member_may_be_stopped() -> None:
    assert "NOSPACE on m2" in may_restart(peers(3), "m1", alarms=["NOSPACE on m2"]).explanation
    assert may_restart(peers(2, 1), "m3", alarms=["NOSPACE on m2"]).allowed


@pytest.mark.parametrize("decide", [may_restart, confirm_recovery], ids=["restart", "confirm"])
def test_error_for_an_unknown_name_lists_the_members(decide: object) -> None:
    decision = decide(peers(3), "m9")  # type: ignore[operator]
    assert not decision.allowed
    assert "m1, m2 and m3" in decision.explanation


def test_removal_of_an_unknown_name_is_allowed() -> None:
    assert may_remove(peers(3), "m9").allowed


def test_explanations_name_the_members_and_the_quorum() -> None:
    assert may_restart(peers(3), "m1").explanation == (
        "m1 may be stopped: all 3 voters (m1, m2 and m3) are healthy, and quorum is 2; without m1 2 remain."
    )
    assert may_restart(peers(2, 1), "m1").explanation == (
        "m1 may not be stopped: of 3 voters (m1, m2 and m3) 2 are healthy, m3 is not (connection refused), and quorum is 2; without m1 1 remains. "
        "Bring back m3 first."
    )
    assert may_remove(peers(2, 1), "m1").explanation == (
        "m1 may not be removed: of 3 voters (m1, m2 and m3) 2 are healthy, m3 is not (connection refused), and quorum is 2; "
        "of the 2 left 1 would be healthy, and their quorum is 2. Bring back m3 first."
    )


def members(healthy: str, down: str = "", learners: str = "") -> list[Peer]:
    return [
        *(Peer(name) for name in healthy.split()),
        *(Peer(name, healthy=False, cause="it does not answer") for name in down.split()),
        *(Peer(name, learner=True) for name in learners.split()),
    ]


@pytest.mark.parametrize(
    ("cluster", "leaving", "problem"),
    [
        pytest.param(members("a b c"), ["a"], "", id="one of three"),
        pytest.param(members("a b c"), ["a", "b"], "if the other one fails", id="two of three"),
        pytest.param(members("a b c d e"), ["a", "b"], "", id="two of five"),
        pytest.param(
            members("a b", "c"),
            ["a"],
            "1 would be healthy, and their quorum is 2",
            id="healthy member while another is down",
        ),
        pytest.param(members("a b", "c"), ["c"], "", id="the member that is down"),
        pytest.param(
            members("a b", "c"), ["c", "a"], "a may not be removed", id="the member that is down, and another"
        ),
        pytest.param(members("a b"), ["a"], "if the other one fails", id="one of two"),
        pytest.param(members("a"), ["a"], "without it there is no cluster", id="the only one"),
        pytest.param(members("a b c", learners="d"), ["d"], "", id="a learner"),
        pytest.param(members("a b c"), ["x"], "", id="unknown name"),
    ],
)
def test_removal_of_several_members(cluster: list[Peer], leaving: list[str], problem: str) -> None:
    decision = may_remove_all(cluster, leaving)
    assert decision.allowed is not bool(problem)
    assert problem in decision.explanation
