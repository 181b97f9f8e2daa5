# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: authorization_config
short_description: Create the authorization configuration of API servers
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates an C(AuthorizationConfiguration) that denies all requests of expelled hosts. The authorizers C(Node) and C(RBAC) decide about all others.
positional: _input
options:
  _input:
    description:
      - Names of the expelled hosts. The list may be empty.
      - Or the result of the lookup P(quorate.kubernetes.expelled_hosts#lookup), which also has the hosts that were removed without a reset.
    type: raw
    required: true
  pool_names:
    description:
      - Patterns of the names of the nodes of pools, such as V(web-*). A revocation for all users does not apply to them.
    type: list
    elements: str
    default: []
  unreachable:
    description:
      - Path of a kubeconfig on the host whose server does not exist. The format requires one for an authorizer that denies requests.
    type: path
    required: true
"""

EXAMPLES = r"""
content: "{{ ['w2'] | quorate.kubernetes.authorization_config(unreachable='/etc/kubernetes/kube-apiserver/unreachable.kubeconfig') | to_nice_yaml }}"
"""

RETURN = r"""
_value:
  description: The configuration.
  type: dict
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..plugin_utils._settings._hosts import _expulsion
from ..plugin_utils._state._expulsion import _authorization


def authorization_config(
    _input: Collection[str], *, unreachable: str, pool_names: Collection[str] = ()
) -> dict[str, Any]:
    if not isinstance(_input, Mapping):
        return _authorization.build_authorization_config([str(name) for name in _input], unreachable=unreachable)
    bans = _expulsion.parse("\n".join(_input.values()))
    expelled = [ban.host for ban in _expulsion.select_expelled(bans)]
    revocations = _authorization.list_revocations(bans)
    return _authorization.build_authorization_config(
        expelled, unreachable=unreachable, revocations=revocations, pool_names=pool_names
    )


class FilterModule:
    """The filter authorization_config."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"authorization_config": authorization_config}
