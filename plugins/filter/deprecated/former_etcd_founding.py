# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_etcd_founding
short_description: Deprecated. Decide which etcd hosts bootstrap a cluster, keep their data, or join
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.etcd_bootstrap).
description:
  - Decides from the fact C(host_observation) of all hosts.
positional: _input, hostvars
options:
  _input:
    description: The fact C(cluster_topology).
    type: dict
    required: true
  hostvars:
    description: Variables of all hosts.
    type: dict
    required: true
  data:
    description: Path that the hosts were probed for. A host with files there has etcd data.
    type: path
    required: true
  cluster:
    description: The initial cluster of a bootstrap.
    type: str
    required: true
  token:
    description: The initial cluster token of a new bootstrap.
    type: str
    required: true
"""

EXAMPLES = r"""
decision: "{{ cluster_topology | quorate.kubernetes.etcd_founding(hostvars, data='/var/lib/etcd/member', cluster=members, token='one') }}"
"""

RETURN = r"""
_value:
  description: For each observed host C(action), C(reason), C(aside), C(token) and C(returns). The action is V(found), V(keep), V(join) or V(refuse).
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter etcd_founding here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_etcd_founding": _filters.etcd_founding}
