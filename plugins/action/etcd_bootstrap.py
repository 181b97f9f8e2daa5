# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module etcd_bootstrap. It decides from the observations of all hosts. No host is contacted."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any, ClassVar

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Etcd, EtcdEvents, Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _bootstrap_plan, _damage_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed._observation_options import (
    BOOTSTRAP,
    EVENTS_BOOTSTRAP,
)

KUBERNETES_COMPONENTS = frozenset(["kube-apiserver", "kubelet"])
"""Components that are installed only after etcd was bootstrapped. They are a sign of an existing cluster."""


def decisions(
    topology: Topology, hostvars: Mapping[str, Any], *, data: str, cluster: str, token: str
) -> dict[str, _bootstrap_plan.Decision]:
    """What each reachable etcd host does."""
    observed = _observation.of_hosts([*topology["etcd"], *topology["hosts"]], hostvars, run=topology["run"])
    seen = {name: _seen(one, data) for name, one in observed.items() if one}
    hosts = {name: seen.get(name) for name in topology["etcd"]}
    found = _bootstrap_plan.decide(
        hosts,
        initial_cluster=cluster,
        token=token,
        other_hosts={name: one for name, one in seen.items() if name not in hosts},
        kubernetes_hosts=[
            name for name, one in observed.items() if one and not KUBERNETES_COMPONENTS.isdisjoint(one["components"])
        ],
        unobserved_masters=[name for name in topology["masters"] if not observed.get(name)],
    )
    return _bootstrap_plan.with_damage(found, hosts, component=_damage_plan.OBJECTS)


def decisions_for_events(
    topology: Topology, hostvars: Mapping[str, Any], *, cluster: str, token: str
) -> dict[str, _bootstrap_plan.Decision]:
    observed = _observation.of_hosts(topology["etcd"], hostvars, run=topology["run"])
    hosts = {name: _seen_for_events(observed[name]) if observed.get(name) else None for name in topology["etcd"]}
    found = _bootstrap_plan.decide_for_events(hosts, initial_cluster=cluster, token=token)
    return _bootstrap_plan.with_damage(found, hosts, component=_damage_plan.EVENTS)


def _seen(observed: Observation, data: str) -> _bootstrap_plan.Observation:
    return _of_member(
        observed, observed.get("etcd"), has_data=_has_log(observed["probes"], data), component="etcd", path=BOOTSTRAP
    )


def _seen_for_events(observed: Observation) -> _bootstrap_plan.Observation:
    member = observed.get("etcd_events")
    has_data = bool(member and member.get("data"))
    return _of_member(observed, member, has_data=has_data, component="etcd-events", path=EVENTS_BOOTSTRAP)


def _of_member(
    observed: Observation, member: Etcd | EtcdEvents | None, *, has_data: bool, component: str, path: str
) -> _bootstrap_plan.Observation:
    bootstrap = _bootstrap_plan.parse_bootstrap((observed["contents"] or {}).get(path) or "")
    installed = observed["components"].get(component)
    state = installed.get("unit", {}).get("active") if installed else None
    return dataclasses.replace(
        bootstrap,
        data=has_data,
        running=state in ("active", "activating"),
        started=state == "active",
        cluster_id=(member.get("cluster") if member else None) or "",
        quorum=bool(member and member.get("quorum")),
        damage=(member.get("damage") if member else None) or "",
    )


def _has_log(probes: Mapping[str, str], data: str) -> bool:
    """Whether a host has a write-ahead log. It may have a directory of its own, and etcd's log is always in a folder named wal."""
    logs = [path for path in probes if path == data or path.endswith("/wal")]
    if not logs:
        raise _base.Refused(
            f"Nothing was changed. The module host_facts has not checked {data} on every host. Add it to its option probes."
        )
    return any(probes[path] == "filled" for path in logs)


class ActionModule(_base.LocalAction):
    """Return the decision for each host, or fail if a host of the play must not start etcd."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "cluster": {"type": "str", "required": True},
        "data": {"type": "path", "required": True},
        "events": {"type": "bool", "default": False},
        "token": {"type": "str", "required": True, "no_log": False},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology, hostvars = _cluster_topology.of(task_vars), task_vars["hostvars"]
        if arguments["events"]:
            found = decisions_for_events(topology, hostvars, cluster=arguments["cluster"], token=arguments["token"])
        else:
            found = decisions(
                topology, hostvars, data=arguments["data"], cluster=arguments["cluster"], token=arguments["token"]
            )
        problems = {
            name: found[name].problem
            for name in task_vars["ansible_play_hosts"]
            if name in found and found[name].problem
        }
        if problems:
            hosts_of: dict[str, list[str]] = {}
            for name, problem in problems.items():
                hosts_of.setdefault(problem, []).append(name)
            raise _base.Refused("\n".join(f"{', '.join(names)}: {problem}" for problem, names in hosts_of.items()))
        return {"hosts": {name: dataclasses.asdict(one) for name, one in found.items()}}
