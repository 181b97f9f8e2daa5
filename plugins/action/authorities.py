# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module authorities. It creates missing authorities on the control node. No host is contacted."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Pool
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _bans
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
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
    _x509,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory, _scale_record

ARGUMENT_SPEC: dict[str, Any] = {
    "allow_workspace": {"type": "bool", "default": False},
    "pki_directory": {"type": "path", "required": True},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "days": {"type": "int", "default": 3650},
    "key_type": {"type": "str", "choices": list(_model.KEY_TYPES), "default": _model.KEY_TYPES[0]},
    "hosts": {"type": "list", "elements": "str", "default": []},
    "kubeconfig": {"type": "path"},
    "restores": {"type": "bool", "default": False},
}
FACT = "pki_authorities"


class ActionModule(_base.LocalAction):
    """Create missing authorities. Fail if hosts have certificates of a missing one."""

    ARGUMENT_SPEC = ARGUMENT_SPEC
    ERRORS = (_authority.AuthorityError, _x509.X509Error, _local.LocalError, _record.RecordError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        settings = _authority_apply.Settings(
            passphrase=arguments["passphrase"], days=arguments["days"], key_type=arguments["key_type"]
        )
        observed = _observation.of_hosts(arguments["hosts"], task_vars["hostvars"], run=_observation.run_of(task_vars))
        topology, known = _cluster_topology.find(task_vars), _cluster_topology.hosts_of(task_vars)
        pools = topology.get("pools", {}) if topology else {}
        maker = _authority_apply.AuthorityMaker(store, settings, pools=bool(pools))
        if topology and (moved := _moved_members.problem(topology, observed)):
            return {"failed": True, "msg": moved}
        hosts = {name: one.get("certificates") for name, one in observed.items()}
        _foreign_certificates.refuse(store, {name: certificates or {} for name, certificates in hosts.items()})
        denials = _bans.find(task_vars, store)
        denials.refuse([host["name"] for host in known.values()] if denials.unrecorded else ())
        warnings = maker.check()
        if not arguments["restores"]:
            warnings += _folder_owners.check_authorities(
                store, task_vars, observed, kubeconfig=arguments["kubeconfig"] or ""
            )
        steps = maker.steps()
        if steps:
            _authority_apply.refuse_lost(maker, store, hosts)
            _workspace.refuse(store.directory, task_vars, allowed=arguments["allow_workspace"])
        # Before the keys, because a cluster with keys and without a record has the narrow pod network.
        recorded = _scale_record.record(store, topology, apply=not self._task.check_mode) if topology else []
        if not self._task.check_mode:
            steps = maker.carry_out() if steps else steps
            _folder_owners.claim_authorities(store, task_vars)
        warnings += denials.record(apply=not self._task.check_mode)
        members = {name: one for name, one in observed.items() if name in known}
        cut_off = _rotation_repair.find(store, topology, members) if topology else []
        repair = _rotation_repair.plan(_rotation.Rotation(store, settings), cut_off)
        for step in () if self._task.check_mode else repair.steps.values():
            step.do()
        _memory.refresh_pki(store)
        if own := [*recorded, *(step.words for step in steps)]:
            self.notes.add(kind="folder", name=store.directory, action="write", details=own, host=_journal.CONTROL_NODE)
        # It shows in no change of a host, but it is drift.
        for name in repair.steps:
            self.notes.add(
                kind="authority", name=name, action="cross_sign", content=store.trusted(name), host=_journal.CLUSTER
            )
        warnings += filter(None, [*repair.warnings, repair.downtime])
        words = [*own, *(step.words for step in repair.steps.values())]
        return {
            "changed": bool(words),
            "plan": words,
            "diff": _diff.of_plan(words),
            "ansible_facts": {FACT: _facts(store, pools)},
            **({"warnings": warnings} if warnings else {}),
        }


def _facts(store: _authority.AuthorityStore, pools: Mapping[str, Pool]) -> dict[str, Any]:
    """Public data of the authorities for the roles. In check mode, values are empty if an authority does not exist yet."""
    facts: dict[str, Any] = {}
    for authority in _model.AUTHORITIES:
        issuer = store.issuer(authority)
        facts[authority] = {
            "trusted": store.trusted(authority),
            "issuer_fingerprint": issuer.fingerprint if issuer else "",
            "not_after": _plan.day(issuer.not_after) if issuer else "",
            "chain_digest": hashlib.sha256(store.chain(authority).encode()).hexdigest(),
        }
    facts["service_account"] = {"trusted": store.service_account_trusted()}
    if pools:
        facts[_model.POOLS] = {
            "signer": _pool_secrets.signer(store),
            "kubelet_bundle": _pool_secrets.kubelet_bundle(store),
            "record": _pool_secrets.record(store, pools),
        }
    return facts
