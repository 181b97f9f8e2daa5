# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: problems of an inventory, as data and as text for a terminal."""

from __future__ import annotations

import dataclasses
import json
import re
from collections.abc import Collection, Iterable
from typing import Any

SHOWN_HOSTS = 4
SHOWN_CHARACTERS = 120
LONGEST_LINE = 300
SHOWN_PROBLEMS = 20
SHOWN_ALIKE = 5
LONGEST_PROBLEM = 600
NOT_CONTACTED = "No host has been contacted, nothing has been changed."
# What differs between the same mistake on two hosts: values, and words with a digit, such as names and addresses.
PARTICULAR = re.compile(r'"(?:[^"\\]|\\.)*("|$)|[\w.-]*\d[\w.-]*')
PLAIN = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")


@dataclasses.dataclass(frozen=True)
class Problem:
    """One problem of the inventory.

    Attributes:
        what: what is wrong, and why it matters.
        remedy: what to do.
        hosts: the affected hosts. A problem that several hosts share is shown once.
        place: the part of the inventory if the problem does not belong to hosts, such as `group etcd`.
    """

    what: str
    remedy: str
    hosts: tuple[str, ...] = ()
    place: str = ""


def show(value: Any) -> str:
    """Format a value for a terminal: quoted, on one line, without control characters, truncated if it is long."""
    text = json.dumps(value, default=str)
    return text if len(text) <= SHOWN_CHARACTERS else text[: SHOWN_CHARACTERS - 3] + "..."


def one_line(text: str) -> str:
    """A text from a host for a terminal: on one line, without control characters, truncated if it is long."""
    line = printable(" ".join(text.split()))
    return line if len(line) <= LONGEST_LINE else line[: LONGEST_LINE - 3] + "..."


def printable(line: str) -> str:
    """A line from a host without control characters, which could change what the terminal shows."""
    return "".join(character for character in line if character.isprintable())


def show_name(name: str) -> str:
    """Format a name for a terminal. Names with unusual characters are quoted."""
    return name if PLAIN.fullmatch(name) and len(name) <= LONGEST_LINE else show(name)


def show_hosts(hosts: Iterable[str], *, most: int = SHOWN_HOSTS) -> str:
    """Format a list of hosts: the first names, and the number of the others."""
    names = [show_name(name) for name in sorted(hosts)]
    if len(names) <= most + 1:
        return ", ".join(names)
    return f"{', '.join(names[:most])} and {len(names) - most} more"


def merge(problems: Iterable[Problem], *, all_hosts: Collection[str]) -> list[dict[str, str]]:
    """Merge equal problems of several hosts. Returns sorted entries with `where`, `what` and `remedy`; `where` names all affected hosts."""
    hosts: dict[tuple[str, str, str], set[str]] = {}
    for problem in problems:
        hosts.setdefault((problem.place, problem.what, problem.remedy), set()).update(problem.hosts)
    alike: dict[tuple[str, str, str], list[tuple[str, str, str]]] = {}
    for place, what, remedy in sorted(hosts):
        alike.setdefault((place, _kind(what), _kind(remedy)), []).append((place, what, remedy))
    everyone, entries = set(all_hosts), []
    for same in alike.values():
        # The same mistake with another value on each host is shown by one example.
        for keys in [same] if len(same) > SHOWN_ALIKE else [[key] for key in same]:
            place, what, remedy = keys[0]
            more = f" (and {len(keys) - 1} more like it)" if len(keys) > 1 else ""
            where = _where(place, {host for key in keys for host in hosts[key]}, everyone)
            entries.append({"where": where, "what": _short(what) + more, "remedy": _short(remedy)})
    return sorted(entries, key=lambda entry: (entry["where"], entry["what"], entry["remedy"]))


def _kind(text: str) -> str:
    return PARTICULAR.sub("", _short(text))


def _short(text: str) -> str:
    return text if len(text) <= LONGEST_PROBLEM else text[: LONGEST_PROBLEM - 3] + "..."


def _where(place: str, hosts: set[str], all_hosts: set[str]) -> str:
    if not hosts:
        return place or "inventory"
    if len(hosts) == 1:
        return f"host {show_name(min(hosts))}"
    if hosts >= all_hosts:
        return "all hosts"
    return f"hosts {show_hosts(hosts)}"


def render(entries: Collection[dict[str, str]], *, so_far: str = NOT_CONTACTED) -> str:
    """Format the problems as one message, with what the run has done so far. It shows the first C(SHOWN_PROBLEMS)."""
    count = "1 problem" if len(entries) == 1 else f"{len(entries)} problems"
    lines = [f"The inventory cannot be used: {count}. {so_far}"]
    for number, entry in enumerate(list(entries)[:SHOWN_PROBLEMS], start=1):
        lines += [f"{number:>3}. {entry['where']}: {entry['what']}", f"     -> {entry['remedy']}"]
    if len(entries) > SHOWN_PROBLEMS:
        lines.append(f"Correct these, and run again to see the other {len(entries) - SHOWN_PROBLEMS}.")
    return "\n".join(lines)
