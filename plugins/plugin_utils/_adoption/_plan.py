# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides from the records of all hosts how an adoption goes on, goes back or ends."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption._model import (
    ADOPTED,
    COLLECTION,
    FINISHING,
    KUBEADM,
    MOVING,
    NODE,
    PARTS,
    RETURNING,
    Observed,
    Record,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records._document import Document


class AdoptionError(Exception):
    """The run must not go on. The message continues "Nothing was changed, because"."""


@dataclasses.dataclass(frozen=True)
class Plan:
    recorded: Sequence[str] = ()  # the hosts that have a record
    needs_admission: bool = False  # whether the cluster is surveyed first
    is_untouched: bool = False  # whether kubeadm still runs all of it
    is_final: bool = False  # whether the last step has begun, or is over
    masters: Sequence[str] = ()  # those with a static pod to move, in their order
    parts: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)  # of each of them, in their order
    down: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)  # their parts that serve nobody, and so need no guard
    nodes: Sequence[str] = ()
    alone: int = 0  # so many of them move one at a time, and the others in batches
    daemon_sets: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class Cluster:
    """What the hosts of a run say. C(absent) are the other hosts of the inventory."""

    hosts: Mapping[str, Observed]
    masters: Sequence[str]
    absent: Sequence[str] = ()
    lost: Sequence[str] = ()

    @property
    def records(self) -> dict[str, Record]:
        return {name: one["record"] for name, one in self.hosts.items() if one["record"]}

    def where(self, holds: Callable[[Record], bool]) -> list[str]:
        return [name for name, record in self.records.items() if holds(record)]

    @property
    def finished(self) -> list[str]:
        """The hosts that have no way back."""
        return [
            name for name, one in self.hosts.items() if (one["record"]["stage"] == FINISHING if one["record"] else one["has_components"])
        ]

    def owner(self, host: str, part: str) -> str:
        record = self.hosts[host]["record"]
        return record["owners"].get(part, KUBEADM) if record else KUBEADM


def adopt(cluster: Cluster) -> Plan:
    _require_all(cluster)
    if cluster.finished:
        remedy = "adopt_finish" if cluster.records else "site"
        raise AdoptionError(f"the collection manages {show_hosts(cluster.finished)} for good. Run the playbook {remedy}.")
    plan, unrecorded = _moves(cluster, to=COLLECTION), cluster.hosts.keys() - cluster.records.keys()
    if unrecorded and cluster.where(lambda record: record["stage"] == RETURNING):
        raise AdoptionError("a rollback was interrupted in its last step. Run the playbook adopt_rollback first.")
    if unrecorded and not plan.is_untouched:
        raise AdoptionError(f"the adoption has begun without {show_hosts(unrecorded)}. Add hosts to the inventory after adopt_finish.")
    # Also after an interruption: until hosts have our certificates, only the import shows that pki has the CAs of this cluster.
    return dataclasses.replace(plan, needs_admission=plan.is_untouched)


def rollback(cluster: Cluster) -> Plan:
    _require_all(cluster)
    if cluster.finished:
        raise AdoptionError(f"there is no way back for {show_hosts(cluster.finished)}: adopt_finish has run, or kubeadm never had them.")
    if expired := [f"{one_line(one['expired'][0])} on {name}" for name, one in cluster.hosts.items() if one["expired"]]:
        raise AdoptionError(
            f"certificates of kubeadm have expired, such as {expired[0]}. Replace each by a new one for the same key, or run adopt_finish."
        )
    if lost := [f"{one_line(one['missing'][0])} on {name}" for name, one in cluster.hosts.items() if one["missing"]]:
        raise AdoptionError(f"copies of kubeadm's files are missing, such as {lost[0]}. Bring them back from a backup of the host.")
    return _moves(cluster, to=KUBEADM)


def finish(cluster: Cluster, records: Document) -> Plan:
    """A limit may leave out lost hosts, because they can only be replaced afterwards."""
    if spared := [name for name in cluster.absent if name not in cluster.lost]:
        raise AdoptionError(
            f"{show_hosts(spared)} would keep kubeadm's keys. Run without --limit, or name lost hosts in cluster_lost_hosts."
        )
    masters = [name for name in cluster.masters if name in cluster.hosts]
    if left := [name for name, one in cluster.hosts.items() if not _is_adopted(one)]:
        raise AdoptionError(f"the adoption of {show_hosts(left)} is not complete. Run the playbook adopt first.")
    is_final = not set(masters).isdisjoint(cluster.finished)
    if not is_final:
        _require_drill(records, since=max(cluster.records[name]["since"] for name in masters))
    return Plan(recorded=list(cluster.records), is_final=is_final, daemon_sets=_daemon_sets(cluster))


def _is_adopted(host: Observed) -> bool:
    return host["record"]["stage"] in (ADOPTED, FINISHING) if host["record"] else host["has_components"]


def _require_drill(records: Document, *, since: int) -> None:
    why = "This step deletes the CA keys on the masters."
    if records.backup["time"] < since:
        raise AdoptionError(f"the adopted cluster has no backup. {why} Run the playbooks backup and drill first.")
    if not records.backup["keys"]:
        raise AdoptionError(f"the last backup has no keys. {why} Set pki_archive_passphrase, and run the playbooks backup and drill.")
    if records.drill["time"] < max(records.backup["time"], records.drill["begun"]):
        raise AdoptionError(f"the last backup has not passed the drill. {why} Run the playbook drill first.")


def _require_all(cluster: Cluster) -> None:
    if cluster.absent:
        raise AdoptionError(
            f"this playbook needs all hosts, but lacks {show_hosts(cluster.absent)}. Make them reachable, and run it without --limit."
        )


def _daemon_sets(cluster: Cluster) -> list[str]:
    """No worker may name what is deleted."""
    return next((record["daemon_sets"] for name, record in cluster.records.items() if name in cluster.masters), [])


def _moves(cluster: Cluster, *, to: str) -> Plan:
    """What is down or was interrupted comes first, because the guards of the others wait for it."""
    order = [part for part in (PARTS if to == COLLECTION else reversed(PARTS)) if part != NODE]
    parts = {name: left for name in cluster.masters if (left := [part for part in order if cluster.owner(name, part) != to])}
    down = {name: [part for part in left if part in cluster.hosts[name]["down"]] for name, left in parts.items()}
    masters = sorted(parts, key=lambda name: (not down[name], all(cluster.owner(name, part) != MOVING for part in order), name))
    nodes = [name for name in cluster.hosts if cluster.owner(name, NODE) != to]
    nodes.sort(key=lambda name: (cluster.owner(name, NODE) != MOVING, name not in cluster.masters, name))
    return Plan(
        recorded=list(cluster.records),
        is_untouched=not cluster.where(lambda record: set(record["owners"].values()) != {KUBEADM}),
        masters=masters,
        parts=parts,
        down=down,
        nodes=nodes,
        # The first worker too.
        alone=max((number for number, name in enumerate(nodes, 1) if name in cluster.masters), default=0) + 1,
        daemon_sets=_daemon_sets(cluster),
    )
