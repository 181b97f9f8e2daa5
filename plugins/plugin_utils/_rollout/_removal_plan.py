# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans the removal of hosts from a cluster, or only of their members from etcd.

The plan starts from the nodes and members that the cluster lists. So hosts that are dead, or no longer in the inventory, can be removed too.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _quorum
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import by_node_name, node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _volume_report

ABANDON = "add -e remove_abandon_volumes=true"


@dataclasses.dataclass(frozen=True)
class Request:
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
        dead: hosts to remove that are unreachable.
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
class Removal:
    """The plan, and the reasons to refuse it.

    Attributes:
        problems: reasons not to start, a sentence each.
        members: names of the members to remove from etcd, in this order.
        drained: nodes to drain first.
        deleted: nodes whose Node object is deleted at the end.
        sentences: the plan for the user, a sentence for each host.
    """

    problems: tuple[str, ...]
    members: tuple[str, ...]
    drained: tuple[str, ...]
    deleted: tuple[str, ...]
    sentences: tuple[str, ...]


def plan(request: Request, known: ClusterState, *, force: bool = False) -> Removal:
    """Plan the removal, and check it."""
    hosts = by_node_name((*known.inventory, *request.names))
    known = dataclasses.replace(
        known, nodes=[{**node, "name": hosts.get(node["name"], node["name"])} for node in known.nodes]
    )
    members = _members(request, known)
    nodes = {str(node["name"]): bool(node["ready"]) for node in known.nodes}
    deleted = tuple(name for name in request.hosts if name in nodes)
    drained = tuple(name for name in deleted if nodes[name] and name not in known.dead and not request.compromised)
    volumes, question = _volumes(request, known)
    asks = volumes and not (request.abandon_volumes or request.compromised)
    return Removal(
        problems=(*_problems(request, known, members=members, force=force), *([*volumes, question] if asks else ())),
        members=members,
        drained=drained,
        deleted=deleted,
        sentences=(*_sentences(request, known, members=members, drained=drained), *volumes),
    )


def _volumes(request: Request, known: ClusterState) -> tuple[list[str], str]:
    """What the user has to know about volumes on the hosts, and the request to confirm it."""
    if known.volumes_problem and request.hosts:
        unknown = f"The hosts may have volumes, but the API did not list them: {one_line(known.volumes_problem)}"
        return [unknown], f"Run again. To remove the hosts anyway, {ABANDON}"
    if lines := _volume_report.lines(known.volumes, request.hosts):
        loss = "The data of these volumes stays on the hosts, and no backup has it. Their pods cannot move to another node:"
        return [loss, *lines], f"Copy the data that you need. To confirm, {ABANDON}"
    return [], ""


def _members(request: Request, known: ClusterState) -> tuple[str, ...]:
    """Members to remove, unhealthy ones first: their removal never costs quorum."""
    listed = [str(member["name"]) for member in sorted(known.etcd, key=lambda member: bool(member["healthy"]))]
    # etcd lists a member without a name until its first start. The inventory still knows such a host.
    unlisted = [name for name in request.names if "etcd" in known.leaving.get(name, ()) and name not in listed]
    return (*(name for name in listed if name in request.names), *unlisted)


def _problems(request: Request, known: ClusterState, *, members: Sequence[str], force: bool) -> Iterable[str]:
    hosts = by_node_name(known.inventory)
    for name in request.names:
        if name not in known.inventory and node_name(name) in hosts:
            yield f"{name} is {hosts[node_name(name)]} in the inventory. Use that name."
    excluded = [
        name for name in request.names if name in known.inventory and name not in known.leaving and name not in members
    ]
    not_etcd = [name for name in excluded if name in request.members]
    if not_etcd:
        yield f"{', '.join(not_etcd)} {_is(not_etcd)} no etcd host, so there is no member to remove. Use remove_hosts to remove a whole host."
    outside_limit = [name for name in excluded if name not in not_etcd]
    if outside_limit:
        yield f"{', '.join(outside_limit)} {_is(outside_limit)} not part of this run. Leave out --limit: remove_hosts already selects the hosts."
    nodes = {str(node["name"]) for node in known.nodes}
    unknown = [
        name for name in request.names if name not in known.inventory and name not in members and name not in nodes
    ]
    if unknown:
        yield (
            f"{', '.join(unknown)} {_is(unknown)} neither in the inventory, nor an etcd member "
            f"({', '.join(str(member['name']) for member in known.etcd)}), nor a node ({show_hosts(nodes)}). Correct the name."
        )
    peers = [
        _quorum.Peer(
            member["name"] or member["id"], learner=member["learner"], healthy=member["healthy"], cause=member["cause"]
        )
        for member in known.etcd
    ]
    decision = _quorum.may_remove_all(peers, members) if members and not force else None
    if decision and not decision.allowed:
        yield decision.explanation


def _sentences(
    request: Request, known: ClusterState, *, members: Sequence[str], drained: Collection[str]
) -> Iterable[str]:
    for name in request.names:
        words = []
        if name in request.hosts:
            words += (
                ["the API servers refuse its certificates", "its pods are deleted at once"]
                if request.compromised
                else []
            )
            words += ["the node is drained"] if name in drained else []
            words += (
                ["the other API servers and load balancers no longer use it"]
                if "master" in known.leaving.get(name, ())
                else []
            )
        words += ["its member is removed from etcd"] if name in members else []
        if name in request.hosts:
            reachable = name in known.leaving and name not in known.dead
            words += (
                ["everything of the collection is removed from the host, and its data is backed up"]
                if reachable
                else [
                    f"the host itself is not {'contacted: switch it off' if request.compromised else 'reachable, and is not changed'}"
                ]
            )
            words += ["its Node object is deleted"] if name in {str(node["name"]) for node in known.nodes} else []
        else:
            words.append("etcd is removed from the host, and its data is backed up")
        yield f"{name}: {'; '.join(words)}."


def _is(names: Sequence[str]) -> str:
    return "is" if len(names) == 1 else "are"
