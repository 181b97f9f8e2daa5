# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to decide which etcd hosts bootstrap a cluster and which join one.

A cluster is bootstrapped only if all etcd hosts and masters are reachable, and no host belongs to a cluster already. A
member that is down joins if the others have quorum. The step fails if a host of the play must not start etcd.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ....module_utils._host_observation import Etcd, EtcdEvents, Observation
from ..._action import _base
from ..._common._arguments import LocalPath
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Topology
from ..._observe._observation_options import BOOTSTRAP_FILE, EVENTS_BOOTSTRAP_FILE
from . import _bootstrap_plan, _damage_plan

KUBERNETES_COMPONENTS = frozenset(["kube-apiserver", "kubelet"])
"""Components that are installed only after etcd was bootstrapped. They are a sign of an existing cluster."""


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        cluster: value of C(initial-cluster) for a bootstrap.
        data: the directory of the write-ahead log, which host_facts has probed. A host without files there has no data.
        token: cluster token for a new bootstrap. It must be unique. Members of an abandoned cluster with the same names
            and addresses are then never taken for members of this one.
        events: whether to decide for the etcd for Events. Only its own members count then.
    """

    cluster: str
    data: LocalPath
    token: str
    events: bool = False


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    hostvars = task.variables["hostvars"]
    cluster = arguments.cluster
    token = arguments.token
    if arguments.events:
        by_host = decide_for_events(topology, hostvars, cluster=cluster, token=token)
    else:
        by_host = decide_for_hosts(topology, hostvars, data=arguments.data, cluster=cluster, token=token)

    hosts_by_problem: dict[str, list[str]] = {}
    for name in task.variables["ansible_play_hosts"]:
        decision = by_host.get(name)
        if decision and decision.problem:
            hosts_by_problem.setdefault(decision.problem, []).append(name)
    if hosts_by_problem:
        lines = [f"{', '.join(names)}: {problem}" for problem, names in hosts_by_problem.items()]
        raise _base.Refused("\n".join(lines))
    return {"hosts": {name: dataclasses.asdict(decision) for name, decision in by_host.items()}}


def decide_for_hosts(
    topology: Topology, hostvars: Mapping[str, Any], *, data: str, cluster: str, token: str
) -> dict[str, _bootstrap_plan.BootstrapDecision]:
    """Decide what each reachable etcd host does. C(data), C(cluster) and C(token) are the options of the module."""
    observations = _observation.get_for_hosts([*topology["etcd"], *topology["hosts"]], hostvars, run=topology["run"])
    members = {}
    kubernetes_hosts = []
    for name, observation in observations.items():
        if not observation:
            continue
        members[name] = _parse_main_member(observation, data)
        if KUBERNETES_COMPONENTS.intersection(observation["components"]):
            kubernetes_hosts.append(name)

    etcd_hosts = {name: members.get(name) for name in topology["etcd"]}
    by_host = _bootstrap_plan.decide(
        etcd_hosts,
        initial_cluster=cluster,
        token=token,
        other_hosts={name: member for name, member in members.items() if name not in etcd_hosts},
        kubernetes_hosts=kubernetes_hosts,
        unobserved_masters=[name for name in topology["masters"] if not observations.get(name)],
    )
    return _bootstrap_plan.refuse_damaged_members(by_host, etcd_hosts, component=_damage_plan.MAIN_ETCD)


def decide_for_events(
    topology: Topology, hostvars: Mapping[str, Any], *, cluster: str, token: str
) -> dict[str, _bootstrap_plan.BootstrapDecision]:
    """Decide what each reachable etcd host does with its member of the etcd for Events."""
    observations = _observation.get_for_hosts(topology["etcd"], hostvars, run=topology["run"])
    etcd_hosts = {}
    for name in topology["etcd"]:
        observation = observations.get(name)
        etcd_hosts[name] = _parse_events_member(observation) if observation else None
    by_host = _bootstrap_plan.decide_for_events(etcd_hosts, initial_cluster=cluster, token=token)
    return _bootstrap_plan.refuse_damaged_members(by_host, etcd_hosts, component=_damage_plan.EVENTS_ETCD)


def _parse_main_member(observation: Observation, data: str) -> _bootstrap_plan.MemberObservation:
    has_data = _has_log(observation["probes"], data)
    return _parse_member(observation, observation.get("etcd"), has_data=has_data, component="etcd", path=BOOTSTRAP_FILE)


def _parse_events_member(observation: Observation) -> _bootstrap_plan.MemberObservation:
    facts = observation.get("etcd_events")
    has_data = bool(facts and facts.get("data"))
    return _parse_member(observation, facts, has_data=has_data, component="etcd-events", path=EVENTS_BOOTSTRAP_FILE)


def _parse_member(
    observation: Observation, facts: Etcd | EtcdEvents | None, *, has_data: bool, component: str, path: str
) -> _bootstrap_plan.MemberObservation:
    """Combine the bootstrap file at C(path), the state of the unit, and the facts about the member."""
    file_contents = observation["contents"] or {}
    member = _bootstrap_plan.parse_bootstrap(file_contents.get(path) or "")

    installed = observation["components"].get(component)
    unit_state = installed.get("unit", {}).get("active") if installed else None
    member = dataclasses.replace(
        member,
        data=has_data,
        running=unit_state in ("active", "activating"),
        started=unit_state == "active",
    )
    if not facts:
        return member
    return dataclasses.replace(
        member,
        cluster_id=facts.get("cluster") or "",
        quorum=bool(facts.get("quorum")),
        damage=facts.get("damage") or "",
    )


def _has_log(probes: Mapping[str, str], data: str) -> bool:
    """Return whether a host has a write-ahead log. It may be outside the data directory, but is always named wal."""
    logs = [path for path in probes if path == data or path.endswith("/wal")]
    if not logs:
        raise _base.Refused(
            f"Nothing was changed. The module host_facts has not checked {data} on every host. "
            "Add it to its option probes."
        )
    return any(probes[path] == "filled" for path in logs)
