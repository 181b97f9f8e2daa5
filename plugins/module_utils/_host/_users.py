# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: users and groups of a host."""

from __future__ import annotations

import grp
import pwd

from . import _host

USER_COMMENT = "quorate.kubernetes"
"""Comment of the system users that the collection created.

A package of the operating system may create a user of the same name.
"""


def user_exists(name: str) -> bool:
    try:
        pwd.getpwnam(name)
    except KeyError:
        return False
    return True


def make_system_user(name: str) -> None:
    """Create a system user with its own group, without shell and home, if it does not exist."""
    if not user_exists(name):
        home = ["--no-create-home", "--home-dir", "/nonexistent", "--shell", "/usr/sbin/nologin"]
        _host.run(["useradd", "--system", "--user-group", *home, "--comment", USER_COMMENT, name])


def list_created_users() -> list[str]:
    """Return the system users that the collection created."""
    return sorted(entry.pw_name for entry in pwd.getpwall() if entry.pw_gecos == USER_COMMENT)


def get_user_id(name: str) -> int:
    try:
        return int(name) if name.isdigit() else pwd.getpwnam(name).pw_uid
    except KeyError:
        raise _host.HostError(f"There is no user {name} on this host.") from None


def get_group_id(name: str) -> int:
    try:
        return int(name) if name.isdigit() else grp.getgrnam(name).gr_gid
    except KeyError:
        raise _host.HostError(f"There is no group {name} on this host.") from None


def get_user_name(uid: int) -> str:
    try:
        return pwd.getpwuid(uid).pw_name
    except KeyError:
        return str(uid)


def get_group_name(gid: int) -> str:
    try:
        return grp.getgrgid(gid).gr_name
    except KeyError:
        return str(gid)
