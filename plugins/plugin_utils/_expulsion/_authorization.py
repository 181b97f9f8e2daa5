# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the configuration with which API servers refuse the users of expelled hosts."""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _expulsion

PATH = "/etc/kubernetes/kube-apiserver/authorization.yaml"

FORMER_USER = "system:kube-proxy"
"""The user that kube-proxy shared on all nodes in earlier versions. Its certificates may still be valid."""


def users(host: str) -> dict[str, str]:
    """The users of one node with their group, as in the certificates of the role pki."""
    return {one.identity.user(node_name(host)): one.identity.group for one in _component_table.components() if one.identity}


def authorization(hosts: Collection[str], *, unreachable: str) -> dict[str, Any]:
    """The AuthorizationConfiguration of API servers.

    Args:
        hosts: names of the expelled hosts.
        unreachable: path of a kubeconfig with an unreachable server. A webhook needs one, although it is never called.
    """
    webhook = [_deny_webhook(hosts, unreachable)] if hosts else []
    return {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "AuthorizationConfiguration",
        "authorizers": [*webhook, {"type": "Node", "name": "node"}, {"type": "RBAC", "name": "rbac"}],
    }


def denials(text: str) -> list[_expulsion.Expulsion]:
    """The hosts that the file of a master refuses. Comments at its top have their lines of the record, except in files of earlier versions.

    Only plain names are accepted, because they are written to the control node and to other masters.
    """
    comments = (_expulsion.LINE.fullmatch(line[2:]) for line in text.splitlines() if line.startswith("# "))
    dated = {match[1]: _expulsion.Expulsion(*match.groups()) for match in comments if match}
    undated = {name: _expulsion.Expulsion(name, "", "") for name in re.findall(r'"system:node:([^"]+)"', text)}
    return [one for name, one in {**undated, **dated}.items() if re.fullmatch(r"[\w.:-]{1,253}", name, re.ASCII)]


def _deny_webhook(hosts: Iterable[str], unreachable: str) -> dict[str, Any]:
    """An authorizer that denies all requests of some users, and has no opinion on others.

    No other authorizer can do this: RBAC only allows. But a webhook with the failure policy C(Deny) denies a request if its match condition fails.
    The condition here fails for a refused user, because it looks the user up in a map without that key. The webhook itself is never called.
    """
    refused = [FORMER_USER, *(user for host in sorted(hosts) for user in users(host))]
    return {
        "type": "Webhook",
        "name": "expelled-hosts",
        "webhook": {
            "connectionInfo": {"type": "KubeConfigFile", "kubeConfigFile": unreachable},
            "failurePolicy": "Deny",
            "matchConditionSubjectAccessReviewVersion": "v1",
            "matchConditions": [
                {"expression": f'request.user in {json.dumps(refused)} && {{"a host that was expelled": true}}[request.user]'}
            ],
            "subjectAccessReviewVersion": "v1",
            "timeout": "1s",
            "authorizedTTL": "1s",
            "unauthorizedTTL": "1s",
        },
    }
