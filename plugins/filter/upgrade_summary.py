# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: upgrade_summary
short_description: Report the restarts of a run and their duration
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Summarizes the restarts that M(quorate.kubernetes.components) measured. A restart lasts from the command to systemd until the component is
    ready again.
positional: _input, hostvars
options:
  _input:
    description:
      - The cluster topology.
    type: dict
    required: true
  hostvars:
    description:
      - Variables of all hosts, with the fact C(host_observation).
    type: dict
    required: true
"""

EXAMPLES = r"""
summary: "{{ cluster_topology | quorate.kubernetes.upgrade_summary(hostvars) }}"
"""

RETURN = r"""
_value:
  description:
    - C(lines) has one sentence for each component.
    - C(restarts) has all restarts in order, each with C(host), C(component), C(at) and C(seconds). C(at) is the time in seconds since the epoch, by the
      clock of the control node. C(seconds) is the duration.
  type: dict
"""

import dataclasses
from collections.abc import Callable, Mapping
from typing import Any

from ..plugin_utils._common._facts import _observation
from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._report import _restarts


def upgrade_summary(_input: Topology, hostvars: Mapping[str, Any]) -> dict[str, Any]:
    restarts = _restarts.collect_restarts(_observation.get_for_cluster(_input, hostvars))
    return {"lines": _restarts.summarize(restarts), "restarts": [dataclasses.asdict(restart) for restart in restarts]}


class FilterModule:
    """The filter upgrade_summary."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"upgrade_summary": upgrade_summary}
