"""Which data a recovery takes, and when it leaves the choice to the user."""

from __future__ import annotations

import contextlib
import dataclasses

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _protobuf
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot, _survivors
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._etcd_data import _recovery_plan
from tests import snapshots

OLD, NEW = "a" * 16, "b" * 16


def members(*all_facts):
    found = []
    for number, facts in enumerate(all_facts, start=1):
        member = _recovery_plan.parse_member(f"m{number}", {"cluster": OLD, "term": 2, "index": 50, **facts})
        found.append(dataclasses.replace(member, revision=facts.get("revision", 40)))
    return found


UNREAD = {"problem": "no space", "revision": 0}
LOGLESS = {"term": 0, "index": 0, "damage": "x"}
RESTORED = {"cluster": NEW, "term": 1, "index": 3, "replaces": {OLD: [2, 50]}}


@pytest.mark.parametrize(
    ("older", "newer"),
    [
        pytest.param({}, {"index": 51}, id="longer log"),
        pytest.param({"index": 60, "revision": 49}, {"term": 3}, id="later term"),
        pytest.param({"index": 60, "damage": "x", "revision": 0}, {}, id="damaged database"),
        pytest.param({"damage": "x"}, {}, id="whole log before an equal database"),
        pytest.param({}, {"cluster": "", "index": 0, "damage": "x", "revision": 41}, id="newer database without log"),
        pytest.param(UNREAD, {}, id="unread member has nothing newer"),
        pytest.param({}, RESTORED, id="interrupted recovery"),
        pytest.param({**RESTORED, "damage": "x", "revision": 0}, {}, id="recovered data is damaged"),
    ],
)
def test_newest_data_is_chosen(older, newer):
    assert _recovery_plan.choose_newest(members(older, newer)).host == "m2"
    assert _recovery_plan.choose_newest(members(newer, older)).host == "m1"


@pytest.mark.parametrize(
    ("all_facts", "option"),
    [
        pytest.param([], "restore_snapshot", id="no data"),
        pytest.param([{"damage": "x", "revision": 0}], "restore_snapshot", id="only damaged data"),
        pytest.param([{}, {**UNREAD, "index": 51}], "restore_members", id="newest is unread"),
        pytest.param([{}, {"index": "x", "revision": 0}], "restore_members", id="invalid answer"),
        pytest.param([{}, {"cluster": NEW}], "restore_members", id="foreign cluster"),
        pytest.param([{"index": 51}, RESTORED], "restore_members", id="former cluster has gone on"),
    ],
)
def test_doubt_is_refused(all_facts, option):
    with pytest.raises(_recovery_plan.RecoveryError, match=option):
        _recovery_plan.choose_newest(members(*all_facts))


@pytest.mark.parametrize("former", [{}, LOGLESS, {**LOGLESS, "cluster": ""}], ids=["intact", "damaged log", "no log"])
def test_interrupted_restore_of_a_snapshot_does_not_hide_the_former_data(former):
    replaces = _recovery_plan.list_replaced(members({}), keeps_data=False)
    assert list(replaces) == [OLD]
    with pytest.raises(_recovery_plan.RecoveryError):
        _recovery_plan.choose_newest(members(former, {**RESTORED, "replaces": replaces}))


def test_known_loss_names_the_member_that_was_ahead():
    found = members({}, {"index": 900, "damage": "x", "revision": 0}, {"index": 9})
    loss = _recovery_plan.describe_loss(found[0], found)
    assert ("m2" in loss, "m3" in loss) == (True, False)


@pytest.mark.parametrize(
    ("saved", "revision", "saved_member", "is_newer"),
    [
        pytest.param("20280101T000000Z", 40, "a", False, id="same data"),
        pytest.param("20260101T000000Z", 41, "a", True, id="member has lagged"),
        pytest.param("20280101T000000Z", 41, "b", True, id="member has missed a restore"),
        pytest.param("20260101T000000Z", 41, "b", False, id="cluster before a reset"),
    ],
)
def test_newer_backup_is_not_passed_over(saved, revision, saved_member, is_newer):
    member = _recovery_plan.MemberData("m1", member="a", revision=40, written="20270115T080000Z")
    refusal = pytest.raises(_recovery_plan.RecoveryError, match="restore_snapshot=latest")
    with refusal if is_newer else contextlib.nullcontext():
        _recovery_plan.check_backups(member, [_recovery_plan.Backup("latest", saved, revision, [saved_member])])


@pytest.mark.parametrize(("corrupt", "revision"), [(0xA, 0), (0, 0), (0xB, 7)], ids=["itself", "unknown", "another"])
def test_member_with_the_alarm_corrupt_is_not_usable(tmp_path, corrupt, revision):
    alarm = _protobuf.encode_message([(1, corrupt), (2, 2)])
    buckets = {b"alarm": [(alarm, b"")], b"key": [((7).to_bytes(8, "big"), b"")], b"members": [], b"meta": []}
    _snapshot.write(tmp_path / "db", buckets.items())
    member = _recovery_plan.MemberData("m1", member="a")
    assert _survivors.add_revision(member, tmp_path / "db").revision == revision


SCHEDULER = "/registry/leases/kube-system/kube-scheduler"
API_SERVER = "/registry/leases/kube-system/apiserver-abc"
EARLY, LATE = snapshots.lease(1_700_000_000), snapshots.lease(1_800_000_000)


@pytest.mark.parametrize(
    ("writes", "written"),
    [
        pytest.param([(SCHEDULER, EARLY), (API_SERVER, LATE)], "20270115T080000Z", id="last renewal"),
        pytest.param([(API_SERVER, LATE), (SCHEDULER, EARLY)], "20231114T221320Z", id="a clock was ahead"),
        pytest.param([(SCHEDULER, LATE), (API_SERVER, None)], "20270115T080000Z", id="deleted lease"),
        pytest.param(
            [(SCHEDULER, EARLY), ("/registry/leases/kube-node-lease/w1", LATE)], "20231114T221320Z", id="worker"
        ),
        pytest.param([(SCHEDULER, b"k8s:enc:aesgcm:v1:own:abc")], "at an unknown time", id="encrypted"),
        pytest.param([(SCHEDULER, snapshots.lease(2**63))], "at an unknown time", id="no time"),
        pytest.param([("/registry/health", b"")], "at an unknown time", id="no lease"),
    ],
)
def test_time_is_that_of_the_data(tmp_path, writes, written):
    member = _survivors.add_revision(_recovery_plan.MemberData("m1"), snapshots.write(tmp_path / "db", writes))
    assert _recovery_plan.describe_member(member).endswith(f"written {written}")


def test_any_backup_may_be_newer_than_data_without_a_time():
    member = _recovery_plan.MemberData("m1", member="a", revision=40)
    with pytest.raises(_recovery_plan.RecoveryError, match="restore_snapshot=latest"):
        _recovery_plan.check_backups(member, [_recovery_plan.Backup("latest", "20200101T000000Z", 41, ["b"])])
