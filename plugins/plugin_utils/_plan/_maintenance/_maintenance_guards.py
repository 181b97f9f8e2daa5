# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what a run may not do while a host is out for maintenance.

The checks of the quorum and of the API servers are not enough. They count on a host that is out as long as it answers.
Each function returns why the run has to stop, or an empty text.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping

from ....module_utils._host_observation import Observation
from ....module_utils._problem import show_hosts
from ..._common._facts._cluster_topology import Topology, get_maintenance
from ..._settings._hosts import _maintenance
from .._rollout import _rollout_plan
from .._run import _decide, _model

STOPPING_MEMBERS = (_rollout_plan.RESTART_ETCD, _rollout_plan.RESTART_EVENTS, _rollout_plan.REBOOT_HOSTS)
STOPPING_API_SERVERS = (_rollout_plan.RESTART_API_SERVERS, _rollout_plan.REBOOT_HOSTS)


def check_playbook(topology: Topology, cluster: _model.ClusterHosts, *, needed: Collection[str]) -> str:
    """Check that a playbook can do without the hosts that are out.

    C(needed) are the hosts of the limit on which it would work if none were out.
    """
    out = cluster.in_maintenance
    if not out:
        return ""
    members = [name for name in out if name in topology["etcd"]]
    if cluster.playbook.needs_all_hosts:
        return _explain(topology, out, "this playbook needs all hosts")
    if cluster.playbook.needs_all_members and members:
        return _explain(topology, members, "this playbook needs all etcd members")
    if not cluster.masters:
        return _explain(topology, topology["masters"], "the cluster has no other master")
    if needed and set(needed).issubset(out):
        return _explain(topology, needed, "the run has no other host to work on")
    return ""


def check_stop(topology: Topology, *, out: Collection[str], members: Collection[str], masters: Collection[str]) -> str:
    """Check that these members of etcd, and the API servers of these masters, may stop."""
    members_out = [name for name in out if name in topology["etcd"]]
    masters_out = [name for name in out if name in topology["masters"]]
    if members and members_out:
        return _explain(topology, members_out, f"the run would stop etcd on {show_hosts(members)}")
    if masters and masters_out:
        return _explain(topology, masters_out, f"the run would stop the API server on {show_hosts(masters)}")
    return ""


def check_order(
    topology: Topology, order: _model.Order, observations: Mapping[str, Observation], *, out: Collection[str]
) -> str:
    """Check the restarts and reboots of a run. That of a member or an API server that is down makes nothing worse."""
    members = set()
    masters = set()
    for step in order.steps:
        name = step["host"]
        if step["stage"] in STOPPING_MEMBERS and name in topology["etcd"] and _decide.has_quorum(observations[name]):
            members.add(name)
        if (
            step["stage"] in STOPPING_API_SERVERS
            and name in topology["masters"]
            and _decide.serves_api(observations[name])
        ):
            masters.add(name)
    return check_stop(topology, out=out, members=members, masters=masters)


def check_ban(topology: Topology, *, out: Collection[str]) -> str:
    """Check that a ban of expelled hosts has reached all API servers."""
    masters = [name for name in out if name in topology["masters"]]
    if not masters:
        return ""
    return _explain(topology, masters, "an API server gets the ban only when its master is back")


def _explain(topology: Topology, hosts: Collection[str], conflict: str) -> str:
    return _maintenance.describe_conflict({name: get_maintenance(topology)[name] for name in hosts}, conflict)
