# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module maintenance_check. No host is contacted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ..plugin_utils._action import _base
from ..plugin_utils._common._facts import _cluster_topology
from ..plugin_utils._plan._run import _maintenance_guards, _model, _run_plan


def _list_needed_hosts(needs: str, cluster: _model.ClusterHosts, task_vars: Mapping[str, Any]) -> set[str]:
    """Return the hosts of the limit that have the kind on which the playbook works, also those that are out."""
    usable = cluster.hosts if needs == "inventory" else getattr(cluster, needs)
    return {*usable, *cluster.in_maintenance}.intersection(task_vars["ansible_play_hosts_all"])


class ActionModule(_base.LocalAction):
    """Fail if the run needs a host that is out for maintenance."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "bans": {"type": "bool", "default": False},
        "needs": {"type": "str", "choices": ["etcd", "hosts", "inventory", "masters"]},
        "stops": {"type": "list", "elements": "str", "default": []},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology = _cluster_topology.get_topology(task_vars)
        cluster = _run_plan.load().cluster
        out = _cluster_topology.get_maintenance(topology)
        if arguments["bans"] and (problem := _maintenance_guards.check_ban(topology, out=out)):
            raise _base.Refused(f"The other API servers refuse the expelled hosts now, but the run stops. {problem}")

        hosts = {**topology["hosts"], **topology["leaving"]}
        kinds = {name: hosts[name]["kinds"] for name in arguments["stops"] if name in hosts and name not in out}
        problem = _maintenance_guards.check_stop(
            topology,
            out=out,
            members=[name for name in kinds if "etcd" in kinds[name]],
            masters=[name for name in kinds if "master" in kinds[name]],
        )
        if arguments["needs"] and not problem:
            needed = _list_needed_hosts(arguments["needs"], cluster, task_vars)
            problem = _maintenance_guards.check_playbook(topology, cluster, needed=needed)
        if problem:
            raise _base.Refused(f"Nothing was changed. {problem}")
        return {"in_maintenance": list(out)}
