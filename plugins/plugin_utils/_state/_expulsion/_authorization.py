# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the configuration with which API servers refuse the certificates of banned users."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ....module_utils import _component_table
from ....module_utils._names import to_node_name
from ....module_utils._pools._model import build_name_regex
from ..._settings._hosts import _expulsion

PATH = "/etc/kubernetes/kube-apiserver/authorization.yaml"

LEGACY_PROXY_USER = "system:kube-proxy"
"""The user that kube-proxy shared on all nodes in earlier versions. Its certificates may still be valid."""

INSTALLER = "quorate:installer"
"""The user of the certificates that tasks get for some minutes. No person can have this name."""

GROUP_PREFIX = "quorate:issued-after:"
"""With the time of a ban, this is the group that exempts a later certificate of the same user. The CA has signed it."""

NEVER = "never"
"""In place of a time, it exempts no certificate, because it sorts after each time."""

MAX_LIST_CHARACTERS = 90_000
"""For the users in one expression. An API server refuses a file with an expression of more than 100,000 characters."""

REFUSAL = "{'access is revoked': true}[request.user]"
"""An expression that always fails. The API server quotes it to the client and in its log, with the client's own name."""

_KUBELET_PREFIX = "system:node:"
_KUBELET_USER = re.compile(rf'"{_KUBELET_PREFIX}([^"]+)"')
_POOL_NAMES = re.compile(r"^# Exempt pool: ([a-z0-9.*-]{1,253})$", re.MULTILINE)
_PLAIN_NAME = re.compile(rf"({_expulsion.USER_PREFIX})?[\w.:@+-]{{1,253}}|{_expulsion.USER_PREFIX}\*", re.ASCII)


def get_node_users(host: str) -> dict[str, str]:
    """Return the users of one node, each with its group, as in the certificates of the role pki."""
    identities = [component.identity for component in _component_table.iter_components() if component.identity]
    return {identity.user(to_node_name(host)): identity.group for identity in identities}


def list_revocations(bans: Iterable[_expulsion.Expulsion]) -> dict[str, str]:
    """Return the users that may get new certificates, each with the time at which its former ones were last revoked."""
    times: dict[str, str] = {}
    for ban in sorted(bans, key=lambda ban: ban.time):
        if ban.verb == _expulsion.REMOVED:
            times.update(dict.fromkeys(get_node_users(ban.host), ban.time))
        elif ban.verb == _expulsion.REVOKED:
            times[ban.host.removeprefix(_expulsion.USER_PREFIX)] = ban.time
    return times


def find_revocation_time(revocations: Mapping[str, str], user: str) -> str:
    """Return when the certificates of a user were last revoked, alone or with those of everyone. Empty if never."""
    return max(revocations.get(user, ""), revocations.get(_expulsion.EVERYONE, ""))


def is_revoked(revocations: Mapping[str, str], user: str, *, groups: Iterable[str]) -> bool:
    """Return whether API servers refuse a person's certificate with these groups."""
    times = [group.removeprefix(GROUP_PREFIX) for group in groups if group.startswith(GROUP_PREFIX)]
    return max(times, default="") < find_revocation_time(revocations, user)


def build_authorization_config(
    hosts: Collection[str],
    *,
    unreachable: str,
    revocations: Mapping[str, str] | None = None,
    pool_names: Collection[str] = (),
) -> dict[str, Any]:
    """Build the AuthorizationConfiguration of API servers.

    Args:
        hosts: the names of the expelled hosts.
        unreachable: the path of a kubeconfig with an unreachable server. A webhook needs one, even if it is not called.
        revocations: users whose certificates count only if they were issued after a time.
        pool_names: the patterns of the names of the nodes of pools.
    """
    times = dict(revocations or {})
    time_for_everyone = times.pop(_expulsion.EVERYONE, "")
    for host in hosts:
        times.update(dict.fromkeys(get_node_users(host), NEVER))
    if any(user.startswith(_KUBELET_PREFIX) for user in times):
        times[LEGACY_PROXY_USER] = NEVER
    authorizers = []
    for number, part in enumerate(_split(times)):
        name = f"expelled-hosts-{number}" if number else "expelled-hosts"
        authorizers.append(_build_ban_webhook(name, _build_user_condition(part), unreachable))
    if time_for_everyone:
        is_banned = _build_everyone_condition(time_for_everyone, pool_names)
        authorizers.append(_build_ban_webhook("expelled-hosts-everyone", is_banned, unreachable))
    authorizers += [{"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}]
    return {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "AuthorizationConfiguration",
        "authorizers": authorizers,
    }


def parse_bans(text: str) -> list[_expulsion.Expulsion]:
    """Return the hosts that the authorization file of a master bans.

    Comments at the top of the file have the dates of the bans, except in files of earlier versions.
    Only plain names are accepted, because they are written to the control node and to other masters.
    """
    bans = {name: _expulsion.Expulsion(name, "", "") for name in _KUBELET_USER.findall(text)}
    for line in text.splitlines():
        if not line.startswith("# "):
            continue
        match = _expulsion.LINE.fullmatch(line.removeprefix("# "))
        if match:
            bans[match["host"]] = _expulsion.Expulsion(**match.groupdict())
    return [ban for name, ban in bans.items() if _PLAIN_NAME.fullmatch(name)]


def parse_pool_names(text: str) -> list[str]:
    """Return the patterns of names that the authorization file of a master exempts from a revocation for everyone."""
    return _POOL_NAMES.findall(text)


def _split(times: Mapping[str, str]) -> Iterator[dict[str, str]]:
    """Yield the users in parts, each of which fits into one expression."""
    part: dict[str, str] = {}
    characters = 0
    for user, time in sorted(times.items()):
        length = len(json.dumps({user: time}))
        if part and characters + length > MAX_LIST_CHARACTERS:
            yield part
            part, characters = {}, 0
        part[user] = time
        characters += length
    if part:
        yield part


def _build_user_condition(times: Mapping[str, str]) -> str:
    """Return an expression that is true for these users, unless the certificate was issued after the user's time.

    The API server builds the constant map once, so the cost of a request does not grow with its size.
    """
    prefix = json.dumps(GROUP_PREFIX)
    is_later = f"request.groups.exists(group, group.startsWith({prefix}) && group >= {prefix} + bans[request.user])"
    return f"[{json.dumps(times)}].exists(bans, request.user in bans && !{is_later})"


def _build_everyone_condition(time: str, pool_names: Collection[str]) -> str:
    """Return an expression that is true for each client certificate, unless it was issued after a time.

    The ID of the credential tells a certificate from a token. The signer of pools adds no group, so their nodes are
    exempt by name. No host of the inventory has such a name.
    """
    credential_ids = "request.extra[?'authentication.kubernetes.io/credential-id'].orValue([])"
    conditions = [
        f"{credential_ids}.exists(id, id.startsWith('X509SHA256='))",
        f"!request.groups.exists(group, group.startsWith('{GROUP_PREFIX}') && group >= '{GROUP_PREFIX}{time}')",
        f"request.user != '{INSTALLER}'",
    ]
    pool_users = [_KUBELET_PREFIX + build_name_regex(names) for names in sorted(pool_names)]
    conditions.extend(f"!request.user.matches('^{users}$')" for users in pool_users)
    return " && ".join(conditions)


def _build_ban_webhook(name: str, is_banned: str, unreachable: str) -> dict[str, Any]:
    """Build an authorizer that denies the requests for which an expression is true, and has no opinion on others.

    No other authorizer can do this: RBAC only allows. But a webhook with the failure policy C(Deny) denies a request
    if one match condition fails, and none is false. The webhook itself is never called.
    C(is_banned) must never fail, because the client would then read it, with all its names.
    """
    return {
        "type": "Webhook",
        "name": name,
        "webhook": {
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": unreachable},
            "failurePolicy": "Deny",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "matchConditions": [{"expression": is_banned}, {"expression": REFUSAL}],
            "subjectAccessReviewVersion": "v1",
            "timeout": "1s",
            "authorizedTTL": "1s",
            "unauthorizedTTL": "1s",
        },
    }
