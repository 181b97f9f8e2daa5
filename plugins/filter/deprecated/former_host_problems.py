# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_host_problems
short_description: Deprecated. Return why a host cannot be part of a cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.preflight).
description:
  - Checks the fact C(host_observation) of a host.
positional: _input
options:
  _input:
    description: The fact C(host_observation).
    type: dict
    required: true
  kinds:
    description: The kinds of the host, as in C(cluster_topology).
    type: list
    elements: str
    required: true
  clock_skew:
    description: Maximum difference to the clock of the control node, in seconds.
    type: float
    required: true
  free_space:
    description: Bytes that a new host needs.
    type: int
    required: true
  features:
    description: Required features of the kernel, as for M(quorate.kubernetes.host_facts).
    type: list
    elements: str
    required: true
  cgroup_v1:
    description: Whether kubelet is configured to accept cgroup v1.
    type: bool
    default: false
"""

EXAMPLES = r"""
problems: "{{ ansible_facts.host_observation | quorate.kubernetes.host_problems(kinds=['etcd'], clock_skew=5, free_space=0, features=[]) }}"
"""

RETURN = r"""
_value:
  description: One sentence for each problem.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter host_problems here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_host_problems": _filters.host_problems}
