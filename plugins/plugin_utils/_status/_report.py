# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state of a cluster as data for C(status.json), and as text for a terminal.

roles/status/README.md#the-format-of-statusjson describes the data. Programs of users read it: add keys, but do not change or remove them.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import (
    _findings,
    _hardening,
    _reservation_notes,
    _symptoms,
    _terms,
    _upkeep,
    _version_notes,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts, time_of
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import (
    BROKEN,
    DAY,
    HEALTHY,
    UNKNOWN,
    WARNING,
    Finding,
)

FORMAT = 1
"""Version of the structure. It changes only if a key is changed or removed."""

SYMBOLS = {HEALTHY: "√", WARNING: "‼", BROKEN: "\N{MULTIPLICATION SIGN}"}
LABELS = {
    _terms.API: "API",
    _terms.ETCD: "etcd",
    _terms.DNS: "DNS",
    _terms.ADDONS: "add-ons",
    _terms.LOAD_BALANCERS: "load balancers",
}
"""Names of categories for people, if they are not the same."""

SHOWN_FINDINGS = 25
NARROWEST_COLUMN = 14
SERIOUSNESS = (HEALTHY, WARNING, BROKEN)
ROLES = ("etcd", "master", "worker")


def data(facts: Facts) -> dict[str, Any]:
    """The state of the cluster, as in C(status.json)."""
    found = _findings.findings(facts)
    soonest = min(
        ((one.not_after, name, one.component) for name, host in facts.hosts.items() for one in host.certificates),
        default=None,
    )
    return {
        "format": FORMAT,
        "time": _time(facts.now),
        "cluster": facts.topology["name"],
        "state": _findings.verdict(found),
        "versions": sorted({server.version for server in facts.api.servers.values() if server.version}),
        "categories": _findings.categories(facts, found),
        "findings": [_finding(one) for one in found],
        "unchecked": [{"category": category, "what": what} for category, what in _symptoms.unchecked(facts)],
        "notes": [
            *({"category": _terms.VERSIONS, "what": what} for what in _version_notes.notes(facts)),
            *_hardening.notes(facts.machines),
            *_reservation_notes.build_notes(
                facts.machines, reserves_by_default=facts.topology["scale"]["node_protection"]
            ),
        ],
        "hosts": _hosts(facts, found),
        "etcd": _etcd(facts),
        "next_certificate": {"expires": _time(soonest[0]), "host": soonest[1], "component": soonest[2]}
        if soonest
        else None,
        "authorities": {name: _time(not_after) for name, not_after in facts.authorities.items()},
        "last_snapshot": _time(_upkeep.newest_snapshot(facts)),
        "last_passed_drill": {"time": _time(facts.drill.time), "snapshot": facts.drill.snapshot}
        if facts.drill.time
        else None,
    }


def _time(seconds: float) -> str | None:
    return (
        datetime.datetime.fromtimestamp(int(seconds), tz=datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        if seconds
        else None
    )


def _finding(one: Finding) -> dict[str, Any]:
    return {
        "check": one.check,
        "state": one.state,
        "category": one.category,
        "also": list(one.also),
        "what": one.what,
        "hosts": list(one.hosts),
        "since": _time(one.since),
        "command": one.command,
    }


def _hosts(facts: Facts, found: Iterable[Finding]) -> list[dict[str, Any]]:
    """The hosts of the cluster. The state of a host is that of its worst problem."""
    states: dict[str, str] = {}
    for one in found:
        for name in one.hosts:
            states[name] = max(states.get(name, HEALTHY), one.state, key=SERIOUSNESS.index)
    return [
        {
            "name": name,
            "zone": facts.topology["hosts"][name]["zone"],
            "roles": [role for role in ROLES if role in facts.topology["hosts"][name]["kinds"]],
            "state": states.get(name, HEALTHY),
            "version": _version(facts, name),
            "leads_etcd": name == facts.etcd.leader,
        }
        for name in facts.topology["in_use"]
    ]


def _version(facts: Facts, name: str) -> str | None:
    """Version of Kubernetes on a host, or of etcd if it is no node. None if it is unknown."""
    versions = facts.hosts[name].versions if name in facts.hosts else {}
    node = facts.api.nodes[name].version if name in facts.api.nodes else None
    return versions.get("kubelet") or node or versions.get("kube-apiserver") or versions.get("etcd")


def _etcd(facts: Facts) -> dict[str, Any] | None:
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


# --- text --------------------------------------------------------------------------------------------------------------


def label(category: str) -> str:
    return LABELS.get(category, category)


def size(report: Mapping[str, Any]) -> str:
    """The numbers of hosts, such as 3 masters, 12 workers."""
    roles = {role: sum(role in host["roles"] for host in report["hosts"]) for role in ROLES}
    external = any(host["roles"] == ["etcd"] for host in report["hosts"])
    words = [_terms.count(roles["etcd"], "etcd member")] if external else []
    return ", ".join([*words, _terms.count(roles["master"], "master"), _terms.count(roles["worker"], "worker")])


def duration(report: Mapping[str, Any], since: str | None) -> str:
    """How long a problem has lasted when the report was made; empty if that is unknown or less than a minute."""
    seconds = time_of(report["time"]) - time_of(since) if since else 0.0
    if seconds < 60:
        return ""
    if seconds < 2 * 3600:
        return f"for {seconds // 60:.0f} min"
    return f"for {seconds // 3600:.0f} h" if seconds < 2 * DAY else f"for {seconds // DAY:.0f} days"


def moment(time: str | None) -> str:
    return f"{time[:10]} {time[11:16]} UTC" if time else "none"


def last_drill(report: Mapping[str, Any]) -> str:
    """New hosts have no record of the drills before a restore, and a run may be unable to read it. So this never says that there was none."""
    drill = report["last_passed_drill"]
    return (
        f"{moment(drill['time'])}, with {drill['snapshot']}"
        if drill
        else "none is known; the playbook drill tests the latest backup"
    )


def healthy_categories(report: Mapping[str, Any]) -> str:
    return ", ".join(label(category) for category, state in report["categories"].items() if state == HEALTHY)


def not_checked(report: Mapping[str, Any]) -> str:
    """What the report says nothing about; empty if everything was checked."""
    partly = {one["category"] for one in report["unchecked"]}
    wholly = ", ".join(
        label(category)
        for category, state in report["categories"].items()
        if state == UNKNOWN and category not in partly
    )
    parts = [*filter(None, [wholly]), *(one["what"] for one in report["unchecked"])]
    return f"not checked: {'; '.join(parts)}" if parts else ""


def lines(report: Mapping[str, Any]) -> list[tuple[str, str]]:
    """The report for a terminal. Each line has the state that decides its colour."""
    found: Sequence[Mapping[str, Any]] = report["findings"]
    width = max([NARROWEST_COLUMN, *(len(label(one["category"])) + 2 for one in found)])
    shown = [
        (
            report["state"],
            "  ".join([report["state"].upper(), report["cluster"], ", ".join(report["versions"]) or "-", size(report)]),
        )
    ]
    for one in found[:SHOWN_FINDINGS]:
        lasting = duration(report, one["since"])
        what = f"{one['what']} ({lasting})" if lasting else one["what"]
        shown.append((one["state"], f"{SYMBOLS[one['state']]} {label(one['category']):<{width}}{what}"))
        shown.append(("", f"  {'':<{width}}try: {one['command']}"))
    if rest := found[SHOWN_FINDINGS:]:
        shown.append(
            (
                rest[0]["state"],
                f"{SYMBOLS[rest[0]['state']]} and {len(rest)} more, which status.html and status.json have",
            )
        )
    if healthy := healthy_categories(report):
        shown.append((HEALTHY, f"{SYMBOLS[HEALTHY]} {healthy}"))
    if unknown := not_checked(report):
        shown.append((UNKNOWN, f"? {unknown}"))
    notes = [("", f"  Note: {one['what']}.") for one in report["notes"]]
    return [*shown, ("", f"  Last passed drill: {last_drill(report)}"), *notes]
