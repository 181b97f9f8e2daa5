# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the member of etcd on this host: its health, its data and its snapshots."""

from __future__ import annotations

import json
import os
import re
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from .._host import _files, _host, _http
from . import _damage, _log

if TYPE_CHECKING:
    from .._host_observation import Etcd, EtcdEvents

ETCD_HEALTH = "https://127.0.0.1:2379/health"
ETCD_METRICS = "https://127.0.0.1:2379/metrics"
EVENTS_HEALTH = "https://127.0.0.1:2382/health"
EVENTS_METRICS = "https://127.0.0.1:2382/metrics"
WITHOUT_ALARMS = "exclude=NOSPACE&exclude=CORRUPT"
ETCD_PKI = "/etc/etcd/pki"

SYNCS = "etcd_disk_wal_fsync_duration_seconds"
FAST_SYNCS = f'{SYNCS}_bucket{{le="0.256"}}'
SYNC_SAMPLES = 3
SYNC_WAIT_SECONDS = 5


def observe(
    directory: str | None,
    log: str | None,
    snapshots: str | None = None,
    *,
    used: Sequence[str] = (),
    probe_disk: bool = False,
) -> Etcd | None:
    """Observe the etcd member of this host.

    Args:
        directory: its data directory. Without one, nothing is observed.
        log: the directory of its write-ahead log, if that is separate.
        snapshots: the directory of its snapshots.
        used: the directories that etcd has used on this host.
        probe_disk: whether to measure the syncs of its log.
    """
    if not directory:
        return None
    log = log or f"{directory}/member/wal"
    member_id, cluster_id = read_hex_ids(log)
    problem = read_health_problem()
    is_down = problem is None
    quorum = _infer_quorum(problem, ETCD_HEALTH)
    member: Etcd = {
        "free": _files.get_free_bytes(directory),
        "trouble": problem,
        "quorum": quorum,
        "member": member_id,
        "cluster": cluster_id,
        "snapshot": find_newest_snapshot(snapshots),
        "sd_card": _files.is_on_sd_card(log),
        "elsewhere": find_misplaced_data(used, directory=directory, log=log),
        "damage": _damage.observe("etcd.service", directory=directory, log=log) if is_down else "",
    }
    if probe_disk and not is_down:
        member["sync_seconds"] = measure_sync_seconds()
    return member


def observe_events(directory: str) -> EtcdEvents:
    """Observe this host's member of the etcd for Events."""
    log = f"{directory}/member/wal"
    problem = read_health_problem(EVENTS_HEALTH)
    is_down = problem is None
    _member_id, cluster_id = read_hex_ids(log)
    return {
        "free": _files.get_free_bytes(directory),
        "data": _files.probe(log) == "filled",
        "cluster": cluster_id,
        "trouble": problem,
        "quorum": _infer_quorum(problem, EVENTS_HEALTH),
        "percent": 0.0 if is_down else read_quota_usage(EVENTS_METRICS),
        "damage": _damage.observe("etcd-events.service", directory=directory) if is_down else "",
    }


def _infer_quorum(health_problem: str | None, url: str) -> bool:
    """Return whether a member has quorum. Only one that answers with a problem is asked again."""
    if health_problem is None:
        return False
    if not health_problem:
        return True
    return has_quorum(url)


def read_quota_usage(url: str, pki: str = ETCD_PKI) -> float:
    """Read from the metrics of a member how full its database is. Return 0 if they do not tell."""
    answer = _request(url, pki)
    if not answer:
        return 0.0
    size = _parse_metric(answer.body, "etcd_mvcc_db_total_size_in_bytes")
    quota = _parse_metric(answer.body, "etcd_server_quota_backend_bytes")
    return 100 * size / quota if quota else 0.0


def measure_sync_seconds(url: str = ETCD_METRICS, pki: str = ETCD_PKI) -> float:
    """Return the mean time of the next syncs of a member's log.

    Return 0 at once if it has never had a slow one, and also if its metrics do not tell.
    """
    first = _request(url, pki)
    if not first:
        return 0.0
    first_count = _parse_metric(first.body, f"{SYNCS}_count")
    if first_count == _parse_metric(first.body, FAST_SYNCS):
        return 0.0
    mean = 0.0
    for _second in range(SYNC_WAIT_SECONDS):
        time.sleep(1)
        answer = _request(url, pki)
        if not answer:
            break
        count = _parse_metric(answer.body, f"{SYNCS}_count") - first_count
        if count > 0:
            mean = (_parse_metric(answer.body, f"{SYNCS}_sum") - _parse_metric(first.body, f"{SYNCS}_sum")) / count
        if count >= SYNC_SAMPLES:
            break
    return mean


def _parse_metric(metrics: str, name: str) -> float:
    match = re.search(rf"(?m)^{re.escape(name)} (\d+(\.\d+)?(e[+-]\d+)?)$", metrics)
    return float(match[1]) if match else 0.0


def find_misplaced_data(used: Sequence[str], *, directory: str, log: str) -> list[str]:
    """List the used directories with a database or a log that etcd would not find in the wanted directories."""
    wanted_paths = {os.path.realpath(log), os.path.realpath(f"{directory}/member/snap")}
    directories = []
    for used_directory in used:
        for subdirectory in ("member/snap", "member/wal", "wal"):
            path = f"{used_directory}/{subdirectory}"
            is_misplaced = _files.probe(path) == "filled" and os.path.realpath(path) not in wanted_paths
            if is_misplaced and used_directory not in directories:
                directories.append(used_directory)
    return directories


def find_newest_snapshot(directory: str | None) -> str | None:
    """Return the name of the newest snapshot. The names are times, so it is the last one."""
    if not directory or not os.path.isdir(directory):
        return None
    names = [name for name in os.listdir(directory) if name.endswith(".db")]
    return max(names, default=None)


def read_hex_ids(log: str) -> tuple[str | None, str | None]:
    """Read the member ID and the cluster ID of a write-ahead log, in hexadecimal. Both are None if that fails."""
    try:
        ids = _log.read_ids(_log.list_files(log))
    except (_host.HostError, OSError):
        ids = None
    if not ids:
        return None, None
    member_id, cluster_id = ids
    return f"{member_id:x}", f"{cluster_id:x}"


def read_health_problem(url: str = ETCD_HEALTH, pki: str = ETCD_PKI) -> str | None:
    """Ask a member why it is unhealthy.

    Return an empty string if it is healthy, which includes quorum, and None if it does not respond.
    """
    answer = _request(url, pki)
    if answer is None:
        return None
    try:
        health = json.loads(answer.body)
    except ValueError:
        return None
    if health.get("health") == "true":
        return ""
    return str(health.get("reason") or f"HTTP status {answer.status}")


def has_quorum(url: str = ETCD_HEALTH, pki: str = ETCD_PKI) -> bool:
    """Return whether a member has quorum.

    With an active alarm, etcd reports only the alarm, so the request excludes alarms.
    """
    return read_health_problem(f"{url}?{WITHOUT_ALARMS}", pki) == ""


def _request(url: str, pki: str) -> _http.HttpResponse | None:
    return _http.get_with_certificate(
        url, ca=f"{pki}/ca.crt", certificate=f"{pki}/operator.crt", key=f"{pki}/operator.key"
    )
