# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of the hosts that are out for maintenance.

A host that is out may be switched off at any moment. So no run changes it or relies on it, even while it answers.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from .. import _record

FILE = "hosts_in_maintenance.txt"
HEADING = "# The playbook maintenance has taken these hosts out. Runs and the etcd watcher leave them alone.\n"
LINE = re.compile(rf"(\S+) is out since ({_record.TIME})", re.ASCII)


def parse(text: str) -> dict[str, str]:
    """Return since when each host is out, in UTC."""
    rows = _record.parse(text, LINE, file=FILE, example="HOST is out since 2026-11-21T12:00:00Z")
    return {host: _record.read_time(since, file=FILE) for host, since in rows}


def render(hosts: Mapping[str, str]) -> str:
    lines = [f"{host} is out since {since}\n" for host, since in sorted(hosts.items())]
    return HEADING + "".join(lines)


def describe(host: str, since: str) -> str:
    """Say since when a host is out, in a sentence without its full stop."""
    day, _separator, clock = since.partition("T")
    return f"{host} is out for maintenance since {day} {clock[:5]} UTC"


def describe_conflict(hosts: Mapping[str, str], conflict: str) -> str:
    """Say that a run cannot go on while these hosts are out, and how to bring the first one back."""
    states = "; ".join(describe(host, since) for host, since in sorted(hosts.items()))
    first = min(hosts)
    return (
        f"{states}, and {conflict}. "
        f"Bring {first} back first: run the playbook maintenance with {format_return_option(first)}"
    )


def format_return_option(host: str) -> str:
    """Return the option with which the playbook maintenance brings a host back."""
    return f"-e maintenance_bring_back={host}"
