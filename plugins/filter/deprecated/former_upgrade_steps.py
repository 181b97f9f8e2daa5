# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_upgrade_steps
short_description: Deprecated. Return the order in which components are restarted
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: The playbooks make this decision.
  alternative: Run the playbook site, upgrade or reboot. Each prints the order of its restarts.
description:
  - Orders the restarts that M(quorate.kubernetes.components) has planned on all hosts.
positional: _input, hostvars
options:
  _input:
    description: The fact C(cluster_topology).
    type: dict
    required: true
  hostvars:
    description: Variables of all hosts, with the registered results C(etcd_plan), C(masters_plan) and C(workers_plan).
    type: dict
    required: true
"""

EXAMPLES = r"""
steps: "{{ cluster_topology | quorate.kubernetes.upgrade_steps(hostvars) }}"
"""

RETURN = r"""
_value:
  description: The steps in order, each with C(stage), C(batch), C(host), C(restarts), C(waits) and C(text).
  type: list
  elements: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter upgrade_steps here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_upgrade_steps": _filters.upgrade_steps}
