# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: a client for etcd that uses etcdctl and the health endpoints, with mutual TLS.

It does not use the JSON gateway, because that cannot authenticate users of etcd by their certificate.
"""

from __future__ import annotations

import concurrent.futures
import dataclasses
import os
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _log, _member_plan, _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    CORRUPT,
    Alarm,
    Cluster,
    EtcdError,
    Health,
    Member,
    NoQuorumError,
    Status,
    cause_of,
    is_transient,
    parse_alarms,
    parse_members,
    parse_statuses,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _http

# Options of every module for etcd; plugins/doc_fragments/_etcd.py documents them.
ETCD_ARGUMENTS: dict[str, Any] = {
    "ca": {"type": "path", "default": "/etc/etcd/pki/ca.crt"},
    "certificate": {"type": "path", "default": "/etc/etcd/pki/operator.crt"},
    "endpoint": {"type": "str", "default": "https://127.0.0.1:2379"},
    "endpoints": {"type": "list", "elements": "str", "default": []},
    "etcdctl": {"type": "path", "default": "etcdctl"},
    "key": {"type": "path", "default": "/etc/etcd/pki/operator.key", "no_log": False},
}

# A CORRUPT alarm makes this check fail on every member, even if its data is correct. So the alarm is evaluated separately.
READY = "/readyz?exclude=data_corruption"
LIVE = "/livez"

UNKNOWN_CA = (
    "Members reject the certificate of this host, because they do not know its CA. They may still have a quorum, so do not restart them. If a rotation "
    "has replaced the CA, run the playbook rotate_ca, which repairs the cluster."
)

PROBE_SECONDS = 2.5
COMMAND_SECONDS = 10.0
POLL_SECONDS = 0.25


@dataclasses.dataclass(frozen=True)
class Connection:
    """Addresses and credentials for a cluster.

    Attributes:
        endpoints: client URLs to try, the preferred one first.
        ca: path of the CA certificate of the members.
        certificate: path of the client certificate.
        key: path of its private key.
        etcdctl: name or path of the program.
    """

    endpoints: tuple[str, ...]
    ca: str
    certificate: str
    key: str
    etcdctl: str = "etcdctl"

    @staticmethod
    def of(params: dict[str, Any]) -> Connection:
        endpoints = dict.fromkeys([params["endpoint"], *params["endpoints"]])
        return Connection(
            endpoints=tuple(endpoint for endpoint in endpoints if endpoint),
            ca=params["ca"],
            certificate=params["certificate"],
            key=params["key"],
            etcdctl=params["etcdctl"],
        )

    @staticmethod
    def of_member(endpoints: Sequence[str]) -> Connection:
        """The connection of a host with a member: first to its own member, with the certificate of the operator."""
        return Connection.of(
            {**{name: option.get("default") for name, option in ETCD_ARGUMENTS.items()}, "endpoints": endpoints}
        )


class EtcdClient:
    """Client of one etcd cluster."""

    def __init__(self, connection: Connection) -> None:
        self.connection = connection
        self._context: Any = None

    # --- reading ---

    def cluster(self) -> Cluster:
        """The member list, the health of each member, and all alarms."""
        entry = self.quorum_endpoint()
        listed = parse_members(self.control(["member", "list"], endpoints=[entry]))
        alarms = self.alarms(entry)
        return dataclasses.replace(listed, health=_without_corrupt(self._health(listed.members), alarms), alarms=alarms)

    def quorum_endpoint(self) -> str:
        """The first endpoint that serves linearizable reads, so that its cluster has quorum."""
        answers = self._probe([(endpoint, READY) for endpoint in self.connection.endpoints])
        causes = []
        for endpoint, answer in zip(self.connection.endpoints, answers):
            if answer.status == 200:
                return endpoint
            causes.append(f"{endpoint}: {_cause(answer)}")
        listed = "; ".join(causes)
        reason = (
            UNKNOWN_CA if "UNKNOWN_CA" in listed else "Either quorum is lost, or this host cannot reach the members."
        )
        raise NoQuorumError(f"No etcd member answers through the quorum ({listed}). {reason}")

    def reachable(self) -> bool:
        """Whether the cluster can be reached. In check mode on new hosts there is neither a cluster nor a certificate."""
        try:
            self.quorum_endpoint()
        except (EtcdError, _host.HostError):
            return False
        return True

    def alarms(self, entry: str) -> tuple[Alarm, ...]:
        return parse_alarms(self.control(["alarm", "list"], endpoints=[entry]))

    def _health(self, members: Sequence[Member]) -> dict[int, Health]:
        asked = [(member.clients[0], LIVE if member.learner else READY) for member in members if member.clients]
        answers = dict(zip(asked, self._probe(asked)))
        # Send the second request only to members that answered and are not ready, to save a round trip in a healthy cluster.
        not_ready = [
            (url, LIVE) for (url, path), answer in answers.items() if path == READY and answer.status not in (0, 200)
        ]
        answers.update(zip(not_ready, self._probe(not_ready)))
        statuses = self.statuses(sorted({url for (url, _path), answer in answers.items() if answer.status == 200}))
        return {member.identity: _health_of(member, answers, statuses) for member in members if member.clients}

    def statuses(self, endpoints: Sequence[str]) -> dict[str, Status]:
        """Status of each endpoint that answers."""
        if not endpoints:
            return {}
        done = self._run(["endpoint", "status"], endpoints=endpoints, timeout=COMMAND_SECONDS)
        return parse_statuses(done.out) if done.out.strip() else {}

    def _probe(self, questions: Sequence[tuple[str, str]]) -> Iterable[_http.Answer]:
        """Send all requests at once. The answers come in their order, so a caller that stops early does not wait for a dead member."""
        if not questions:
            return []
        if self._context is None:
            connection = self.connection
            self._context = _http.tls_context(ca=connection.ca, certificate=connection.certificate, key=connection.key)
        pool = concurrent.futures.ThreadPoolExecutor(max_workers=len(questions))
        answers = pool.map(
            lambda question: _http.http_request("".join(question), context=self._context, timeout=PROBE_SECONDS),
            questions,
        )
        pool.shutdown(wait=False)
        return answers

    def wait_for(self, holds: Callable[[Cluster], bool], *, timeout: float) -> Optional[Cluster]:
        """Wait until a condition holds. Returns the last state of the cluster, or None if it never answered."""
        seen: Optional[Cluster] = None

        def check_condition() -> bool:
            nonlocal seen
            try:
                seen = self.cluster()
            except EtcdError:
                return False
            return holds(seen)

        _host.wait_until(check_condition, timeout=timeout, poll=POLL_SECONDS)
        return seen

    # --- changing ---

    def control(
        self, arguments: Sequence[str], *, endpoints: Optional[Sequence[str]] = None, timeout: float = COMMAND_SECONDS
    ) -> str:
        """Run etcdctl and return its output. Without endpoints it uses one that has quorum."""
        done = self._run(arguments, endpoints=endpoints or [self.quorum_endpoint()], timeout=timeout)
        if done.code != 0:
            raise EtcdError(f"'etcdctl {' '.join(arguments)}' failed: {cause_of(done.err)}.")
        return done.out

    def retry(
        self,
        arguments: Sequence[str],
        *,
        timeout: float,
        done: Optional[Callable[[], bool]] = None,
        of_leader: bool = False,
    ) -> str:
        """Run etcdctl, and retry after transient errors.

        Args:
            arguments: arguments of etcdctl.
            timeout: seconds after which it gives up.
            done: tells whether the change has been made already. It is called before each retry, because the answer to a successful request may be lost.
            of_leader: send the request to the leader, if there is one. A follower forwards it, but does not return the reason if the leader rejects it.
        """
        out: Optional[str] = None
        failure: Optional[EtcdError] = None

        def attempt() -> bool:
            nonlocal out, failure
            try:
                succeeded = failure is not None and done is not None and done()
                leader = self.cluster().leader if of_leader and not succeeded else None
                out = "" if succeeded else self.control(arguments, endpoints=leader.clients if leader else None)
            except EtcdError as error:
                if not isinstance(error, NoQuorumError) and not is_transient(str(error)):
                    raise
                failure = error
            return out is not None

        if not _host.wait_until(attempt, timeout=timeout, poll=POLL_SECONDS):
            raise EtcdError(f"{failure} It was tried for {timeout:g} s.")
        return out or ""

    def move_leader(self, transferee: int, *, timeout: float) -> None:
        """Move leadership to a member. Only the current leader accepts this request, so it is looked up before each attempt."""

        def moved() -> bool:
            try:
                leader = self.cluster().leader
                if leader is None or leader.identity == transferee:
                    return leader is not None
                self.control(["move-leader", f"{transferee:x}"], endpoints=leader.clients)
            except EtcdError:
                return False
            return True

        if not _host.wait_until(moved, timeout=timeout, poll=POLL_SECONDS):
            raise EtcdError(f"Leadership could not be moved to the member {transferee:x} in {timeout:g} s.")

    def _run(self, arguments: Sequence[str], *, endpoints: Sequence[str], timeout: float) -> _host.Completed:
        connection = self.connection
        # Set the options in the environment, not as flags. etcdctl fails if an option is set in both, and the login shell may have set some.
        environment = {
            "ETCDCTL_CACERT": connection.ca,
            "ETCDCTL_CERT": connection.certificate,
            "ETCDCTL_COMMAND_TIMEOUT": f"{timeout:g}s",
            "ETCDCTL_DIAL_TIMEOUT": f"{PROBE_SECONDS:g}s",
            "ETCDCTL_ENDPOINTS": ",".join(endpoints),
            "ETCDCTL_KEY": connection.key,
            "ETCDCTL_PASSWORD": "",
            "ETCDCTL_USER": "",
            "ETCDCTL_WRITE_OUT": "json",
        }
        return _host.run([connection.etcdctl, *arguments], environment=environment, timeout=timeout + 5, check=False)


_NONE = _http.Answer(0, "")


def _health_of(member: Member, answers: dict[tuple[str, str], _http.Answer], statuses: dict[str, Status]) -> Health:
    url = member.clients[0]
    ready, live = answers.get((url, READY), _NONE), answers.get((url, LIVE), _NONE)
    status = statuses.get(url)
    if status is not None and status.identity != member.identity:
        return Health(live=False, ready=False, cause=f"another member ({status.identity:x}) answers at {url}")
    is_ready = ready.status == 200
    cause = (
        ""
        if is_ready
        else "it is a learner"
        if member.learner and live.status == 200
        else _cause(live if member.learner else ready)
    )
    return Health(live=is_ready or live.status == 200, ready=is_ready, cause=cause, status=status)


def _without_corrupt(health: dict[int, Health], alarms: Sequence[Alarm]) -> dict[int, Health]:
    """Mark members with a CORRUPT alarm as not ready, although they answer."""
    corrupt = {alarm.member for alarm in alarms if alarm.kind == CORRUPT}
    cause = "it has the alarm CORRUPT: its data differs from that of the others"
    return {
        identity: dataclasses.replace(one, ready=False, cause=cause) if identity in corrupt else one
        for identity, one in health.items()
    }


def _cause(answer: _http.Answer) -> str:
    words = " ".join(
        line for line in answer.body.split("\n") if line and "excluded" not in line and not line.startswith("[+]")
    )
    return words[:300] if answer.status == 0 else f"it answers {answer.status}: {words[:300]}"


def data_of(directory: str, *, log: Optional[str] = None) -> _member_plan.Data:
    """The member that a data directory belongs to, from the start of its write-ahead log."""
    member = os.path.join(directory, "member")
    files = _log.files(log or os.path.join(member, "wal"))
    if ids := _log.ids(files):
        return _member_plan.Data(filled=True, member=ids[0], cluster=ids[1])
    if files:
        return _member_plan.Data(filled=True)
    # A directory without a log belongs to no member. etcd creates the database before it finds out that it cannot join.
    return _member_plan.Data(filled=bool(_files.data_in(member)), logged=False)


def data_in_use(pid: int) -> _member_plan.Data:
    """The data in the directories that a process of etcd was started with. They may differ from those in the inventory."""
    words = (_files.read_file(f"/proc/{pid}/cmdline") or b"").decode("utf-8", "replace").split("\0")
    flags = {name: value for name, _equals, value in (word.partition("=") for word in words)}
    directory = flags.get("--data-dir")
    return data_of(directory, log=flags.get("--wal-dir")) if directory else _member_plan.Data()


def state(connection: Connection) -> dict[str, Any]:
    """The state of etcd, as the module etcd_info returns it. If the cluster does not respond, it has the cause."""
    try:
        return {"reachable": True, **describe(EtcdClient(connection).cluster())}
    except (EtcdError, _host.HostError) as error:
        return {"reachable": False, "cause": str(error)}


def describe(cluster: Cluster) -> dict[str, Any]:
    """The cluster as plain data, as the module etcd_info returns it."""
    leader = cluster.leader
    voters = [peer for peer in _member_plan.peers_of(cluster) if not peer.learner]
    healthy = sum(peer.healthy for peer in voters)
    return {
        "alarms": [{"alarm": alarm.kind, "member": f"{alarm.member:x}"} for alarm in cluster.alarms],
        "cluster_id": f"{cluster.identity:x}",
        "leader": leader.name if leader else None,
        "members": [_describe_member(cluster, member, leader) for member in cluster.members],
        "quorum": {
            "voters": len(voters),
            "healthy": healthy,
            "learners": len(cluster.members) - len(voters),
            "quorum": _quorum.quorum(len(voters)),
            "spare": healthy - _quorum.quorum(len(voters)),
        },
    }


def _describe_member(cluster: Cluster, member: Member, leader: Optional[Member]) -> dict[str, Any]:
    health = cluster.of(member)
    status = health.status
    return {
        "cause": health.cause,
        "client_urls": list(member.clients),
        "database_size": status.size if status else None,
        "database_used": status.used if status else None,
        "database_quota": status.quota if status else None,
        "healthy": cluster.is_healthy(member),
        "id": f"{member.identity:x}",
        "leader": leader is not None and leader.identity == member.identity,
        "learner": member.learner,
        "live": health.live,
        "name": member.name,
        "peer_urls": list(member.peers),
        "raft_index": status.index if status else None,
        "storage_version": status.storage if status else None,
        "term": status.term if status else None,
        "version": status.version if status else None,
    }
