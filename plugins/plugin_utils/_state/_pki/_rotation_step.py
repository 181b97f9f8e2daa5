# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to carry out one stage of the rotation of CAs and keys on the control node.

All hosts must have applied one stage before the next begins. The step fails if their observations do not show that, or
if a host was not observed, because it would be cut off. Check mode only warns of hosts that are behind.

The files in C(pki_directory) show the next stage of each CA and key, and only those whose next stage is C(stage)
change. So running all stages again resumes an interrupted rotation. For an expired CA, C(add) includes C(use). C(add)
also repairs an earlier rotation that dropped a CA while etcd or an API server still ran with it.
"""

from __future__ import annotations

import dataclasses
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Annotated, Any

from ....module_utils import _diff
from ....module_utils._host_observation import Observation
from ....module_utils._pki import _model
from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common._arguments import Choices, LocalPath, Secret
from ..._common._facts import _cluster_topology, _observation
from ..._common._formats import _x509
from .._records import _memory
from . import (
    _archive,
    _authority,
    _authority_apply,
    _folder_owners,
    _foreign_certificates,
    _host_files,
    _passphrases,
    _rotation,
    _rotation_progress,
    _rotation_repair,
    _workspace,
)

END = "end"

NOT_CROSS_SIGNED = (
    "The new CA is not used yet, because the old Kubernetes CA has not signed it: it is not allowed to sign CAs, "
    "both have the same name, or its key is not here. Clients that trust only the old CA would reject the API servers. Restart all "
    "workloads that use the API, and give all other clients pki/kubernetes/trusted.crt, which has both CAs. Then run "
    "this playbook again with -e rotate_ignore_outdated_clients=true. All client certificates of the old CA stop "
    "working in that run, so write new kubeconfigs after it."
)

FORMER_PASSPHRASES = (
    "Nothing was changed, because {directory} is from before the last change of the passphrases, so new keys could be "
    "stored with a former one. Update the inventory. Then get the current directory, or run rotate_passphrases here."
)

RENEW_TOKENS = (
    "To replace the token in such a Secret, run kubectl patch secret NAME --namespace=NAMESPACE --type=json "
    """--patch='[{"op": "remove", "path": "/data/token"}]' and give the new token to its clients."""
)
ERRORS = (_authority.AuthorityError, _x509.X509Error)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        stage: C(add) creates the new CA or key, and accepts it beside the old one. C(use) signs or encrypts with it.
            C(drop) no longer accepts the old one. C(end) records that all hosts have applied that.
        accept_downtime: with C(stage=add), go on although an earlier rotation can only be repaired by stopping etcd and
            all API servers. See C(downtime). Without it, the step fails in this case.
        everything: with C(stage=add), fail if C(names) lacks a CA or key, or if the rotation of only some of them has
            begun. With C(stage=drop), fail instead of keeping only the old key for tokens.
        ignore_outdated_clients: with C(stage=use), use the new Kubernetes CA even if the old one has not signed it. API
            servers then reject clients that know only the old one. Without it, the step fails in this case.
        self_signed: with C(stage=add), let a self-signed CA replace an intermediate one. Without it, the step writes
            C(next.key) and C(next.csr) for such a CA, and begins no rotation until C(next.crt) is there. See
            C(waiting).
        token_seconds: how long C(drop) keeps the old signing key at least, so that its tokens can expire. It does not
            wait, but returns the reason in C(postponed). 0 drops the key in any case.
    """

    names: Annotated[Sequence[str], Choices(_rotation.ALL_NAMES)]
    pki_directory: LocalPath
    stage: Annotated[str, Choices([*_rotation.STAGES, END])]
    accept_downtime: bool = False
    allow_workspace: bool = False
    everything: bool = False
    ignore_outdated_clients: bool = False
    key_type: Annotated[str, Choices(_model.KEY_TYPES)] = _model.KEY_TYPES[0]
    days: int = 3650
    passphrase: Secret = ""
    self_signed: bool = False
    token_seconds: float = 3700


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    topology = _cluster_topology.get_topology(task.variables)
    observed = _get_all_observations(topology, task.variables)
    store = _authority.AuthorityStore(arguments.pki_directory, arguments.passphrase)
    _check_directory(store, observed, task.variables, allow_workspace=arguments.allow_workspace)
    settings = _authority_apply.AuthoritySettings(
        passphrase=arguments.passphrase, days=arguments.days, key_type=arguments.key_type
    )
    rotation = _rotation.Rotation(
        store,
        settings,
        expired=_find_unrenewable_cas(store, observed.values()),
        self_signed=arguments.self_signed,
    )

    stage = arguments.stage
    names = _select_existing(store, arguments.names)
    cut_off = _rotation_repair.find_cut_off_processes(store, topology, observed) if stage == _rotation.ADD else []
    repair = _rotation_repair.plan(rotation, cut_off)
    if arguments.everything and stage == _rotation.ADD:
        _refuse_partial_rotation(store, names, begun={*rotation.select_begun(names), *repair.steps})
    unrepaired = [name for name in names if name not in repair.steps]
    if stage == _rotation.ADD and (waiting := rotation.select_waiting(unrepaired)):
        return _request_certificates(task, rotation, waiting)
    _apply_repair(task, repair, accept_downtime=arguments.accept_downtime)
    due = rotation.select_finished(names) if stage == END else rotation.select_due(unrepaired, stage)

    # The stage add takes nothing away from a host.
    names_to_check = [] if stage == _rotation.ADD else due
    behind = _rotation_progress.find_outdated_hosts(
        store, topology, observed, names=names_to_check, certificates=stage != _rotation.USE
    )
    warnings = []
    if behind:
        message = _explain_outdated_hosts(stage, due, behind)
        if not task.check_mode:
            return {"failed": True, "msg": message, "behind": behind}
        # In check mode the earlier tasks have not applied the previous stage, although a real run would.
        warnings.append(f"A real run stops here, unless its earlier tasks update these hosts. {message}")
    if stage == END:
        return _complete_result(_end_rotation(task, rotation, store, due), behind, warnings)

    expired = [name for name in names if rotation.has_expired(name)]
    postponed = ""
    if stage == _rotation.USE and "kubernetes" in due:
        _require_cross_signing(rotation, ignore_outdated_clients=arguments.ignore_outdated_clients)
    if stage == _rotation.DROP and _rotation.ENCRYPTION in due:
        usage = _observation.find_registered(
            task.variables["hostvars"], topology["hosts"], "rotate_encryption", key="keys"
        )
        _refuse_keys_in_use(rotation, usage)
    if stage == _rotation.DROP and _rotation.SERVICE_ACCOUNT in due:
        tokens = _observation.find_registered(
            task.variables["hostvars"], topology["hosts"], "rotate_tokens", key="secrets"
        )
        key_age = _compute_signing_key_age(observed.values())
        postponed, token_warnings = _check_old_tokens(
            tokens, seconds=arguments.token_seconds, age=key_age, everything=arguments.everything
        )
        warnings += token_warnings
        if postponed:
            due = [name for name in due if name != _rotation.SERVICE_ACCOUNT]

    plan = [step.description for step in repair.steps.values()]
    plan += _apply_stage(task, rotation, stage, names=names, due=due, expired=expired)
    result = {
        "changed": bool(plan),
        "rotated": due,
        "expired": expired,
        "downtime": bool(repair.downtime),
        "postponed": postponed,
        "next": {name: rotation.find_next_stage(name) for name in names},
        "plan": plan,
        "diff": _diff.format_plan(plan),
    }
    return _complete_result(result, behind, repair.warnings + warnings)


def _apply_stage(
    task: _base.Action,
    rotation: _rotation.Rotation,
    stage: str,
    *,
    names: list[str],
    due: list[str],
    expired: list[str],
) -> list[str]:
    if task.check_mode:
        return _preview_stage(rotation, stage, names=names, due=due, expired=expired)
    return [step.description for step in rotation.carry_out(due, stage)]


def _request_certificates(task: _base.Action, rotation: _rotation.Rotation, waiting: list[str]) -> dict[str, Any]:
    """Write only the signing requests. Nothing else begins or stops, so that the same command can do all of it later."""
    message = rotation.explain_waiting(waiting)
    if task.check_mode:
        steps = rotation.plan_requests(waiting)
        message = f"A real run writes the missing signing requests, and stops here. {message}"
    else:
        steps = rotation.write_requests(waiting)
    plan = [step.description for step in steps]
    return {
        "changed": bool(plan),
        "rotated": [],
        "expired": [],
        "downtime": False,
        "postponed": "",
        "waiting": message,
        "next": dict.fromkeys(waiting, _rotation.ADD),
        "behind": {},
        "plan": plan,
        "diff": _diff.format_plan(plan),
    }


def _apply_repair(task: _base.Action, repair: _rotation_repair.RepairPlan, *, accept_downtime: bool) -> None:
    """Carry out the repair of an earlier rotation."""
    if repair.downtime and not accept_downtime:
        raise _authority.AuthorityError(f"Nothing was changed. {repair.downtime}")
    if not task.check_mode:
        for step in repair.steps.values():
            step.do()


def _end_rotation(
    task: _base.Action, rotation: _rotation.Rotation, store: _authority.AuthorityStore, names: list[str]
) -> dict[str, Any]:
    ended = []
    if not task.check_mode:
        rotation.end(names)
        _memory.refresh_pki(store)
        ended = names
    return {"changed": False, "rotated": [], "expired": [], "plan": [], "postponed": "", "next": {}, "ended": ended}


def _get_all_observations(topology: _cluster_topology.Topology, task_vars: dict[str, Any]) -> Mapping[str, Observation]:
    """Return the observation of every host, or fail if one is missing."""
    observed = _observation.get_for_hosts(topology["in_use"], task_vars["hostvars"], run=topology["run"])
    # A host that was lost later still has the observation of an earlier stage.
    missing = [host for host in observed if not observed[host] or host not in task_vars["ansible_play_hosts"]]
    if missing:
        raise _authority.AuthorityError(
            f"The rotation stops here, because {show_hosts(missing)} could not be observed. "
            "A host that misses a stage of the rotation is cut off from the cluster. "
            "Start it, or remove it with the playbook remove, and leave out --limit."
        )
    return observed


def _check_directory(
    store: _authority.AuthorityStore,
    observed: Mapping[str, Observation],
    task_vars: dict[str, Any],
    *,
    allow_workspace: bool,
) -> None:
    """Refuse a pki_directory that is outdated, belongs to another cluster, or will be thrown away.

    This must precede the first change: for an expired CA in an outdated copy, the run would stop a healthy etcd.
    Warnings are left to the module authorities.
    """
    certificates = {host: observation.get("certificates") or {} for host, observation in observed.items()}
    _foreign_certificates.refuse(store, certificates)
    _folder_owners.check_authorities(store, task_vars, observed)
    _workspace.refuse(store.directory, task_vars, allowed=allow_workspace)
    last_change = _memory.read().document.passphrases["change"]
    if last_change and last_change not in _passphrases.list_change_ids(_archive.read_directory(store.directory)):
        raise _authority.AuthorityError(FORMER_PASSPHRASES.format(directory=store.directory))


def _select_existing(store: _authority.AuthorityStore, names: Iterable[str]) -> list[str]:
    """Leave out the keys of pools if there are none yet. Those of deleted pools count, because a later pool uses them."""
    absent = () if store.exists(_model.POOLS) else (_model.POOLS, _rotation.POOL_TOKENS)
    return [name for name in names if name not in absent]


def _refuse_partial_rotation(store: _authority.AuthorityStore, names: list[str], *, begun: set[str]) -> None:
    """Fail unless the run begins or continues a rotation of everything."""
    if set(names) != set(_select_existing(store, _rotation.ALL_NAMES)):
        raise _authority.AuthorityError(
            "Nothing was changed, because rotate_all replaces all CAs and keys. "
            "Leave out rotate_only, or run the playbook rotate_ca or rotate_keys."
        )
    if not begun or begun == set(names):
        return
    cas = begun.intersection(_model.ALL_AUTHORITIES)
    commands = [
        f"{playbook} with -e rotate_only={','.join(sorted(unfinished))}"
        for playbook, unfinished in (("rotate_ca", cas), ("rotate_keys", begun - cas))
        if unfinished
    ]
    raise _authority.AuthorityError(
        f"Nothing was changed, because the rotation of {', '.join(sorted(begun))} has not ended. "
        "This run would only finish it, and copies of pki may already have its new keys. "
        f"First run the playbook {', and '.join(commands)}, and keep the other options of this run."
    )


def _require_cross_signing(rotation: _rotation.Rotation, *, ignore_outdated_clients: bool) -> None:
    if not rotation.can_cross_sign("kubernetes") and not ignore_outdated_clients:
        raise _authority.AuthorityError(NOT_CROSS_SIGNED)


def _complete_result(result: dict[str, Any], behind: Mapping[str, list[str]], warnings: list[str]) -> dict[str, Any]:
    result["behind"] = behind
    if warnings:
        result["warnings"] = warnings
    return result


def _explain_outdated_hosts(stage: str, names: Iterable[str], behind: Mapping[str, list[str]]) -> str:
    """Explain why a stage may not begin. Hosts with the same problems share a line."""
    hosts_by_problem: dict[str, list[str]] = {}
    for host, problems in behind.items():
        hosts_by_problem.setdefault("; ".join(problems), []).append(host)
    heading = (
        f"The rotation of {', '.join(names)} stops before the stage {stage}, because hosts have not applied the "
        "previous stage:"
    )
    details = [f"{show_hosts(hosts)}: {problem}" for problem, hosts in hosts_by_problem.items()]
    advice = (
        "They would be cut off from the cluster. Correct the errors above, if there are any. "
        "Then run the same command again, which updates them."
    )
    return "\n".join([heading, *details, advice])


def _explain_missing_result(what: str, module: str, variable: str) -> str:
    return (
        f"The old key was not dropped, because this run has not read {what}. "
        f"Run the playbook rotate_keys, or register {module} as {variable} first."
    )


def _find_unrenewable_cas(store: _authority.AuthorityStore, observations: Collection[Observation]) -> list[str]:
    """Return the CAs whose certificates on hosts have expired and cannot be renewed, because the CA key is lost."""
    keyless = [name for name in _model.AUTHORITIES if store.is_without_key(name)]
    return [name for name in keyless if _has_expired_certificate(name, observations)]


def _has_expired_certificate(authority: str, observations: Iterable[Observation]) -> bool:
    for observation in observations:
        for certificate in (observation.get("certificates") or {}).values():
            if certificate.get("authority") != authority:
                continue
            content = _x509.read_content(certificate["pem"] or "", ())
            if content and content.not_after <= time.time():
                return True
    return False


def _compute_signing_key_age(observations: Iterable[Observation]) -> float:
    """Return the seconds since the last API server got the key that signs tokens now.

    All tokens of the old key have expired if none lives longer.
    """
    change_times = []
    for observation in observations:
        file = (observation.get("files") or {}).get(_host_files.SIGNING_KEY)
        if file:
            change_times.append(file["changed"])
    return time.time() - max(change_times, default=time.time())


def _check_old_tokens(
    tokens: Mapping[str, Any], *, seconds: float, age: float, everything: bool
) -> tuple[str, list[str]]:
    """Return why the old key for tokens is kept, and the warnings if it is not.

    Args:
        tokens: the result of the module service_account_tokens_info.
        seconds: how long the old key is accepted at least. 0 drops it in any case.
        age: seconds since it signed the last token.
        everything: whether to fail if it is kept, because all old CAs and keys have to be dropped together.
    """
    secrets = tokens.get("secrets", [])
    if seconds <= 0:
        warning = (
            "The old service account signing key is refused now. "
            f"These Secrets have tokens that it signed: {', '.join(secrets)}. {RENEW_TOKENS}"
        )
        warnings = [warning] if secrets else []
        return "", warnings
    if not tokens:
        raise _authority.AuthorityError(
            _explain_missing_result("which tokens it signed", "service_account_tokens_info", "rotate_tokens")
        )
    lifetime = max(seconds, tokens.get("seconds", 0))
    reason = _explain_postponement(lifetime - age, secrets)
    if not reason:
        return "", []
    at_once = "To refuse it at once, add -e rotate_token_seconds=0"
    if everything:
        raise _authority.AuthorityError(
            f"No old CA or key was dropped. {reason} After that, run the same command again. {at_once}"
        )
    finish = "After that, run the playbook rotate_keys with -e rotate_only=service_account, which refuses the old key."
    return f"{reason} {finish} {at_once}", []


def _explain_postponement(seconds: float, secrets: Iterable[str]) -> str:
    """Return why the old key for tokens is still accepted, and what to do. The result is empty if it can be refused.

    Args:
        seconds: until all tokens have expired that API servers signed with it.
        secrets: Secrets with a token that it signed. Those never expire.
    """
    reasons = []
    advice = []
    if seconds > 0:
        end = time.strftime("%Y-%m-%d %H:%M", time.localtime(time.time() + seconds))
        reasons.append(f"tokens that it signed may be valid until {end}")
        advice.append("Until then, replace tokens that 'kubectl create token' made for longer.")
    if secrets:
        reasons.append(f"these Secrets have tokens that it signed, which never expire: {', '.join(secrets)}")
        advice.append(RENEW_TOKENS)
    if not reasons:
        return ""
    return (
        f"The old service account signing key is still accepted, because {', and '.join(reasons)}. {' '.join(advice)}"
    )


def _preview_stage(
    rotation: _rotation.Rotation, stage: str, *, names: list[str], due: list[str], expired: list[str]
) -> list[str]:
    """Describe a stage in check mode, also for the CAs and keys whose earlier stages were not carried out."""
    plan = []
    for name in due:
        plan += [step.description for step in rotation.plan_next_stage(name)]

    phrases = {_rotation.USE: "use the new one of", _rotation.DROP: "no longer accept the old one of"}
    earlier_stages = _rotation.STAGES[: _rotation.STAGES.index(stage)]
    for name in names:
        # For an expired CA, the stage add includes the stage use.
        if name in expired and stage != _rotation.DROP:
            continue
        if name == _rotation.POOL_TOKENS and stage == _rotation.USE:
            continue
        if rotation.find_next_stage(name) in earlier_stages:
            plan.append(f"{phrases[stage]} {name}")
    return plan


def _refuse_keys_in_use(rotation: _rotation.Rotation, usage: Mapping[str, Any]) -> None:
    """Fail if an old key may still encrypt values in etcd. C(usage) is the result of etcd_encryption_info."""
    if not usage:
        raise _authority.AuthorityError(
            _explain_missing_result("which keys encrypt values in etcd", "etcd_encryption_info", "rotate_encryption")
        )
    used = sorted(set(rotation.list_old_encryption_keys()) & set(usage["keys"]))
    if used:
        raise _authority.AuthorityError(
            f"The old key was not dropped, because {', '.join(used)} still encrypts values in etcd. "
            "Run the playbook again, which encrypts them with the new key."
        )
