# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of banned hosts, whose keys somebody else may have.

Kubernetes cannot revoke a certificate. So API servers refuse the users of a banned host until its certificates have
expired. A file beside the inventory records when that is. Each master has a copy of its lines, so a missing or outdated
file lifts no ban.
"""

from __future__ import annotations

import dataclasses
import re
import time
from collections.abc import Collection, Iterable, Iterator

from ....module_utils._names import index_by_node_name, to_node_name
from ....module_utils._problem import Problem
from .. import _record

FILE = "expelled_hosts.txt"

EXPELLED = "expelled"
"""The host is compromised. All certificates with its name are refused."""
REMOVED = "removed"
"""The host has left without a reset. Only the certificates that it had are refused, so a new host can have its name."""
REVOKED = "revoked"
"""The same for the kubeconfigs of a person. The line has L(USER_PREFIX) and the name of the user in place of a host."""
USER_PREFIX = "user/"
EVERYONE = "*"
"""In place of the name of a user. Such a line revokes all client certificates, because earlier bans may have been lost."""

_VERB = f"{EXPELLED}|{REMOVED}|{REVOKED}"
_TIME = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"
LINE = re.compile(rf"(?P<host>\S+) (?P<verb>{_VERB}) at (?P<time>{_TIME}), its certificates end by (?P<end>{_TIME})")
"""A line as runs write it."""
EDITED_LINE = re.compile(
    rf"(?:node/)?((?:{USER_PREFIX})?[A-Za-z0-9][\w.@+-]*|{USER_PREFIX}\*(?= {REVOKED})) ({_VERB}) "
    rf"at ({_record.TIME}),? its certificates end by ({_record.TIME})",
    re.ASCII,
)

SECONDS_PER_DAY = 86400.0
MIN_CERTIFICATE_DAYS = 365
"""Minimum lifetime to assume for a certificate, in days. One of a pool may last that long, and has another CA."""


@dataclasses.dataclass(frozen=True)
class Expulsion:
    """A banned host: the name of its Node, when it was banned, and when its last certificate expires (UTC)."""

    host: str
    time: str
    end: str
    verb: str = EXPELLED

    def __str__(self) -> str:
        return f"{self.host} {self.verb} at {self.time}, its certificates end by {self.end}"


def format_time(moment: float) -> str:
    """Return a time in the format of the file. Such texts sort by time."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment))


def create_expulsion(host: str, *, now: float) -> Expulsion:
    """Return the entry for a host that this run expels. It holds until the run has recorded the real end."""
    return Expulsion(host, format_time(now), format_time(now + MIN_CERTIFICATE_DAYS * SECONDS_PER_DAY))


def parse(text: str) -> list[Expulsion]:
    """Parse the file of expelled hosts."""
    example = str(Expulsion("HOST", "2026-11-21T12:00:00Z", "2027-11-21T12:00:00Z"))
    rows = _record.parse(text, EDITED_LINE, file=FILE, example=example)
    return [
        Expulsion(_read_name(name, verb), _record.read_time(start, file=FILE), _record.read_time(end, file=FILE), verb)
        for name, verb, start, end in rows
    ]


def _read_name(name: str, verb: str) -> str:
    if verb == REVOKED:
        return USER_PREFIX + name.removeprefix(USER_PREFIX)
    # API servers know a host by the name of its Node. A ban of Worker_2 would refuse nobody.
    return to_node_name(name)


def render(expulsions: Iterable[Expulsion]) -> str:
    return "".join(f"{expulsion}\n" for expulsion in expulsions)


def select_unexpired(expulsions: Iterable[Expulsion], *, now: float) -> list[Expulsion]:
    """Return the expulsions whose certificates may still be valid."""
    return [expulsion for expulsion in expulsions if expulsion.end > format_time(now)]


def select_expelled(expulsions: Iterable[Expulsion]) -> list[Expulsion]:
    """Return the bans that keep a name out of the cluster."""
    return [expulsion for expulsion in expulsions if expulsion.verb == EXPELLED]


def select_to_keep(expulsions: Iterable[Expulsion], *, now: float) -> list[Expulsion]:
    """Return the lines that the record has to keep.

    An expired one stays for a year, because it overrides the line of a master that has not got it yet.
    """
    cutoff = format_time(now - MIN_CERTIFICATE_DAYS * SECONDS_PER_DAY)
    return [expulsion for expulsion in expulsions if max(expulsion.time, expulsion.end) > cutoff]


def find_unrecorded_bans(
    recorded: Iterable[Expulsion], denied: Iterable[Expulsion], *, now: float, replaced: str, latest_end: str
) -> list[Expulsion]:
    """Return the bans on masters that still hold, and that the record lacks.

    Args:
        recorded: all lines of the record. One overrides a ban unless it is about an earlier expulsion.
        denied: the bans that masters have. Those of earlier versions have no times.
        now: the time.
        replaced: when a rotation made the oldest CA that is still trusted; empty if there was none. Hosts expelled
            before have no valid certificate.
        latest_end: the end for a ban without times.
    """
    # In both mappings, the latest entry of a host wins.
    recorded_times = {(line.host, line.verb): line.time for line in sorted(recorded, key=lambda line: line.time)}
    latest_bans = {(ban.host, ban.verb): ban for ban in sorted(denied, key=lambda ban: (ban.host, ban.time, ban.end))}
    unrecorded = []
    for key, ban in latest_bans.items():
        if key in recorded_times and recorded_times[key] >= ban.time:
            continue
        unrecorded.append(ban if ban.time else Expulsion(ban.host, format_time(now), latest_end))
    return [ban for ban in select_unexpired(unrecorded, now=now) if ban.time >= replaced]


def find_problems(hosts: Collection[str], expulsions: Iterable[Expulsion]) -> Iterator[Problem]:
    """Report hosts of the inventory that API servers would refuse."""
    by_node = index_by_node_name(hosts)
    for expulsion in select_expelled(expulsions):
        if host := by_node.get(to_node_name(expulsion.host)):
            yield Problem(
                hosts=(host,),
                what=(
                    f"it was expelled on {expulsion.time[:10]}, and the API servers refuse its name "
                    f"until its certificates have expired, by {expulsion.end[:10]}"
                ),
                remedy=f"Take it out of the inventory. Give a new machine another name. After a CA rotation, remove the line from {FILE}",
            )
