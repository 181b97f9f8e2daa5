# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of users to whom the playbook kubeconfig has given a file.

It only informs. The record of expelled hosts decides whom the API servers refuse.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import TypedDict


class User(TypedDict):
    """The C(groups) of all files of a user, C(until) when the last one is valid, and a C(number) that only grows."""

    number: int
    groups: list[str]
    until: str


Access = Mapping[str, User]

_NOBODY = User(number=0, groups=[], until="")


def add(access: Access, name: str, *, groups: Iterable[str], until: str) -> Access:
    """Return the list with a new file of a user. The earlier files stay valid."""
    old = access.get(name, _NOBODY)
    new = User(number=old["number"] + 1, groups=sorted({*old["groups"], *groups}), until=max(old["until"], until))
    return {**access, name: new}


def end(access: Access, name: str) -> Access:
    """Return the list in which a user has no valid file."""
    return {**access, name: User(number=access.get(name, _NOBODY)["number"] + 1, groups=[], until="")}


def merge(lists: Iterable[Access]) -> Access:
    merged: dict[str, User] = {}
    for access in lists:
        for name, user in access.items():
            if user["number"] > merged.get(name, _NOBODY)["number"]:
                merged[name] = user
    return merged


def format_valid(access: Access, *, today: str) -> list[str]:
    """Return a line for each user with a file that has not expired. Dates are in ISO 8601."""
    lines = []
    for name, user in sorted(access.items()):
        if user["until"] >= today:
            groups = f", in the groups {', '.join(user['groups'])}" if user["groups"] else ""
            lines.append(f"{name} has a kubeconfig until {user['until']}{groups}")
    return lines
