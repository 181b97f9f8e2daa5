# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write the archive of the playbook diagnose.

Works with the report of the step status, the answers of the module units_info, the history, and the preview of a run.
"""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import importlib.metadata
import json
import os
import platform
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import Any, Literal

import yaml

from ....module_utils import _redaction
from ....module_utils._problem import show_hosts
from ....module_utils._timestamp import format_timestamp
from ..._action import _base
from ..._common import _ansible, _git, _inventory_sources, _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology, _observation
from ..._common._plain import to_plain
from ..._common._run_files import _run_folder
from ..._plan._run import _model, _plan_file, _run_plan
from ..._report import _plan_markdown, _run_report
from ..._settings._variables import _expressions, _templates
from ..._state._lock import _history
from ..._state._pki import _authority
from ..._state._records import _memory
from .._backup import _snapshot_files
from . import _answers, _content, _secrets

STATE_FILE = "diagnosis"
Gap = tuple[str, str, list[str]]
"""A part that the archive will lack, the reason, and the affected hosts."""
PLAN_RESULTS = ("__diagnose_survey", "__pki_checked", "__diagnose_alike", "__diagnose_changes")
"""The results of the tasks that make the plan, in their order."""
ADVICE = "Known secrets, and anything that looks like a secret, are redacted. It contains host names and addresses, so review it before you share it."


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        hosts: hosts whose units and journals are read, besides those in trouble.
    """

    state: Literal["begun", "chosen", "written"]
    directory: LocalPath
    pki_directory: LocalPath
    history_length: int = 20
    hosts: Sequence[str] = ()
    pki_passphrase: Secret = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    run = DiagnosisRun(
        arguments, task.variables, templar=task.templar, loader=task.loader, display=task.display.display
    )
    method = STATES[arguments.state]
    return method(run)


class DiagnosisRun:
    """The work of the playbook diagnose on the control node. Each public method implements a state of the module."""

    def __init__(
        self,
        arguments: Arguments,
        task_vars: Mapping[str, Any],
        *,
        templar: Any,
        loader: Any,
        display: Callable[[str], None],
    ) -> None:
        self._arguments = arguments
        self._task_vars = task_vars
        self._templar = templar
        self._loader = loader
        self._display = display
        self._topology = _cluster_topology.get_topology(task_vars)
        self._plan = _run_plan.load()

    def prepare(self) -> dict[str, Any]:
        """Check the settings, and create the directory of the archive."""
        unknown = set(self._arguments.hosts).difference(self._plan.cluster.inventory)
        if unknown:
            raise _base.Refused(
                f"diagnose_hosts has {show_hosts(unknown)}, but the inventory has no such master, worker or etcd member."
            )
        _local.make_private_directory(self._resolve_directory())
        return {}

    def choose_hosts(self) -> dict[str, Any]:
        """Decide which hosts the later plays ask for journals, history and a plan."""
        status = self._task_vars.get("status_found") or {}
        report = to_plain(status.get("report") or {})
        play_hosts = self._task_vars["ansible_play_hosts_all"]
        observed = _observation.get_for_cluster(self._topology, self._task_vars["hostvars"])
        unobserved = [name for name in play_hosts if name not in observed]
        failures = {name: self._read_variables(name).get("status_host") or {} for name in unobserved}

        # A host that has failed to observe itself may still tell why.
        unreachable = {name for name, result in failures.items() if result.get("unreachable")}
        reachable = set(play_hosts) - unreachable
        ranking = _content.rank_suspect_hosts(report, control_plane=self._plan.cluster.lock)
        suspects = [name for name in ranking if name in reachable]
        requested = [name for name in self._arguments.hosts if name in reachable]
        journal_hosts = list(dict.fromkeys(requested + suspects[: _content.MAX_HOSTS]))

        refusal = _find_plan_refusal(_memory.read())
        gaps: list[Gap] = []
        if not report:
            gaps.append(("status", str(status.get("msg")), []))
        if refusal:
            gaps.append(("plan", refusal, []))
        elif not report.get("versions"):
            gaps.append(("objects", "no API server has answered, so the plan may list all", []))
        gaps.extend(self._list_host_gaps(failures, skipped_suspects=set(suspects).difference(journal_hosts)))
        _run_folder.write(STATE_FILE, {"report": report, "gaps": gaps})

        history_hosts = [name for name in self._plan.cluster.lock if name in observed]
        observed_hosts = [name for name in play_hosts if name in observed]
        hosts = _model.Diagnosis(read=journal_hosts, history=history_hosts, compare=[] if refusal else observed_hosts)
        _run_plan.save(dataclasses.replace(self._plan, diagnosis=hosts, preview=_model.Preview(self._plan.cluster)))
        return {}

    def _list_host_gaps(
        self, failures: Mapping[str, Mapping[str, Any]], *, skipped_suspects: Collection[str]
    ) -> Iterator[Gap]:
        for name, result in failures.items():
            part = "all" if result.get("unreachable") else "versions and plan"
            yield part, _get_failure_message(result), [name]
        in_use = set(self._topology["in_use"])
        for name in in_use.difference(self._task_vars["ansible_play_hosts_all"]):
            yield "all", "outside of the limit", [name]
        for name in skipped_suspects:
            yield "journals", "too many hosts are unhealthy. Name those that you need in diagnose_hosts", [name]
        for name in set(self._arguments.hosts) - in_use:
            yield "all", "it is an unused spare or a replaced member", [name]

    def write_archive(self) -> dict[str, Any]:
        """Write all that the run has gathered into one redacted archive, and print what it has."""
        now = time.time()
        saved = _run_folder.read(STATE_FILE)
        archive = self._build_archive(saved["report"], saved["gaps"])
        summary = archive.summarize()
        cluster_state = saved["report"].get("state", "unknown")
        title = f"Diagnosis of the cluster {self._topology['name']}, whose state is {cluster_state}. It has:"
        archive.files["README.txt"] = "\n".join([title, *summary, ADVICE, ""]).encode()

        name = f"diagnosis-{format_timestamp(now)}"
        path = os.path.join(self._resolve_directory(), f"{name}.tar.gz")
        content = archive.pack(name, now=now)
        _git.ignore(self._resolve_directory(), "diagnosis-*.tar.gz")
        _local.write_private(path, content)
        self._display("\n".join([f"Wrote {path} ({len(content) / 1024:,.0f} KiB). It has:", *summary, ADVICE]))
        return {"path": path}

    def _build_archive(self, report: Mapping[str, Any], gaps: Collection[Gap]) -> _content.DiagnosisArchive:
        archive = _content.DiagnosisArchive(_redaction.Redactor(self._find_secrets()))
        for part, reason, hosts in gaps:
            archive.add_gap(part, reason, hosts)
        if report:
            archive.add_data("status.json", report)
        self._add_plan(archive)
        self._add_history(archive)
        observed = _observation.get_for_cluster(self._topology, self._task_vars["hostvars"])
        versions = {
            "control_node": _read_control_node_versions(),
            "inventory": self._topology["versions"],
            "hosts": _content.summarize_versions(observed),
        }
        archive.add_data("versions.json", versions)
        archive.add_data("units.json", _content.summarize_unit_states(observed))
        for host in self._plan.diagnosis.read:
            archive.add_host(host, _answers.load(host), units=self._topology["components"])
        return archive

    def _resolve_directory(self) -> str:
        sources = self._task_vars.get("ansible_inventory_sources") or []
        directory = _snapshot_files.choose_safe_directory(os.path.abspath(self._arguments.directory), sources=sources)
        if _inventory_sources.is_read_as_inventory(directory, sources=sources):
            raise _base.Refused(
                f"Ansible reads the files in {directory} as inventory. Set diagnose_directory to a directory outside of the inventory."
            )
        return directory

    def _read_variables(self, host: str) -> Mapping[str, Any]:
        return _ansible.get_raw_variables(self._task_vars["hostvars"], host)

    def _add_plan(self, archive: _content.DiagnosisArchive) -> None:
        failed = _run_plan.build_view(self._task_vars)["run"]["failed"]
        for host in failed:
            result = self._read_variables(host).get("ansible_failed_result") or {}
            archive.add_gap("plan", _get_failure_message(_run_report.find_failed_item(result)), [host])
        compared = set(self._plan.diagnosis.compare).difference(failed)
        if "preview_changes" in self._plan.decided:
            not_compared = set(self._plan.cluster.hosts).difference(compared)
            changes = _plan_file.list_previewed_changes(self._plan)
            # Without a key it has no digests, so nobody can guess a setting from them, or approve it.
            plan = _plan_file.build_document(
                changes, key=b"", cluster=self._topology["name"], playbook="site", hooks={}, not_compared=not_compared
            )
            archive.add_data("plan.json", plan)
            archive.add_text("plan.md", _plan_markdown.render(archive.redact_data(plan)))
        elif compared:
            failure = self._find_failed_plan_task([*self._plan.cluster.lock, min(compared)])
            archive.add_gap("plan", _get_failure_message(failure))

    def _find_failed_plan_task(self, hosts: Collection[str]) -> Mapping[str, Any]:
        for variable in PLAN_RESULTS:
            for host in hosts:
                result = self._read_variables(host).get(variable) or {}
                if result.get("failed"):
                    return result
        return {}

    def _add_history(self, archive: _content.DiagnosisArchive) -> None:
        if not self._plan.diagnosis.history:
            archive.add_gap("history", "no master and no etcd member has answered")
            return
        runs = []
        has_history = False
        for host in self._plan.diagnosis.history:
            result = to_plain(self._read_variables(host).get("__diagnose_history") or {})
            if isinstance(result.get("runs"), list):
                runs.extend(result["runs"])
                has_history = True
            else:
                archive.add_gap("history", _get_failure_message(result), [host])
        if has_history:
            records = _history.merge_records(runs, limit=self._arguments.history_length)
            lines = _history.format_report(archive.redact_data(records))
            archive.add_text("history.txt", "\n".join([*lines, ""]))

    def _find_secrets(self) -> Iterator[str]:
        """Yield the secrets in the environment, in the directory pki, and in the variables of all hosts."""
        yield from _secrets.find_secrets(os.environ, is_secret=False)
        with contextlib.suppress(_authority.AuthorityError):
            store = _authority.AuthorityStore(self._arguments.pki_directory, self._arguments.pki_passphrase)
            for key in store.read_encryption_keys():
                yield key["secret"]
                yield base64.b64decode(key["secret"]).hex()
        yield from self._find_variable_secrets()

    def _find_variable_secrets(self) -> Iterator[str]:
        """Search each value once. Evaluate it again only for the hosts whose text is in the archive."""
        specs = _expressions.load_declared_variables().specs
        finder = _secrets.SecretFinder(directory=self._topology["inventory_directory"], loader=self._loader)
        hosts_in_archive = {*self._plan.diagnosis.read, *self._plan.cluster.lock}
        # Hosts share the values of their groups. Each value is kept here, so that its ID is not used again.
        searched: dict[int, Any] = {}
        for host in self._topology["in_use"]:
            variables = self._read_variables(host)
            evaluator = _expressions.Evaluator(self._templar, {**variables, "hostvars": self._task_vars["hostvars"]})
            for name, raw in variables.items():
                is_secret = bool(specs[name].get("no_log")) if name in specs else _redaction.is_secret_name(name)
                may_have_secrets = is_secret or name in specs or name.lower().endswith(("_proxy", "_env"))
                if not may_have_secrets:
                    continue
                if id(raw) in searched and host not in hosts_in_archive:
                    continue
                searched[id(raw)] = raw
                with contextlib.suppress(_expressions.ExpressionError):
                    value = to_plain(raw) if _expressions.is_plain(raw) else evaluator.evaluate(raw).value
                    yield from finder.secrets(name, value, is_secret=is_secret)


def _read_control_node_versions() -> dict[str, str]:
    versions = {
        "python": platform.python_version(),
        "system": platform.platform(),
        "collection": _read_collection_version(),
    }
    for package in ("ansible-core", "cryptography", "jinja2", "pynacl"):
        with contextlib.suppress(importlib.metadata.PackageNotFoundError):
            versions[package] = importlib.metadata.version(package)
    return versions


def _read_collection_version() -> str:
    # An installed collection has a manifest, and a clone has galaxy.yml.
    root = _templates.ROLES.parent
    manifest = _local.read(str(root / "MANIFEST.json"))
    if manifest:
        return json.loads(manifest)["collection_info"]["version"]
    galaxy = _local.read(str(root / "galaxy.yml")) or b"{}"
    return yaml.safe_load(galaxy).get("version", "unknown")


def _find_plan_refusal(memory: _memory.Memory) -> str:
    """Return why the run must not make a plan; empty if it may.

    A comparison sends hosts what they should have. An outdated inventory may name a host that must no longer get it.
    """
    if memory.findings:
        return f"site would refuse this checkout: {memory.findings[0].what}"
    return (
        "" if memory.checked or memory.hosts_are_empty else "no master has confirmed that this checkout is up to date"
    )


def _get_failure_message(result: Mapping[str, Any]) -> str:
    return str(result.get("msg") or "a task has failed. The output of the run has its message")


STATES: Mapping[str, Callable[[DiagnosisRun], dict[str, Any]]] = {
    "begun": DiagnosisRun.prepare,
    "chosen": DiagnosisRun.choose_hosts,
    "written": DiagnosisRun.write_archive,
}
