# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the two types for what is wrong, and their texts for a terminal.

A B(problem) is in the settings, and the user corrects it there. A B(finding) is on the hosts or in the cluster.
"""

from __future__ import annotations

import dataclasses
import enum
import json
import re
from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING, Any

MAX_SHOWN_HOSTS = 4
MAX_VALUE_LENGTH = 120
MAX_LINE_LENGTH = 300
MAX_SHOWN_PROBLEMS = 20
MAX_SIMILAR_PROBLEMS = 5
MAX_PROBLEM_LENGTH = 600
NOT_CONTACTED = "No host has been contacted, nothing has been changed."
# What differs between the same mistake on two hosts: values, and words with a digit, such as names and addresses.
HOST_SPECIFIC_TEXT = re.compile(r'"(?:[^"\\]|\\.)*("|$)|[\w.-]*\d[\w.-]*')
PLAIN_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")

# host_facts must load with Python 3.8, to report that it is too old.
if TYPE_CHECKING:
    _ProblemKey = tuple[str, str, str]  # place, what and remedy


class Effect(enum.IntEnum):
    """What a problem would cause, from the mildest to the worst. It decides which runs the problem stops."""

    DOUBTFUL = enum.auto()  # the setting may be right, so it stops no run
    INEFFECTIVE = enum.auto()  # components start, but the setting does not do what it says
    NO_START = enum.auto()  # a component does not start
    UNUSABLE = enum.auto()  # no run can rely on the inventory


@dataclasses.dataclass(frozen=True)
class Problem:
    """What is wrong with a setting.

    Attributes:
        what: what is wrong, and why it matters.
        remedy: what to do.
        hosts: the affected hosts. A problem that several hosts share is shown once.
        place: the part of the inventory if the problem does not belong to hosts, such as `group etcd`.
        name: the flag, gate or key, if the schema of a program lacks or locks it.
    """

    what: str
    remedy: str
    hosts: tuple[str, ...] = ()
    place: str = ""
    effect: Effect = Effect.UNUSABLE
    name: str = ""


class Severity(enum.Enum):
    ERROR = enum.auto()  # something does not work, or the run must not go on
    WARNING = enum.auto()
    NOTE = enum.auto()


ERROR = Severity.ERROR
WARNING = Severity.WARNING
NOTE = Severity.NOTE


@dataclasses.dataclass(frozen=True)
class Finding:
    """What a check of the hosts or of the cluster has found.

    Attributes:
        what: what is wrong.
        remedy: what to do, or a command that does it. Empty if C(what) says that too.
        hosts: the affected hosts. A finding about the whole cluster has none.
        category: by which a run groups or tolerates it.
        also: further categories with the same cause.
        name: by which users know it, such as a check of status, or what upgrade_accept takes.
        since: when it began, in seconds since the epoch; 0 if unknown.
    """

    severity: Severity
    what: str
    remedy: str = ""
    hosts: tuple[str, ...] = ()
    category: str = ""
    also: tuple[str, ...] = ()
    name: str = ""
    since: float = 0.0


def show(value: Any) -> str:
    """Format a value for a terminal: quoted, on one line, without control characters, truncated if it is long."""
    return _truncate(json.dumps(value, default=str), MAX_VALUE_LENGTH)


def to_one_line(text: str) -> str:
    """Format a text from a host for a terminal: on one line, without control characters, truncated if it is long."""
    line = strip_unprintable(" ".join(text.split()))
    return _truncate(line, MAX_LINE_LENGTH)


def strip_unprintable(line: str) -> str:
    """Remove control characters from a line of a host. They could change what the terminal shows."""
    return "".join(character for character in line if character.isprintable())


def show_name(name: str) -> str:
    """Format a name for a terminal. Names with unusual characters are quoted."""
    return name if PLAIN_NAME.fullmatch(name) and len(name) <= MAX_LINE_LENGTH else show(name)


def show_hosts(hosts: Iterable[str], *, most: int = MAX_SHOWN_HOSTS) -> str:
    """Format a list of hosts: the first names, and the number of the others."""
    names = [show_name(name) for name in sorted(hosts)]
    if len(names) <= most + 1:
        return ", ".join(names)
    return f"{', '.join(names[:most])} and {len(names) - most} more"


def format_count(number: int, word: str) -> str:
    """Return a number with its noun, such as "1 day" or "2 days"."""
    return f"{number} {word}" if number == 1 else f"{number} {word}s"


def merge(problems: Iterable[Problem], *, all_hosts: Collection[str]) -> list[dict[str, str]]:
    """Merge equal problems of several hosts.

    Returns sorted entries with `where`, `what` and `remedy`; `where` names all affected hosts.
    """
    hosts_by_key: dict[_ProblemKey, set[str]] = {}
    for problem in problems:
        key = (problem.place, problem.what, problem.remedy)
        hosts_by_key.setdefault(key, set()).update(problem.hosts)
    cluster_hosts = set(all_hosts)
    entries = []
    for keys in _group_similar(hosts_by_key):
        affected_hosts: set[str] = set()
        for key in keys:
            affected_hosts.update(hosts_by_key[key])
        place, what, remedy = keys[0]
        what = _truncate(what, MAX_PROBLEM_LENGTH)
        if len(keys) > 1:
            what += f" (and {len(keys) - 1} more like it)"
        where = _describe_place(place, affected_hosts, cluster_hosts)
        entries.append({"where": where, "what": what, "remedy": _truncate(remedy, MAX_PROBLEM_LENGTH)})
    return sorted(entries, key=lambda entry: (entry["where"], entry["what"], entry["remedy"]))


def _group_similar(keys: Iterable[_ProblemKey]) -> list[list[_ProblemKey]]:
    """Group the problems that share one entry: the same mistake on many hosts, with another value on each."""
    keys_by_pattern: dict[_ProblemKey, list[_ProblemKey]] = {}
    for place, what, remedy in sorted(keys):
        pattern = (place, _strip_values(what), _strip_values(remedy))
        keys_by_pattern.setdefault(pattern, []).append((place, what, remedy))
    groups = []
    for similar_keys in keys_by_pattern.values():
        if len(similar_keys) > MAX_SIMILAR_PROBLEMS:
            groups.append(similar_keys)
        else:
            groups.extend([key] for key in similar_keys)
    return groups


def _strip_values(text: str) -> str:
    return HOST_SPECIFIC_TEXT.sub("", _truncate(text, MAX_PROBLEM_LENGTH))


def _truncate(text: str, max_length: int) -> str:
    return text if len(text) <= max_length else text[: max_length - 3] + "..."


def _describe_place(place: str, hosts: set[str], all_hosts: set[str]) -> str:
    if not hosts:
        return place or "inventory"
    if len(hosts) == 1:
        return f"host {show_name(min(hosts))}"
    if hosts >= all_hosts:
        return "all hosts"
    return f"hosts {show_hosts(hosts)}"


def format_warnings(problems: Iterable[Problem], *, all_hosts: Collection[str]) -> list[str]:
    """Format problems that do not stop the run, a line each."""
    lines = []
    for entry in merge(problems, all_hosts=all_hosts):
        end = "" if entry["remedy"].endswith("?") else "."
        lines.append(f"{entry['where']}: {entry['what']}. {entry['remedy']}{end}")
    return lines


def render(entries: Collection[dict[str, str]], *, so_far: str = NOT_CONTACTED) -> str:
    """Format the first problems as one message, which also says what the run has done so far."""
    lines = [f"The inventory cannot be used: {format_count(len(entries), 'problem')}. {so_far}"]
    for number, entry in enumerate(list(entries)[:MAX_SHOWN_PROBLEMS], start=1):
        lines += [f"{number:>3}. {entry['where']}: {entry['what']}", f"     -> {entry['remedy']}"]
    if len(entries) > MAX_SHOWN_PROBLEMS:
        lines.append(f"Correct these, and run again to see the other {len(entries) - MAX_SHOWN_PROBLEMS}.")
    return "\n".join(lines)
