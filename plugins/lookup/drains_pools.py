# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: drains_pools
short_description: Internal. Decide which nodes of pools this run drains before it updates them
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads C(upgrade_drain) or C(workers_drain) for the nodes of pools, and not for the host that runs the task.
  - Returns the reason for each node that is drained. It is empty if these variables ask for the drain.
options:
  _terms:
    description: The nodes, as M(quorate.kubernetes.nodes_info) returns them.
    type: list
    elements: dict
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
"""

from typing import Any, Optional

from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._common._run_files import _run_folder
from ..plugin_utils._plan._rollout import _drain_reasons
from ..plugin_utils._plan._run import _run_plan
from ..plugin_utils._settings._variables import _drain_settings


class LookupModule(LookupBase):
    """Decides for the nodes of all pools."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:  # noqa: ARG002 - the signature is Ansible's
        settings = _drain_settings.DrainSettings(
            self._templar, variables or {}, play_variables=_run_folder.read(_drain_settings.PLAY_VARIABLES, [])
        )
        upgrades = _run_plan.load().cluster.playbook.drains
        drains = _drain_reasons.select_pool_nodes(
            to_plain(terms),
            setting=_drain_reasons.read_setting(settings.read_for_all_pools(), playbook_drains=upgrades),
            upgrades=upgrades,
            versions=_cluster_topology.get_topology(variables or {})["versions"],
        )
        for warning in settings.warnings:
            Display().warning(warning)
        return [drains]
