# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module witness.

It asks one host, and decides once no other host has to be asked.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import Any

from ..._action import _base, _contact, _host_action
from ..._common import _arguments, _awx, _inventory_sources, _local
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._plain import to_plain
from ..._define import _bans
from ..._plan._run import _run_plan
from ..._settings import _record
from ..._settings._hosts import _tokens
from .._lock import _cluster_lock_step, _holder, _lock_directory
from .._pki import _authority, _key_sources
from .._records import _applied, _files, _memory, _setting_files, _version_record
from . import _former_cluster, _host_report, _key_fetch, _validation
from ._categories import Category

ARGUMENT_SPEC: dict[str, Any] = {
    "again": {"type": "bool", "default": False},
    "all_nodes": {"type": "bool", "default": False},
    "allow_outdated": {"type": "bool", "default": False},
    "applies_settings": {"type": "bool", "default": False},
    "host": {"type": "str", "default": ""},
    "leaving": {"type": "list", "elements": "str", "default": []},
    "lost": {"type": "list", "elements": "str", "default": []},
    "older_keys": {"type": "bool", "default": False},
    "provisional": {"type": "bool", "default": False},
    "purpose": {"type": "str", "choices": list(_validation.ACCEPTED_BY_PURPOSE), "default": "change"},
    "snapshot_directory": {"type": "path", "default": ""},
    "start_empty": {"type": "bool", "default": False},
}

ANSWER_SECONDS = 90

FORMER_FILES_REFUSED = (
    "The new cluster has the CAs of the lost one, so it refuses all earlier kubeconfigs, of which some may have been "
    "revoked. The playbook kubeconfig writes new ones."
)

WARNINGS_BY_PURPOSE: Mapping[str, tuple[Collection[Category], str]] = {
    "restore": (
        _validation.OLDER_KEY_CATEGORIES,
        "The restore goes back to these older keys. CAs, keys and tokens that were dropped since are valid again.",
    ),
    "use": ({Category.NO_WITNESS}, "The run goes on with them as they are."),
}
"""The accepted findings that a run warns of, and the consequence that the warning names."""


def run(task: _host_action.HostAction) -> dict[str, Any]:
    """Validate the checkout against the cluster. The task loops over hosts until the result has C(enough)."""
    result: dict[str, Any] = {"changed": False, "enough": True}
    arguments = _arguments.validate(task.arguments, ARGUMENT_SPEC)
    memory = _memory.read()
    claim = _lock_directory.get_current().read_claim()
    if arguments["provisional"] and memory.is_outdated:
        return result
    if claim and memory.validated_run == claim.run and not arguments["again"]:
        return result

    host = arguments["host"]
    hosts = list(_run_plan.load().cluster.witnesses)
    try:
        validation = _load_validation(memory, arguments, task.variables, is_first_host=host == hosts[0])
    except (_local.LocalError, _record.RecordError) as error:
        return {**result, "failed": True, "msg": f"Nothing was changed. {error}"}
    if validation.needs_report(host):
        silence = memory.silent.get(host)
        report = (
            _host_report.HostReport(host, error=silence)
            if silence
            else _fetch_report(task, validation.topology, arguments)
        )
        validation = dataclasses.replace(validation, reports=[*validation.reports, report])
    with _memory.edit() as memory:
        memory.reports = list(validation.reports)

    remaining_hosts = hosts[hosts.index(host) + 1 :]
    if any(validation.needs_report(name) for name in remaining_hosts):
        return {**result, "enough": False}
    if _fetch_keys(task, validation, arguments):
        return result

    run_id = claim.run if claim else ""
    return {**result, **_conclude(validation, arguments, task.variables, run_id=run_id)}


def _fetch_keys(
    task: _host_action.HostAction, validation: _validation.CheckoutValidation, arguments: Mapping[str, Any]
) -> bool:
    """Replace an outdated pki, and return whether that has happened. The stage begin then begins again."""
    if arguments["again"] or arguments["older_keys"] or arguments["purpose"] == "reset":
        return False
    sources = _key_sources.KeySources(task.templar, task.variables, masters=validation.topology["masters"])
    memory = _memory.read()
    try:
        done = _key_fetch.fetch(validation, sources, copies=[memory.document.key_copy, *memory.key_copies])
    except _local.LocalError as error:
        task.display.warning(f"{validation.pki.directory} cannot be updated. {error}")
        return False
    if not done:
        return False
    task.display.display(done)
    _cluster_lock_step.end_claims(_lock_directory.get_current())
    _memory.begin_again()
    return True


def _fetch_report(
    task: _host_action.HostAction, topology: Topology, arguments: Mapping[str, Any]
) -> _host_report.HostReport:
    """Run the module on the host. A failure becomes a report with an error."""
    host = arguments["host"]
    changes_cluster = arguments["purpose"] not in ("report", "use")
    all_nodes = arguments["all_nodes"] or (_awx.is_job(task.variables) and changes_cluster)
    question = _host_report.build_question(topology, all_nodes=all_nodes)
    answer = task.try_module("witness", {"question": question}, seconds=ANSWER_SECONDS)
    if answer.get("failed"):
        return _host_report.HostReport(host, error=_contact.shorten(str(answer.get("msg") or "")))
    report = _host_report.parse(host, to_plain(answer.get("testimony")))
    return report if all_nodes else dataclasses.replace(report, nodes=())


def _load_validation(
    memory: _memory.Memory, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], *, is_first_host: bool
) -> _validation.CheckoutValidation:
    """Return the validation with the reports of the earlier hosts of the loop."""
    topology = _cluster_topology.copy_topology(task_vars)
    token_record = _files.read(topology["directory"], _tokens.FILE)
    return _validation.CheckoutValidation(
        topology=topology,
        pki=memory.pki,
        reports=[] if is_first_host else memory.reports,
        # The recorded stages are those from before the run, so they do not count when it asks again.
        stages={} if arguments["again"] else memory.document.rotation["stages"],
        tokens=_tokens.parse(token_record),
        unverified=memory.unverified,
        silent=list(memory.silent),
        leaving=arguments["leaving"],
        lost=arguments["lost"],
        needs_nodes=arguments["all_nodes"],
        is_slice=_awx.is_slice(task_vars),
    )


def _conclude(
    validation: _validation.CheckoutValidation,
    arguments: Mapping[str, Any],
    task_vars: Mapping[str, Any],
    *,
    run_id: str,
) -> dict[str, Any]:
    """Decide, and store the outcome for later tasks. Return the failure or the warnings of this task."""
    purpose = arguments["purpose"]
    topology = validation.topology
    denying = [host for host, problem in _contact.read_failures().items() if problem.is_host_up]
    validation = dataclasses.replace(validation, denying=denying, traces=_find_traces(validation, arguments))
    outcome = validation.decide(purpose, older_keys=arguments["older_keys"])
    if outcome.refusals:
        message = _validation.format_refusals(outcome.refusals)
        if not topology["remote"]:
            message = _awx.add_advice(message, task_vars, folder=topology["inventory_directory"])
        return {"failed": True, "msg": _contact.add_report(message)}

    findings = [finding for finding in outcome.accepted if finding.category != Category.NO_WITNESS]
    with _memory.edit() as memory:
        if arguments["applies_settings"]:
            last_applied = None if arguments["allow_outdated"] else memory.document.applied
            memory.checkout = _read_current_checkout(
                task_vars, last_applied=last_applied, secrets=memory.setting_secrets
            )
        memory.validated_run = run_id
        memory.masters = list(outcome.masters)
        memory.checked = outcome.is_current
        memory.hosts_are_empty = outcome.hosts_are_empty
        memory.builds = outcome.builds
        memory.findings = findings
        version_warnings = _version_record.reconcile_versions(topology, memory, restores=purpose == "restore")
    warnings = _build_warnings(outcome, purpose=purpose)
    if outcome.builds and arguments["start_empty"] and _bans.CA_NAME in validation.pki.ca_certificates:
        # The new cluster has the CA of the lost one, but not its last bans.
        _bans.plan_revoking_everyone(task_vars, _authority.AuthorityStore(validation.pki.directory))
        warnings.append(FORMER_FILES_REFUSED)
    # Other playbooks install nothing, or stop without a master.
    if purpose in ("change", "restore"):
        warnings.extend(version_warnings)
    return {"warnings": warnings} if warnings else {}


def _read_current_checkout(
    task_vars: Mapping[str, Any], *, last_applied: _applied.Applied | None, secrets: list[str]
) -> _applied.Checkout | None:
    """Read the files of the inventory. Fail if they lack what was applied last."""
    files = _setting_files.load()
    if not files:
        return None
    checkout = _applied.read_checkout(files, holder=_holder.describe_run(task_vars))
    if last_applied and (lack := _applied.describe_lack(checkout, last_applied, files=files, secrets=secrets)):
        raise _base.Refused(lack)
    return checkout


def _find_traces(validation: _validation.CheckoutValidation, arguments: Mapping[str, Any]) -> _former_cluster.Traces:
    if arguments["start_empty"]:
        return _former_cluster.Traces()
    directory = arguments["snapshot_directory"]
    directories = [directory, _inventory_sources.make_hidden_path(directory)] if directory else []
    record = _files.find_trace(validation.topology["directory"], has_cas=bool(validation.pki.ca_certificates))
    return _former_cluster.find_traces(validation.topology, snapshot_directories=directories, record=record)


def _build_warnings(outcome: _validation.ValidationResult, *, purpose: str) -> list[str]:
    categories, consequence = WARNINGS_BY_PURPOSE.get(purpose, ((), ""))
    warnings = [f"{finding.what}. {consequence}" for finding in outcome.accepted if finding.category in categories]
    warnings.extend(
        f"{finding.what}, so the run leaves them as they are. {finding.remedy}."
        for finding in outcome.accepted
        if finding.category == Category.ABSENT_WORKER
    )
    return warnings
