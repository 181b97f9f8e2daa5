# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module authorities.

It creates missing CAs on the control node.
"""

from __future__ import annotations

import dataclasses
import hashlib
import os
from collections.abc import Mapping, Sequence
from typing import Annotated, Any

from ....module_utils import _diff
from ....module_utils._host_observation import Observation
from ....module_utils._pki import _model
from ..._action import _base
from ..._common import _arguments
from ..._common._arguments import Choices, LocalPath, Secret
from ..._common._facts import _cluster_topology, _observation
from ..._common._facts._cluster_topology import Pool
from ..._common._formats import _x509
from ..._common._run_files import _journal
from ..._define import _bans
from ..._settings import _record
from ..._settings._hosts import _expulsion
from .._records import _defaults_record, _memory
from . import (
    _authority,
    _authority_apply,
    _folder_owners,
    _foreign_certificates,
    _moved_members,
    _plan,
    _pool_secrets,
    _rotation,
    _rotation_repair,
    _workspace,
)

FACT = "pki_authorities"
ERRORS = (_authority.AuthorityError, _x509.X509Error, _record.RecordError)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The options of the module authorities."""

    pki_directory: LocalPath
    allow_workspace: bool = False
    passphrase: Secret = ""
    days: int = 3650
    key_type: Annotated[str, Choices(_model.KEY_TYPES)] = _model.KEY_TYPES[0]
    hosts: Sequence[str] = ()
    kubeconfig: LocalPath | None = None
    restores: bool = False


def run(task: _base.Action) -> dict[str, Any]:
    """Create missing CAs. Fail if hosts have certificates of a missing one."""
    arguments = _arguments.parse(task.arguments, Arguments)
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.passphrase)
    settings = _authority_apply.AuthoritySettings(
        passphrase=arguments.passphrase, days=arguments.days, key_type=arguments.key_type
    )
    observed = _observation.get_for_hosts(
        arguments.hosts, task.variables["hostvars"], run=_observation.get_run_id(task.variables)
    )
    topology = _cluster_topology.find_topology(task.variables)
    cluster_hosts = _cluster_topology.get_hosts(task.variables)
    pools = topology.get("pools", {}) if topology else {}
    snapshot_keys = _needs_snapshot_keys(topology.get("remote", {}) if topology else {}, restores=arguments.restores)
    maker = _authority_apply.AuthorityMaker(store, settings, pools=bool(pools), snapshot_keys=snapshot_keys)
    apply = not task.check_mode

    address_problem = _moved_members.find_problem(topology, observed) if topology else ""
    if address_problem:
        return {"failed": True, "msg": address_problem}
    certificates = {name: observation.get("certificates") for name, observation in observed.items()}
    _foreign_certificates.refuse(store, {name: entries or {} for name, entries in certificates.items()})
    bans = _bans.find(task.variables, store)
    names_to_check = [host["name"] for host in cluster_hosts.values()] if bans.unrecorded else []
    bans.refuse(names_to_check)
    warnings = maker.check()
    if not arguments.restores:
        kubeconfig = arguments.kubeconfig or ""
        warnings += _folder_owners.check_authorities(store, task.variables, observed, kubeconfig=kubeconfig)

    steps = maker.plan()
    if steps:
        _authority_apply.refuse_lost_secrets(maker, store, certificates)
        _workspace.refuse(store.directory, task.variables, allowed=arguments.allow_workspace)

    changes: list[str] = []
    if topology:
        # Before the keys, because a cluster with keys and without a record has the narrow pod network.
        changes += _defaults_record.record(store, topology, apply=apply)
    if apply:
        if steps:
            steps = maker.carry_out()
        _folder_owners.claim_authorities(store, task.variables)
    changes += [step.description for step in steps]
    warnings += bans.record(apply=apply)
    new_bans = _bans.record_planned(bans.directory, apply=apply)
    if new_bans:
        record = os.path.join(bans.directory, _expulsion.FILE)
        task.notes.add(kind="file", name=record, action="write", details=new_bans, host=_journal.CONTROL_NODE)

    cluster_observations = {name: observation for name, observation in observed.items() if name in cluster_hosts}
    repair = _repair_rotation(task, store, settings, topology, cluster_observations)
    _memory.refresh_pki(store)
    _note_changes(task, store, changes, repair)
    warnings += repair.warnings
    if repair.downtime:
        warnings.append(repair.downtime)

    plan = changes + new_bans + [step.description for step in repair.steps.values()]
    result = {
        "changed": bool(plan),
        "plan": plan,
        "diff": _diff.format_plan(plan),
        "ansible_facts": {FACT: _build_facts(store, pools)},
    }
    if warnings:
        result["warnings"] = warnings
    return result


def _repair_rotation(
    task: _base.Action,
    store: _authority.AuthorityStore,
    settings: _authority_apply.AuthoritySettings,
    topology: _cluster_topology.Topology | None,
    observations: Mapping[str, Observation],
) -> _rotation_repair.RepairPlan:
    """Cross-sign a CA again if etcd members or API servers have missed its rotation."""
    cut_off = _rotation_repair.find_cut_off_processes(store, topology, observations) if topology else []
    repair = _rotation_repair.plan(_rotation.Rotation(store, settings), cut_off)
    if not task.check_mode:
        for step in repair.steps.values():
            step.do()
    return repair


def _note_changes(
    task: _base.Action, store: _authority.AuthorityStore, changes: list[str], repair: _rotation_repair.RepairPlan
) -> None:
    if changes:
        task.notes.add(kind="folder", name=store.directory, action="write", details=changes, host=_journal.CONTROL_NODE)
    # A repair shows in no change of a host, but it is drift.
    for name in repair.steps:
        task.notes.add(
            kind="authority",
            name=name,
            action="cross_sign",
            content=store.read_trusted(name),
            host=_journal.CLUSTER,
        )


def _needs_snapshot_keys(remote: _cluster_topology.Remote, *, restores: bool) -> bool:
    """Return whether to create the keys of the snapshots in the backup storage, if they are missing.

    From then on, no plain snapshot is the latest. So a storage that has some waits for a run that replaces them.
    """
    if not remote or remote.get("problem"):
        return False
    members_upload = "uploads" in remote
    has_snapshots = bool(remote.get("snapshot") or remote.get("uploads"))
    return not has_snapshots or (members_upload and not restores)


def _build_facts(store: _authority.AuthorityStore, pools: Mapping[str, Pool]) -> dict[str, Any]:
    """Return the public data of the CAs for the roles. In check mode, values are empty if a CA does not exist yet."""
    facts: dict[str, Any] = {}
    for authority in _model.AUTHORITIES:
        issuer = store.read_issuer(authority)
        facts[authority] = {
            "trusted": store.read_trusted(authority),
            "issuer_fingerprint": issuer.fingerprint if issuer else "",
            "not_after": _plan.format_date(issuer.not_after) if issuer else "",
            "chain_digest": hashlib.sha256(store.read_chain(authority).encode()).hexdigest(),
        }
    facts["service_account"] = {"trusted": store.read_service_account_public_keys()}
    if pools:
        facts[_model.POOLS] = {
            "signer": _pool_secrets.read_signing_certificate(store),
            "kubelet_bundle": _pool_secrets.build_kubelet_bundle(store),
            "record": _pool_secrets.render_record(store, pools),
        }
    return facts
