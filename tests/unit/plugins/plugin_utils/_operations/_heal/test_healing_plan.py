"""Decisions about the replacement of dead etcd members by spares."""

from __future__ import annotations

import dataclasses
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal import _healing_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal._healing_plan import (
    HealingDecision,
    HealingLimits,
    HealingMemory,
    MajorityView,
    MemberEntry,
    MemberView,
)

NOW = 1_000_000.0
AUTOMATIC = HealingLimits(after=300, cooldown=1800, per_day=3)


def entries(names: str, *, dead: str = "", unhealthy: str = "", learner: str = "") -> dict[str, MemberEntry]:
    return {
        name: MemberEntry(
            identity=f"id-{name}",
            voter=name not in learner.split(),
            live=name not in dead.split(),
            healthy=name not in (dead + " " + unhealthy).split(),
            cause="refused" if name in dead.split() else "",
        )
        for name in names.split()
    }


def view(names: str = "e1 e2 e3", *, cluster: str = "c", dead: str = "", unhealthy: str = "") -> MemberView:
    return MemberView(cluster=cluster, entries=entries(names, dead=dead, unhealthy=unhealthy))


UNREACHABLE = MemberView(cause="no SSH")


@pytest.mark.parametrize(
    ("views", "dead", "problem"),
    [
        pytest.param({"e1": view(), "e2": view(), "e3": view()}, (), "", id="all healthy"),
        pytest.param(
            {"e1": view(dead="e2"), "e2": UNREACHABLE, "e3": view(dead="e2")},
            ("e2",),
            "",
            id="one dead according to all others",
        ),
        pytest.param(
            {"e1": view(dead="e2"), "e2": UNREACHABLE, "e3": view()}, (), "", id="one dead according to only one member"
        ),
        pytest.param(
            {"e1": UNREACHABLE, "e2": view(), "e3": view()}, (), "", id="unreachable only for the control node"
        ),
        pytest.param(
            {"e1": view(dead="e2"), "e2": UNREACHABLE, "e3": UNREACHABLE},
            (),
            "Of 3 voters .* only e1 could be asked",
            id="only one of three reachable",
        ),
        pytest.param(
            {"e1": UNREACHABLE, "e2": UNREACHABLE, "e3": UNREACHABLE},
            (),
            r"No etcd member answers.*e1: no SSH",
            id="no member reachable",
        ),
        pytest.param({"e1": view(), "e2": view(cluster="d"), "e3": view()}, (), "do not agree", id="two clusters"),
        pytest.param(
            {"e1": view(), "e2": view("e1 e2 s1"), "e3": view()}, (), "do not agree", id="membership change in progress"
        ),
        pytest.param(
            {"x": view(dead="e2"), "y": view(dead="e2")},
            (),
            "only none could be asked",
            id="hosts that are no voters do not count",
        ),
        pytest.param(
            {name: view("e1 e2 e3 e4 e5", dead="e4 e5") for name in ("e1", "e2", "e3")},
            ("e4", "e5"),
            "",
            id="two of five dead",
        ),
    ],
)
def test_state(views: dict[str, MemberView], dead: tuple[str, ...], problem: str) -> None:
    found = _healing_plan.merge_views(views)
    assert found.dead == dead
    assert re.search(problem or "^$", found.problem), found.problem


def test_views_agree_if_only_one_knows_the_name_of_a_new_member() -> None:
    learner = MemberEntry("id-s1", voter=False, live=True, healthy=True)
    views = {
        name: MemberView(cluster="c", entries={**entries("e1 e3"), label: learner})
        for name, label in (("e1", "s1"), ("e3", "id-s1"))
    }
    assert _healing_plan.merge_views(views).problem == ""


def cluster_state(names: str = "e1 e2 e3", *, dead: str = "", unhealthy: str = "", learner: str = "") -> MajorityView:
    return MajorityView(
        entries=entries(names, dead=dead, unhealthy=unhealthy, learner=learner),
        dead=tuple(dead.split()),
        unhealthy=tuple(unhealthy.split()),
    )


def decide(
    state: MajorityView,
    *,
    memory: HealingMemory | None = None,
    limits: HealingLimits = AUTOMATIC,
    spares: str = "s1",
    **inventory: object,
) -> HealingDecision:
    members = str(inventory.get("members", "e1 e2 e3")).split()
    replaced = dict(inventory.get("replaced", {}))  # type: ignore[call-overload]
    return _healing_plan.decide(
        state,
        memory=memory or HealingMemory(),
        limits=limits,
        now=NOW,
        members=members,
        spares=spares.split(),
        replaced=replaced,
        has_hook=bool(inventory.get("has_hook")),
    )


def dead_for(seconds: float, *names: str, attempts: tuple[float, ...] = ()) -> HealingMemory:
    return HealingMemory(
        looked=NOW, since=dict.fromkeys(names or ("e2",), NOW - seconds), attempts=tuple(NOW - ago for ago in attempts)
    )


@pytest.mark.parametrize(
    ("state", "memory", "action", "words"),
    [
        pytest.param(cluster_state(), HealingMemory(), "nothing", "All voters (e1, e2, e3) answer.", id="all healthy"),
        pytest.param(
            cluster_state(unhealthy="e2"),
            HealingMemory(),
            "nothing",
            "e2 not through the quorum",
            id="unhealthy, but alive",
        ),
        pytest.param(MajorityView(problem="no quorum"), dead_for(9999), "refuse", "no quorum", id="no quorum"),
        pytest.param(
            MajorityView(problem="it changes", transient=True),
            dead_for(9999),
            "wait",
            "it changes",
            id="membership change in progress",
        ),
        pytest.param(cluster_state(dead="e2"), dead_for(0), "wait", "e2 for 0 s", id="dead since this check"),
        pytest.param(
            cluster_state(dead="e2"), dead_for(299), "wait", "replaced after 300 s", id="dead for less than the delay"
        ),
        pytest.param(
            cluster_state(dead="e2"), dead_for(300), "heal", "e2 is dead (e2: refused)", id="dead for the whole delay"
        ),
        pytest.param(
            cluster_state(dead="e2"),
            dead_for(400, attempts=(1799,)),
            "wait",
            "the cooldown is 1800 s",
            id="in the cooldown",
        ),
        pytest.param(cluster_state(dead="e2"), dead_for(400, attempts=(1801,)), "heal", "", id="after the cooldown"),
        pytest.param(
            cluster_state(dead="e2"),
            dead_for(400, attempts=(80000, 70000, 60000)),
            "refuse",
            "3 healings were begun",
            id="daily limit reached",
        ),
        pytest.param(
            cluster_state(dead="e2"),
            dead_for(400, attempts=(90000, 70000, 60000)),
            "heal",
            "",
            id="daily limit not reached",
        ),
        pytest.param(
            cluster_state("e1 e2", dead="e2"), dead_for(400), "refuse", "e2 may not be removed", id="one of two"
        ),
        pytest.param(
            cluster_state(dead="e2", unhealthy="e3"),
            dead_for(400),
            "refuse",
            "e2 may not be removed",
            id="another one is unhealthy",
        ),
        pytest.param(
            cluster_state("e1 e2 e3 e4 e5", dead="e2", unhealthy="e3"),
            dead_for(400),
            "refuse",
            "answers, but not through",
            id="unhealthy, with quorum",
        ),
    ],
)
def test_automatic_healing(state: MajorityView, memory: HealingMemory, action: str, words: str) -> None:
    found = decide(state, memory=memory, members="e1 e2 e3 e4 e5")
    assert (found.action, words in found.reason) == (action, True), found


def test_healing_by_a_user_starts_immediately() -> None:
    found = decide(cluster_state(dead="e2"), limits=HealingLimits())
    assert found.action == "heal"
    assert found.members == ("e2",)


@pytest.mark.parametrize(
    ("spares", "action", "words"),
    [
        pytest.param("s1 s2", "heal", "e4 and e5 is dead", id="one spare for each"),
        pytest.param("s1", "refuse", "has s1 left", id="too few spares"),
        pytest.param("", "refuse", "has no host left", id="no spare"),
    ],
)
def test_two_dead_members_of_five_are_replaced_together(spares: str, action: str, words: str) -> None:
    # etcd adds no member while another one is down, so one healing replaces both.
    state = cluster_state("e1 e2 e3 e4 e5", dead="e4 e5")
    found = decide(state, memory=dead_for(400, "e4", "e5"), spares=spares, members="e1 e2 e3 e4 e5")
    assert (found.action, words in found.reason) == (action, True), found


def test_no_healing_without_quorum() -> None:
    found = decide(
        cluster_state("e1 e2 e3 e4 e5", dead="e3 e4 e5"),
        memory=dead_for(400, "e3", "e4", "e5"),
        spares="a b c",
        members="e1 e2 e3 e4 e5",
    )
    assert found.action == "refuse"


def test_healing_waits_until_each_dead_member_is_due() -> None:
    memory = HealingMemory(looked=NOW, since={"e4": NOW - 400, "e5": NOW - 10})
    found = decide(
        cluster_state("e1 e2 e3 e4 e5", dead="e4 e5"), memory=memory, spares="s1 s2", members="e1 e2 e3 e4 e5"
    )
    assert found.action == "wait"


def test_no_healing_of_a_member_outside_the_inventory() -> None:
    assert decide(cluster_state("e1 e2 e3 x1 x2", dead="x1"), memory=dead_for(400, "x1")).action == "refuse"


@pytest.mark.parametrize(
    ("state", "action", "members"),
    [
        pytest.param(cluster_state("e1 e2 e3", dead="e2"), "heal", ("e2",), id="interrupted before the removal"),
        pytest.param(cluster_state("e1 e3"), "heal", ("e2",), id="interrupted after the removal"),
        pytest.param(cluster_state("e1 e3 s1", learner="s1"), "heal", ("e2",), id="interrupted before the promotion"),
        pytest.param(cluster_state("e1 e3 s1"), "nothing", (), id="done"),
        pytest.param(cluster_state("e1 e2 e3"), "cancel", ("e2",), id="member recovered before the removal"),
    ],
)
def test_interrupted_healing(state: MajorityView, action: str, members: tuple[str, ...]) -> None:
    found = decide(state, memory=dead_for(10), members="e1 e3 s1", replaced={"e2": "s1"}, spares="")
    assert (found.action, found.members) == (action, members), found


@pytest.mark.parametrize(
    ("attempts", "action"),
    [
        pytest.param((60,), "heal", id="without a cooldown"),
        pytest.param((300, 200, 100), "refuse", id="up to the daily limit"),
    ],
)
def test_interrupted_healing_is_resumed(attempts: tuple[float, ...], action: str) -> None:
    found = decide(
        cluster_state("e1 e3"),
        memory=dead_for(10, attempts=attempts),
        members="e1 e3 s1",
        replaced={"e2": "s1"},
        spares="",
    )
    assert found.action == action


@pytest.mark.parametrize(
    ("before", "state", "ago", "since"),
    [
        pytest.param({}, cluster_state(dead="e2"), 30, {"e2": NOW}, id="newly dead"),
        pytest.param({"e2": NOW - 100}, cluster_state(dead="e2"), 30, {"e2": NOW - 100}, id="still dead"),
        pytest.param({"e2": NOW - 100}, cluster_state(), 30, {}, id="recovered"),
        pytest.param({"e2": NOW - 100}, cluster_state(dead="e2"), 400, {"e2": NOW}, id="no check for a long time"),
        pytest.param(
            {"e2": NOW - 100}, MajorityView(problem="no quorum"), 30, {"e2": NOW - 100}, id="check without a majority"
        ),
        pytest.param({"e2": NOW + 50}, cluster_state(dead="e2"), -60, {"e2": NOW}, id="clock set back"),
    ],
)
def test_remember_since_when_members_are_dead(
    before: dict[str, float], state: MajorityView, ago: float, since: dict[str, float]
) -> None:
    found = _healing_plan.update_memory(HealingMemory(looked=NOW - ago, since=before), state, now=NOW, gap=300)
    assert found.since == since


@pytest.mark.parametrize("data", [None, [], {}, {"looked": "x"}, {"looked": 1, "since": [], "attempts": []}])
def test_invalid_memory_is_reset(data: object) -> None:
    assert HealingMemory.from_dict(data) == HealingMemory()


def test_memory_is_stored_and_loaded() -> None:
    memory = dead_for(10, attempts=(100, 50))
    assert HealingMemory.from_dict(memory.to_dict()) == dataclasses.replace(memory, attempts=(NOW - 100, NOW - 50))


@pytest.mark.parametrize(
    ("candidates", "zones", "fixed", "expected"),
    [
        pytest.param({"s1": "", "s2": ""}, {}, {}, {"e2": "s1"}, id="first by name"),
        pytest.param({"s1": "", "s2": ""}, {"e2": "b", "s1": "a", "s2": "b"}, {}, {"e2": "s2"}, id="same zone"),
        pytest.param({"s1": "it has data", "s2": ""}, {}, {}, {"e2": "s2"}, id="unsuitable spare"),
        pytest.param({"s1": "it has data"}, {}, {}, {}, id="no suitable spare"),
        pytest.param({"s1": "", "s2": ""}, {}, {"e2": "s2"}, {"e2": "s2"}, id="chosen by an earlier run"),
        pytest.param({"s2": ""}, {}, {"e2": "s1"}, {"s1": "s2"}, id="chosen by an earlier run, and lost since"),
    ],
)
def test_choice_of_a_spare(
    candidates: dict[str, str], zones: dict[str, str], fixed: dict[str, str], expected: dict[str, str]
) -> None:
    pairs, problem = _healing_plan.assign_spares(["e2"], candidates=candidates, zones=zones, fixed=fixed)
    assert (pairs, bool(problem)) == (expected, not expected)


def test_each_dead_member_gets_its_own_spare() -> None:
    pairs, _problem = _healing_plan.assign_spares(["e1", "e2"], candidates={"s1": "", "s2": ""}, zones={}, fixed={})
    assert pairs == {"e1": "s1", "e2": "s2"}


@pytest.mark.parametrize(
    ("result", "expected"),
    [
        pytest.param(None, MemberView(cause="it could not be asked"), id="no result"),
        pytest.param({"unreachable": True, "msg": "Task failed: no route"}, MemberView(cause="no route"), id="no SSH"),
        pytest.param({"reachable": False, "cause": "no quorum"}, MemberView(cause="no quorum"), id="no quorum"),
        pytest.param(
            {
                "reachable": True,
                "cluster_id": "c",
                "members": [{"name": "e1", "id": "1", "learner": False, "live": True, "healthy": True, "cause": ""}],
            },
            MemberView(cluster="c", entries={"e1": MemberEntry("1", True, True, True)}),
            id="member list",
        ),
    ],
)
def test_view_of(result: object, expected: MemberView) -> None:
    assert _healing_plan.parse_view(result) == expected


@pytest.mark.parametrize(
    ("running", "wanted", "refused"),
    [
        pytest.param(["3.6.16", "3.6.16"], "3.6.16", False, id="same version"),
        pytest.param(["3.6.15", "3.6.16"], "3.6.17", False, id="patch release"),
        pytest.param(["3.6.16", "3.6.16"], "3.7.3", True, id="new minor version, upgrade not started"),
        pytest.param(["3.6.16", "3.7.3"], "3.7.3", False, id="upgrade in progress"),
        pytest.param(["", ""], "3.7.3", False, id="unknown version"),
    ],
)
def test_version_that_a_spare_may_not_join_with(running: list[str], wanted: str, refused: bool) -> None:
    members = {
        f"e{number}": MemberEntry(str(number), True, True, True, version=version)
        for number, version in enumerate(running)
    }
    assert bool(_healing_plan.find_version_problem(MajorityView(entries=members), wanted)) == refused


@pytest.mark.parametrize(
    ("views", "unfinished", "attempts", "action"),
    [
        pytest.param(
            dict.fromkeys(["e1", "e3", "s1"], view("e1 e3 s1")), ("s1",), 1, "heal", id="at once, despite the cooldown"
        ),
        pytest.param(
            dict.fromkeys(["e1", "e3", "s1"], view("e1 e3 s1")), ("s1",), 3, "heal", id="the last healing of a day"
        ),
        pytest.param(
            dict.fromkeys(["e1", "e3", "s1"], view("e1 e3 s1")), ("s1",), 4, "refuse", id="it fails again and again"
        ),
        pytest.param(dict.fromkeys(["e1", "e3", "s1"], view("e1 e3 s1")), (), 1, "nothing", id="finished"),
        pytest.param(
            dict.fromkeys(["e1", "e3"], view("e1 e3 s1")),
            ("s1",),
            1,
            "nothing",
            id="the host of the spare is unreachable",
        ),
        pytest.param(
            dict.fromkeys(["e1", "s1"], view("e1 e3 s1", unhealthy="e3")),
            ("s1",),
            1,
            "nothing",
            id="a member is unhealthy",
        ),
        pytest.param(
            dict.fromkeys(["e1", "s1"], view("e1 e3 s1", dead="e3")), ("s1",), 1, "wait", id="another member is dead"
        ),
    ],
)
def test_healing_that_was_interrupted_after_the_promotion(
    views: dict[str, MemberView], unfinished: tuple[str, ...], attempts: int, action: str
) -> None:
    seen = _healing_plan.merge_views(views)
    memory = _healing_plan.update_memory(
        HealingMemory(attempts=(NOW - 5,) * attempts, unfinished=unfinished), seen, now=NOW, gap=300
    )
    decision = _healing_plan.decide(
        seen, memory=memory, limits=AUTOMATIC, now=NOW, members=["e1", "e3", "s1"], spares=[], replaced={"e2": "s1"}
    )
    assert decision.action == action


FIVE = "e1 e2 e3 e4 e5"


@pytest.mark.parametrize(
    ("dead", "spares", "provided", "action", "need_machine"),
    [
        pytest.param("e4", "", "", "heal", ("e4",), id="no spare"),
        pytest.param("e4", "s1", "", "heal", (), id="a spare is used first"),
        pytest.param("e4 e5", "", "", "heal", ("e4", "e5"), id="two dead"),
        pytest.param("e4 e5", "s1", "", "heal", ("e4",), id="one too few"),
        pytest.param("e4 e5", "s1", "e4", "heal", ("e5",), id="killed between two"),
        pytest.param("e4", "", "e4", "refuse", (), id="its machine is not in the inventory"),
        pytest.param("e3 e4 e5", "", "", "refuse", (), id="no quorum"),
    ],
)
def test_hook_makes_one_machine_for_each_dead_member(dead, spares, provided, action, need_machine):
    state = cluster_state(FIVE, dead=dead)
    memory = HealingMemory(provided=tuple(map(state.compute_machine_key, provided.split())))
    decision = decide(state, memory=memory, limits=HealingLimits(), spares=spares, members=FIVE, has_hook=True)
    assert (decision.action, decision.need_machine) == (action, need_machine)


@pytest.mark.parametrize(
    "memory", [dead_for(299), dead_for(301, attempts=(60,)), dead_for(301, attempts=(9000, 8000, 7000))]
)
def test_no_machine_is_made_before_the_replacement_is_due(memory):
    decision = decide(cluster_state(dead="e2"), memory=memory, spares="", has_hook=True)
    assert (decision.action in ("wait", "refuse"), decision.need_machine) == (True, ())


def test_key_of_a_machine_depends_only_on_the_cluster_and_the_member():
    def key(cluster, member):
        return _healing_plan.merge_views(
            {name: view(cluster=cluster, dead="e2") for name in ("e1", "e3")}
        ).compute_machine_key(member)

    assert key("c", "e2") == "c3ab49ea5f9f92a1"
    assert len({key("c", "e2"), key("d", "e2"), key("c", "e3")}) == 3


def test_machine_is_remembered_while_its_member_is_dead():
    dead = cluster_state(dead="e2")
    memory = HealingMemory.from_dict(HealingMemory(provided=(dead.compute_machine_key("e2"),)).to_dict())
    assert _healing_plan.update_memory(memory, dead, now=NOW, gap=300).provided == (dead.compute_machine_key("e2"),)
    assert _healing_plan.update_memory(memory, MajorityView(problem="no quorum"), now=NOW, gap=300) == memory
    assert _healing_plan.update_memory(memory, cluster_state(), now=NOW, gap=300).provided == ()
