"""Access control of etcd: steps from the current to the wanted users and roles."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._access_plan import (
    AccessControl,
    AccessError,
    parse_common_name,
    parse_options,
    plan_access,
)

FLANNEL = ("readwrite", "/coreos.com/network/", "/coreos.com/network0")
WANTED = AccessControl(
    roles={"flannel": frozenset([FLANNEL])},
    users={"root": frozenset(["root"]), "kube-apiserver": frozenset(["root"]), "flannel": frozenset(["flannel"])},
    enabled=True,
)
EMPTY = AccessControl({}, {}, enabled=False)


def calls(wanted: AccessControl, current: AccessControl, own_user: str = "root") -> list[str]:
    return [" ".join(step.arguments) for step in plan_access(wanted, current, own_user=own_user)]


def test_parse() -> None:
    params: dict[str, Any] = {
        "roles": [
            {
                "name": "flannel",
                "permissions": [
                    {"access": "readwrite", "prefix": "/coreos.com/network/", "key": None},
                    {"access": "read", "prefix": None, "key": "/x"},
                ],
            }
        ],
        "users": [
            {"name": "flannel", "roles": ["flannel"]},
            {"name": "nobody", "roles": []},
            {"name": "former", "state": "absent"},
        ],
        "enabled": None,
    }
    assert parse_options(params) == AccessControl(
        {"flannel": frozenset([FLANNEL, ("read", "/x", "")])},
        {"flannel": frozenset(["flannel"]), "nobody": frozenset()},
        absent=frozenset(["former"]),
    )


@pytest.mark.parametrize("entry", [{"prefix": "", "key": None}, {"prefix": None, "key": ""}])
def test_permission_for_an_empty_key_is_refused(entry: dict[str, Any]) -> None:
    with pytest.raises(AccessError, match="use the role root"):
        parse_options(
            {"roles": [{"name": "all", "permissions": [{"access": "read", **entry}]}], "users": [], "enabled": None}
        )


def test_only_existing_users_are_deleted() -> None:
    wanted = AccessControl({}, {}, absent=frozenset(["former", "gone"]))
    assert calls(wanted, AccessControl({}, {"former": frozenset(["flannel"]), "other": frozenset()}, enabled=True)) == [
        "user delete former"
    ]


def test_access_control_is_enabled_after_users_and_roles_exist() -> None:
    assert calls(WANTED, EMPTY) == [
        "role add flannel",
        "role grant-permission flannel readwrite /coreos.com/network/ /coreos.com/network0",
        "user add flannel --no-password",
        "user grant-role flannel flannel",
        "user add kube-apiserver --no-password",
        "user grant-role kube-apiserver root",
        "user add root --no-password",
        "user grant-role root root",
        "auth enable",
    ]


@pytest.mark.parametrize(
    ("current", "steps"),
    [
        pytest.param(WANTED, [], id="up to date"),
        pytest.param(
            AccessControl({**WANTED.roles, "other": frozenset()}, {**WANTED.users, "other": frozenset()}, True),
            [],
            id="other users and roles remain",
        ),
        pytest.param(
            AccessControl(WANTED.roles, WANTED.users, False), ["auth enable"], id="interrupted before the last step"
        ),
        pytest.param(
            AccessControl({"flannel": frozenset([("read", *FLANNEL[1:])])}, WANTED.users, True),
            ["role grant-permission flannel readwrite /coreos.com/network/ /coreos.com/network0"],
            id="different access to the same range",
        ),
        pytest.param(
            AccessControl(
                {"flannel": frozenset([FLANNEL, ("readwrite", "/registry/", "/registry0")])}, WANTED.users, True
            ),
            ["role revoke-permission flannel /registry/ /registry0"],
            id="surplus permission is revoked",
        ),
        pytest.param(
            AccessControl(WANTED.roles, {**WANTED.users, "flannel": frozenset(["flannel", "root"])}, True),
            ["user revoke-role flannel root"],
            id="surplus role is revoked",
        ),
    ],
)
def test_plan(current: AccessControl, steps: list[str]) -> None:
    assert calls(WANTED, current) == steps


def test_access_control_is_disabled_first() -> None:
    wanted = AccessControl({}, {"new": frozenset()}, enabled=False)
    assert calls(wanted, AccessControl({}, {}, enabled=True), own_user="nobody") == [
        "auth disable",
        "user add new --no-password",
    ]


@pytest.mark.parametrize(
    ("users", "own_user", "words"),
    [
        pytest.param({"flannel": frozenset(["flannel"])}, "root", "needs a user root", id="no user root"),
        pytest.param({"root": frozenset()}, "root", "needs a user root", id="user root without the role root"),
        pytest.param(
            {"root": frozenset(["root"])},
            "operator",
            "authenticates as the user operator",
            id="own user is not defined",
        ),
        pytest.param(
            {"root": frozenset(["root"]), "operator": frozenset(["x"])},
            "operator",
            "lock this host out",
            id="own user lacks the role root",
        ),
        pytest.param({"root": frozenset(["root"])}, "", r"the user \(none\)", id="certificate without a name"),
    ],
)
def test_access_control_that_locks_out_this_host_is_an_error(
    users: dict[str, frozenset[str]], own_user: str, words: str
) -> None:
    with pytest.raises(AccessError, match=words):
        plan_access(AccessControl({}, users, enabled=True), EMPTY, own_user=own_user)


def test_existing_roles_of_the_own_user_are_sufficient() -> None:
    current = AccessControl({}, {"root": frozenset(["root"]), "operator": frozenset(["root"])}, enabled=False)
    assert calls(AccessControl({}, {}, enabled=True), current, own_user="operator") == ["auth enable"]


@pytest.mark.parametrize(
    ("text", "name"),
    [
        pytest.param(
            "subject=\n    organizationName          = a, b\n    commonName                = root\n",
            "root",
            id="with an organization",
        ),
        pytest.param("subject=\n    commonName                = a = b\n", "a = b", id="with an equals sign"),
        pytest.param("subject=\n", "", id="none"),
    ],
)
def test_common_name(text: str, name: str) -> None:
    assert parse_common_name(text) == name
