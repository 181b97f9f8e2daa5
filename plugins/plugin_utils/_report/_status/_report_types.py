# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the structure of C(status.json).

roles/status/README.md#the-format-of-statusjson describes each key. Programs of users read the file: add keys, but do
not change or remove them.
"""

from __future__ import annotations

from typing import TypedDict


class FindingEntry(TypedDict):
    check: str
    state: str
    category: str
    also: list[str]
    what: str
    hosts: list[str]
    since: str | None
    command: str


class HostEntry(TypedDict):
    name: str
    zone: str
    roles: list[str]
    state: str
    version: str | None
    leads_etcd: bool


class MemberEntry(TypedDict):
    name: str
    healthy: bool
    learner: bool
    version: str | None
    database_bytes: int | None
    database_limit_bytes: int | None


class EtcdEntry(TypedDict):
    leader: str | None
    may_fail: int
    alarms: list[str]
    members: list[MemberEntry]


class CertificateEntry(TypedDict):
    expires: str | None
    host: str
    component: str


class DrillEntry(TypedDict):
    time: str | None
    snapshot: str


class TimersEntry(TypedDict):
    renewal: str | None
    backup: str | None
    upload: str | None


class StatusReport(TypedDict):
    format: int
    time: str | None
    cluster: str
    state: str
    versions: list[str]
    categories: dict[str, str]
    findings: list[FindingEntry]
    unchecked: list[dict[str, str]]
    notes: list[dict[str, str]]
    hosts: list[HostEntry]
    etcd: EtcdEntry | None
    next_certificate: CertificateEntry | None
    authorities: dict[str, str | None]
    last_snapshot: str | None
    last_passed_drill: DrillEntry | None
    timers: TimersEntry
