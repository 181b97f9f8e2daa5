# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_etcd_replacements
short_description: Deprecated. Choose spares for dead etcd members
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.etcd_spares).
description:
  - Chooses a reachable spare without etcd data for each dead member, in the same zone if possible.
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
  dead:
    description: Names of the members to replace.
    type: list
    elements: str
    required: true
  data:
    description: Path that the hosts were probed for. A host with files there has etcd data.
    type: path
    required: true
"""

EXAMPLES = r"""
chosen: "{{ cluster_topology | quorate.kubernetes.etcd_replacements(hostvars, dead=['e2'], data='/var/lib/etcd/member') }}"
"""

RETURN = r"""
_value:
  description: C(pairs) has the spare of each member. If it is empty, C(problem) says why.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter etcd_replacements here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_etcd_replacements": _filters.etcd_replacements}
