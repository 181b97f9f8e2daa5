# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_flannel_changes
short_description: Deprecated. Return the changes of the flannel network that running pods do not allow
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.preflight).
description:
  - Compares a flannel network configuration with that of a node that gets its subnet from Kubernetes.
positional: _input, present
options:
  _input:
    description: The wanted configuration.
    type: dict
    required: true
  present:
    description: Content of C(net-conf.json) on the node. Empty if it has none.
    type: str
    required: true
"""

EXAMPLES = r"""
changes: "{{ {'Network': '10.244.0.0/16'} | quorate.kubernetes.flannel_changes(content) }}"
"""

RETURN = r"""
_value:
  description: One text for each change.
  type: list
  elements: str
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter flannel_changes here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_flannel_changes": _filters.flannel_changes}
