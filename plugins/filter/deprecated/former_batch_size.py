# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_batch_size
short_description: Deprecated. Return how many workers are changed at a time
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: The playbooks make this decision.
  alternative: Run the playbook site, upgrade or reboot. Each prints the order of its restarts.
description:
  - Returns the first C(upgrade_batch) of the hosts in the order of their names, or else the first C(workers_batch), or else 1.
positional: _input, hostvars
options:
  _input:
    description: Names of the hosts.
    type: list
    elements: str
    required: true
  hostvars:
    description: Variables of all hosts.
    type: dict
    required: true
"""

EXAMPLES = r"""
serial: "{{ groups['workers'] | quorate.kubernetes.batch_size(hostvars) }}"
"""

RETURN = r"""
_value:
  description: A number or a percentage.
  type: raw
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter batch_size here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_batch_size": _filters.batch_size}
