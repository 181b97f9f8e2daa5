# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the member of etcd on this host: its health, its data and its snapshots."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _damage, _log
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _http

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Etcd, EtcdEvents

ETCD_HEALTH = "https://127.0.0.1:2379/health"
EVENTS_HEALTH = "https://127.0.0.1:2382/health"
EVENTS_METRICS = "https://127.0.0.1:2382/metrics"
WITHOUT_ALARMS = "exclude=NOSPACE&exclude=CORRUPT"
ETCD_PKI = "/etc/etcd/pki"


def observe(
    directory: str | None, log: str | None, snapshots: str | None = None, *, used: Sequence[str] = ()
) -> Etcd | None:
    """State of the host's etcd member, the IDs in its data, and its newest snapshot."""
    if not directory:
        return None
    log = log or f"{directory}/member/wal"
    member, cluster = etcd_ids(log)
    trouble = etcd_trouble()
    quorum = trouble is not None and (not trouble or etcd_quorum())
    return {
        "free": _files.free_bytes(directory),
        "trouble": trouble,
        "quorum": quorum,
        "member": member,
        "cluster": cluster,
        "snapshot": newest_snapshot(snapshots),
        "sd_card": _files.is_on_sd_card(log),
        "elsewhere": data_elsewhere(used, directory=directory, log=log),
        "damage": _damage.observe("etcd.service", directory=directory, log=log) if trouble is None else "",
    }


def observe_events(directory: str) -> EtcdEvents:
    """State of the host's member of the etcd for Events."""
    log = f"{directory}/member/wal"
    trouble = etcd_trouble(EVENTS_HEALTH)
    return {
        "free": _files.free_bytes(directory),
        "data": _files.probe(log) == "filled",
        "cluster": etcd_ids(log)[1],
        "trouble": trouble,
        "quorum": trouble is not None and (not trouble or etcd_quorum(EVENTS_HEALTH)),
        "percent": 0.0 if trouble is None else percent_of_quota(EVENTS_METRICS),
        "damage": _damage.observe("etcd-events.service", directory=directory) if trouble is None else "",
    }


def percent_of_quota(url: str, pki: str = ETCD_PKI) -> float:
    """How full the database of a member is, by its metrics. 0 if they do not tell."""
    answer = _ask(url, pki)
    size, quota = (
        float(found[1])
        if answer and (found := re.search(rf"(?m)^{name} (\d+(\.\d+)?(e\+\d+)?)$", answer.body))
        else 0.0
        for name in ("etcd_mvcc_db_total_size_in_bytes", "etcd_server_quota_backend_bytes")
    )
    return 100 * size / quota if quota else 0.0


def data_elsewhere(used: Sequence[str], *, directory: str, log: str) -> list[str]:
    """Those of the directories that etcd has used, which have a database or a log that it would not find in the wanted ones."""
    wanted = {os.path.realpath(log), os.path.realpath(f"{directory}/member/snap")}
    parts = [(one, f"{one}/{part}") for one in used for part in ("member/snap", "member/wal", "wal")]
    return list(
        dict.fromkeys(
            one for one, path in parts if _files.probe(path) == "filled" and os.path.realpath(path) not in wanted
        )
    )


def newest_snapshot(directory: str | None) -> str | None:
    """Name of the newest snapshot. The names are times, so the last one is the newest."""
    names = os.listdir(directory) if directory and os.path.isdir(directory) else []
    return max((name for name in names if name.endswith(".db")), default=None)


def etcd_ids(log: str) -> tuple[str | None, str | None]:
    """Member ID and cluster ID in a write-ahead log, in hexadecimal as etcd prints them. Both are None if it cannot be read."""
    try:
        ids = _log.ids(_log.files(log))
    except (_host.HostError, OSError):
        ids = None
    return (f"{ids[0]:x}", f"{ids[1]:x}") if ids else (None, None)


def etcd_trouble(url: str = ETCD_HEALTH, pki: str = ETCD_PKI) -> str | None:
    """Health problem of an etcd member. Empty if it is healthy, which includes quorum. None if it does not respond."""
    answer = _ask(url, pki)
    if answer is None:
        return None
    try:
        health = json.loads(answer.body)
    except ValueError:
        return None
    return str(health.get("reason") or f"HTTP status {answer.status}") if health.get("health") != "true" else ""


def etcd_quorum(url: str = ETCD_HEALTH, pki: str = ETCD_PKI) -> bool:
    """Whether a member has quorum. With an active alarm, etcd reports only the alarm, so the request excludes alarms."""
    return etcd_trouble(f"{url}?{WITHOUT_ALARMS}", pki) == ""


def _ask(url: str, pki: str) -> _http.Answer | None:
    return _http.ask(url, ca=f"{pki}/ca.crt", certificate=f"{pki}/operator.crt", key=f"{pki}/operator.key")
