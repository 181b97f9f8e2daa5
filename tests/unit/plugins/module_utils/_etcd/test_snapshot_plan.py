"""Snapshots of etcd: status, retention, the member to save from, and restore."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _snapshot_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    Alarm,
    EtcdCluster,
    Member,
    MemberHealth,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._snapshot_plan import SnapshotError, SnapshotInfo

WANTED = {
    "name": "m1",
    "initial_cluster": "m1=https://192.0.2.1:2380,m2=https://192.0.2.2:2380",
    "token": "new",
    "peer_urls": "https://192.0.2.1:2380",
    "sha256": "ab",
}
SNAPSHOT = SnapshotInfo(revision=10, keys=5, size=20480, version="3.7.0", digest=1)


def test_parse_info() -> None:
    text = '{"hash":3099880325,"revision":2,"totalKey":1,"totalSize":20480,"version":"3.7.0"}'
    assert _snapshot_plan.parse_info(text) == SnapshotInfo(
        revision=2, keys=1, size=20480, version="3.7.0", digest=3099880325
    )


@pytest.mark.parametrize("text", ["", "{}", "[]", '{"revision":"x"}'])
def test_invalid_info_is_an_error(text: str) -> None:
    with pytest.raises(SnapshotError, match="cannot be read"):
        _snapshot_plan.parse_info(text)


NAMES = ["20261121T120000Z.db", "20261119T120000Z.db", "mine.db", "20261120T120000Z.db", "20261118T120000Z.db.new"]


@pytest.mark.parametrize(
    ("keep", "expired"),
    [(0, []), (1, ["20261119T120000Z.db", "20261120T120000Z.db"]), (2, ["20261119T120000Z.db"]), (3, []), (9, [])],
)
def test_expired_snapshots(keep: int, expired: list[str]) -> None:
    assert _snapshot_plan.list_expired(NAMES, keep) == expired


def test_new_snapshot_stays_if_the_clock_is_behind() -> None:
    assert _snapshot_plan.list_expired(NAMES, 2, new="20261119T120000Z.db") == ["20261120T120000Z.db"]


MEMBERS = (Member(1, "m1", ()), Member(2, "m2", ()), Member(3, "m3", ()), Member(4, "m4", (), learner=True))
NOSPACE, CORRUPT_UNKNOWN = Alarm(1, "NOSPACE"), Alarm(0, "CORRUPT")


def members(*healthy: int, alarms: tuple[Alarm, ...] = ()) -> EtcdCluster:
    return EtcdCluster(
        1,
        MEMBERS,
        {number: MemberHealth(live=True, ready=number in healthy, cause="it is unhealthy") for number in (1, 2, 3, 4)},
        alarms,
    )


@pytest.mark.parametrize(
    ("cluster", "local", "expected"),
    [
        pytest.param(members(1, 2, 3), 2, "m2", id="member of this host"),
        pytest.param(members(1, 3), 2, "m1", id="another one if that is unhealthy"),
        pytest.param(members(2, 3), None, "m2", id="no member on this host"),
        pytest.param(members(1, 2, 3), 4, "m1", id="not a learner"),
        pytest.param(members(1, 2, 3, alarms=(NOSPACE,)), 1, "m1", id="member without free space"),
        pytest.param(members(1, 2, 3, alarms=(Alarm(9, "CORRUPT"),)), 3, "m3", id="corrupt member already removed"),
    ],
)
def test_member_to_save_from(cluster: EtcdCluster, local: int | None, expected: str) -> None:
    assert _snapshot_plan.choose_source_member(cluster, preferred=local).name == expected


@pytest.mark.parametrize(
    ("cluster", "words"),
    [
        pytest.param(
            members(),
            r"no healthy member to save from \(m1: it is unhealthy; m2: it is unhealthy; m3: it is unhealthy\)",
            id="no healthy member",
        ),
        pytest.param(
            members(1, 2, 3, alarms=(CORRUPT_UNKNOWN,)), "cannot tell whose is right", id="unknown member corrupt"
        ),
    ],
)
def test_no_snapshot_without_a_suitable_member(cluster: EtcdCluster, words: str) -> None:
    with pytest.raises(SnapshotError, match=words):
        _snapshot_plan.choose_source_member(cluster, preferred=1)


@pytest.mark.parametrize(
    ("size", "expected"),
    [
        pytest.param(20512, True, id="saved by etcdctl"),
        pytest.param(20480, False, id="copied from a data directory"),
        pytest.param(20500, False, id="truncated"),
        pytest.param(32, False, id="digest only"),
    ],
)
def test_has_digest(*, size: int, expected: bool) -> None:
    assert _snapshot_plan.has_digest(size) is expected


@pytest.mark.parametrize(
    ("record", "expected"),
    [
        pytest.param(None, False, id="never restored"),
        pytest.param(WANTED, True, id="restored"),
        pytest.param({**WANTED, "token": "former"}, False, id="restored by an earlier restore"),
        pytest.param({**WANTED, "sha256": "cd"}, False, id="another snapshot"),
    ],
)
def test_is_restored(*, record: dict[str, str] | None, expected: bool) -> None:
    assert _snapshot_plan.is_restored(record, WANTED) is expected


def test_restore_bumps_the_revision_and_marks_old_revisions_as_compacted() -> None:
    arguments = _snapshot_plan.build_restore_arguments(WANTED, path="/s.db", target="/new")
    assert {
        "--bump-revision=1000000000",
        "--mark-compacted",
        "--data-dir=/new",
        "--initial-cluster-token=new",
        "--name=m1",
    } < set(arguments)
    assert list(arguments[:3]) == ["snapshot", "restore", "/s.db"]


@pytest.mark.parametrize(("name", "peers"), [("m3", "https://192.0.2.1:2380"), ("m1", "https://192.0.2.9:2380")])
def test_member_outside_the_initial_cluster_is_an_error(name: str, peers: str) -> None:
    _snapshot_plan.check_member(WANTED)
    with pytest.raises(SnapshotError, match=f"lacks {name}={peers}"):
        _snapshot_plan.check_member({**WANTED, "name": name, "peer_urls": peers})


@pytest.mark.parametrize(
    ("restored", "valid"),
    [
        pytest.param(SnapshotInfo(revision=1_000_000_010, keys=5, size=1, version="", digest=1), True, id="complete"),
        pytest.param(
            SnapshotInfo(revision=1_000_000_010, keys=4, size=1, version="", digest=1), False, id="missing key"
        ),
        pytest.param(SnapshotInfo(revision=10, keys=5, size=1, version="", digest=1), False, id="revision not bumped"),
    ],
)
def test_check_restored(*, restored: SnapshotInfo, valid: bool) -> None:
    if valid:
        _snapshot_plan.check_restored(restored, SNAPSHOT)
        return
    with pytest.raises(SnapshotError, match="Nothing was changed"):
        _snapshot_plan.check_restored(restored, SNAPSHOT)
