# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: parses the output of etcdctl into the state of a cluster."""

from __future__ import annotations

import base64
import dataclasses
import json
from collections.abc import Collection, Mapping, Sequence
from typing import Any, Optional

# The defaults of etcd_data_directory and etcd_events_directory.
DATA_DIRECTORY = "/var/lib/etcd"
EVENTS_DIRECTORY = "/var/lib/etcd-events"


NOSPACE = "NOSPACE"
CORRUPT = "CORRUPT"

ALARM_NAMES = {1: NOSPACE, 2: CORRUPT}
# Member ID of a CORRUPT alarm if etcd cannot tell which member has the wrong data.
UNKNOWN_MEMBER = 0
ACCESS_NAMES = {0: "read", 1: "write", 2: "readwrite"}

# Parts of transient errors. For example, etcd adds a member only after a quorum has been connected for 5 s.
# It promotes a learner only if that is in sync.
TRANSIENT_ERRORS = (
    "unhealthy cluster",
    "not enough started members",
    "in sync with leader",
    "leader changed",
    "no leader",
    "request timed out",
    "too many requests",
    "not leader",
    "connection refused",
    "connection error",
    "connection reset",
    "broken pipe",
    "error reading from server",
    "unavailable",
    "context deadline exceeded",
    "server stopped",
    "transport is closing",
)

_MAX_ERROR_LENGTH = 600


class EtcdError(Exception):
    """etcd refused a request, or did not answer."""


class NoQuorumError(EtcdError):
    """No member answers through the quorum."""


@dataclasses.dataclass(frozen=True)
class Member:
    """An entry of the member list.

    Attributes:
        identity: its member ID.
        name: its name; empty until its first start.
        peers: its peer URLs.
        clients: its client URLs. A member publishes them at its first start, as soon as there is a leader. Until then
            they are empty.
        learner: whether it has no vote.
    """

    identity: int
    name: str
    peers: tuple[str, ...]
    clients: tuple[str, ...] = ()
    learner: bool = False

    @property
    def label(self) -> str:
        """The name for messages."""
        return self.name or f"the new member at {', '.join(self.peers)}"


@dataclasses.dataclass(frozen=True)
class MemberStatus:
    """The status that one member reports.

    Attributes:
        identity: its member ID.
        version: the version of its binary.
        storage: the version of its data format.
        leader: ID of the leader that it knows; 0 for none.
        term: its Raft term.
        index: its Raft index.
        size: bytes of its database file.
        used: bytes of that file that are in use.
        quota: the size limit of that file.
        learner: whether it has no vote.
        revision: the latest revision of its store.
        downgrade: the target version of a downgrade that is enabled; empty if there is none.
    """

    identity: int
    version: str
    storage: str
    leader: int
    term: int
    index: int
    size: int
    used: int
    quota: int
    learner: bool
    revision: int = 0
    downgrade: str = ""


@dataclasses.dataclass(frozen=True)
class Alarm:
    """An alarm that a member has raised."""

    member: int
    kind: str


@dataclasses.dataclass(frozen=True)
class MemberHealth:
    """Health of a member.

    Attributes:
        live: whether it serves serializable reads, from its own store.
        ready: whether it serves linearizable reads, which need quorum. Never true for a learner.
        cause: why it is not ready.
        status: the status that it reports; None if it did not answer.
    """

    live: bool
    ready: bool
    cause: str = ""
    status: Optional[MemberStatus] = None


@dataclasses.dataclass(frozen=True)
class EtcdCluster:
    """The member list, with the health of each member and all alarms."""

    identity: int
    members: tuple[Member, ...]
    health: Mapping[int, MemberHealth] = dataclasses.field(default_factory=dict)
    alarms: tuple[Alarm, ...] = ()

    def find_member(self, identity: int) -> Optional[Member]:
        return next((member for member in self.members if member.identity == identity), None)

    def get_health(self, member: Member) -> MemberHealth:
        return self.health.get(member.identity, MemberHealth(live=False, ready=False, cause="it has never started"))

    def is_healthy(self, member: Member) -> bool:
        """Return whether a voter is ready, or a learner is live."""
        health = self.get_health(member)
        return health.live if member.learner else health.ready

    def list_voters(self) -> list[Member]:
        return [member for member in self.members if not member.learner]

    def list_members_with_status(self) -> list[tuple[Member, MemberStatus]]:
        """List the members that have reported a status, each with that status."""
        pairs = []
        for member in self.members:
            status = self.get_health(member).status
            if status:
                pairs.append((member, status))
        return pairs

    @property
    def statuses(self) -> list[MemberStatus]:
        """All statuses that were reported."""
        return [health.status for health in self.health.values() if health.status]

    @property
    def leader(self) -> Optional[Member]:
        """The leader that most members report. The lowest ID wins a tie."""
        reported_ids = [status.leader for status in self.statuses if status.leader]
        if not reported_ids:
            return None
        leader_id = max(sorted(reported_ids), key=reported_ids.count)
        return self.find_member(leader_id)

    def describe_alarm(self, alarm: Alarm) -> str:
        """Return a text such as C(NOSPACE on etcd1). A removed member is named by its ID."""
        member = self.find_member(alarm.member)
        if member:
            name = member.label
        elif alarm.member == UNKNOWN_MEMBER:
            name = "an unknown member"
        else:
            name = format(alarm.member, "x")
        return f"{alarm.kind} on {name}"

    def describe_alarms(self, ignore: Collection[str] = ()) -> list[str]:
        """Describe all alarms, except those of the kinds to ignore."""
        return [self.describe_alarm(alarm) for alarm in self.alarms if alarm.kind not in ignore]


def parse_members(text: str) -> EtcdCluster:
    """Parse the output of C(etcdctl member list). The result has no health and no alarms yet."""
    answer = _parse_json(text)
    members = [_parse_member(entry) for entry in answer["members"]]
    members.sort(key=lambda member: (member.name, member.identity))
    return EtcdCluster(int(answer["header"]["cluster_id"]), tuple(members))


def _parse_member(entry: Mapping[str, Any]) -> Member:
    return Member(
        identity=int(entry["ID"]),
        name=entry.get("name", ""),
        peers=tuple(entry.get("peerURLs", ())),
        clients=tuple(entry.get("clientURLs", ())),
        learner=bool(entry.get("isLearner", False)),
    )


def parse_statuses(text: str) -> dict[str, MemberStatus]:
    """Parse the output of C(etcdctl endpoint status), by endpoint. Endpoints that did not answer are missing."""
    return {entry["Endpoint"]: _parse_status(entry["Status"]) for entry in _parse_json(text) or []}


def _parse_status(entry: Mapping[str, Any]) -> MemberStatus:
    downgrade = entry.get("downgradeInfo") or {}
    return MemberStatus(
        identity=int(entry["header"]["member_id"]),
        version=entry.get("version", ""),
        storage=entry.get("storageVersion", ""),
        leader=int(entry.get("leader", 0)),
        term=int(entry.get("raftTerm", 0)),
        index=int(entry.get("raftIndex", 0)),
        size=int(entry.get("dbSize", 0)),
        used=int(entry.get("dbSizeInUse", 0)),
        quota=int(entry.get("dbSizeQuota", 0)),
        learner=bool(entry.get("isLearner", False)),
        revision=int(entry["header"].get("revision", 0)),
        downgrade=downgrade.get("targetVersion", "") if downgrade.get("enabled") else "",
    )


def parse_alarms(text: str) -> tuple[Alarm, ...]:
    """Parse the output of C(etcdctl alarm list)."""
    alarms = []
    for entry in _parse_json(text).get("alarms", []):
        member_id = int(entry.get("memberID", 0))
        kind = ALARM_NAMES.get(int(entry.get("alarm", 0)), "UNKNOWN")
        alarms.append(Alarm(member_id, kind))
    return tuple(alarms)


def parse_value(text: str) -> Optional[bytes]:
    """Return the value in the output of C(etcdctl get), or None if the key does not exist."""
    pairs = _parse_json(text).get("kvs", [])
    return base64.b64decode(pairs[0].get("value", "")) if pairs else None


def parse_permissions(text: str) -> frozenset[tuple[str, str, str]]:
    """Parse the permissions of a role: kind of access, first key, end of the range (empty for a single key)."""
    permissions = set()
    for entry in _parse_json(text).get("perm", []):
        access = ACCESS_NAMES.get(int(entry.get("permType", 0)), "unknown")
        key = _decode_key(entry.get("key", ""))
        range_end = _decode_key(entry.get("range_end", ""))
        permissions.add((access, key, range_end))
    return frozenset(permissions)


def parse_names(text: str, kind: str) -> list[str]:
    """Return the list of C(users) or C(roles) in the output of etcdctl."""
    return list(_parse_json(text).get(kind, []))


def parse_flag(text: str, name: str) -> bool:
    """Return a boolean field in the output of etcdctl. A missing field is false."""
    return bool(_parse_json(text).get(name, False))


def _decode_key(encoded: str) -> str:
    return base64.b64decode(encoded).decode("utf-8", "surrogateescape")


def _parse_json(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError as error:
        raise EtcdError(f"etcdctl's answer is not JSON ({error}): {text[:200]!r}") from None


def extract_error(stderr: str) -> str:
    """Extract the error message from the output of an etcd binary. Use its JSON log only if there is nothing else."""
    lines = [line.strip() for line in stderr.splitlines() if line.strip()]
    if not lines:
        return "it gave no reason"
    messages = [line.removeprefix("Error: ") for line in lines if not line.startswith("{")]
    if messages:
        return "; ".join(messages[-3:])[-_MAX_ERROR_LENGTH:]
    return _parse_log_message(lines[-1])


def _parse_log_message(line: str) -> str:
    try:
        entry = json.loads(line)
    except ValueError:
        return line[-_MAX_ERROR_LENGTH:]
    return str(entry.get("error") or entry.get("msg") or line)[-_MAX_ERROR_LENGTH:]


def is_transient(cause: str) -> bool:
    """Return whether an error is transient, so that the request may be retried."""
    return any(fragment in cause.lower() for fragment in TRANSIENT_ERRORS)


def sort_leader_last(members: Sequence[Member], leader: Optional[Member]) -> list[Member]:
    """Sort members into the order in which they are changed: followers by name, then the leader."""
    leader_id = leader.identity if leader else None
    return sorted(members, key=lambda member: (member.identity == leader_id, member.name, member.identity))


def compute_prefix_end(prefix: str) -> str:
    """Compute the end of the range of all keys with a prefix. For etcd, a zero byte means that there is no end."""
    data = prefix.encode("utf-8", "surrogateescape").rstrip(b"\xff")
    if not data:
        return "\0"
    range_end = data[:-1] + bytes([data[-1] + 1])
    return range_end.decode("utf-8", "surrogateescape")
