# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module rotation. It changes files in pki_directory. No host is contacted."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import (
    _authority,
    _authority_apply,
    _folder_owners,
    _foreign_certificates,
    _host_files,
    _rotation,
    _rotation_progress,
    _rotation_repair,
    _workspace,
    _x509,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory

END = "end"
ARGUMENT_SPEC: dict[str, Any] = {
    "accept_downtime": {"type": "bool", "default": False},
    "allow_workspace": {"type": "bool", "default": False},
    "ignore_outdated_clients": {"type": "bool", "default": False},
    "names": {"type": "list", "elements": "str", "choices": list(_rotation.NAMES), "required": True},
    "key_type": {"type": "str", "choices": list(_model.KEY_TYPES), "default": _model.KEY_TYPES[0]},
    "days": {"type": "int", "default": 3650},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "pki_directory": {"type": "path", "required": True},
    "stage": {"type": "str", "choices": [*_rotation.STAGES, END], "required": True},
    "token_seconds": {"type": "float", "default": 3700, "no_log": False},
}

UNLINKED = (
    "The new CA is not used yet, because the old Kubernetes CA has not signed it: it is not allowed to sign CAs, or its key is not here. Clients that trust "
    "only the old CA would reject the API servers. Restart all workloads that use the API, write new kubeconfigs for all users, and run this playbook again "
    "with -e rotate_ignore_outdated_clients=true"
)

RENEW_TOKENS = (
    "To replace the token in such a Secret, run kubectl patch secret NAME --namespace=NAMESPACE --type=json "
    """--patch='[{"op": "remove", "path": "/data/token"}]' and give the new token to its clients."""
)


class ActionModule(_base.LocalAction):
    """Carry out one stage for the authorities and keys whose next stage it is."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC
    ERRORS = (_authority.AuthorityError, _x509.X509Error, _local.LocalError)

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology, hostvars = _cluster_topology.of(task_vars), task_vars["hostvars"]
        observed = _observation.of_hosts(topology["in_use"], hostvars, run=topology["run"])
        # A host that was lost later still has the observation of an earlier stage.
        if missing := [
            host for host, one in observed.items() if not one or host not in task_vars["ansible_play_hosts"]
        ]:
            raise _authority.AuthorityError(
                f"The rotation stops here, because {show_hosts(missing)} could not be observed. A host that misses a stage of the rotation is cut off from "
                "the cluster. Start it, or remove it with the playbook remove, and leave out --limit."
            )
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        # Before the first change: for an expired CA in an outdated copy, the run would stop a healthy etcd. The module authorities warns later.
        _foreign_certificates.refuse(store, {host: one.get("certificates") or {} for host, one in observed.items()})
        _folder_owners.check_authorities(store, task_vars, observed)
        _workspace.refuse(store.directory, task_vars, allowed=arguments["allow_workspace"])
        settings = _authority_apply.Settings(
            passphrase=arguments["passphrase"], days=arguments["days"], key_type=arguments["key_type"]
        )
        rotation = _rotation.Rotation(store, settings, expired=_without_renewal(store, observed.values()))
        # New pools get their CA later in this run.
        has_pools = bool(topology.get("pools")) and store.exists(_model.POOLS)
        stage, names = arguments["stage"], [name for name in arguments["names"] if name != _model.POOLS or has_pools]
        cut_off = _rotation_repair.find(store, topology, observed) if stage == _rotation.ADD else []
        repair = self._repair(_rotation_repair.plan(rotation, cut_off), accept_downtime=arguments["accept_downtime"])
        due = (
            rotation.ending(names)
            if stage == END
            else rotation.due([name for name in names if name not in repair.steps], stage)
        )
        postponed = ""
        # The stage add takes nothing away from a host.
        checked = [] if stage == _rotation.ADD else due
        behind = _rotation_progress.behind(
            store, topology, observed, names=checked, certificates=stage != _rotation.USE
        )
        # In check mode the tasks before this one have not applied the stage before, although a real run would.
        if behind and not self._task.check_mode:
            return {"failed": True, "msg": _not_applied(stage, due, behind), "behind": behind}
        warnings = (
            [f"A real run stops here, unless its earlier tasks update these hosts. {_not_applied(stage, due, behind)}"]
            if behind
            else []
        )
        if stage == END:
            if not self._task.check_mode:
                rotation.end(due)
                _memory.refresh_pki(store)
            nothing = {"changed": False, "rotated": [], "expired": [], "plan": [], "postponed": "", "next": {}}
            return {**nothing, "ended": [] if self._task.check_mode else due, **_notes(behind, warnings)}
        expired = [name for name in names if rotation.has_expired(name)]
        if (
            stage == _rotation.USE
            and "kubernetes" in due
            and not rotation.links("kubernetes")
            and not arguments["ignore_outdated_clients"]
        ):
            raise _authority.AuthorityError(UNLINKED)
        if stage == _rotation.DROP and _rotation.ENCRYPTION in due:
            _refuse_keys_in_use(
                rotation, _observation.registered(hostvars, topology["hosts"], "rotate_encryption", key="keys")
            )
        if stage == _rotation.DROP and _rotation.SERVICE_ACCOUNT in due:
            tokens = _observation.registered(hostvars, topology["hosts"], "rotate_tokens", key="secrets")
            postponed, lost_tokens = _old_tokens(
                tokens, seconds=arguments["token_seconds"], age=_signing_key_age(observed.values())
            )
            due = [name for name in due if name != _rotation.SERVICE_ACCOUNT or not postponed]
            warnings += lost_tokens
        if self._task.check_mode:
            words = [step.words for name in due for step in rotation.steps(name)]
            words += _later_words(
                rotation, [name for name in names if name not in expired or stage == _rotation.DROP], stage
            )
        else:
            words = [step.words for step in rotation.carry_out(due, stage)]
        words = [*(step.words for step in repair.steps.values()), *words]
        return {
            "changed": bool(words),
            "rotated": due,
            "expired": expired,
            "downtime": bool(repair.downtime),
            "postponed": postponed,
            "next": {name: rotation.next_stage(name) for name in names},
            "plan": words,
            "diff": _diff.of_plan(words),
            **_notes(behind, [*repair.warnings, *warnings]),
        }

    def _repair(self, repair: _rotation_repair.Repair, *, accept_downtime: bool) -> _rotation_repair.Repair:
        """Carry out the repair of an earlier rotation, and return it."""
        if repair.downtime and not accept_downtime:
            raise _authority.AuthorityError(f"Nothing was changed. {repair.downtime}")
        for step in () if self._task.check_mode else repair.steps.values():
            step.do()
        return repair


def _notes(behind: Mapping[str, list[str]], warnings: list[str]) -> dict[str, Any]:
    return {"behind": behind, **({"warnings": warnings} if warnings else {})}


def _not_applied(stage: str, names: Iterable[str], behind: Mapping[str, list[str]]) -> str:
    """Why a stage may not begin. Hosts that lack the same share a line."""
    hosts: dict[str, list[str]] = {}
    for host, words in behind.items():
        hosts.setdefault("; ".join(words), []).append(host)
    return "\n".join(
        [
            f"The rotation of {', '.join(names)} stops before the stage {stage}, because hosts do not run with the stage before it:",
            *(f"{show_hosts(lacking)}: {words}" for words, lacking in hosts.items()),
            "They would be cut off from the cluster. Correct the errors above, if there are any. Then run the same command again, which updates them.",
        ]
    )


def _not_read(what: str, module: str, variable: str) -> str:
    return f"The old key was not dropped, because this run has not read {what}. Run the playbook rotate_keys, or register {module} as {variable} first."


def _without_renewal(store: _authority.AuthorityStore, observations: Iterable[Observation]) -> list[str]:
    """Authorities whose certificates on hosts have expired and cannot be renewed, because the key of the authority is lost."""
    found = [entry for one in observations for entry in (one.get("certificates") or {}).values()]

    def has_expired(authority: str) -> bool:
        contents = [
            _x509.read_content(entry["pem"] or "", ()) for entry in found if entry.get("authority") == authority
        ]
        return any(content.not_after <= time.time() for content in contents if content)

    return [name for name in _model.AUTHORITIES if store.is_without_key(name) and has_expired(name)]


def _signing_key_age(observations: Iterable[Observation]) -> float:
    """Seconds since the last API server got the key that signs tokens now. All tokens of the old key have expired if none lives longer."""
    files = [(one.get("files") or {}).get(_host_files.SIGNING_KEY) for one in observations]
    return time.time() - max((file["changed"] for file in files if file), default=time.time())


def _old_tokens(tokens: Mapping[str, Any], *, seconds: float, age: float) -> tuple[str, list[str]]:
    """Why the old key for tokens is kept, and the warnings if it is not.

    Args:
        tokens: the result of the module service_account_tokens_info.
        seconds: how long the old key is accepted at least. 0 drops it in any case.
        age: seconds since it signed the last token.
    """
    secrets = tokens.get("secrets", [])
    if seconds <= 0:
        warning = f"The old service account signing key is refused now. These Secrets have tokens that it signed: {', '.join(secrets)}. {RENEW_TOKENS}"
        return "", [warning] if secrets else []
    if not tokens:
        raise _authority.AuthorityError(
            _not_read("which tokens it signed", "service_account_tokens_info", "rotate_tokens")
        )
    return _postponed(max(seconds, tokens.get("seconds", 0)) - age, secrets), []


def _postponed(seconds: float, secrets: Iterable[str]) -> str:
    """Why the old key for tokens is still accepted, and what to do. Empty if it can be refused.

    Args:
        seconds: until all tokens have expired that API servers signed with it.
        secrets: Secrets with a token that it signed. Those never expire.
    """
    reasons, todo = [], []
    if seconds > 0:
        end = time.strftime("%Y-%m-%d %H:%M", time.localtime(time.time() + seconds))
        reasons.append(f"tokens that it signed may be valid until {end}")
        todo.append("Until then, replace tokens that 'kubectl create token' made for longer.")
    if secrets:
        reasons.append(f"these Secrets have tokens that it signed, which never expire: {', '.join(secrets)}")
        todo.append(RENEW_TOKENS)
    if not reasons:
        return ""
    return (
        f"The old service account signing key is still accepted, because {', and '.join(reasons)}. {' '.join(todo)} After that, run the "
        "playbook rotate_keys with "
        "-e rotate_only=service_account, which refuses the old key. To refuse it at once, add -e rotate_token_seconds=0"
    )


def _later_words(rotation: _rotation.Rotation, names: Iterable[str], stage: str) -> list[str]:
    """What a stage would do after the earlier ones, which check mode has not carried out."""
    words = {_rotation.USE: "use the new one of", _rotation.DROP: "no longer accept the old one of"}
    order = _rotation.STAGES.index
    return [f"{words[stage]} {name}" for name in names if order(rotation.next_stage(name)) < order(stage)]


def _refuse_keys_in_use(rotation: _rotation.Rotation, values: Mapping[str, Any]) -> None:
    """Fail if an old key may still encrypt values in etcd. C(values) is the result of the module etcd_encryption_info."""
    if not values:
        raise _authority.AuthorityError(
            _not_read("which keys encrypt values in etcd", "etcd_encryption_info", "rotate_encryption")
        )
    if used := sorted(set(rotation.old_encryption_keys()) & set(values["keys"])):
        raise _authority.AuthorityError(
            f"The old key was not dropped, because {', '.join(used)} still encrypts values in etcd. Run the playbook again, which encrypts them with the "
            "new key."
        )
