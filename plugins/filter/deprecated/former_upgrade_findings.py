# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: former_upgrade_findings
short_description: Deprecated. Check the wanted versions against the running ones
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: A module makes this decision.
  alternative: Use M(quorate.kubernetes.preflight).
description:
  - Applies the version skew policy of Kubernetes and the etcd upgrade rules.
positional: _input, hostvars
options:
  _input:
    description: The fact C(cluster_topology).
    type: dict
    required: true
  hostvars:
    description: Variables of all hosts, with the registered results C(upgrade_cluster) and C(etcd_cluster).
    type: dict
    required: true
  minor:
    description: Whether the minor version may change.
    type: bool
    default: false
"""

EXAMPLES = r"""
findings: "{{ cluster_topology | quorate.kubernetes.upgrade_findings(hostvars, minor=true) }}"
"""

RETURN = r"""
_value:
  description: C(refusals) are the errors, and C(notes) the warnings.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _filters


class FilterModule:
    """meta/runtime.yml redirects the filter upgrade_findings here."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"former_upgrade_findings": _filters.upgrade_findings}
