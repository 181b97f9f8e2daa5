# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the list of the files that the playbook kubeconfig has written.

It only informs. The record of expelled hosts decides whom the API servers refuse.
"""

from __future__ import annotations

import datetime
from collections.abc import Collection, Iterable, Mapping
from typing import NotRequired, TypedDict

from ..._settings._hosts import _expulsion
from .._expulsion import _authorization


class File(TypedDict):
    """The C(groups) of a certificate, when it C(expires), and the fingerprint of its C(issuer), or an empty text."""

    groups: list[str]
    expires: int
    issuer: str


class User(TypedDict):
    """The C(files) of a user, and a C(number) that only grows.

    Formats up to 8 have only a summary of the files: all their C(groups), and C(until) which day the last one is valid.
    """

    number: int
    groups: list[str]
    until: str
    files: NotRequired[list[File]]


Access = Mapping[str, User]

_NOBODY = User(number=0, groups=[], until="")


def add(access: Access, name: str, file: File, *, now: float) -> Access:
    """Return the list with a new file of a user. The earlier files stay valid."""
    unexpired = [earlier for earlier in _list_files(access.get(name, _NOBODY)) if earlier["expires"] > now]
    return _replace_files(access, name, [*unexpired, file])


def end(access: Access, name: str) -> Access:
    """Return the list in which a user has no valid file."""
    return _replace_files(access, name, [])


def merge(lists: Iterable[Access]) -> Access:
    merged: dict[str, User] = {}
    for access in lists:
        for name, user in access.items():
            if user["number"] > merged.get(name, _NOBODY)["number"]:
                merged[name] = user
    return merged


def select_working(
    access: Access, *, now: float, trusted: Collection[str], revocations: Mapping[str, str]
) -> dict[str, list[File]]:
    """Return the files that API servers accept, by user. C(trusted) are the fingerprints of their CAs."""
    working: dict[str, list[File]] = {}
    for name, user in sorted(access.items()):
        for file in _list_files(user):
            if file["issuer"]:
                is_revoked = _authorization.is_revoked(revocations, name, groups=file["groups"])
                is_refused = is_revoked or file["issuer"] not in trusted
            else:
                # It is older than each revocation for everyone. One for this user would have taken it off the list.
                is_refused = _expulsion.EVERYONE in revocations
            if file["expires"] > now and not is_refused:
                working.setdefault(name, []).append(file)
    return working


def describe(name: str, files: Collection[File], *, has_dropped_ca: bool) -> str:
    """Return the line about the working files of a user. If a CA was dropped, a file of an unknown one may not work."""
    is_certain = not has_dropped_ca or any(file["issuer"] for file in files)
    line = f"{name} {'has' if is_certain else 'may have'} a kubeconfig until {_find_last_day(files)}"
    if groups := list_groups(files):
        line += f", in the groups {', '.join(groups)}"
    return line if is_certain else f"{line}, if it was written after the last rotation of the CA"


def list_groups(files: Iterable[File]) -> list[str]:
    """Return the groups that were chosen for these files."""
    groups = {group for file in files for group in file["groups"]}
    return sorted(group for group in groups if not group.startswith(_authorization.GROUP_PREFIX))


def _replace_files(access: Access, name: str, files: list[File]) -> Access:
    number = access.get(name, _NOBODY)["number"] + 1
    return {**access, name: User(number=number, groups=list_groups(files), until=_find_last_day(files), files=files)}


def _list_files(user: User) -> list[File]:
    if "files" in user or not user["until"]:
        return user.get("files", [])
    end_of_day = datetime.datetime.fromisoformat(f"{user['until']}T23:59:59Z")
    return [File(groups=user["groups"], expires=int(end_of_day.timestamp()), issuer="")]


def _find_last_day(files: Iterable[File]) -> str:
    days = [datetime.datetime.fromtimestamp(file["expires"], datetime.UTC).date().isoformat() for file in files]
    return max(days, default="")
