# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module rotation. It changes files in pki_directory. No host is contacted."""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._pki import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _arguments, _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply, _rotation, _x509

END = "end"
ARGUMENT_SPEC: dict[str, Any] = {
    "ignore_outdated_clients": {"type": "bool", "default": False},
    "names": {"type": "list", "elements": "str", "choices": list(_rotation.NAMES), "required": True},
    "key_type": {"type": "str", "choices": list(_model.KEY_TYPES), "default": _model.KEY_TYPES[0]},
    "days": {"type": "int", "default": 3650},
    "passphrase": {"type": "str", "default": "", "no_log": True},
    "pki_directory": {"type": "path", "required": True},
    "stage": {"type": "str", "choices": [*_rotation.STAGES, END], "required": True},
    "token_seconds": {"type": "float", "default": 3700, "no_log": False},
}

SIGNING_KEY = "/etc/kubernetes/kube-apiserver/service-account.key"
"""Path on masters."""

UNLINKED = (
    "The new CA is not used yet, because the old CA of Kubernetes has not signed it: it may not, or its key is not here. So from now on, API servers would be "
    "rejected by everybody who knows only the old CA. Restart all workloads that use the API, write new kubeconfigs for all users, and run this playbook again "
    "with -e rotate_ignore_outdated_clients=true"
)

RENEW_TOKENS = (
    "To replace the token in such a Secret, run kubectl patch secret NAME --namespace=NAMESPACE --type=json "
    """--patch='[{"op": "remove", "path": "/data/token"}]' and give the new token to the programs that use it."""
)


class ActionModule(ActionBase):
    """Carry out one stage for the authorities and keys whose next stage it is."""

    BYPASS_HOST_LOOP = True
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        task_vars = task_vars or {}
        result: dict[str, Any] = super().run(tmp, task_vars)
        arguments = _arguments.validated(self, ARGUMENT_SPEC)
        try:
            return {**result, **self._work(arguments, task_vars)}
        except (_authority.AuthorityError, _x509.X509Error, _local.LocalError) as error:
            return {**result, "failed": True, "msg": str(error)}

    def _work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        topology, hostvars = task_vars["cluster_topology"], task_vars["hostvars"]
        observed = _observation.of_hosts(topology["in_use"], hostvars, run=topology["run"])
        # A host that was lost later still has the observation of an earlier stage.
        if missing := [host for host, one in observed.items() if not one or host not in task_vars["ansible_play_hosts"]]:
            raise _authority.AuthorityError(
                f"The rotation stops here, because {show_hosts(missing)} could not be observed. A host that misses a stage of the rotation is cut off from "
                "the cluster. Start it, or remove it with the playbook remove, and leave out --limit."
            )
        store = _authority.AuthorityStore(arguments["pki_directory"], arguments["passphrase"])
        settings = _authority_apply.Settings(passphrase=arguments["passphrase"], days=arguments["days"], key_type=arguments["key_type"])
        rotation = _rotation.Rotation(store, settings, expired=_without_renewal(store, observed.values()))
        stage, names = arguments["stage"], arguments["names"]
        if stage == END:
            if not self._task.check_mode:
                rotation.end(names)
            return {"changed": False, "rotated": [], "expired": [], "plan": [], "postponed": "", "next": {}}
        due, postponed, warning = rotation.due(names, stage), "", ""
        expired = [name for name in names if rotation.has_expired(name)]
        if stage == _rotation.USE and "kubernetes" in due and not rotation.links("kubernetes") and not arguments["ignore_outdated_clients"]:
            raise _authority.AuthorityError(UNLINKED)
        if stage == _rotation.DROP and _rotation.ENCRYPTION in due:
            values = _observation.registered(hostvars, topology["hosts"], "rotate_encryption", key="keys").get("keys") or {}
            _refuse_keys_in_use(rotation, encrypted_with=values)
        if stage == _rotation.DROP and _rotation.SERVICE_ACCOUNT in due:
            tokens = _observation.registered(hostvars, topology["hosts"], "rotate_tokens", key="secrets")
            secrets, seconds = tokens.get("secrets", []), max(arguments["token_seconds"], tokens.get("seconds", 0))
            if arguments["token_seconds"] > 0:
                postponed = _postponed(seconds - _signing_key_age(observed.values()), secrets)
                due = [name for name in due if name != _rotation.SERVICE_ACCOUNT or not postponed]
            elif secrets:
                warning = (
                    f"The old key for tokens is refused now. These Secrets have tokens that it signed: {', '.join(secrets)}. {RENEW_TOKENS}"
                )
        if self._task.check_mode:
            words = [step.words for name in due for step in rotation.steps(name)]
            words += _later_words(rotation, [name for name in names if name not in expired or stage == _rotation.DROP], stage)
        else:
            words = [step.words for step in rotation.carry_out(due, stage)]
        return {
            "changed": bool(words),
            "rotated": due,
            "expired": expired,
            "postponed": postponed,
            "next": {name: rotation.next_stage(name) for name in names},
            "plan": words,
            "diff": _diff.of_plan(words),
            **({"warnings": [warning]} if warning else {}),
        }


def _without_renewal(store: _authority.AuthorityStore, observations: Iterable[Mapping[str, Any]]) -> list[str]:
    """Authorities whose certificates on hosts have expired and cannot be renewed, because the key of the authority is lost."""
    found = [entry for one in observations for entry in (one.get("certificates") or {}).values()]

    def has_expired(authority: str) -> bool:
        contents = [_x509.read_content(entry["pem"] or "", ()) for entry in found if entry.get("authority") == authority]
        return any(content.not_after <= time.time() for content in contents if content)

    return [name for name in _model.AUTHORITIES if store.is_without_key(name) and has_expired(name)]


def _signing_key_age(observations: Iterable[Mapping[str, Any]]) -> float:
    """Seconds since the last API server got the key that signs tokens now. All tokens of the old key have expired if none lives longer."""
    files = [(one.get("files") or {}).get(SIGNING_KEY) for one in observations]
    return time.time() - max((file["changed"] for file in files if file), default=time.time())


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
        f"The old key for tokens is still accepted, because {', and '.join(reasons)}. {' '.join(todo)} After that, run the playbook rotate_keys with "
        "-e rotate_only=service_account, which refuses the old key. To refuse it at once, add -e rotate_token_seconds=0"
    )


def _later_words(rotation: _rotation.Rotation, names: Iterable[str], stage: str) -> list[str]:
    """What a stage would do after the earlier ones, which check mode has not carried out."""
    words = {_rotation.USE: "use the new one of", _rotation.DROP: "no longer accept the old one of"}
    order = _rotation.STAGES.index
    return [f"{words[stage]} {name}" for name in names if order(rotation.next_stage(name)) < order(stage)]


def _refuse_keys_in_use(rotation: _rotation.Rotation, *, encrypted_with: Iterable[str]) -> None:
    """Fail if an old key still encrypts values in etcd.

    Args:
        rotation: the rotation.
        encrypted_with: names of the keys that encrypt values in etcd.
    """
    if used := sorted(set(rotation.old_encryption_keys()) & set(encrypted_with)):
        raise _authority.AuthorityError(
            f"The old key was not dropped, because {', '.join(used)} still encrypts values in etcd. Run the playbook again, which encrypts them with the "
            "new key."
        )
