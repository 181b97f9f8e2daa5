"""Maintenance plans of etcd: compaction, defragmentation and alarms."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _defragment_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._defragment_plan import (
    MaintenanceOptions,
    MaintenanceRefused,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    Alarm,
    EtcdCluster,
    Member,
    MemberHealth,
    MemberStatus,
)

MIB = 1 << 20
MEMBERS = tuple(Member(number, f"m{number}", (f"p{number}",), (f"c{number}",)) for number in (1, 2, 3))
REMOVED = 9


def cluster(
    *,
    used: tuple[int, int, int] = (200, 200, 200),
    size: int = 200,
    alarms: tuple[Alarm, ...] = (),
    versions: str = "3.7.3 3.7.3 3.7.3",
    downgrade: str = "",
) -> EtcdCluster:
    """Three members with m1 as leader. Sizes are in MiB."""
    health = {
        member.identity: MemberHealth(
            live=True,
            ready=True,
            status=MemberStatus(
                identity=member.identity,
                version=version,
                storage="",
                leader=1,
                term=2,
                index=1,
                size=size * MIB,
                used=one * MIB,
                quota=2048 * MIB,
                learner=False,
                revision=5000,
                downgrade=downgrade,
            ),
        )
        for member, one, version in zip(MEMBERS, used, versions.split())
    }
    return EtcdCluster(1, MEMBERS, health, alarms)


def planned_steps(state: EtcdCluster, *, free: Mapping[str, int] | None = None, **options: Any) -> str:
    steps = _defragment_plan.plan_maintenance(state, MaintenanceOptions(**options), free or {})
    return " ".join(
        f"{step.verb}:{step.member or step.revision}" if step.member or step.revision else step.verb for step in steps
    )


NOSPACE = (Alarm(2, "NOSPACE"),)


@pytest.mark.parametrize(
    ("state", "options", "steps"),
    [
        pytest.param(cluster(), {}, "", id="no maintenance needed"),
        pytest.param(cluster(downgrade="3.6.0"), {}, "cancel", id="abandoned downgrade"),
        pytest.param(cluster(downgrade="3.6.0", versions="3.7.3 3.7.3 3.6.16"), {}, "", id="downgrade in progress"),
        pytest.param(
            cluster(used=(100, 200, 100)),
            {},
            "defragment:3 defragment:1",
            id="half is free on two members, leader last",
        ),
        pytest.param(cluster(used=(120, 120, 120)), {}, "", id="below the threshold"),
        pytest.param(
            cluster(used=(120, 120, 120)),
            {"threshold": 30},
            "defragment:2 defragment:3 defragment:1",
            id="other threshold",
        ),
        pytest.param(cluster(used=(1, 1, 1), size=50), {}, "", id="small databases"),
        pytest.param(cluster(used=(1, 1, 1)), {"defragment": "never"}, "", id="never"),
        pytest.param(cluster(), {"defragment": "always"}, "defragment:2 defragment:3 defragment:1", id="always"),
        pytest.param(cluster(), {"compact": "always"}, "compact:4000", id="compaction retains some revisions"),
        pytest.param(cluster(), {"compact": "always", "retain": 9000}, "", id="fewer revisions than to retain"),
        pytest.param(
            cluster(used=(100, 200, 200)),
            {"free": {"m1": 164 * MIB}},
            "defragment:1",
            id="just enough space for the copy",
        ),
        pytest.param(
            cluster(alarms=NOSPACE),
            {"free": {"m1": 0}},
            "compact:5000 defragment:2 defragment:3 defragment:1 disarm",
            id="no space: free space is checked after the compaction",
        ),
        pytest.param(
            cluster(alarms=NOSPACE), {}, "compact:5000 defragment:2 defragment:3 defragment:1 disarm", id="no space"
        ),
        pytest.param(
            cluster(alarms=(Alarm(REMOVED, "CORRUPT"),)), {}, "disarm_removed", id="alarm of a removed corrupt member"
        ),
        pytest.param(
            cluster(alarms=(Alarm(REMOVED, "CORRUPT"),)),
            {"defragment": "always"},
            "disarm_removed defragment:2 defragment:3 defragment:1",
            id="alarm of a removed corrupt member is cleared before defragmentation",
        ),
        pytest.param(
            cluster(alarms=(*NOSPACE, Alarm(REMOVED, "CORRUPT"))),
            {},
            "disarm_removed compact:5000 defragment:2 defragment:3 defragment:1 disarm",
            id="alarm of a removed corrupt member is cleared before compaction",
        ),
        pytest.param(
            cluster(alarms=(Alarm(REMOVED, "NOSPACE"),), size=2000),
            {"compact": "never", "defragment": "never"},
            "disarm_removed",
            id="restored from a snapshot with an alarm",
        ),
    ],
)
def test_plan(state: EtcdCluster, options: dict[str, Any], steps: str) -> None:
    assert planned_steps(state, **options) == steps


@pytest.mark.parametrize(
    ("state", "options", "words"),
    [
        pytest.param(cluster(alarms=(Alarm(3, "CORRUPT"),)), {}, "The data of m3 differs", id="corrupt member"),
        pytest.param(
            cluster(alarms=(*NOSPACE, Alarm(3, "CORRUPT"))), {}, "Nothing was changed", id="corrupt member and no space"
        ),
        pytest.param(
            cluster(alarms=(Alarm(0, "CORRUPT"),)), {}, "cannot tell whose is right", id="unknown member corrupt"
        ),
        pytest.param(
            cluster(versions="3.7.3 3.6.16 3.6.16"),
            {"defragment": "always"},
            "etcd version is being changed",
            id="during an upgrade",
        ),
        pytest.param(
            cluster(used=(100, 200, 90)),
            {"free": {"m1": 100 * MIB, "m2": 0, "m3": 154 * MIB}},
            "m1 has 100 MiB free and needs 164. Nothing was defragmented",
            id="no space for the copy of a member to defragment",
        ),
    ],
)
def test_maintenance_is_refused(state: EtcdCluster, options: dict[str, Any], words: str) -> None:
    with pytest.raises(MaintenanceRefused, match=words):
        planned_steps(state, **options)


def test_no_error_during_an_upgrade_if_no_maintenance_is_needed() -> None:
    assert planned_steps(cluster(versions="3.7.3 3.6.16 3.6.16")) == ""


def test_members_that_are_still_full() -> None:
    assert _defragment_plan.list_full_members(cluster()) == []
    assert _defragment_plan.list_full_members(cluster(size=2000)) == ["m1", "m2", "m3"]


@pytest.mark.parametrize(
    ("used", "transfers_leadership"),
    [
        pytest.param(10, False, id="short defragmentation"),
        pytest.param(256, True, id="defragmentation that takes seconds"),
    ],
)
def test_transfers_leadership(used: int, transfers_leadership: bool) -> None:
    assert (
        _defragment_plan.should_transfer_leadership(cluster(used=(used, 1, 1), size=2048), MEMBERS[0])
        is transfers_leadership
    )


def test_no_leadership_transfer_from_an_unreachable_member() -> None:
    unreachable = dataclasses.replace(cluster(), health={})
    assert not _defragment_plan.should_transfer_leadership(unreachable, MEMBERS[0])
