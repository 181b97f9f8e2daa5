# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what each etcd host does when etcd starts: bootstrap a cluster, keep its data, or join.

The rules prevent a second cluster beside an existing one. Hosts bootstrap a cluster only if all of this holds:

- Every etcd host of the inventory was observed, and none belongs to an existing cluster.
- No other host holds a member of an existing cluster, or runs Kubernetes components that need one.
- The data that hosts hold belongs to one cluster.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._etcd import _damage_plan

BOOTSTRAP, KEEP, JOIN, REFUSE = "bootstrap", "keep", "join", "refuse"
NEW, EXISTING, JOINING, ABSENT = "new", "existing", "joining", "absent"


@dataclasses.dataclass(frozen=True)
class Observation:
    """What was observed on one etcd host.

    Attributes:
        data: whether its data directory holds a member.
        state: the state in its bootstrap file. V(new): the cluster has not had quorum yet. V(joining): the host was added and has no vote yet.
            V(existing): the host is a voter. V(absent): there is no such file, or it cannot be read.
        running: whether the etcd process runs.
        started: whether systemd reports the unit as active. It does so once the member has reached quorum.
        initial_cluster: the initial cluster in its bootstrap file; empty if unknown.
        token: the initial cluster token in its bootstrap file; empty if unknown.
        cluster_id: ID of the cluster that its data belongs to; empty if unknown.
        quorum: whether the member has quorum.
        damage: what shows that its data is damaged; empty if nothing does.
    """

    data: bool
    state: str = ABSENT
    running: bool = False
    started: bool = False
    initial_cluster: str = ""
    token: str = ""
    cluster_id: str = ""
    quorum: bool = False
    damage: str = ""


@dataclasses.dataclass(frozen=True)
class Decision:
    """What one host does, and why.

    Attributes:
        action: V(bootstrap) a new cluster with the other hosts, V(keep) its data, V(join) as a learner, or V(refuse).
        reason: the explanation for the user.
        back_up: whether its data has to be backed up and moved away first.
        token: with V(bootstrap), the initial cluster token. No other cluster has it, even one with the same names and addresses.
        returns: with V(join), whether the host may still be a member that is down. etcd adds no member while one is down, so this host goes first.
    """

    action: str
    reason: str
    back_up: bool = False
    token: str = ""
    returns: bool = False

    @property
    def problem(self) -> str:
        """Why etcd must not be started on this host now. Empty if it may be."""
        if self.back_up:
            return f"{self.reason} Run the playbook reset for the etcd nodes, which backs up their data, and then site again."
        return self.reason if self.action == REFUSE else ""


def parse_bootstrap(text: str) -> Observation:
    """Read a bootstrap file. A file that is empty or cannot be read counts as absent.

    Only the file of a host that is joining names the cluster together with the state V(existing).
    """
    settings = {
        name.strip(): value.strip().strip("\"'")
        for name, _equals, value in (line.partition("=") for line in text.splitlines())
    }
    state = settings.get("ETCD_INITIAL_CLUSTER_STATE", "")
    initial_cluster, token = settings.get("ETCD_INITIAL_CLUSTER", ""), settings.get("ETCD_INITIAL_CLUSTER_TOKEN", "")
    if state == EXISTING and initial_cluster:
        return Observation(data=False, state=JOINING, initial_cluster=initial_cluster)
    return Observation(
        data=False, state=state if state in (NEW, EXISTING) else ABSENT, initial_cluster=initial_cluster, token=token
    )


def decide(
    hosts: Mapping[str, Optional[Observation]],
    *,
    initial_cluster: str = "",
    token: str = "",
    other_hosts: Optional[Mapping[str, Observation]] = None,
    kubernetes_hosts: Collection[str] = (),
    unobserved_masters: Collection[str] = (),
) -> dict[str, Decision]:
    """Decide what each observed host does.

    Args:
        hosts: every etcd host of the topology. The value is None if the host was not observed: it is unreachable, or excluded by a limit.
        initial_cluster: the initial cluster for a bootstrap now. Hosts that began one with other members start over.
        token: the initial cluster token for a new bootstrap. A bootstrap that is resumed keeps its own token.
        other_hosts: observations of hosts that are not, or no longer, etcd hosts.
        kubernetes_hosts: hosts with Kubernetes components. Those are installed only after etcd was bootstrapped.
        unobserved_masters: masters that were not observed, and may have such components.
    """
    observed = {name: observation for name, observation in hosts.items() if observation is not None}
    members = sorted(
        name for name, one in observed.items() if one.state in (EXISTING, JOINING) or (one.running and one.quorum)
    )
    by_cluster = _hosts_by_cluster_id(observed)
    # Bootstraps that never had quorum may have left several cluster IDs. That data is empty, so it is no reason to refuse.
    if len(by_cluster) > 1 and (members or any(one.data and one.state == ABSENT for one in observed.values())):
        return dict.fromkeys(observed, Decision(REFUSE, _different_clusters(by_cluster, observed)))
    if problem := _running_without_data(observed, count=len(hosts)):
        return dict.fromkeys(observed, Decision(REFUSE, problem))
    if members:
        return {name: _with_existing_cluster(name, observed, members) for name in observed}
    former = sorted(name for name, one in (other_hosts or {}).items() if one.data and one.state in (EXISTING, JOINING))
    if former:
        return dict.fromkeys(observed, Decision(REFUSE, _all_members_replaced(former, sorted(hosts))))
    unobserved = sorted({*hosts, *unobserved_masters} - set(observed))
    if unobserved:
        return {name: _with_unobserved_hosts(one, unobserved) for name, one in observed.items()}
    if kubernetes_hosts and not any(one.data for one in observed.values()):
        return dict.fromkeys(observed, Decision(REFUSE, _all_data_lost(sorted(kubernetes_hosts), sorted(hosts))))
    return _without_existing_cluster(observed, initial_cluster, token)


def decide_for_events(
    hosts: Mapping[str, Optional[Observation]], *, initial_cluster: str, token: str
) -> dict[str, Decision]:
    """Likewise for the etcd for Events. A cluster can do without its data, so no other host counts, and no refusal leads to a reset."""
    unobserved = sorted(name for name, one in hosts.items() if one is None)
    unobserved_reason = (
        f"The etcd for Events has to be bootstrapped on all etcd nodes together, but {', '.join(unobserved)} could not be observed. Make them "
        "reachable and run without --limit, or do without it for now: -e cluster_events_store=shared"
    )
    other_reason = (
        "The members of the etcd for Events do not have the data of one cluster in etcd_events_directory. If that variable has changed, set it back. "
        f"Otherwise start it anew. {_damage_plan.START_ANEW}"
    )
    found = decide(hosts, initial_cluster=initial_cluster, token=token)
    is_new = not any(one.data for one in hosts.values() if one)
    refusal = Decision(REFUSE, unobserved_reason if unobserved and is_new else other_reason)
    return {name: refusal if one.problem else one for name, one in found.items()}


def with_damage(
    found: Mapping[str, Decision], hosts: Mapping[str, Optional[Observation]], *, component: str
) -> dict[str, Decision]:
    """The decisions, with a refusal for damaged data, unless the run can still start the other members. A host without a log joins anyway."""
    observed = {name: one for name, one in hosts.items() if one}
    damaged = {name: one for name, one in observed.items() if one.damage and one.state in (EXISTING, JOINING)}
    chosen = _damage_plan.remedy(damaged, members=len(hosts), has_quorum=any(one.quorum for one in observed.values()))
    advice = _damage_plan.advice(chosen, damaged, component=component)
    refusals = {
        name: Decision(
            REFUSE, f"No member was changed, because {_damage_plan.finding(component, name, one.damage)}. {advice}"
        )
        for name, one in damaged.items()
        if not found[name].problem and (chosen == _damage_plan.RESTORE or (chosen == _damage_plan.REJOIN and one.data))
    }
    return {**found, **refusals}


def _hosts_by_cluster_id(observed: Mapping[str, Observation]) -> dict[str, list[str]]:
    """Hosts that hold data, by the ID of the cluster that it belongs to. Data with an unknown ID is left out."""
    found: dict[str, list[str]] = {}
    for name, one in sorted(observed.items()):
        if one.data and one.cluster_id:
            found.setdefault(one.cluster_id, []).append(name)
    return found


def _different_clusters(by_cluster: Mapping[str, list[str]], observed: Mapping[str, Observation]) -> str:
    def shown(cluster_id: str) -> str:
        with_quorum = [name for name in by_cluster[cluster_id] if observed[name].quorum]
        quorum = f"has quorum on {', '.join(with_quorum)}" if with_quorum else "no host reports quorum"
        return f"{', '.join(by_cluster[cluster_id])}: cluster {cluster_id} ({quorum})"

    return (
        "The etcd hosts hold data of different clusters. This happens when a restore did not include all of them. "
        f"{'; '.join(map(shown, by_cluster))}. If a restore was interrupted, run it again. Otherwise choose the cluster to keep, and reset all hosts of "
        "the other one together: run the playbook reset with --limit HOST,HOST and -e reset_confirmed=true, which backs up their data. Then run the "
        "playbook site: they join the cluster that you keep."
    )


def _running_without_data(observed: Mapping[str, Observation], *, count: int) -> str:
    """Why healthy members whose data directory looks empty must not join anew. Empty if single members have really lost their data.

    The preflight has refused a member whose data is still in its former directory.
    """
    empty = sorted(name for name, one in observed.items() if one.running and one.quorum and not one.data)
    if len(empty) < _quorum.quorum(count) or any(one.data for one in observed.values()):
        return ""
    return (
        f"etcd is healthy on {', '.join(empty)}, but no data directory has its data. No member was changed. If etcd_data_directory or "
        "etcd_log_directory has changed, set it back. If the data was deleted, do not restart etcd: run the playbook backup now, and then restore."
    )


def _with_existing_cluster(name: str, observed: Mapping[str, Observation], members: list[str]) -> Decision:
    one = observed[name]
    exists = f"{', '.join(members)} {'belongs' if len(members) == 1 else 'belong'} to an existing cluster"
    if not one.data:
        return Decision(JOIN, f"{exists}, and this host has no data: it joins as a learner.")
    if one.state == JOINING:
        return Decision(JOIN, f"{exists}, and this host has not finished joining: it continues.")
    with_quorum = sorted(other for other, that in observed.items() if that.quorum and that.cluster_id == one.cluster_id)
    if one.cluster_id and with_quorum and not (one.started or one.quorum):
        # The join compares the data with the member list. It only starts a host that is still a member, and backs up the data of a removed one.
        reason = f"The cluster has quorum on {', '.join(with_quorum)}, but not on this host: it starts, or joins again if it was removed."
        return Decision(JOIN, reason, returns=True)
    return Decision(KEEP, f"{exists}, and this host has its data.")


def _all_members_replaced(former: list[str], hosts: list[str]) -> str:
    return (
        f"{', '.join(former)} {'holds' if len(former) == 1 else 'hold'} the data of an existing cluster, but the etcd hosts of the inventory "
        f"({', '.join(hosts)}) have none: they would bootstrap a second cluster without its objects. To move etcd, put the old and the new hosts "
        "into the group etcd and run the playbook site. Then remove the old members with the playbook remove and remove_members."
    )


def _all_data_lost(kubernetes_hosts: list[str], hosts: list[str]) -> str:
    return (
        f"{show_hosts(kubernetes_hosts)} {'belongs' if len(kubernetes_hosts) == 1 else 'belong'} to an existing cluster, but no etcd host of the inventory "
        f"({', '.join(hosts)}) has its data: they would bootstrap a second cluster without its objects. If other hosts are the members, put them into "
        "the group etcd. If all data was lost, run the playbook restore with a snapshot. To start with an empty cluster, run the playbook reset for all hosts."
    )


def _with_unobserved_hosts(one: Observation, unobserved: list[str]) -> Decision:
    if one.data and one.state == NEW:
        # This is safe because no host gets the state "existing" before the cluster has quorum.
        return Decision(
            BOOTSTRAP, "The cluster never had quorum: its bootstrap continues with the same members.", token=one.token
        )
    if one.data:
        return Decision(KEEP, "This host has data, and it is always safe to start with it.")
    return Decision(
        REFUSE,
        f"No host that was reached belongs to an existing cluster, but {', '.join(unobserved)} could not be observed. Make them reachable, "
        "and run without --limit: an empty host joins only in a run that observes a member, and a new cluster needs all its hosts. Take them out of "
        "the inventory only if the cluster has never run.",
    )


def _without_existing_cluster(
    observed: Mapping[str, Observation], initial_cluster: str, token: str
) -> dict[str, Decision]:
    unidentified = sorted(name for name, one in observed.items() if one.data and one.state == ABSENT)
    if unidentified and len(unidentified) == sum(one.data for one in observed.values()) == len(observed):
        return dict.fromkeys(observed, Decision(KEEP, "Every etcd host has data, so the cluster exists."))
    if unidentified:
        reason = (
            f"{', '.join(unidentified)} has etcd data without a bootstrap file, and other hosts have none. A new cluster beside it could lose that data. "
            "Restore the file /etc/etcd/bootstrap.env, or rename its data directory, and run again."
        )
        return dict.fromkeys(observed, Decision(REFUSE, reason))
    tokens = sorted({one.token for one in observed.values() if one.data})
    start_over = _members_changed(observed, initial_cluster) or len(tokens) > 1
    chosen = tokens[0] if tokens and not start_over else token
    return {name: _bootstrap(one, start_over=start_over, token=chosen) for name, one in observed.items()}


def _members_changed(observed: Mapping[str, Observation], initial_cluster: str) -> bool:
    """Whether names or addresses have changed since a bootstrap that never had quorum."""
    begun = [one.initial_cluster for one in observed.values() if one.data and one.initial_cluster]
    return bool(initial_cluster) and any(_members(former) != _members(initial_cluster) for former in begun)


def _bootstrap(one: Observation, *, start_over: bool, token: str) -> Decision:
    if not one.data:
        return Decision(BOOTSTRAP, "No etcd host belongs to an existing cluster.", token=token)
    if start_over:
        reason = "An earlier bootstrap never had quorum, and names or addresses have changed since, or there were several: all hosts start over."
        return Decision(BOOTSTRAP, reason, back_up=True, token=token)
    return Decision(
        BOOTSTRAP, "The cluster never had quorum: its bootstrap continues with the same members.", token=token
    )


def _members(initial_cluster: str) -> frozenset[str]:
    return frozenset(initial_cluster.split(","))
