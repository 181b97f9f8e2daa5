# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_etcd_removal_problem
short_description: Deprecated. Return why etcd members cannot be removed
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.etcd_quorum).
description:
  - Checks that etcd keeps its quorum after each of the removals.
positional: _input, names
options:
  _input:
    description: The members, as RV(quorate.kubernetes.etcd_info#module:members) lists them.
    type: list
    elements: dict
    required: true
  names:
    description: Names of the members to remove.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
problem: "{{ etcd.members | quorate.kubernetes.etcd_removal_problem(['m2', 'm3']) }}"
"""

RETURN = r"""
_value:
  description: The reason. Empty if they can be removed.
  type: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter etcd_removal_problem here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_etcd_removal_problem": _filters.etcd_removal_problem}
