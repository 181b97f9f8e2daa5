# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides the part C(rejoin) of the plan of a run.

Each host checks its damage again before it changes anything.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ....module_utils._etcd._model import CORRUPT
from ....module_utils._host_observation import Etcd, EtcdEvents, Observation
from ..._common._facts._cluster_topology import Topology
from ..._observe._observation_options import BOOTSTRAP_FILE, EVENTS_BOOTSTRAP_FILE
from .._etcd import _bootstrap_plan, _damage_plan
from .._etcd._damage_plan import EVENTS_ETCD, MAIN_ETCD
from . import _model


class RejoinError(Exception):
    """A member cannot join again now."""


def plan_named(topology: Topology, observations: Mapping[str, Observation], names: Sequence[str]) -> _model.Rejoin:
    """Plan the rejoin of the members that the user has named to the playbook maintain_etcd."""
    members = _get_members(observations, MAIN_ETCD)
    if any(name not in members for name in names):
        return _model.Rejoin()
    if any(CORRUPT in (member["trouble"] or "") for member in members.values()):
        # This alarm has its own plays.
        return _model.Rejoin()
    for name in names:
        etcd = observations[name].get("etcd")
        if etcd and etcd.get("elsewhere"):
            raise RejoinError(
                f"{name} has its data in another directory. Set etcd_data_directory and etcd_log_directory back."
            )
    chosen = {
        component: _find_members_to_rejoin(topology, observations, names, component=component)
        for component in (MAIN_ETCD, EVENTS_ETCD)
    }
    return plan(topology, observations, chosen)


def plan(
    topology: Topology, observations: Mapping[str, Observation], chosen: Mapping[str, Sequence[str]]
) -> _model.Rejoin:
    """Plan the rejoin of the chosen members of each etcd. Raise L(RejoinError) if a host is not ready for it."""
    etcd = sorted(chosen.get(MAIN_ETCD, ()))
    events = sorted(chosen.get(EVENTS_ETCD, ()))
    hosts = sorted({*etcd, *events})
    for name in hosts:
        if name not in observations:
            raise RejoinError(f"{name} could not be observed. Make it reachable, and run without --limit.")
        if f"{topology['binaries']['etcd']}/etcd" not in observations[name]["artifacts"]:
            raise RejoinError(
                f"The run wants etcd {topology['versions']['etcd']}, which {name} lacks. "
                "Set the version that runs in cluster_versions, until it has joined."
            )
    return _model.Rejoin(etcd=etcd, events=events, hosts=hosts)


def _find_members_to_rejoin(
    topology: Topology, observations: Mapping[str, Observation], names: Sequence[str], *, component: str
) -> list[str]:
    """Return those of the named members that are down, or have not finished joining."""
    members = _get_members(observations, component)
    path = BOOTSTRAP_FILE if component == MAIN_ETCD else EVENTS_BOOTSTRAP_FILE
    to_rejoin = []
    for name in dict.fromkeys(names):
        if name not in members:
            continue
        state = _bootstrap_plan.parse_bootstrap(observations[name]["contents"].get(path) or "").state
        is_down = state == _bootstrap_plan.EXISTING and not members[name]["quorum"]
        if is_down or state == _bootstrap_plan.JOINING:
            to_rejoin.append(name)

    # With a limit, only the host can find out whether the others have quorum.
    all_observed = len(members) == len(topology["etcd"])
    if to_rejoin and all_observed and not any(member["quorum"] for member in members.values()):
        damaged = [name for name, member in members.items() if member.get("damage")] or to_rejoin
        remedy = _damage_plan.choose_remedy(damaged, members=len(members), has_quorum=False)
        raise RejoinError(
            f"{component} has no quorum. {_damage_plan.describe_remedy(remedy, damaged, component=component)}"
        )
    return to_rejoin


def _get_members(observations: Mapping[str, Observation], component: str) -> dict[str, Etcd | EtcdEvents]:
    members: dict[str, Etcd | EtcdEvents] = {}
    for name, observation in observations.items():
        member = observation.get("etcd") if component == MAIN_ETCD else observation.get("etcd_events")
        if member:
            members[name] = member
    return members
