# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether each etcd host bootstraps a cluster, keeps its data, or joins.

The rules prevent a second cluster beside an existing one. Hosts bootstrap a cluster only if all of this holds:

- Every etcd host of the inventory was observed, and none belongs to an existing cluster.
- No other host holds a member of an existing cluster, or runs Kubernetes components that need one.
- The data that hosts hold belongs to one cluster.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import Optional

from ....module_utils._etcd import _quorum
from ....module_utils._problem import show_hosts
from . import _damage_plan

# What a host does.
BOOTSTRAP = "bootstrap"
KEEP = "keep"
JOIN = "join"
REFUSE = "refuse"

# The states of its bootstrap file.
NEW = "new"
EXISTING = "existing"
JOINING = "joining"
ABSENT = "absent"

_RESUME_REASON = "The cluster never had quorum: its bootstrap continues with the same members."


@dataclasses.dataclass(frozen=True)
class MemberObservation:
    """What was observed on one etcd host.

    Attributes:
        data: whether its data directory holds a member.
        state: the state in its bootstrap file. V(new): the cluster has not had quorum yet. V(joining): the host was
            added and has no vote yet. V(existing): the host is a voter. V(absent): there is no such file, or it cannot
            be read.
        running: whether the etcd process runs.
        started: whether systemd reports the unit as active. It does so once the member has reached quorum.
        initial_cluster: the initial cluster in its bootstrap file; empty if unknown.
        token: the initial cluster token in its bootstrap file; empty if unknown.
        cluster_id: ID of the cluster that its data belongs to; empty if unknown.
        quorum: whether the member has quorum.
        damage: the evidence that its data is damaged; empty if there is none.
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

    @property
    def has_joined(self) -> bool:
        """Whether its bootstrap file says that it is a voter or a learner of an existing cluster."""
        return self.state in (EXISTING, JOINING)

    @property
    def is_healthy(self) -> bool:
        return self.running and self.quorum

    @property
    def has_unidentified_data(self) -> bool:
        """Whether it has data, but no bootstrap file that says where the data comes from."""
        return self.data and self.state == ABSENT


@dataclasses.dataclass(frozen=True)
class BootstrapDecision:
    """What one host does, and why.

    Attributes:
        action: V(bootstrap) a new cluster with the other hosts, V(keep) its data, V(join) as a learner, or V(refuse).
        reason: the explanation for the user.
        back_up: whether its data has to be backed up and moved away first.
        token: with V(bootstrap), the initial cluster token. No other cluster has it, even one with the same names and
            addresses.
        returns: with V(join), whether the host may still be a member that is down. etcd adds no member while one is
            down, so this host goes first.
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
            return (
                f"{self.reason} Run the playbook reset for the etcd nodes, which backs up their data, "
                "and then site again."
            )
        return self.reason if self.action == REFUSE else ""


def parse_bootstrap(text: str) -> MemberObservation:
    """Read a bootstrap file. A file that is empty or cannot be read counts as absent.

    Only the file of a host that is joining names the cluster together with the state V(existing).
    """
    settings = {}
    for line in text.splitlines():
        name, _equals, value = line.partition("=")
        settings[name.strip()] = value.strip().strip("\"'")

    state = settings.get("ETCD_INITIAL_CLUSTER_STATE", "")
    initial_cluster = settings.get("ETCD_INITIAL_CLUSTER", "")
    token = settings.get("ETCD_INITIAL_CLUSTER_TOKEN", "")
    if state == EXISTING and initial_cluster:
        return MemberObservation(data=False, state=JOINING, initial_cluster=initial_cluster)
    if state not in (NEW, EXISTING):
        state = ABSENT
    return MemberObservation(data=False, state=state, initial_cluster=initial_cluster, token=token)


def decide(
    hosts: Mapping[str, Optional[MemberObservation]],
    *,
    initial_cluster: str = "",
    token: str = "",
    other_hosts: Optional[Mapping[str, MemberObservation]] = None,
    kubernetes_hosts: Collection[str] = (),
    unobserved_masters: Collection[str] = (),
) -> dict[str, BootstrapDecision]:
    """Decide what each observed host does.

    Args:
        hosts: every etcd host of the topology. The value is None if the host is unreachable, or excluded by a limit.
        initial_cluster: the initial cluster for a bootstrap now. Hosts that began one with other members start over.
        token: the initial cluster token for a new bootstrap. A bootstrap that is resumed keeps its own token.
        other_hosts: observations of hosts that are not, or no longer, etcd hosts.
        kubernetes_hosts: hosts with Kubernetes components. Those are installed only after etcd was bootstrapped.
        unobserved_masters: masters that were not observed, and may have such components.
    """
    observed = {name: host for name, host in hosts.items() if host is not None}
    members = sorted(name for name, host in observed.items() if host.has_joined or host.is_healthy)
    has_data = any(host.data for host in observed.values())

    # Bootstraps that never had quorum may have left several cluster IDs. That data is empty, so it does not count.
    hosts_by_cluster = _group_by_cluster_id(observed)
    has_unidentified_data = any(host.has_unidentified_data for host in observed.values())
    if len(hosts_by_cluster) > 1 and (members or has_unidentified_data):
        return _refuse_all(observed, _explain_different_clusters(hosts_by_cluster, observed))

    # Single members may really have lost their data. But a healthy cluster without any must not join anew.
    # The preflight has refused a member whose data is still in its former directory.
    healthy = sorted(name for name, host in observed.items() if host.is_healthy)
    if not has_data and len(healthy) >= _quorum.compute_quorum(len(hosts)):
        return _refuse_all(observed, _explain_running_without_data(healthy))

    if members:
        return {name: _decide_with_existing_cluster(host, observed, members) for name, host in observed.items()}

    other_hosts = other_hosts or {}
    former_members = sorted(name for name, host in other_hosts.items() if host.data and host.has_joined)
    if former_members:
        return _refuse_all(observed, _explain_all_members_replaced(former_members, sorted(hosts)))

    unobserved = sorted({*hosts, *unobserved_masters} - set(observed))
    if unobserved:
        return {name: _decide_with_unobserved_hosts(host, unobserved) for name, host in observed.items()}

    if kubernetes_hosts and not has_data:
        return _refuse_all(observed, _explain_all_data_lost(sorted(kubernetes_hosts), sorted(hosts)))
    return _decide_without_existing_cluster(observed, initial_cluster, token)


def decide_for_events(
    hosts: Mapping[str, Optional[MemberObservation]], *, initial_cluster: str, token: str
) -> dict[str, BootstrapDecision]:
    """Decide what each observed host does with its member of the etcd for Events.

    A cluster can do without that data. So no other host counts, and no refusal leads to a reset.
    """
    unobserved = sorted(name for name, host in hosts.items() if host is None)
    has_data = any(host.data for host in hosts.values() if host)
    if unobserved and not has_data:
        refusal_reason = (
            "The etcd for Events has to be bootstrapped on all etcd nodes together, "
            f"but {', '.join(unobserved)} could not be observed. "
            "Make them reachable and run without --limit, or do without it for now: -e cluster_events_store=shared"
        )
    else:
        refusal_reason = (
            "The members of the etcd for Events do not have the data of one cluster in etcd_events_directory. "
            f"If that variable has changed, set it back. Otherwise start it anew. {_damage_plan.RECREATE_EVENTS_ADVICE}"
        )

    decisions = decide(hosts, initial_cluster=initial_cluster, token=token)
    for name, decision in decisions.items():
        if decision.problem:
            decisions[name] = BootstrapDecision(REFUSE, refusal_reason)
    return decisions


def refuse_damaged_members(
    decisions: Mapping[str, BootstrapDecision], hosts: Mapping[str, Optional[MemberObservation]], *, component: str
) -> dict[str, BootstrapDecision]:
    """Return the decisions with a refusal for each damaged member, unless the run can still start the others."""
    observed = {name: host for name, host in hosts.items() if host}
    damaged = {name: host for name, host in observed.items() if host.damage and host.has_joined}
    has_quorum = any(host.quorum for host in observed.values())
    remedy = _damage_plan.choose_remedy(damaged, members=len(hosts), has_quorum=has_quorum)
    advice = _damage_plan.describe_remedy(remedy, damaged, component=component)

    result = dict(decisions)
    for name, host in damaged.items():
        if decisions[name].problem:
            continue
        # A host without a log joins anyway.
        needs_rejoin = remedy == _damage_plan.REJOIN and host.data
        if needs_rejoin or remedy == _damage_plan.RESTORE:
            finding = _damage_plan.describe_damage(component, name, host.damage)
            result[name] = BootstrapDecision(REFUSE, f"No member was changed, because {finding}. {advice}")
    return result


def _refuse_all(names: Collection[str], reason: str) -> dict[str, BootstrapDecision]:
    return dict.fromkeys(names, BootstrapDecision(REFUSE, reason))


def _group_by_cluster_id(observed: Mapping[str, MemberObservation]) -> dict[str, list[str]]:
    """Group the hosts by the ID of the cluster that their data belongs to. Data with an unknown ID is left out."""
    hosts_by_cluster: dict[str, list[str]] = {}
    for name, host in sorted(observed.items()):
        if host.data and host.cluster_id:
            hosts_by_cluster.setdefault(host.cluster_id, []).append(name)
    return hosts_by_cluster


def _decide_with_existing_cluster(
    host: MemberObservation, observed: Mapping[str, MemberObservation], members: list[str]
) -> BootstrapDecision:
    verb = "belongs" if len(members) == 1 else "belong"
    evidence = f"{', '.join(members)} {verb} to an existing cluster"
    if not host.data:
        return BootstrapDecision(JOIN, f"{evidence}, and this host has no data: it joins as a learner.")
    if host.state == JOINING:
        return BootstrapDecision(JOIN, f"{evidence}, and this host has not finished joining: it continues.")

    with_quorum = sorted(name for name, peer in observed.items() if peer.quorum and peer.cluster_id == host.cluster_id)
    is_down = not host.started and not host.quorum
    if is_down and host.cluster_id and with_quorum:
        # The join compares the data with the member list.
        # It only starts a host that is still a member, and backs up the data of a removed one.
        reason = (
            f"The cluster has quorum on {', '.join(with_quorum)}, but not on this host: it starts, "
            "or joins again if it was removed."
        )
        return BootstrapDecision(JOIN, reason, returns=True)
    return BootstrapDecision(KEEP, f"{evidence}, and this host has its data.")


def _decide_with_unobserved_hosts(host: MemberObservation, unobserved: list[str]) -> BootstrapDecision:
    if host.data and host.state == NEW:
        # This is safe because no host gets the state "existing" before the cluster has quorum.
        return BootstrapDecision(BOOTSTRAP, _RESUME_REASON, token=host.token)
    if host.data:
        return BootstrapDecision(KEEP, "This host has data, and it is always safe to start with it.")
    return BootstrapDecision(
        REFUSE,
        f"No host that was reached belongs to an existing cluster, but {', '.join(unobserved)} could not be observed. "
        "Make them reachable, and run without --limit: an empty host joins only in a run that observes a member, "
        "and a new cluster needs all its hosts. Take them out of the inventory only if the cluster has never run.",
    )


def _decide_without_existing_cluster(
    observed: Mapping[str, MemberObservation], initial_cluster: str, token: str
) -> dict[str, BootstrapDecision]:
    unidentified = sorted(name for name, host in observed.items() if host.has_unidentified_data)
    if unidentified:
        if len(unidentified) == len(observed):
            return dict.fromkeys(observed, BootstrapDecision(KEEP, "Every etcd host has data, so the cluster exists."))
        reason = (
            f"{', '.join(unidentified)} has etcd data without a bootstrap file, and other hosts have none. "
            "A new cluster beside it could lose that data. "
            "Restore the file /etc/etcd/bootstrap.env, or rename its data directory, and run again."
        )
        return _refuse_all(observed, reason)

    earlier_tokens = sorted({host.token for host in observed.values() if host.data})
    start_over = _have_members_changed(observed, initial_cluster) or len(earlier_tokens) > 1
    if earlier_tokens and not start_over:
        token = earlier_tokens[0]
    return {name: _decide_bootstrap(host, start_over=start_over, token=token) for name, host in observed.items()}


def _have_members_changed(observed: Mapping[str, MemberObservation], initial_cluster: str) -> bool:
    """Return whether names or addresses have changed since a bootstrap that never had quorum."""
    if not initial_cluster:
        return False
    wanted_members = set(initial_cluster.split(","))
    earlier_clusters = [host.initial_cluster for host in observed.values() if host.data and host.initial_cluster]
    return any(set(cluster.split(",")) != wanted_members for cluster in earlier_clusters)


def _decide_bootstrap(host: MemberObservation, *, start_over: bool, token: str) -> BootstrapDecision:
    if not host.data:
        return BootstrapDecision(BOOTSTRAP, "No etcd host belongs to an existing cluster.", token=token)
    if start_over:
        reason = (
            "An earlier bootstrap never had quorum, and names or addresses have changed since, "
            "or there were several: all hosts start over."
        )
        return BootstrapDecision(BOOTSTRAP, reason, back_up=True, token=token)
    return BootstrapDecision(BOOTSTRAP, _RESUME_REASON, token=token)


def _explain_different_clusters(
    hosts_by_cluster: Mapping[str, list[str]], observed: Mapping[str, MemberObservation]
) -> str:
    clusters = []
    for cluster_id, names in hosts_by_cluster.items():
        with_quorum = [name for name in names if observed[name].quorum]
        quorum = f"has quorum on {', '.join(with_quorum)}" if with_quorum else "no host reports quorum"
        clusters.append(f"{', '.join(names)}: cluster {cluster_id} ({quorum})")
    return (
        "The etcd hosts hold data of different clusters. This happens when a restore did not include all of them. "
        f"{'; '.join(clusters)}. If a restore was interrupted, run it again. "
        "Otherwise choose the cluster to keep, and reset all hosts of the other one together: "
        "run the playbook reset with --limit HOST,HOST and -e reset_confirmed=true, which backs up their data. "
        "Then run the playbook site: they join the cluster that you keep."
    )


def _explain_running_without_data(healthy: list[str]) -> str:
    return (
        f"etcd is healthy on {', '.join(healthy)}, but no data directory has its data. No member was changed. "
        "If etcd_data_directory or etcd_log_directory has changed, set it back. "
        "If the data was deleted, do not restart etcd: run the playbook backup now, and then restore."
    )


def _explain_all_members_replaced(former_members: list[str], hosts: list[str]) -> str:
    verb = "holds" if len(former_members) == 1 else "hold"
    return (
        f"{', '.join(former_members)} {verb} the data of an existing cluster, "
        f"but the etcd hosts of the inventory ({', '.join(hosts)}) have none: "
        "they would bootstrap a second cluster without its objects. "
        "To move etcd, put the old and the new hosts into the group etcd and run the playbook site. "
        "Then remove the old members with the playbook remove and remove_members."
    )


def _explain_all_data_lost(kubernetes_hosts: list[str], hosts: list[str]) -> str:
    verb = "belongs" if len(kubernetes_hosts) == 1 else "belong"
    return (
        f"{show_hosts(kubernetes_hosts)} {verb} to an existing cluster, "
        f"but no etcd host of the inventory ({', '.join(hosts)}) has its data: "
        "they would bootstrap a second cluster without its objects. "
        "If other hosts are the members, put them into the group etcd. "
        "If all data was lost, run the playbook restore with a snapshot. "
        "To start with an empty cluster, run the playbook reset for all hosts."
    )
