# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the removal of hosts from a cluster, or only of their members from etcd.

The plan starts from the nodes and members that the cluster lists. So hosts that are dead, or no longer in the inventory, can be removed too.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._etcd import _quorum
from ....module_utils._names import index_by_node_name, to_node_name
from ....module_utils._pools._model import POOL
from ....module_utils._problem import show_hosts, to_one_line
from ....module_utils._witness._peers import MASTER_LABEL
from ..._settings import _repetition
from ..._state._expulsion import _expulsion_report
from . import _volume_report

ABANDON = "remove_abandon_volumes=true"


@dataclasses.dataclass(frozen=True)
class RemovalRequest:
    """What the user wants to remove.

    Attributes:
        hosts: names of hosts to remove completely.
        members: names of hosts to remove only from etcd.
        compromised: whether somebody else may have the keys of the hosts. The run does not contact them then.
        abandon_volumes: whether the hosts may leave although they have volumes.
    """

    hosts: tuple[str, ...] = ()
    members: tuple[str, ...] = ()
    compromised: bool = False
    abandon_volumes: bool = False

    @property
    def names(self) -> list[str]:
        return [*self.hosts, *(name for name in self.members if name not in self.hosts)]


@dataclasses.dataclass(frozen=True)
class ClusterState:
    """The state of the cluster, and of the hosts to remove.

    Attributes:
        leaving: for each host to remove that is in the inventory, the kinds that it loses, such as C(master) or C(etcd).
        inventory: names of all hosts of the inventory.
        dead: hosts to remove that SSH does not reach. Their nodes may still be Ready.
        etcd: members as C(etcd_info) lists them.
        nodes: nodes as C(nodes_info) lists them.
        volumes: the volumes of each node.
        volumes_problem: why the volumes are unknown.
    """

    leaving: Mapping[str, Collection[str]]
    inventory: Collection[str]
    dead: Collection[str]
    etcd: Sequence[Mapping[str, Any]]
    nodes: Sequence[Mapping[str, Any]]
    volumes: Mapping[str, Any] = dataclasses.field(default_factory=dict)
    volumes_problem: str = ""


@dataclasses.dataclass(frozen=True)
class RemovalPlan:
    """The plan, and the reasons to refuse it.

    Attributes:
        problems: reasons not to start, a sentence each.
        members: names of the members to remove from etcd, in this order.
        drained: nodes to drain first.
        deleted: nodes whose Node object is deleted at the end.
        banned: hosts whose certificates the API servers have to refuse.
        sentences: the plan for the user, a sentence for each host.
        valid_keys: a line about the keys that no ban reaches, for each master and member.
    """

    problems: tuple[str, ...]
    members: tuple[str, ...]
    drained: tuple[str, ...]
    deleted: tuple[str, ...]
    banned: tuple[str, ...]
    sentences: tuple[str, ...]
    valid_keys: tuple[str, ...]


def plan_removal(request: RemovalRequest, state: ClusterState, *, force: bool = False) -> RemovalPlan:
    """Plan the removal, and check it. C(force) skips the check of the quorum."""
    state = _with_inventory_names(request, state)
    members = _order_members(request, state)
    is_ready = {str(node["name"]): bool(node["ready"]) for node in state.nodes}
    deleted = tuple(name for name in request.hosts if name in is_ready)
    drained: tuple[str, ...] = ()
    banned = request.hosts
    if not request.compromised:
        drained = tuple(name for name in deleted if is_ready[name])
        banned = tuple(name for name in request.hosts if _has_node_certificates(name, state))

    problems = [*_check_names(request, state, members=members), *_check_running_masters(drained, state)]
    if members and not force:
        problems.extend(_check_quorum(state, members))
    volume_lines, confirmation_hint = _describe_volumes(request, state)
    if volume_lines and not request.abandon_volumes and not request.compromised:
        problems.extend(volume_lines)
        problems.append(confirmation_hint)

    sentences = []
    for name in request.names:
        steps = _describe_steps(
            name, request, state, is_member=name in members, is_drained=name in drained, is_banned=name in banned
        )
        sentences.append(f"{name}: {'; '.join(steps)}.")
    valid_keys = () if request.compromised else tuple(_describe_valid_keys(request, state, members=members))
    return RemovalPlan(
        problems=tuple(problems),
        members=members,
        drained=drained,
        deleted=deleted,
        banned=banned,
        sentences=tuple(sentences + volume_lines),
        valid_keys=valid_keys,
    )


def _with_inventory_names(request: RemovalRequest, state: ClusterState) -> ClusterState:
    """Return the state with each node named as in the inventory or the request."""
    host_names = index_by_node_name((*state.inventory, *request.names))
    nodes = [{**node, "name": host_names.get(node["name"], node["name"])} for node in state.nodes]
    return dataclasses.replace(state, nodes=nodes)


def _has_node_certificates(name: str, state: ClusterState) -> bool:
    """Whether a host needs a ban. A reset is not enough, because a copy of its disk may exist.

    A node of a pool does not count, because its certificates expire soon.
    """
    node = _find_node(name, state)
    if name in state.leaving:
        return bool(node) or not {"master", "worker"}.isdisjoint(state.leaving[name])
    return bool(node) and POOL not in node.get("labels", {})


def _find_node(name: str, state: ClusterState) -> Mapping[str, Any]:
    return next((node for node in state.nodes if node["name"] == name), {})


def _check_running_masters(ready: Collection[str], state: ClusterState) -> Iterator[str]:
    """Yield a problem for each master that runs, but cannot be reset. Its API server would go on without the bans."""
    # etcd notices a dead host before Kubernetes does.
    down = [member["name"] for member in state.etcd if not member["healthy"]]
    for name in ready:
        if name in state.dead and name not in down and "master" in state.leaving.get(name, ()):
            yield (
                f"SSH does not reach the master {name}, but its node is Ready, so its control plane would keep running. "
                "Repair SSH, or switch the host off and wait until its node is NotReady."
            )


def _order_members(request: RemovalRequest, state: ClusterState) -> tuple[str, ...]:
    """Return the members to remove, unhealthy ones first: their removal never costs quorum."""
    unhealthy_first = sorted(state.etcd, key=lambda member: bool(member["healthy"]))
    listed = [str(member["name"]) for member in unhealthy_first]
    requested = [name for name in listed if name in request.names]
    # etcd lists a member without a name until its first start. The inventory still knows such a host.
    unlisted = [name for name in request.names if "etcd" in state.leaving.get(name, ()) and name not in listed]
    return tuple(requested + unlisted)


def _check_names(request: RemovalRequest, state: ClusterState, *, members: Sequence[str]) -> Iterator[str]:
    """Yield a problem for the requested names that this run cannot remove."""
    host_names = index_by_node_name(state.inventory)
    for name in request.names:
        if name not in state.inventory and to_node_name(name) in host_names:
            yield f"{name} is {host_names[to_node_name(name)]} in the inventory. Use that name."

    non_members = [name for name in request.names if name not in members]
    not_leaving = [name for name in non_members if name in state.inventory and name not in state.leaving]
    not_etcd = [name for name in not_leaving if name in request.members]
    if not_etcd:
        yield (
            f"{_format_subject(not_etcd)} not among the etcd nodes, so there is no member to remove. "
            "Use remove_hosts to remove a whole host."
        )
    outside_limit = [name for name in not_leaving if name not in not_etcd]
    if outside_limit:
        yield (
            f"{_format_subject(outside_limit)} not part of this run. "
            "Leave out --limit: remove_hosts already selects the hosts."
        )

    nodes = {str(node["name"]) for node in state.nodes}
    unknown = [name for name in non_members if name not in state.inventory and name not in nodes]
    if unknown:
        all_members = ", ".join(str(member["name"]) for member in state.etcd)
        yield (
            f"{_format_subject(unknown)} neither in the inventory, nor an etcd member "
            f"({all_members}), nor a node ({show_hosts(nodes)}). Correct the name."
        )


def _format_subject(names: Sequence[str]) -> str:
    """Begin a sentence, such as "m1 is" or "m1, m2 are"."""
    verb = "is" if len(names) == 1 else "are"
    return f"{', '.join(names)} {verb}"


def _check_quorum(state: ClusterState, members: Sequence[str]) -> Iterator[str]:
    peers = []
    for member in state.etcd:
        name = member["name"] or member["id"]
        peers.append(_quorum.Peer(name, learner=member["learner"], healthy=member["healthy"], cause=member["cause"]))
    decision = _quorum.may_remove_all(peers, members)
    if not decision.allowed:
        yield decision.explanation


def _describe_steps(
    name: str, request: RemovalRequest, state: ClusterState, *, is_member: bool, is_drained: bool, is_banned: bool
) -> Iterator[str]:
    """Yield a phrase for each thing that happens to one host."""
    is_whole_host = name in request.hosts
    if is_whole_host and request.compromised:
        yield "the API servers refuse its certificates"
        yield "its pods are deleted at once"
    if is_drained:
        yield "the node is drained"
    if is_whole_host and "master" in state.leaving.get(name, ()):
        yield "the other API servers and load balancers no longer use it"
    if is_member:
        yield "its member is removed from etcd"
    if not is_whole_host:
        yield "etcd is removed from the host, and its data is backed up"
        return
    yield _describe_cleanup(name, request, state)
    if is_banned and not request.compromised:
        yield "the API servers refuse the certificates of its node"
    if _find_node(name, state):
        yield "its Node object is deleted"


def _describe_cleanup(name: str, request: RemovalRequest, state: ClusterState) -> str:
    """Say what happens to the files of a host."""
    if name in state.leaving and name not in state.dead:
        return "everything of the collection is removed from the host, and its data is backed up"
    if request.compromised:
        return "the host itself is not contacted: switch it off"
    return "the host itself is not reachable, and is not changed"


def _describe_valid_keys(request: RemovalRequest, state: ClusterState, *, members: Collection[str]) -> Iterator[str]:
    for name in request.hosts:
        # The inventory may lack the host already.
        is_master = "master" in state.leaving.get(name, ()) or MASTER_LABEL in _find_node(name, state).get("labels", {})
        if is_master or name in members:
            yield _expulsion_report.describe_valid_keys(name, is_master=is_master)


def _describe_volumes(request: RemovalRequest, state: ClusterState) -> tuple[list[str], str]:
    """Return lines about the volumes on the hosts, and a sentence that says how to confirm their loss."""
    if state.volumes_problem and request.hosts:
        unknown = f"The hosts may have volumes, but the API did not list them: {to_one_line(state.volumes_problem)}"
        return [unknown], _repetition.format_repetition("Run again. To remove the hosts anyway", ABANDON)
    lines = _volume_report.format_lines(state.volumes, request.hosts)
    if lines:
        loss = "The data of these volumes stays on the hosts, and no etcd snapshot has it. Their pods cannot move to another node:"
        advice = "Move the volumes that you need: see docs/volumes.md#move-a-local-volume."
        return [loss, *lines], f"{advice}\n{_repetition.ask_to_confirm(ABANDON)}"
    return [], ""
