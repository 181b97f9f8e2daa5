# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether fapolicyd lets the components run, for playbooks and pools.

No package of the distribution installs their files, so fapolicyd does not trust them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from ._component_table import SCRIPT_DIRECTORY

SERVICE = "fapolicyd"
SETTINGS_FILE = "/etc/fapolicyd/fapolicyd.conf"
RULES_FILES = ("/etc/fapolicyd/fapolicyd.rules", "/etc/fapolicyd/compiled.rules")
"""fapolicyd reads the first one that exists."""

RULE = re.compile(r"(?P<decision>allow|deny)\w*\s+(perm=(?P<permission>\w+)\s+)?all\s+:\s+(?P<object>.+)")
"""A rule for all users and programs. One that names some of them is not enough, because components have their own users."""


@dataclass(frozen=True)
class Access:
    """What a component does with a file of a directory, in the terms of fapolicyd."""

    directory: str
    permission: str
    file_type: str


def is_permissive(settings: str) -> bool:
    return bool(re.search(r"(?m)^\s*permissive\s*=\s*1\b", settings))


def parse_rules(text: str) -> list[str]:
    """Return the rules of a file, with the values of each named set in place of its name."""
    lines = [line.strip() for line in text.splitlines()]
    sets = dict(line.split("=", 1) for line in lines if line.startswith("%") and "=" in line)
    rules = [line for line in lines if line.startswith(("allow", "deny"))]
    return [re.sub(r"%\w+", lambda name: sets.get(name[0], name[0]), rule) for rule in rules]


def find_problems(rules: Sequence[str], *, programs_directory: str) -> Iterator[str]:
    """Yield why the components would not run under the rules that fapolicyd enforces."""
    needed = (
        Access(programs_directory, "execute", "application/x-executable"),
        Access(SCRIPT_DIRECTORY.rstrip("/"), "open", "text/x-python"),
    )
    denied = [access.directory for access in needed if _is_denied(access, rules)]
    if denied:
        yield (
            f"Its fapolicyd has no rule that lets the programs in {' and '.join(denied)} run. "
            "Add the rules of docs/hosts.md#fapolicyd."
        )


def _is_denied(access: Access, rules: Sequence[str]) -> bool:
    """The first rule that matches decides. Without one, fapolicyd allows the access."""
    for text in rules:
        rule = RULE.fullmatch(text)
        if not rule or (rule["permission"] or "open") not in ("any", access.permission):
            continue
        if all(_matches(condition, access) for condition in rule["object"].split()):
            return rule["decision"] == "deny"
    return False


def _matches(condition: str, access: Access) -> bool:
    name, _equals, text = condition.partition("=")
    values = text.split(",")
    if name == "dir":
        return any(f"{access.directory}/".startswith(prefix) for prefix in values)
    if name == "ftype":
        return access.file_type in values or "any" in values
    return condition in ("all", "trust=0")
