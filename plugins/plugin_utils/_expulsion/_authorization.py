# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the configuration with which API servers ban the users of expelled hosts."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import to_node_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _expulsion

PATH = "/etc/kubernetes/kube-apiserver/authorization.yaml"

LEGACY_PROXY_USER = "system:kube-proxy"
"""The user that kube-proxy shared on all nodes in earlier versions. Its certificates may still be valid."""

_KUBELET_USER = re.compile(r'"system:node:([^"]+)"')
_PLAIN_NAME = re.compile(r"[\w.:-]{1,253}", re.ASCII)


def get_node_users(host: str) -> dict[str, str]:
    """Return the users of one node, each with its group, as in the certificates of the role pki."""
    identities = [component.identity for component in _component_table.iter_components() if component.identity]
    return {identity.user(to_node_name(host)): identity.group for identity in identities}


def build_authorization_config(hosts: Collection[str], *, unreachable: str) -> dict[str, Any]:
    """Build the AuthorizationConfiguration of API servers.

    Args:
        hosts: the names of the expelled hosts.
        unreachable: the path of a kubeconfig with an unreachable server. A webhook needs one, even if it is not called.
    """
    authorizers = [{"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}]
    if hosts:
        authorizers.insert(0, _build_ban_webhook(hosts, unreachable))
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
            bans[match[1]] = _expulsion.Expulsion(*match.groups())
    return [ban for name, ban in bans.items() if _PLAIN_NAME.fullmatch(name)]


def _build_ban_webhook(hosts: Iterable[str], unreachable: str) -> dict[str, Any]:
    """Build an authorizer that denies all requests of the hosts' users, and has no opinion on others.

    No other authorizer can do this: RBAC only allows. But a webhook with the failure policy C(Deny) denies a request
    if its match condition fails. The condition here fails for a banned user, because it looks the user up in a map
    without that key. The webhook itself is never called.
    """
    banned_users = [LEGACY_PROXY_USER]
    for host in sorted(hosts):
        banned_users.extend(get_node_users(host))
    is_banned = f"request.user in {json.dumps(banned_users)}"
    failing_lookup = '{"a host that was expelled": true}[request.user]'
    return {
        "type": "Webhook",
        "name": "expelled-hosts",
        "webhook": {
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": unreachable},
            "failurePolicy": "Deny",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "matchConditions": [{"expression": f"{is_banned} && {failing_lookup}"}],
            "subjectAccessReviewVersion": "v1",
            "timeout": "1s",
            "authorizedTTL": "1s",
            "unauthorizedTTL": "1s",
        },
    }
