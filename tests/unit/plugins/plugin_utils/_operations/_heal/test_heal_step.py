"""State files of the step heal on the control node. tests/unit/playbooks/test_heal.py runs it in its playbook."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._heal import _heal_step as action
from tests.tasks import call_step, create_task

Healing = Callable[..., dict[str, Any]]


def etcd_info(*, dead: str = "") -> dict[str, Any]:
    members = [
        {
            "name": name,
            "id": name,
            "learner": False,
            "live": name != dead,
            "healthy": name != dead,
            "cause": "",
            "version": "3.7.3",
        }
        for name in ("e1", "e2", "e3")
    ]
    return {"reachable": True, "cluster_id": "c", "members": members}


def views(*, dead: str = "") -> dict[str, Any]:
    return {
        name: {"unreachable": True, "msg": "gone"} if name == dead else etcd_info(dead=dead)
        for name in ("e1", "e2", "e3")
    }


INVENTORY: dict[str, Any] = {"members": ["e1", "e2", "e3"], "spares": ["s1"]}
AUTOMATIC = {"after": 300, "cooldown": 1800, "per_day": 3, "remember": True}


@pytest.fixture
def healing(tmp_path: Path) -> Healing:
    def run(*, check_mode: bool = False, **arguments: Any) -> dict[str, Any]:
        result = call_step(action, create_task(check_mode=check_mode), directory=str(tmp_path), **arguments)
        # Later tasks get lists for its tuples.
        return dict(json.loads(json.dumps(result)))

    return run


def memory(folder: Path) -> dict[str, Any]:
    return dict(json.loads((folder / action.MEMORY_FILE).read_text(encoding="utf-8")))


def test_healing_from_the_first_check_to_the_record(healing: Healing, tmp_path: Path) -> None:
    first = healing(views=views(dead="e2"), **INVENTORY, **AUTOMATIC)
    assert first["decision"]["action"] == "wait"
    assert first["unreachable_members"] == ["e2"]
    assert first["changed"] is False
    assert (tmp_path / action.MEMORY_FILE).stat().st_mode & 0o777 == 0o600

    stored = memory(tmp_path)
    stored["since"]["e2"] -= 300
    (tmp_path / action.MEMORY_FILE).write_text(json.dumps(stored), encoding="utf-8")
    assert healing(views=views(dead="e2"), **INVENTORY, **AUTOMATIC)["decision"]["action"] == "heal"

    after = {"members": ["e1", "e3", "s1"], "replaced": {"e2": "s1"}, "pairs": {"e2": "s1"}}
    begun = healing(state="begun", **after)
    assert begun["changed"] is True
    assert begun["advice"] == ["in the group etcd: remove e2, add s1", "in the group etcd_spares: remove s1"]
    assert "e2 replaced by s1 at " in (tmp_path / "etcd_replaced.txt").read_text(encoding="utf-8")
    assert len(memory(tmp_path)["attempts"]) == 1

    # An interrupted healing starts again, but is recorded only once.
    assert healing(state="begun", **after)["changed"] is False
    assert len(memory(tmp_path)["attempts"]) == 2


def test_check_mode_and_runs_by_a_user_store_nothing(healing: Healing, tmp_path: Path) -> None:
    assert healing(check_mode=True, views=views(dead="e2"), **INVENTORY, **AUTOMATIC)["decision"]["action"] == "wait"
    assert healing(check_mode=True, state="begun", pairs={"e2": "s1"})["plan"][0].startswith(
        "record: e2 replaced by s1 at "
    )
    assert healing(views=views(dead="e2"), **INVENTORY)["decision"]["action"] == "heal"
    assert [path.name for path in tmp_path.iterdir() if path.name.startswith((".q", "etcd"))] == []


LINES = "e2 replaced by s1 at 2026-11-21T12:00:00Z\ne9 replaced by s9 at 2026-11-21T12:00:00Z\n"
BEGUN: dict[str, Any] = {"members": ["e1", "e3", "s1"], "replaced": {"e2": "s1"}}


@pytest.fixture
def record(tmp_path: Path) -> Path:
    path = tmp_path / "etcd_replaced.txt"
    path.write_text(LINES, encoding="utf-8")
    return path


def test_check_of_a_recovered_member_does_not_change_the_record(healing: Healing, record: Path) -> None:
    result = healing(views=views(), **BEGUN, **AUTOMATIC)
    assert (result["decision"]["action"], result["decision"]["members"]) == ("cancel", ["e2"])
    assert result["changed"] is False
    assert record.read_text(encoding="utf-8") == LINES


def test_recovered_member_is_removed_from_the_record(healing: Healing, record: Path) -> None:
    assert healing(check_mode=True, views=views(), state="cancelled", **BEGUN)["changed"] is True
    assert record.read_text(encoding="utf-8") == LINES
    result = healing(views=views(), state="cancelled", **BEGUN)
    assert result["plan"] == ["remove from the record: e2 replaced by s1 at 2026-11-21T12:00:00Z"]
    assert [
        line for line in record.read_text(encoding="utf-8").splitlines() if not line.startswith("#")
    ] == LINES.splitlines()[1:]


def test_member_that_is_dead_again_stays_in_the_record(healing: Healing, record: Path) -> None:
    result = healing(views=views(dead="e2"), state="cancelled", **BEGUN)
    assert (result["decision"]["action"], result["changed"], result["plan"]) == ("heal", False, [])
    assert record.read_text(encoding="utf-8") == LINES


def test_healing_is_refused_if_the_inventory_has_another_minor_version(healing: Healing) -> None:
    result = healing(views=views(dead="e2"), version="3.8.0", **INVENTORY)
    assert result["decision"]["action"] == "refuse"
    assert "3.8.0" in result["decision"]["reason"]


def test_interrupted_join_of_a_spare_is_resumed(healing: Healing) -> None:
    joining = {
        "e1": etcd_info(dead="e2"),
        "e3": etcd_info(dead="e2"),
        "s1": {"reachable": False, "cause": "it is a learner"},
    }
    result = healing(views=joining, members=["e1", "e3", "s1"], replaced={"e2": "s1"})
    assert (result["decision"]["action"], result["decision"]["members"], result["unreachable_members"]) == (
        "heal",
        ["e2"],
        [],
    )


def test_healing_is_continued_until_its_end_is_recorded(healing: Healing) -> None:
    # The spare e3 votes already.
    after: dict[str, Any] = {"members": ["e1", "e2", "e3"], "replaced": {"e0": "e3"}}
    healing(state="begun", pairs={"e0": "e3"}, spares=["e3"], **after)
    result = healing(views=views(), **after, **AUTOMATIC)
    assert (result["decision"]["action"], result["decision"]["members"], result["promoted"]) == ("heal", ["e0"], ["e3"])
    assert healing(state="finished", spares=["e3"])["changed"] is True
    assert healing(views=views(), **after, **AUTOMATIC)["decision"]["action"] == "nothing"


def test_member_that_is_out_for_maintenance_is_not_dead_and_holds_up_other_replacements(
    healing: Healing, tmp_path: Path
) -> None:
    out = {"in_maintenance": {"e2": "2026-11-21T12:00:00Z"}}
    assert healing(views=views(dead="e2"), **INVENTORY, **out, remember=True)["decision"]["action"] == "nothing"
    # So its waiting time begins only when it is back.
    assert memory(tmp_path)["since"] == {}
    refused = healing(views=views(dead="e3"), **INVENTORY, **out)["decision"]
    assert (refused["action"], "-e maintenance_bring_back=e2" in refused["reason"]) == ("refuse", True)
