# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: an etcd client that uses etcdctl and the health endpoints, with mutual TLS.

It does not use the JSON gateway, because that cannot authenticate users of etcd by their certificate.
"""

from __future__ import annotations

import concurrent.futures
import dataclasses
import os
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Optional

from .._host import _files, _host, _http
from . import _log, _member_plan, _quorum
from ._model import (
    CORRUPT,
    Alarm,
    EtcdCluster,
    EtcdError,
    Member,
    MemberHealth,
    MemberStatus,
    NoQuorumError,
    extract_error,
    is_transient,
    parse_alarms,
    parse_members,
    parse_statuses,
)

# Options of every module for etcd; plugins/doc_fragments/_etcd.py documents them.
ETCD_ARGUMENTS: dict[str, Any] = {
    "ca": {"type": "path", "default": "/etc/etcd/pki/ca.crt"},
    "certificate": {"type": "path", "default": "/etc/etcd/pki/operator.crt"},
    "endpoint": {"type": "str", "default": "https://127.0.0.1:2379"},
    "endpoints": {"type": "list", "elements": "str", "default": []},
    "etcdctl": {"type": "path", "default": "etcdctl"},
    "key": {"type": "path", "default": "/etc/etcd/pki/operator.key", "no_log": False},
}

# A CORRUPT alarm makes this check fail on every member, even if its data is correct.
# So the alarm is evaluated separately.
READINESS_PATH = "/readyz?exclude=data_corruption"
LIVENESS_PATH = "/livez"

UNKNOWN_CA = (
    "Members reject the certificate of this host, because they do not know its CA. "
    "They may still have a quorum, so do not restart them. "
    "If a rotation has replaced the CA, run the playbook rotate_ca, which repairs the cluster."
)

PROBE_SECONDS = 2.5
COMMAND_SECONDS = 10.0
POLL_SECONDS = 0.25

_NO_ANSWER = _http.HttpResponse(0, "")

_Probe = tuple[str, str]
"""A health request: the client URL of a member, and the path."""


@dataclasses.dataclass(frozen=True)
class EtcdConnection:
    """Addresses and credentials for a cluster.

    Attributes:
        endpoints: client URLs to try, the preferred one first.
        ca: path of the CA certificate of the members.
        certificate: path of the client certificate.
        key: path of its private key.
        etcdctl: name or path of the binary.
    """

    endpoints: tuple[str, ...]
    ca: str
    certificate: str
    key: str
    etcdctl: str = "etcdctl"

    @staticmethod
    def from_params(params: dict[str, Any]) -> EtcdConnection:
        """Build the connection from the module options in ETCD_ARGUMENTS."""
        unique_endpoints = dict.fromkeys([params["endpoint"], *params["endpoints"]])
        return EtcdConnection(
            endpoints=tuple(endpoint for endpoint in unique_endpoints if endpoint),
            ca=params["ca"],
            certificate=params["certificate"],
            key=params["key"],
            etcdctl=params["etcdctl"],
        )

    @staticmethod
    def for_local_member(endpoints: Sequence[str]) -> EtcdConnection:
        """Build the connection of an etcd host: first to its own member, with the certificate of the operator."""
        defaults = {name: option.get("default") for name, option in ETCD_ARGUMENTS.items()}
        return EtcdConnection.from_params({**defaults, "endpoints": endpoints})


class EtcdClient:
    """Client of one etcd cluster."""

    def __init__(self, connection: EtcdConnection) -> None:
        self.connection = connection
        self._tls_context: Any = None

    # --- reading ---

    def read_cluster(self) -> EtcdCluster:
        """Read the member list, the health of each member, and all alarms."""
        endpoint = self.find_quorum_endpoint()
        cluster = parse_members(self.run_etcdctl(["member", "list"], endpoints=[endpoint]))
        alarms = parse_alarms(self.run_etcdctl(["alarm", "list"], endpoints=[endpoint]))
        health = self._read_health(cluster.members)
        return dataclasses.replace(cluster, health=_mark_corrupt_members(health, alarms), alarms=alarms)

    def find_quorum_endpoint(self) -> str:
        """Find the first endpoint that serves linearizable reads, which shows that its cluster has quorum."""
        answers = self._probe([(endpoint, READINESS_PATH) for endpoint in self.connection.endpoints])
        failures = []
        for endpoint, answer in zip(self.connection.endpoints, answers):
            if answer.status == 200:
                return endpoint
            failures.append(f"{endpoint}: {_describe_failure(answer)}")

        details = "; ".join(failures)
        reason = "Either quorum is lost, or this host cannot reach the members."
        if "UNKNOWN_CA" in details:
            reason = UNKNOWN_CA
        raise NoQuorumError(f"No etcd member answers through the quorum ({details}). {reason}")

    def is_reachable(self) -> bool:
        """Return whether the cluster answers. In check mode, new hosts have neither a cluster nor a certificate."""
        try:
            self.find_quorum_endpoint()
        except (EtcdError, _host.HostError):
            return False
        return True

    def _read_health(self, members: Sequence[Member]) -> dict[int, MemberHealth]:
        """Read the health of each member that has ever started, by member ID."""
        started = [member for member in members if member.clients]
        probes = []
        for member in started:
            path = LIVENESS_PATH if member.learner else READINESS_PATH
            probes.append((member.clients[0], path))
        answers = dict(zip(probes, self._probe(probes)))

        # Only members that answered and are not ready get a second request. A healthy cluster saves a round trip.
        liveness_probes = []
        for (url, path), answer in answers.items():
            if path == READINESS_PATH and answer.status not in (0, 200):
                liveness_probes.append((url, LIVENESS_PATH))
        answers.update(zip(liveness_probes, self._probe(liveness_probes)))

        live_urls = {url for (url, _path), answer in answers.items() if answer.status == 200}
        statuses = self.read_statuses(sorted(live_urls))
        return {member.identity: _evaluate_health(member, answers, statuses) for member in started}

    def read_statuses(self, endpoints: Sequence[str]) -> dict[str, MemberStatus]:
        """Read the status of each endpoint that answers."""
        if not endpoints:
            return {}
        result = self._run(["endpoint", "status"], endpoints=endpoints, timeout=COMMAND_SECONDS)
        if not result.out.strip():
            return {}
        return parse_statuses(result.out)

    def _probe(self, probes: Sequence[_Probe]) -> Iterable[_http.HttpResponse]:
        """Send all requests at once.

        The answers come lazily and in order, so a caller that stops early does not wait for a dead member.
        """
        if not probes:
            return []
        if self._tls_context is None:
            connection = self.connection
            self._tls_context = _http.create_tls_context(
                ca=connection.ca, certificate=connection.certificate, key=connection.key
            )

        def send(probe: _Probe) -> _http.HttpResponse:
            url, path = probe
            return _http.send_request(url + path, context=self._tls_context, timeout=PROBE_SECONDS)

        pool = concurrent.futures.ThreadPoolExecutor(max_workers=len(probes))
        answers = pool.map(send, probes)
        pool.shutdown(wait=False)
        return answers

    def wait_for(self, condition: Callable[[EtcdCluster], bool], *, timeout: float) -> Optional[EtcdCluster]:
        """Wait until a condition holds. Return the last state of the cluster, or None if it never answered."""
        last_state: Optional[EtcdCluster] = None

        def check_condition() -> bool:
            nonlocal last_state
            try:
                last_state = self.read_cluster()
            except EtcdError:
                return False
            return condition(last_state)

        _host.wait_until(check_condition, timeout=timeout, poll=POLL_SECONDS)
        return last_state

    # --- changing ---

    def run_etcdctl(
        self, arguments: Sequence[str], *, endpoints: Optional[Sequence[str]] = None, timeout: float = COMMAND_SECONDS
    ) -> str:
        """Run etcdctl and return its output. Without endpoints it uses one that has quorum."""
        result = self._run(arguments, endpoints=endpoints or [self.find_quorum_endpoint()], timeout=timeout)
        if result.code != 0:
            raise EtcdError(f"'etcdctl {' '.join(arguments)}' failed: {extract_error(result.err)}.")
        return result.out

    def retry(
        self,
        arguments: Sequence[str],
        *,
        timeout: float,
        done: Optional[Callable[[], bool]] = None,
        to_leader: bool = False,
    ) -> str:
        """Run etcdctl, and retry after transient errors.

        Args:
            arguments: arguments of etcdctl.
            timeout: seconds after which it gives up.
            done: tells whether the change has been made already. It is called before each retry, because the answer to
                a successful request may be lost.
            to_leader: send the request to the leader, if there is one. A follower forwards it, but does not return the
                reason if the leader rejects it.
        """
        output = ""
        failure: Optional[EtcdError] = None

        def attempt() -> bool:
            nonlocal output, failure
            try:
                is_retry = failure is not None
                if is_retry and done is not None and done():
                    return True
                leader = self.read_cluster().leader if to_leader else None
                endpoints = leader.clients if leader else None
                output = self.run_etcdctl(arguments, endpoints=endpoints)
            except EtcdError as error:
                if not isinstance(error, NoQuorumError) and not is_transient(str(error)):
                    raise
                failure = error
                return False
            return True

        if not _host.wait_until(attempt, timeout=timeout, poll=POLL_SECONDS):
            raise EtcdError(f"{failure} It was tried for {timeout:g} s.")
        return output

    def move_leader(self, transferee: int, *, timeout: float) -> None:
        """Move leadership to a member.

        Only the current leader accepts this request, so it is looked up before each attempt.
        """

        def try_to_move() -> bool:
            try:
                leader = self.read_cluster().leader
                if leader is None:
                    return False
                if leader.identity == transferee:
                    return True
                self.run_etcdctl(["move-leader", f"{transferee:x}"], endpoints=leader.clients)
            except EtcdError:
                return False
            return True

        if not _host.wait_until(try_to_move, timeout=timeout, poll=POLL_SECONDS):
            raise EtcdError(f"Leadership could not be moved to the member {transferee:x} in {timeout:g} s.")

    def _run(self, arguments: Sequence[str], *, endpoints: Sequence[str], timeout: float) -> _host.CommandResult:
        connection = self.connection
        # Set the options in the environment, not as flags.
        # etcdctl fails if an option is set in both, and the login shell may have set some.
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


def _evaluate_health(
    member: Member, answers: dict[_Probe, _http.HttpResponse], statuses: dict[str, MemberStatus]
) -> MemberHealth:
    url = member.clients[0]
    status = statuses.get(url)
    if status is not None and status.identity != member.identity:
        return MemberHealth(live=False, ready=False, cause=f"another member ({status.identity:x}) answers at {url}")

    readiness = answers.get((url, READINESS_PATH), _NO_ANSWER)
    if readiness.status == 200:
        return MemberHealth(live=True, ready=True, status=status)

    liveness = answers.get((url, LIVENESS_PATH), _NO_ANSWER)
    is_live = liveness.status == 200
    if not member.learner:
        cause = _describe_failure(readiness)
    elif is_live:
        cause = "it is a learner"
    else:
        cause = _describe_failure(liveness)
    return MemberHealth(live=is_live, ready=False, cause=cause, status=status)


def _mark_corrupt_members(health: dict[int, MemberHealth], alarms: Sequence[Alarm]) -> dict[int, MemberHealth]:
    """Mark members with a CORRUPT alarm as not ready, although they answer."""
    cause = "it has the alarm CORRUPT: its data differs from that of the others"
    marked = dict(health)
    for alarm in alarms:
        if alarm.kind == CORRUPT and alarm.member in health:
            marked[alarm.member] = dataclasses.replace(health[alarm.member], ready=False, cause=cause)
    return marked


def _describe_failure(answer: _http.HttpResponse) -> str:
    """Describe a failed health request, without the checks that have passed or were excluded."""
    lines = answer.body.split("\n")
    failed_checks = [line for line in lines if line and "excluded" not in line and not line.startswith("[+]")]
    details = " ".join(failed_checks)[:300]
    if answer.status == 0:
        return details
    return f"it answers {answer.status}: {details}"


def inspect_data_directory(directory: str, *, log: Optional[str] = None) -> _member_plan.MemberData:
    """Find out which member a data directory belongs to, from the start of its write-ahead log."""
    member_directory = os.path.join(directory, "member")
    log_files = _log.list_files(log or os.path.join(member_directory, "wal"))
    ids = _log.read_ids(log_files)
    if ids:
        member_id, cluster_id = ids
        return _member_plan.MemberData(filled=True, member=member_id, cluster=cluster_id)
    if log_files:
        return _member_plan.MemberData(filled=True)
    # A directory without a log belongs to no member. etcd creates the database before it finds out that it cannot join.
    return _member_plan.MemberData(filled=bool(_files.list_without_backups(member_directory)), has_log=False)


def inspect_process_data(pid: int) -> _member_plan.MemberData:
    """Inspect the directories that an etcd process was started with. They may differ from those in the inventory."""
    command_line = _files.read_file(f"/proc/{pid}/cmdline") or b""
    flags = {}
    for argument in command_line.decode("utf-8", "replace").split("\0"):
        name, _equals, value = argument.partition("=")
        flags[name] = value
    directory = flags.get("--data-dir")
    if not directory:
        return _member_plan.MemberData()
    return inspect_data_directory(directory, log=flags.get("--wal-dir"))


def read_state(connection: EtcdConnection) -> dict[str, Any]:
    """Read the state of etcd, as the module etcd_info returns it. If the cluster does not respond, return the cause."""
    try:
        cluster = EtcdClient(connection).read_cluster()
        return {"reachable": True, **describe_cluster(cluster)}
    except (EtcdError, _host.HostError) as error:
        return {"reachable": False, "cause": str(error)}


def describe_cluster(cluster: EtcdCluster) -> dict[str, Any]:
    """Convert a cluster to the plain data that the module etcd_info returns."""
    leader = cluster.leader
    voters = [peer for peer in _member_plan.list_peers(cluster) if not peer.learner]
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
            "quorum": _quorum.compute_quorum(len(voters)),
            "spare": healthy - _quorum.compute_quorum(len(voters)),
        },
    }


def _describe_member(cluster: EtcdCluster, member: Member, leader: Optional[Member]) -> dict[str, Any]:
    health = cluster.get_health(member)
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
