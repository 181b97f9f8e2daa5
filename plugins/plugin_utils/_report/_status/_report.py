# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds the status report, which is the content of C(status.json)."""

from __future__ import annotations

import datetime
import shlex
from collections.abc import Iterable

from ....module_utils._etcd._snapshot_plan import UPLOAD_UNIT
from ....module_utils._problem import Finding
from . import (
    _backups,
    _certificates,
    _findings,
    _hardening,
    _hosts,
    _reservation_notes,
    _terms,
    _unchecked,
    _unfinished_runs,
    _version_notes,
    _volume_backups,
)
from ._model import ClusterFacts
from ._report_types import CertificateEntry, DrillEntry, EtcdEntry, FindingEntry, HostEntry, StatusReport
from ._terms import BROKEN, HEALTHY, UNKNOWN, WARNING, get_state

FORMAT = 1
"""Version of the structure. It changes only if a key is changed or removed."""


SEVERITY_ORDER = (HEALTHY, UNKNOWN, WARNING, BROKEN)
ROLES = ("etcd", "master", "worker")


def build_report(facts: ClusterFacts) -> StatusReport:
    """Run all checks, and return their findings with an overview of the cluster."""
    findings = _findings.run_checks(facts)
    return {
        "format": FORMAT,
        "time": _format_timestamp(facts.now),
        "cluster": facts.topology["name"],
        "state": _findings.compute_cluster_state(findings),
        "versions": sorted({server.version for server in facts.api.servers.values() if server.version}),
        "categories": _findings.compute_category_states(facts, findings),
        "findings": [_build_finding_entry(facts, finding) for finding in findings],
        "unchecked": [{"category": category, "what": what} for category, what in _unchecked.list_unchecked(facts)],
        "notes": _build_notes(facts),
        "hosts": _build_host_entries(facts, findings),
        "etcd": _build_etcd_entry(facts),
        "next_certificate": _build_certificate_entry(facts),
        "authorities": {name: _format_timestamp(not_after) for name, not_after in facts.authorities.items()},
        "last_snapshot": _format_timestamp(_backups.find_last_snapshot_time(facts)),
        "last_passed_drill": _build_drill_entry(facts),
        "timers": {
            "renewal": facts.timers.renewal or None,
            "backup": facts.timers.backup or None,
            "upload": UPLOAD_UNIT if "uploads" in facts.topology.get("remote", {}) else None,
        },
    }


def _build_notes(facts: ClusterFacts) -> list[dict[str, str]]:
    notes = [{"category": _terms.VERSIONS, "what": what} for what in _version_notes.build_notes(facts)]
    notes.extend(_unfinished_runs.build_notes(facts))
    notes.extend(_hardening.build_notes(facts.machines))
    notes.extend(_hardening.build_sandbox_notes(is_strict=facts.topology["sandbox"]["is_strict"]))
    reserves_by_default = facts.topology["scale"]["node_protection"]
    notes.extend(_reservation_notes.build_notes(facts.machines, reserves_by_default=reserves_by_default))
    notes.extend(_hosts.build_notes(facts))
    notes.extend(_backups.build_notes(facts))
    notes.extend(_volume_backups.build_notes(facts))
    return notes


def _build_certificate_entry(facts: ClusterFacts) -> CertificateEntry | None:
    first = min(_certificates.list_certificates(facts), default=None)
    if first is None:
        return None
    return {"expires": _format_timestamp(first.not_after), "host": first.host, "component": first.component}


def _build_drill_entry(facts: ClusterFacts) -> DrillEntry | None:
    if not facts.drill.time:
        return None
    return {"time": _format_timestamp(facts.drill.time), "snapshot": facts.drill.snapshot}


def _format_timestamp(seconds: float) -> str | None:
    if not seconds:
        return None
    time = datetime.datetime.fromtimestamp(int(seconds), tz=datetime.timezone.utc)
    return time.strftime("%Y-%m-%dT%H:%M:%SZ")


def _build_finding_entry(facts: ClusterFacts, finding: Finding) -> FindingEntry:
    return {
        "check": finding.name,
        "state": get_state(finding),
        "category": finding.category,
        "also": list(finding.also),
        "what": finding.what,
        "hosts": list(finding.hosts),
        "since": _format_timestamp(finding.since),
        "command": _add_kubeconfig(finding.remedy, facts.settings.kubeconfig),
    }


def _add_kubeconfig(command: str, path: str) -> str:
    program, _space, arguments = command.partition(" ")
    if path and program in ("kubectl", "velero"):
        return f"{program} --kubeconfig={shlex.quote(path)} {arguments}"
    return command


def _build_host_entries(facts: ClusterFacts, findings: Iterable[Finding]) -> list[HostEntry]:
    """List the hosts of the cluster. The state of a host is that of its worst finding."""
    states = dict.fromkeys(facts.list_unobserved_hosts(), UNKNOWN)
    if not facts.api.is_complete:
        states.update(dict.fromkeys(facts.topology["nodes"], UNKNOWN))
    if facts.etcd.problem:
        states.update(dict.fromkeys(facts.topology["etcd"], UNKNOWN))
    for finding in findings:
        for name in finding.hosts:
            states[name] = max(states.get(name, HEALTHY), get_state(finding), key=SEVERITY_ORDER.index)
    return [
        {
            "name": name,
            "zone": facts.topology["hosts"][name]["zone"],
            "roles": [role for role in ROLES if role in facts.topology["hosts"][name]["kinds"]],
            "state": states.get(name, HEALTHY),
            "version": _get_host_version(facts, name),
            "leads_etcd": name == facts.etcd.leader,
        }
        for name in facts.topology["in_use"]
    ]


def _get_host_version(facts: ClusterFacts, name: str) -> str | None:
    """Return the version of Kubernetes on a host, or of etcd if it is no node. None if it is unknown."""
    versions = facts.hosts[name].versions if name in facts.hosts else {}
    node_version = facts.api.nodes[name].version if name in facts.api.nodes else None
    return versions.get("kubelet") or node_version or versions.get("kube-apiserver") or versions.get("etcd")


def _build_etcd_entry(facts: ClusterFacts) -> EtcdEntry | None:
    if facts.etcd.problem:
        return None
    return {
        "leader": facts.etcd.leader or None,
        "may_fail": facts.etcd.spare,
        "alarms": list(facts.etcd.alarms),
        "members": [
            {
                "name": member.name,
                "healthy": member.healthy,
                "learner": member.learner,
                "version": member.version or None,
                "database_bytes": int(member.size) or None,
                "database_limit_bytes": int(member.quota) or None,
            }
            for member in facts.etcd.members
        ],
    }
