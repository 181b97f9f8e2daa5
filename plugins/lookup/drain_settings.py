# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: drain_settings
short_description: Internal. Read the drain settings of nodes that a master drains
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the variables C(workers_drain_*) of each node, and not those of the host that runs the task.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - Batches of nodes that are drained together, each a list of names.
    type: list
    elements: list
    required: true
  nodes:
    description:
      - The nodes of the cluster, as M(quorate.kubernetes.nodes_info) lists them.
    type: list
    elements: dict
    required: true
  removes:
    description:
      - Whether the nodes leave the cluster, so that the variables C(remove_drain_*) apply.
    type: bool
    default: false
"""

from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.utils.display import Display

from ..plugin_utils._common._run_files import _run_folder
from ..plugin_utils._settings._values._value_reader import VariableError
from ..plugin_utils._settings._variables import _drain_settings, _expressions


def _describe_batch(settings: _drain_settings.DrainSettings, names: list[str]) -> dict[str, Any]:
    timeouts = [settings.read(name, "workers_drain_timeout") for name in names]
    return {"nodes": [settings.describe(name) for name in names], "timeout": max(timeouts, default=0)}


class LookupModule(LookupBase):
    """Describes the drain of each batch."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(direct=kwargs)
        settings = _drain_settings.DrainSettings(
            self._templar,
            variables or {},
            play_variables=_run_folder.read(_drain_settings.PLAY_VARIABLES, []),
            nodes=self.get_option("nodes"),
            removes=self.get_option("removes"),
        )
        try:
            batches = [_describe_batch(settings, list(names)) for names in terms]
        except (_expressions.ExpressionError, VariableError) as error:
            raise AnsibleLookupError(
                f"A drain setting cannot be computed: {str(error).rstrip('.')}. Set it to a value, or leave it out."
            ) from None
        for warning in settings.warnings:
            Display().warning(warning)
        return batches
