# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module removal_plan. It plans on the control node. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ..module_utils._names import to_node_name
from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology, _observation
from ..plugin_utils._common._plain import to_plain
from ..plugin_utils._plan._rollout import _removal_plan


class ActionModule(_base.LocalAction):
    """Print and return the plan, or fail if the cluster needs one of the hosts."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "abandon_volumes": {"type": "bool", "default": False},
        "compromised": {"type": "bool", "default": False},
        "dead": {"type": "list", "elements": "str", "default": []},
        "force": {"type": "bool", "default": False},
        "hosts": {"type": "list", "elements": "str", "default": []},
        "members": {"type": "list", "elements": "str", "default": []},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        hostvars = task_vars["hostvars"]
        nodes_info = _observation.find_registered(hostvars, topology["hosts"], "remove_nodes", key="nodes")
        state = _removal_plan.ClusterState(
            leaving={name: host["kinds"] for name, host in topology["leaving"].items()},
            inventory=list(hostvars),
            dead=arguments["dead"],
            etcd=_observation.find_registered(hostvars, topology["hosts"], "remove_etcd", key="members")["members"],
            nodes=nodes_info["nodes"],
            volumes=to_plain(nodes_info.get("volumes", {})),
            volumes_problem=nodes_info.get("problem", ""),
        )
        request = _removal_plan.RemovalRequest(
            tuple(arguments["hosts"]),
            tuple(arguments["members"]),
            compromised=arguments["compromised"],
            abandon_volumes=arguments["abandon_volumes"],
        )
        plan = _removal_plan.plan_removal(request, state, force=arguments["force"])
        if plan.problems:
            raise _base.Refused("\n".join(["Nothing was changed.", *plan.problems]))
        for line in (*plan.sentences, *plan.valid_keys):
            self._display.display(line)
        return {
            "banned": [to_node_name(name) for name in plan.banned],
            "members": list(plan.members),
            "drained": [{"name": to_node_name(name)} for name in plan.drained],
            "deleted": [{"name": to_node_name(name)} for name in plan.deleted],
            "plan": list(plan.sentences),
            "valid_keys": list(plan.valid_keys),
        }
