# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_setting_changes
short_description: Deprecated. Return the settings that differ from those that a cluster was built with
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.preflight).
description:
  - Compares settings that cannot change with those that a host has recorded.
positional: _input, noted
options:
  _input:
    description: The wanted settings.
    type: dict
    required: true
  noted:
    description: The recorded settings as JSON. Empty for a new host. Invalid JSON is ignored.
    type: str
    required: true
"""

EXAMPLES = r"""
changes: "{{ {'cluster_domain': 'cluster.local'} | quorate.kubernetes.setting_changes(content) }}"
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
    """meta/runtime.yml redirects the filter setting_changes here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_setting_changes": _filters.setting_changes}
