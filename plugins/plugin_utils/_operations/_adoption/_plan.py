# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides from the records of all hosts how an adoption goes on, goes back or ends."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence

from ....module_utils._adoption._model import (
    ADOPTED,
    COLLECTION,
    FINISHING,
    KUBEADM,
    MOVING,
    NODE,
    PARTS,
    RETURNING,
    AdoptionObservation,
    AdoptionRecord,
)
from ....module_utils._problem import show_hosts, to_one_line
from ..._state._records._document import Document


class AdoptionError(Exception):
    """The run must not go on. The message continues "Nothing was changed, because"."""


@dataclasses.dataclass(frozen=True)
class AdoptionPlan:
    """What a run has to do. The playbooks read these fields by name.

    Attributes:
        recorded: the hosts that have a record of the adoption.
        needs_survey: whether the cluster is surveyed and compared with the inventory first.
        is_untouched: whether kubeadm still runs all of the cluster.
        is_final: whether adopt_finish has begun, or is over.
        masters: the masters with a static pod to move, in the order of their moves.
        parts: the parts to move on each of these masters, in order.
        down: those of the parts that serve nobody, and so need no guard.
        nodes: the hosts whose node has to move, in order.
        alone: how many of the nodes move one at a time. The others move in batches.
        daemon_sets: the DaemonSets that units replace.
    """

    recorded: Sequence[str] = ()
    needs_survey: bool = False
    is_untouched: bool = False
    is_final: bool = False
    masters: Sequence[str] = ()
    parts: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    down: Mapping[str, Sequence[str]] = dataclasses.field(default_factory=dict)
    nodes: Sequence[str] = ()
    alone: int = 0
    daemon_sets: Sequence[str] = ()


@dataclasses.dataclass(frozen=True)
class AdoptionState:
    """How far the adoption has come.

    Attributes:
        hosts: what each host of the run reports.
        masters: all masters of the inventory.
        absent: the hosts of the inventory that are not in the run.
        lost: the hosts that the user has declared lost.
    """

    hosts: Mapping[str, AdoptionObservation]
    masters: Sequence[str]
    absent: Sequence[str] = ()
    lost: Sequence[str] = ()

    @property
    def records(self) -> dict[str, AdoptionRecord]:
        return {name: host["record"] for name, host in self.hosts.items() if host["record"]}

    @property
    def finished_hosts(self) -> list[str]:
        """The hosts that cannot go back to kubeadm."""
        return [name for name, host in self.hosts.items() if _is_finished(host)]

    def get_owner(self, host: str, part: str) -> str:
        record = self.hosts[host]["record"]
        return record["owners"].get(part, KUBEADM) if record else KUBEADM


def plan_adoption(state: AdoptionState) -> AdoptionPlan:
    """Plan the moves from kubeadm to the collection that are still to do."""
    _require_all_hosts(state)
    if state.finished_hosts:
        playbook = "adopt_finish" if state.records else "site"
        raise AdoptionError(
            f"the collection manages {show_hosts(state.finished_hosts)} for good. Run the playbook {playbook}."
        )
    plan = _plan_moves(state, new_owner=COLLECTION)
    unrecorded = state.hosts.keys() - state.records.keys()
    if unrecorded and any(record["stage"] == RETURNING for record in state.records.values()):
        raise AdoptionError("a rollback was interrupted in its last step. Run the playbook adopt_rollback first.")
    if unrecorded and not plan.is_untouched:
        raise AdoptionError(
            f"the adoption has begun without {show_hosts(unrecorded)}. Add hosts to the inventory after adopt_finish."
        )
    # The survey is repeated after an interruption: until hosts have our certificates, only the import of the keys
    # shows that pki has the CAs of this cluster.
    return dataclasses.replace(plan, needs_survey=plan.is_untouched)


def plan_rollback(state: AdoptionState) -> AdoptionPlan:
    """Plan the moves back to kubeadm, if its files can still run the cluster."""
    _require_all_hosts(state)
    if state.finished_hosts:
        raise AdoptionError(
            f"no rollback is possible for {show_hosts(state.finished_hosts)}: "
            "adopt_finish has run, or kubeadm never had them."
        )
    for name, host in state.hosts.items():
        if host["expired"]:
            raise AdoptionError(
                f"certificates of kubeadm have expired, such as {to_one_line(host['expired'][0])} on {name}. "
                "Replace each by a new one for the same key, or run adopt_finish."
            )
    for name, host in state.hosts.items():
        if host["missing"]:
            raise AdoptionError(
                f"copies of kubeadm's files are missing, such as {to_one_line(host['missing'][0])} on {name}. "
                "Restore them from a backup of the host."
            )
    return _plan_moves(state, new_owner=KUBEADM)


def plan_finish(state: AdoptionState, records: Document) -> AdoptionPlan:
    """Plan the last step. A limit may leave out lost hosts, because they can only be replaced afterwards."""
    skipped = [name for name in state.absent if name not in state.lost]
    if skipped:
        raise AdoptionError(
            f"{show_hosts(skipped)} would keep kubeadm's keys. "
            "Run without --limit, or name lost hosts in cluster_lost_hosts."
        )
    incomplete = [name for name, host in state.hosts.items() if not _is_adopted(host)]
    if incomplete:
        raise AdoptionError(f"the adoption of {show_hosts(incomplete)} is not complete. Run the playbook adopt first.")

    masters = [name for name in state.masters if name in state.hosts]
    is_final = any(_is_finished(state.hosts[name]) for name in masters)
    if not is_final:
        adopted_at = max(state.records[name]["since"] for name in masters)
        _require_tested_backup(records, since=adopted_at)
    return AdoptionPlan(recorded=list(state.records), is_final=is_final, daemon_sets=_get_daemon_sets(state))


def _is_finished(host: AdoptionObservation) -> bool:
    if host["record"]:
        return host["record"]["stage"] == FINISHING
    return host["has_components"]


def _is_adopted(host: AdoptionObservation) -> bool:
    if host["record"]:
        return host["record"]["stage"] in (ADOPTED, FINISHING)
    return host["has_components"]


def _require_tested_backup(records: Document, *, since: int) -> None:
    why = "This step deletes the CA keys on the masters."
    if records.backup["time"] < since:
        raise AdoptionError(f"the adopted cluster has no backup. {why} Run the playbooks backup and drill first.")
    if not records.backup["keys"]:
        raise AdoptionError(
            f"the last backup has no keys. {why} Set pki_archive_passphrase, and run the playbooks backup and drill."
        )
    if records.drill["time"] < max(records.backup["time"], records.drill["begun"]):
        raise AdoptionError(f"the last backup has not passed the drill. {why} Run the playbook drill first.")


def _require_all_hosts(state: AdoptionState) -> None:
    if state.absent:
        raise AdoptionError(
            f"this playbook needs all hosts, but lacks {show_hosts(state.absent)}. "
            "Make them reachable, and run it without --limit."
        )


def _get_daemon_sets(state: AdoptionState) -> list[str]:
    """Return the DaemonSets in the record of a master. A worker is not trusted to name what is deleted."""
    for name, record in state.records.items():
        if name in state.masters:
            return record["daemon_sets"]
    return []


def _plan_moves(state: AdoptionState, *, new_owner: str) -> AdoptionPlan:
    """Order the moves. What is down or was interrupted comes first, because the guards of the others wait for it."""
    master_parts = [part for part in PARTS if part != NODE]
    if new_owner == KUBEADM:
        master_parts.reverse()
    parts = {}
    down = {}
    for name in state.masters:
        pending = [part for part in master_parts if state.get_owner(name, part) != new_owner]
        if pending:
            parts[name] = pending
            down[name] = [part for part in pending if part in state.hosts[name]["down"]]

    def rank_master(name: str) -> tuple[bool, bool, str]:
        was_interrupted = any(state.get_owner(name, part) == MOVING for part in master_parts)
        return not down[name], not was_interrupted, name

    def rank_node(name: str) -> tuple[bool, bool, str]:
        was_interrupted = state.get_owner(name, NODE) == MOVING
        return not was_interrupted, name not in state.masters, name

    nodes = [name for name in state.hosts if state.get_owner(name, NODE) != new_owner]
    nodes.sort(key=rank_node)
    master_positions = [position for position, name in enumerate(nodes, start=1) if name in state.masters]
    return AdoptionPlan(
        recorded=list(state.records),
        is_untouched=all(set(record["owners"].values()) == {KUBEADM} for record in state.records.values()),
        masters=sorted(parts, key=rank_master),
        parts=parts,
        down=down,
        nodes=nodes,
        # The first worker after the masters moves alone too.
        alone=max(master_positions, default=0) + 1,
        daemon_sets=_get_daemon_sets(state),
    )
