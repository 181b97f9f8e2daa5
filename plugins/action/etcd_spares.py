# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_spares. It chooses from the observations of the spares. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host, Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _healing_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _system_checks


def pair(topology: Topology, hostvars: Mapping[str, Any], *, dead: Sequence[str], data: str) -> dict[str, str]:
    """The spare for each dead member. Raises L(Refused) if there are not enough spares."""
    fixed = {
        str(member): str(spare) for member, spare in topology["etcd_replaced"].items() if spare in topology["etcd"]
    }
    chosen = [spare for member, spare in fixed.items() if member in dead]
    observed = _observation.of_hosts([*topology["etcd_spares"], *chosen], hostvars, run=topology["run"])
    candidates = {
        name: _problem(one, host=topology["hosts"][name], data=data, fresh=name not in chosen)
        for name, one in observed.items()
    }
    zones = {name: host["zone"] for name, host in topology["hosts"].items()}
    pairs, problem = _healing_plan.pair(list(dead), candidates=candidates, zones=zones, fixed=fixed)
    if problem:
        raise _base.Refused(f"Nothing was changed. {problem}")
    return dict(pairs)


def _problem(observed: Observation, *, host: Host, data: str, fresh: bool) -> str:
    """Why a host cannot replace a member; empty if it can. A host that is not fresh is replacing one already."""
    if not observed:
        return "it could not be reached"
    if not fresh:
        return ""
    if observed["probes"].get(data) == "filled":
        return f"it holds etcd data in {data}: rename that directory, or reset the host"
    return next((one.text for one in _system_checks.of_spare(host, observed)), "")


class ActionModule(_base.LocalAction):
    """Return the spares, or fail if there are not enough."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "data": {"type": "path", "required": True},
        "dead": {"type": "list", "elements": "str", "required": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.of(task_vars)
        return {"pairs": pair(topology, task_vars["hostvars"], **arguments), "resumes": bool(topology["etcd_replaced"])}
