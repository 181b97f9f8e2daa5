# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans changes of the users and roles of etcd."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any, Optional

from ._model import compute_prefix_end

ROOT = "root"

Permission = tuple[str, str, str]
"""Kind of access, first key, end of the range (empty for a single key)."""


class AccessError(Exception):
    """The wanted permissions are invalid, or would lock this host out of etcd."""


@dataclasses.dataclass(frozen=True)
class AccessControl:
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

    def to_dict(self) -> dict[str, Any]:
        """Return plain, sorted data to show in a diff."""
        roles = {}
        for name in sorted(self.roles):
            roles[name] = [" ".join(permission).strip() for permission in sorted(self.roles[name])]
        users = {name: sorted(self.users[name]) for name in sorted(self.users)}
        return {"enabled": self.enabled, "roles": roles, "users": users}


@dataclasses.dataclass(frozen=True)
class AccessStep:
    """One call of etcdctl, and its description for the user."""

    arguments: tuple[str, ...]
    description: str

    def __str__(self) -> str:
        return self.description


def parse_options(params: Mapping[str, Any]) -> AccessControl:
    """Read the wanted access control from the options of the module etcd_access."""
    roles = {}
    for role in params["roles"]:
        permissions = role.get("permissions") or []
        roles[role["name"]] = frozenset(_parse_permission(permission) for permission in permissions)

    users = {}
    absent_users = set()
    for user in params["users"]:
        if user.get("state") == "absent":
            absent_users.add(user["name"])
        else:
            users[user["name"]] = frozenset(user.get("roles") or [])
    return AccessControl(roles=roles, users=users, enabled=params["enabled"], absent=frozenset(absent_users))


def _parse_permission(option: Mapping[str, Any]) -> Permission:
    prefix = option.get("prefix")
    key = option.get("key")
    if not prefix and not key:
        raise AccessError("A permission has an empty key or prefix. For access to all keys, use the role root.")
    if prefix is not None:
        return option["access"], prefix, compute_prefix_end(prefix)
    return option["access"], str(key), ""


def plan_access(wanted: AccessControl, current: AccessControl, *, own_user: str) -> list[AccessStep]:
    """Plan the steps from the current to the wanted access control.

    Roles and users that are not mentioned stay unchanged. C(own_user) is the user that the certificate of this host
    authenticates as.
    """
    steps: list[AccessStep] = []
    for name in sorted(wanted.roles):
        steps.extend(_plan_role(name, wanted.roles[name], current.roles.get(name)))
    for name in sorted(wanted.users):
        steps.extend(_plan_user(name, wanted.users[name], current.users.get(name)))
    users_to_delete = sorted(name for name in wanted.absent if name in current.users)
    steps.extend(AccessStep(("user", "delete", name), f"Delete the user {name}.") for name in users_to_delete)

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
            "Switching access control on would lock this host out: its certificate authenticates as the user "
            f"{own_user or '(none)'}, which does not have the role root. "
            "Give the user that role, or use a certificate with the common name root."
        )


def _plan_role(
    name: str, wanted: frozenset[Permission], current: Optional[frozenset[Permission]]
) -> Iterable[AccessStep]:
    if current is None:
        yield AccessStep(("role", "add", name), f"Add the role {name}.")
    existing = current or frozenset()
    wanted_ranges = {(key, end) for _access, key, end in wanted}
    for access, key, end in sorted(existing - wanted):
        # A grant of other access to the same range replaces the former one.
        if (key, end) not in wanted_ranges:
            revoke = ("role", "revoke-permission", name, *_build_range_arguments(key, end))
            yield AccessStep(revoke, f"Take {access} of {_describe_range(key, end)} from the role {name}.")
    for access, key, end in sorted(wanted - existing):
        grant = ("role", "grant-permission", name, access, *_build_range_arguments(key, end))
        yield AccessStep(grant, f"Give {access} of {_describe_range(key, end)} to the role {name}.")


def _plan_user(name: str, wanted: frozenset[str], current: Optional[frozenset[str]]) -> Iterable[AccessStep]:
    if current is None:
        yield AccessStep(
            ("user", "add", name, "--no-password"), f"Add the user {name}, which authenticates by certificate only."
        )
    existing = current or frozenset()
    for role in sorted(wanted - existing):
        yield AccessStep(("user", "grant-role", name, role), f"Give the role {role} to the user {name}.")
    for role in sorted(existing - wanted):
        yield AccessStep(("user", "revoke-role", name, role), f"Take the role {role} from the user {name}.")


def _describe_range(key: str, end: str) -> str:
    return f"all keys from {key} to before {end}" if end else f"the key {key}"


def _build_range_arguments(key: str, end: str) -> list[str]:
    return [key, end] if end else [key]


def parse_common_name(text: str) -> str:
    """Read the common name from a subject that openssl has printed with one attribute in each line."""
    for line in text.splitlines():
        name, _equals, value = line.partition("=")
        if name.strip() == "commonName":
            return value.strip()
    return ""
