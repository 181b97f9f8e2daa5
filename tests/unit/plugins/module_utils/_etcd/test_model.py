"""Parsing of etcdctl output (recorded from real members), and the model of an etcd cluster."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    Alarm,
    EtcdCluster,
    EtcdError,
    Member,
    MemberHealth,
    MemberStatus,
)

FIXTURES = Path(__file__).parents[1] / "fixtures" / "etcd"
MEMBER, LEARNER, CLUSTER = 3319814642761637952, 778916014575063146, 324952591200643719


def fixture(name: str) -> str:
    return (FIXTURES / name).read_text(encoding="utf-8")


def member(name: str, identity: int, *, learner: bool = False) -> Member:
    return Member(identity, name, (f"https://{name}:2380",), (f"https://{name}:2379",), learner)


def health(leader: int, *, ready: bool = True) -> MemberHealth:
    status = MemberStatus(
        identity=0,
        version="3.7.3",
        storage="3.7.0",
        leader=leader,
        term=2,
        index=4,
        size=1,
        used=1,
        quota=1,
        learner=False,
    )
    return MemberHealth(live=True, ready=ready, status=status)


def test_members() -> None:
    cluster = _model.parse_members(fixture("members-3.7.3.json"))
    new, old = cluster.members
    assert cluster.identity == CLUSTER
    assert (new.identity, new.name, new.learner, new.clients) == (LEARNER, "", True, ())
    assert (old.identity, old.name, old.learner, old.peers) == (MEMBER, "default", False, ("http://127.0.0.1:23800",))
    assert new.label == "the new member at http://127.0.0.1:23801"
    assert cluster.find_member(MEMBER) is old
    assert cluster.list_voters() == [old]


def test_statuses() -> None:
    status = _model.parse_statuses(fixture("status-3.7.3.json"))["http://127.0.0.1:23790"]
    assert (status.identity, status.version, status.storage, status.leader, status.term) == (
        MEMBER,
        "3.7.3",
        "3.7.0",
        MEMBER,
        2,
    )
    assert (status.size, status.used, status.quota, status.index) == (20480, 16384, 2147483648, 4)
    assert not status.learner


def test_permissions() -> None:
    assert _model.parse_permissions(fixture("role-3.7.3.json")) == {("readwrite", "/a", "/b"), ("read", "/b", "")}


@pytest.mark.parametrize(
    ("text", "alarms"),
    [
        pytest.param('{"header":{}}', (), id="none"),
        pytest.param(
            '{"alarms":[{"memberID":3,"alarm":1},{"memberID":4,"alarm":2}]}',
            (Alarm(3, "NOSPACE"), Alarm(4, "CORRUPT")),
            id="two",
        ),
        pytest.param('{"alarms":[{"memberID":3,"alarm":9}]}', (Alarm(3, "UNKNOWN"),), id="unknown alarm"),
    ],
)
def test_alarms(text: str, alarms: tuple[Alarm, ...]) -> None:
    assert _model.parse_alarms(text) == alarms


@pytest.mark.parametrize(
    ("text", "value"),
    [
        pytest.param('{"kvs":[{"key":"L2E=","value":"Yg=="}],"count":1}', b"b", id="value"),
        pytest.param('{"kvs":[{"key":"L2E="}],"count":1}', b"", id="empty value"),
        pytest.param('{"header":{}}', None, id="no such key"),
    ],
)
def test_value(text: str, value: bytes | None) -> None:
    assert _model.parse_value(text) == value


def test_error_for_invalid_json_contains_the_text() -> None:
    with pytest.raises(EtcdError, match=r"not JSON.*Snapshot saved"):
        _model.parse_members("Snapshot saved")


@pytest.mark.parametrize(
    ("stderr", "cause"),
    [
        pytest.param(fixture("promote-3.7.3.stderr"), "etcdserver: member not found", id="log and message"),
        pytest.param(
            '{"level":"fatal","msg":"conflicting environment variable"}',
            "conflicting environment variable",
            id="log only",
        ),
        pytest.param("", "it gave no reason", id="no output"),
    ],
)
def test_cause(stderr: str, cause: str) -> None:
    assert _model.extract_error(stderr) == cause


@pytest.mark.parametrize(
    ("cause", "transient"),
    [
        ("etcdserver: unhealthy cluster", True),
        ("etcdserver: re-configuration failed due to not enough started members", True),
        ("etcdserver: can only promote a learner member which is in sync with leader", True),
        ("etcdserver: leader changed", True),
        ("etcdserver: request timed out, possibly due to previous leader failure", True),
        ("context deadline exceeded", True),
        ("error reading from server: EOF", True),
        ("rpc error: code = Unavailable desc = transport is closing", True),
        ("etcdserver: member not found", False),
        ("etcdserver: Peer URLs already exists", False),
        ("etcdserver: too many learner members in cluster", False),
        ("etcdserver: permission denied", False),
    ],
)
def test_is_transient(*, cause: str, transient: bool) -> None:
    assert _model.is_transient(cause) is transient


def test_leader_comes_last() -> None:
    members = [member("m3", 3), member("m1", 1), member("m2", 2)]
    assert [one.name for one in _model.sort_leader_last(members, members[1])] == ["m2", "m3", "m1"]
    assert [one.name for one in _model.sort_leader_last(members, None)] == ["m1", "m2", "m3"]


@pytest.mark.parametrize(
    ("leaders", "leader"),
    [
        pytest.param([1, 1, 1], "m1", id="all agree"),
        pytest.param([2, 1, 2], "m2", id="one lags behind"),
        pytest.param([0, 0, 3], "m3", id="two know no leader"),
        pytest.param([0, 0, 0], None, id="none"),
    ],
)
def test_leader(leaders: list[int], leader: str | None) -> None:
    members = (member("m1", 1), member("m2", 2), member("m3", 3))
    cluster = EtcdCluster(CLUSTER, members, {number: health(known) for number, known in enumerate(leaders, 1)})
    assert (cluster.leader.name if cluster.leader else None) == leader


def test_learners_need_to_be_live_and_voters_to_be_ready() -> None:
    voter, learner = member("m1", 1), member("l1", 2, learner=True)
    cluster = EtcdCluster(CLUSTER, (voter, learner), {1: health(1, ready=False), 2: health(1, ready=False)})
    assert not cluster.is_healthy(voter)
    assert cluster.is_healthy(learner)
    assert cluster.get_health(member("m9", 9)).cause == "it has never started"


def test_describe_alarms() -> None:
    cluster = EtcdCluster(CLUSTER, (member("m1", 1),), alarms=(Alarm(1, "NOSPACE"), Alarm(255, "CORRUPT")))
    assert cluster.describe_alarms() == ["NOSPACE on m1", "CORRUPT on ff"]
    assert cluster.describe_alarms(["NOSPACE"]) == ["CORRUPT on ff"]


@pytest.mark.parametrize(("prefix", "end"), [("/a", "/b"), ("/coreos.com/network", "/coreos.com/networl"), ("", "\0")])
def test_prefix_end(prefix: str, end: str) -> None:
    assert _model.compute_prefix_end(prefix) == end
