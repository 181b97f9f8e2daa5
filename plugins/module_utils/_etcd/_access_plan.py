# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans changes of the users and roles of etcd."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import prefix_end

ROOT = "root"

Permission = tuple[str, str, str]
"""Kind of access, first key, end of the range (empty for a single key)."""


class AccessError(Exception):
    """The wanted permissions are invalid, or would lock this host out of etcd."""


@dataclasses.dataclass(frozen=True)
class Access:
    """The access control of etcd, as wanted or as it is.

    Attributes:
        roles: permissions of each role.
        users: roles of each user.
        enabled: whether etcd enforces access control; None to leave that unchanged.
        absent: users to delete.
    """

    roles: Mapping[str, frozenset[Permission]]
    users: Mapping[str, frozenset[str]]
    enabled: Optional[bool] = None
    absent: frozenset[str] = frozenset()

    def as_data(self) -> dict[str, Any]:
        """Plain data to compare, and to show in a diff."""
        return {
            "enabled": self.enabled,
            "roles": {
                name: [" ".join(entry).strip() for entry in sorted(self.roles[name])] for name in sorted(self.roles)
            },
            "users": {name: sorted(self.users[name]) for name in sorted(self.users)},
        }


@dataclasses.dataclass(frozen=True)
class AccessStep:
    """One call of etcdctl, and its description for the user."""

    arguments: tuple[str, ...]
    sentence: str

    def __str__(self) -> str:
        return self.sentence


def parse(params: Mapping[str, Any]) -> Access:
    """The wanted access control, from the options of the module."""
    return Access(
        roles={
            role["name"]: frozenset(_permission(entry) for entry in role.get("permissions") or [])
            for role in params["roles"]
        },
        users={
            user["name"]: frozenset(user.get("roles") or [])
            for user in params["users"]
            if user.get("state") != "absent"
        },
        enabled=params["enabled"],
        absent=frozenset(user["name"] for user in params["users"] if user.get("state") == "absent"),
    )


def _permission(entry: Mapping[str, Any]) -> Permission:
    prefix, key = entry.get("prefix"), entry.get("key")
    if not (prefix or key):
        raise AccessError("A permission has an empty key or prefix. For access to all keys, use the role root.")
    return (entry["access"], prefix, prefix_end(prefix)) if prefix is not None else (entry["access"], str(key), "")


def plan(wanted: Access, current: Access, *, own_user: str) -> list[AccessStep]:
    """Steps from the current to the wanted access control. Roles and users that are not mentioned stay unchanged.

    Args:
        wanted: the wanted access control.
        current: the current access control.
        own_user: the user that the certificate of this host authenticates as.
    """
    steps = [
        step for name in sorted(wanted.roles) for step in _role_steps(name, wanted.roles[name], current.roles.get(name))
    ]
    steps += [
        step for name in sorted(wanted.users) for step in _user_steps(name, wanted.users[name], current.users.get(name))
    ]
    steps += [
        AccessStep(("user", "delete", name), f"Delete the user {name}.")
        for name in sorted(wanted.absent)
        if name in current.users
    ]
    if wanted.enabled is None or wanted.enabled == current.enabled:
        return steps
    if not wanted.enabled:
        # Disable it first: then etcd accepts the other steps without a permission.
        return [AccessStep(("auth", "disable"), "Switch access control off."), *steps]
    _refuse_to_lock_out({**current.users, **wanted.users}, own_user)
    return [*steps, AccessStep(("auth", "enable"), "Switch access control on.")]


def _refuse_to_lock_out(users: Mapping[str, frozenset[str]], own_user: str) -> None:
    if ROOT not in users.get(ROOT, frozenset()):
        raise AccessError(
            "etcd needs a user root with the role root before access control can be switched on: add it to the users."
        )
    if ROOT not in users.get(own_user, frozenset()):
        raise AccessError(
            f"Switching access control on would lock this host out: its certificate authenticates as the user {own_user or '(none)'}, "
            "which does not have the role root. "
            "Give the user that role, or use a certificate with the common name root."
        )


def _role_steps(
    name: str, wanted: frozenset[Permission], current: Optional[frozenset[Permission]]
) -> Iterable[AccessStep]:
    if current is None:
        yield AccessStep(("role", "add", name), f"Add the role {name}.")
    existing = current or frozenset()
    ranges = {entry[1:] for entry in wanted}
    for access, key, end in sorted(existing - wanted):
        # A grant of other access to the same range replaces the former one.
        if (key, end) not in ranges:
            yield AccessStep(
                ("role", "revoke-permission", name, key, *([end] if end else [])),
                f"Take {access} of {_range(key, end)} from the role {name}.",
            )
    for access, key, end in sorted(wanted - existing):
        arguments = ("role", "grant-permission", name, access, key, *([end] if end else []))
        yield AccessStep(arguments, f"Give {access} of {_range(key, end)} to the role {name}.")


def _user_steps(name: str, wanted: frozenset[str], current: Optional[frozenset[str]]) -> Iterable[AccessStep]:
    if current is None:
        yield AccessStep(
            ("user", "add", name, "--no-password"), f"Add the user {name}, which authenticates by certificate only."
        )
    existing = current or frozenset()
    for role in sorted(wanted - existing):
        yield AccessStep(("user", "grant-role", name, role), f"Give the role {role} to the user {name}.")
    for role in sorted(existing - wanted):
        yield AccessStep(("user", "revoke-role", name, role), f"Take the role {role} from the user {name}.")


def _range(key: str, end: str) -> str:
    return f"all keys from {key} to before {end}" if end else f"the key {key}"


def common_name(text: str) -> str:
    """Common name in the output of openssl for a subject, with one attribute in each line."""
    pairs = (line.partition("=") for line in text.splitlines())
    return next((value.strip() for name, _equals, value in pairs if name.strip() == "commonName"), "")
