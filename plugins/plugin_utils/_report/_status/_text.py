# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: formats the status report for a terminal. The HTML page uses the same phrases."""

from __future__ import annotations

from ....module_utils._problem import format_count
from ....module_utils._timestamp import parse_api_time
from ..._common import _command
from .. import _timers
from . import _terms
from ._report_types import FindingEntry, StatusReport
from ._terms import BROKEN, DAY, HEALTHY, UNKNOWN, WARNING

SYMBOLS = {HEALTHY: "√", UNKNOWN: "?", WARNING: "‼", BROKEN: "\N{MULTIPLICATION SIGN}"}
LABELS = {
    _terms.API: "API",
    _terms.ETCD: "etcd",
    _terms.DNS: "DNS",
    _terms.ADDONS: "add-ons",
    _terms.LOAD_BALANCERS: "load balancers",
}
"""Names of categories for people, if they are not the same."""
MAX_SHOWN_FINDINGS = 25
MIN_COLUMN_WIDTH = 14


def get_label(category: str) -> str:
    return LABELS.get(category, category)


def format_size(report: StatusReport) -> str:
    """Return the numbers of hosts, such as "3 masters, 12 workers"."""

    def format_role(role: str, noun: str) -> str:
        number = sum(role in host["roles"] for host in report["hosts"])
        return format_count(number, noun)

    parts = [format_role("master", "master"), format_role("worker", "worker")]
    has_external_etcd = any(host["roles"] == ["etcd"] for host in report["hosts"])
    if has_external_etcd:
        parts.insert(0, format_role("etcd", "etcd member"))
    return ", ".join(parts)


def format_duration(report: StatusReport, since: str | None) -> str:
    """Return how long a problem had lasted at the time of the report. Empty if unknown or less than a minute."""
    seconds = parse_api_time(report["time"]) - parse_api_time(since) if since else 0.0
    if seconds < 60:
        return ""
    if seconds < 2 * 3600:
        return f"for {seconds // 60:.0f} min"
    if seconds < 2 * DAY:
        return f"for {seconds // 3600:.0f} h"
    return f"for {seconds // DAY:.0f} days"


def format_time(time: str | None) -> str:
    """Shorten a timestamp of the report to its date, hour and minute."""
    return f"{time[:10]} {time[11:16]} UTC" if time else "none"


def format_last_drill(report: StatusReport) -> str:
    drill = report["last_passed_drill"]
    if not drill:
        # There may have been one. After a restore, new hosts have no record of it, and a run may be unable to read it.
        return "none is known"
    return f"{format_time(drill['time'])}, with {drill['snapshot']}"


def _format_schedules(report: StatusReport, commands: _command.Commands) -> list[str]:
    """Say when the first certificate expires, and what is scheduled. Nothing if no host has a certificate."""
    certificate = report["next_certificate"]
    if not certificate:
        return []
    renewal = _timers.describe_renewal(
        report["timers"]["renewal"],
        remedy=commands.format_playbook("schedule_renewal", "--become"),
        seconds_left=parse_api_time(certificate["expires"]) - parse_api_time(report["time"]),
        ends_with_ca=certificate["expires"] in report["authorities"].values(),
    )
    backup = _timers.describe_backup(
        report["timers"]["backup"],
        members_upload=bool(report["timers"]["upload"]),
        remedy=commands.format_playbook("schedule_backup", "--become"),
    )
    expiry = f"valid until {format_time(certificate['expires'])}" if certificate["expires"] else "one cannot be read"
    return [f"Certificates: {expiry}; {renewal}", f"Backups: {backup}"]


def format_healthy_categories(report: StatusReport) -> str:
    return ", ".join(get_label(category) for category, state in report["categories"].items() if state == HEALTHY)


def format_unchecked(report: StatusReport) -> str:
    """Return what the report says nothing about. Empty if everything was checked."""
    partly_checked = {entry["category"] for entry in report["unchecked"]}
    unknown = [category for category, state in report["categories"].items() if state == UNKNOWN]
    labels = [get_label(category) for category in unknown if category not in partly_checked]
    parts = [entry["what"] for entry in report["unchecked"]]
    if labels:
        parts.insert(0, ", ".join(labels))
    return f"not checked: {'; '.join(parts)}" if parts else ""


def format_problem(report: StatusReport, finding: FindingEntry) -> str:
    duration = format_duration(report, finding["since"])
    return f"{finding['what']} ({duration})" if duration else finding["what"]


def format_lines(report: StatusReport, *, commands: _command.Commands) -> list[tuple[str, str]]:
    """Return the lines for a terminal, each after the state that decides its colour."""
    versions = ", ".join(report["versions"]) or "-"
    title = "  ".join([report["state"].upper(), report["cluster"], versions, format_size(report)])
    lines = [(report["state"], title)]
    lines.extend(_format_findings(report))
    healthy = format_healthy_categories(report)
    if healthy:
        lines.append((HEALTHY, f"{SYMBOLS[HEALTHY]} {healthy}"))
    unchecked = format_unchecked(report)
    if unchecked:
        lines.append((UNKNOWN, f"{SYMBOLS[UNKNOWN]} {unchecked}"))
    lines.extend(("", f"  {line}") for line in _format_schedules(report, commands))
    advice = "" if report["last_passed_drill"] else f". To test the latest backup: {commands.format_playbook('drill')}"
    lines.append(("", f"  Last passed drill: {format_last_drill(report)}{advice}"))
    lines.extend(("", f"  Note: {note['what']}.") for note in report["notes"])
    return lines


def _format_findings(report: StatusReport) -> list[tuple[str, str]]:
    findings = report["findings"]
    longest_label = max((len(get_label(finding["category"])) for finding in findings), default=0)
    width = max(MIN_COLUMN_WIDTH, longest_label + 2)
    indent = " " * width
    lines = []
    for finding in findings[:MAX_SHOWN_FINDINGS]:
        state = finding["state"]
        label = get_label(finding["category"]).ljust(width)
        lines.append((state, f"{SYMBOLS[state]} {label}{format_problem(report, finding)}"))
        lines.append(("", f"  {indent}{_introduce(finding['command'])}"))
    hidden = findings[MAX_SHOWN_FINDINGS:]
    if hidden:
        state = hidden[0]["state"]
        lines.append((state, f"{SYMBOLS[state]} and {len(hidden)} more, which status.html and status.json have"))
    return lines


def _introduce(remedy: str) -> str:
    """Only a command can be pasted. Other advice is a sentence, which begins with a capital letter."""
    return remedy if remedy[:1].isupper() else f"try: {remedy}"
