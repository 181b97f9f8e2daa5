"""What the playbook heal does about members with damaged data. The cases go through the decision of its action."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal import _heal_step
from tests import tasks

THREE, FIVE = ("e1 e2 e3", "e1 e2 e3 e4 e5")
DAY = 86400


def views(
    names: str = THREE, *, damaged: str = "", gone: str = "", stopped: str = "", removed: str = "", lies: str = ""
) -> dict[str, Any]:
    down = f"{damaged} {gone} {stopped} {removed}".split()
    members = [
        {"name": name, "id": name, "learner": False, "live": name not in down, "healthy": name not in down, "cause": ""}
        for name in names.split()
        if name != removed
    ]
    found = {name: {"reachable": True, "cluster_id": "c", "members": members} for name in names.split()}
    found |= {name: {"reachable": False, "cause": "refused"} for name in down}
    found |= {
        name: {"reachable": False, "damage": "panic:\n\x1b invalid database"} for name in f"{damaged} {lies}".split()
    }
    return found | {name: {"unreachable": True} for name in gone.split()}


class Heal:
    def __init__(self, folder: Path) -> None:
        self._folder, self.now = folder, 1e9

    def _call(self, method: str, **given: Any) -> dict[str, Any]:
        store = _heal_step.HealingStore(str(self._folder), now=self.now)
        arguments = _heal_step.Arguments(directory=str(self._folder), **given)
        return getattr(_heal_step, method)(tasks.create_task(), store, arguments)

    def decide(self, seen: dict[str, Any], **given: Any) -> tuple[str, list[str], dict[str, list[str]]]:
        found = self._call("_decide", **{"views": seen, "members": list(seen), "spares": ["s1"], **given})
        self.reason, action = found["decision"]["reason"], found["decision"]["action"]
        return action, found["dead"] if action == "heal" else [], found["rejoin"]

    def note(self, *states: str, component: str = "etcd") -> None:
        for state in states:
            self._call("_note_rejoin", state=state, rejoin={component: ["e3"]})


@pytest.fixture
def heal(tmp_path: Path) -> Heal:
    return Heal(tmp_path)


REJOINS, REPLACES, REFUSES = ("heal", [], {"etcd": ["e3"]}), ("heal", ["e3"], {}), ("refuse", [], {})


@pytest.mark.parametrize(
    ("seen", "given", "expected"),
    [
        pytest.param(views(damaged="e3"), {}, REJOINS, id="the spare is not spent"),
        pytest.param(views(damaged="e3"), {"spares": [], "has_hook": True}, REJOINS, id="no machine is made"),
        pytest.param(views(stopped="e3"), {}, REPLACES, id="down for another reason"),
        pytest.param(views(lies="e3"), {}, ("nothing", [], {}), id="the others find it healthy"),
        pytest.param(views(FIVE, damaged="e3 e4"), {}, ("heal", [], {"etcd": ["e3", "e4"]}), id="two of five"),
        pytest.param(
            views(FIVE, damaged="e3", gone="e4"), {}, ("heal", ["e4"], {"etcd": ["e3"]}), id="another one is dead"
        ),
        pytest.param(
            views(FIVE, damaged="e3", gone="e4"), {"spares": []}, REFUSES, id="another one is dead, without a spare"
        ),
        pytest.param(
            views(), {"events_views": views(damaged="e3")}, ("heal", [], {"etcd-events": ["e3"]}), id="events"
        ),
        pytest.param(
            views(FIVE),
            {"events_views": views(FIVE, damaged="e3", stopped="e4")},
            REFUSES,
            id="events, another one is down",
        ),
    ],
)
def test_decision(heal: Heal, seen: dict[str, Any], given: dict[str, Any], expected: tuple) -> None:
    assert heal.decide(seen, **given) == expected
    assert heal.reason.isprintable()


def test_without_quorum_the_reason_has_the_damage_and_restore(heal: Heal) -> None:
    assert heal.decide(views("e3", damaged="e3")) == REFUSES
    assert "invalid database" in heal.reason
    assert "playbook restore" in heal.reason


def test_watcher_waits_as_for_a_dead_member(heal: Heal) -> None:
    assert heal.decide(views(damaged="e3"), after=300, remember=True) == ("wait", [], {})
    heal.now += 300
    assert heal.decide(views(damaged="e3"), after=300, remember=True) == REJOINS


def test_interrupted_attempt_continues_at_once(heal: Heal) -> None:
    assert heal.decide(views(removed="e3"))[0] == "nothing"
    heal.note("rejoining")
    assert heal.decide(views(removed="e3"), after=300) == REJOINS
    assert heal.decide(views(removed="e3", gone="e3")) == REPLACES
    heal.note("rejoined")
    assert heal.decide(views())[0] == "nothing"


@pytest.mark.parametrize("finished", [True, False])
def test_bad_disk_gets_three_attempts_in_a_week(heal: Heal, finished: bool) -> None:
    seen = views(damaged="e3") if finished else views(removed="e3")
    for _attempt in range(3):
        assert heal.decide(views(damaged="e3")) == REJOINS
        heal.note("rejoining", *["rejoined"] * finished)
        heal.now += DAY
    assert heal.decide(seen) == REPLACES
    assert heal.decide(seen, spares=[]) == REFUSES
    assert "check its disk" in heal.reason
    heal.now += 5 * DAY
    assert heal.decide(views(damaged="e3")) == REJOINS


def test_bad_disk_of_the_etcd_for_events_is_reported(heal: Heal) -> None:
    heal.note("rejoining", "rejoining", "rejoining", "rejoined", component="etcd-events")
    assert heal.decide(views(), events_views=views(damaged="e3")) == REFUSES
    assert "check its disk" in heal.reason
