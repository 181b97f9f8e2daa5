# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: failure_report
short_description: Report a failure, the restarts before it, and the next command
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Use it in a C(rescue) section, where C(ansible_failed_result) is the result of the failed task.
positional: _input, hostvars
options:
  _input:
    description:
      - Names of the failed hosts.
    type: list
    elements: str
    required: true
  hostvars:
    description:
      - Variables of all hosts, with the fact C(host_observation).
    type: dict
    required: true
"""

EXAMPLES = r"""
message: "{{ [inventory_hostname] | quorate.kubernetes.failure_report(hostvars) }}"
"""

RETURN = r"""
_value:
  description: Host, component, cause, last lines of the journal, restarts of this run, and the command that continues.
  type: str
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils._common._facts import _cluster_topology, _observation
from ..plugin_utils._report import _failure, _restarts


def failure_report(_input: Sequence[str], hostvars: Mapping[str, Any]) -> str:
    results = {name: hostvars[name].get("ansible_failed_result") or {} for name in _input}
    topology = _find_topology(_input, hostvars)
    restarts = _restarts.collect_restarts(_observation.get_for_cluster(topology, hostvars)) if topology else []
    return _failure.format_report(results, restarted=_restarts.summarize(restarts))


def _find_topology(hosts: Sequence[str], hostvars: Mapping[str, Any]) -> _cluster_topology.Topology | None:
    for host in hosts:
        topology = _cluster_topology.find_topology(hostvars[host])
        if topology:
            return topology
    return None


class FilterModule:
    """The filter failure_report."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"failure_report": failure_report}
