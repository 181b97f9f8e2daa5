# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module diagnosis. It works with what the tasks before it have gathered. No host is contacted."""

from __future__ import annotations

import base64
import contextlib
import dataclasses
import importlib.metadata
import json
import os
import platform
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any, ClassVar

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction
from ansible_collections.quorate.kubernetes.plugins.module_utils._host._files import time_stamp
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _run_folder
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._diagnosis import _answers, _content, _secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _history
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _plan_markdown
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _model, _plan_file, _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _templates

STATE = "diagnosis"
PLAN_RESULTS = ("__diagnose_survey", "__pki_checked", "__diagnose_alike", "__diagnose_changes")
"""The results of the tasks that make the plan, in their order."""
ADVICE = "Known secrets, and anything that looks like a secret, are redacted. It contains host names and addresses, so review it before you share it."


class Diagnosis:
    """Each public method is a state of the module."""

    def __init__(
        self,
        arguments: Mapping[str, Any],
        task_vars: Mapping[str, Any],
        *,
        templar: Any,
        loader: Any,
        display: Callable[[str], None],
    ) -> None:
        self._arguments, self._task_vars, self._templar, self._display = arguments, task_vars, templar, display
        self._loader = loader
        self._topology = _cluster_topology.of(task_vars)
        self._plan = _run_plan.load()

    def begun(self) -> dict[str, Any]:
        if unknown := set(self._arguments["hosts"]).difference(self._plan.cluster.inventory):
            raise _base.Refused(
                f"diagnose_hosts has {show_hosts(unknown)}, but the inventory has no such master, worker or etcd member."
            )
        _local.make_private_directory(self._directory())
        return {}

    def chosen(self) -> dict[str, Any]:
        status, names = self._task_vars.get("status_found") or {}, self._task_vars["ansible_play_hosts_all"]
        report, observed = (
            plain(status.get("report") or {}),
            _observation.of_cluster(self._topology, self._task_vars["hostvars"]),
        )
        silent = {name: self._variables(name).get("status_host") or {} for name in names if name not in observed}
        # A host that has failed to observe itself may still tell why.
        reachable = set(names).difference(name for name, result in silent.items() if result.get("unreachable"))
        troubled = [
            name for name in _content.in_trouble(report, control_plane=self._plan.cluster.lock) if name in reachable
        ]
        read = [
            name
            for name in dict.fromkeys([*self._arguments["hosts"], *troubled[: _content.MOST_HOSTS]])
            if name in reachable
        ]
        refusal = _why_no_plan(_memory.read())
        gaps = [
            *([] if report else [("status", str(status.get("msg")), [])]),
            *([("plan", refusal, [])] if refusal else []),
            *(
                []
                if refusal or report.get("versions")
                else [("objects", "no API server has answered, so the plan may list all", [])]
            ),
            *(
                ("all" if name not in reachable else "versions and plan", _reason(result), [name])
                for name, result in silent.items()
            ),
            *(("all", "outside of the limit", [name]) for name in set(self._topology["in_use"]).difference(names)),
            *(
                ("journals", "too many hosts are in trouble. Name those that you need in diagnose_hosts", [name])
                for name in set(troubled).difference(read)
            ),
        ]
        unused = set(self._arguments["hosts"]).difference(self._topology["in_use"])
        gaps += [("all", "it is an unused spare or a replaced member", [name]) for name in unused]
        _run_folder.write(STATE, {"report": report, "gaps": gaps})
        answered = [name for name in names if name in observed]
        part = _model.Diagnosis(
            read, [name for name in self._plan.cluster.lock if name in observed], [] if refusal else answered
        )
        _run_plan.save(dataclasses.replace(self._plan, diagnosis=part, preview=_model.Preview(self._plan.cluster)))
        return {}

    def written(self) -> dict[str, Any]:
        now, state = time.time(), _run_folder.read(STATE)
        archive = _content.Archive(_redaction.Redactor(self._secrets()))
        for gap in state["gaps"]:
            archive.lacks(*gap)
        if state["report"]:
            archive.add_data("status.json", state["report"])
        self._add_plan(archive)
        self._add_history(archive)
        observed = _observation.of_cluster(self._topology, self._task_vars["hostvars"])
        versions = {
            "control_node": _own_versions(),
            "inventory": self._topology["versions"],
            "hosts": _content.versions(observed),
        }
        archive.add_data("versions.json", versions)
        archive.add_data("units.json", _content.unit_states(observed))
        for host in self._plan.diagnosis.read:
            archive.add_host(host, _answers.of_host(host), units=self._topology["components"])
        name, summary = f"diagnosis-{time_stamp(now)}", archive.summary()
        title = f"Diagnosis of the cluster {self._topology['name']}, whose state is {state['report'].get('state', 'unknown')}. It has:"
        archive.files["README.txt"] = "\n".join([title, *summary, ADVICE, ""]).encode()
        path, content = os.path.join(self._directory(), f"{name}.tar.gz"), archive.packed(name, now=now)
        _local.write_private(path, content)
        self._display("\n".join([f"Wrote {path} ({len(content) / 1024:,.0f} KiB). It has:", *summary, ADVICE]))
        return {"path": path}

    def _directory(self) -> str:
        sources = self._task_vars.get("ansible_inventory_sources") or []
        directory = _snapshot_files.safe_folder(os.path.abspath(self._arguments["directory"]), sources=sources)
        if _snapshot_files.is_read_as_inventory(directory, sources=sources):
            raise _base.Refused(
                f"Ansible reads the files in {directory} as inventory. Set diagnose_directory to a directory outside of the inventory."
            )
        return directory

    def _variables(self, host: str) -> Mapping[str, Any]:
        return _ansible.raw_variables(self._task_vars["hostvars"], host)

    def _add_plan(self, archive: _content.Archive) -> None:
        failed = _run_plan.build_view(self._task_vars)["run"]["failed"]
        for host in failed:
            archive.lacks("plan", _reason(self._variables(host).get("ansible_failed_result") or {}), [host])
        compared = set(self._plan.diagnosis.compare).difference(failed)
        if "preview_changes" in self._plan.decided:
            absent = set(self._plan.cluster.hosts).difference(compared)
            # Without a key it has no digests, so nobody can guess a setting from them, or approve it.
            plan = _plan_file.build_document(
                _plan_file.list_previewed_changes(self._plan),
                key=b"",
                cluster=self._topology["name"],
                playbook="site",
                hooks={},
                not_compared=absent,
            )
            archive.add_data("plan.json", plan)
            archive.add_text("plan.md", _plan_markdown.render(archive.redacted(plan)))
        elif compared:
            results = (
                self._variables(host).get(name) or {}
                for name in PLAN_RESULTS
                for host in [*self._plan.cluster.lock, min(compared)]
            )
            archive.lacks("plan", _reason(next((one for one in results if one.get("failed")), {})))

    def _add_history(self, archive: _content.Archive) -> None:
        results = {
            host: plain(self._variables(host).get("__diagnose_history") or {}) for host in self._plan.diagnosis.history
        }
        runs = {host: result["runs"] for host, result in results.items() if isinstance(result.get("runs"), list)}
        for host in results.keys() - runs.keys():
            archive.lacks("history", _reason(results[host]), [host])
        if runs:
            records = _history.merge_records(
                (run for own in runs.values() for run in own), limit=self._arguments["history_length"]
            )
            archive.add_text("history.txt", "\n".join([*_history.format_report(archive.redacted(records)), ""]))
        elif not results:
            archive.lacks("history", "no master and no etcd member has answered")

    def _secrets(self) -> Iterator[str]:
        """Those of the environment, of pki, and of the variables of all hosts. Expressions are evaluated only for hosts whose text is in the archive."""
        yield from _secrets.of_value(os.environ, is_secret=False)
        with contextlib.suppress(_authority.AuthorityError):
            for key in _authority.AuthorityStore(
                self._arguments["pki_directory"], self._arguments["pki_passphrase"]
            ).encryption_keys():
                yield from (key["secret"], base64.b64decode(key["secret"]).hex())
        specs, seen = _expressions.known().specs, {}
        finder = _secrets.Variables(directory=self._topology["inventory_directory"], loader=self._loader)
        quoted = {*self._plan.diagnosis.read, *self._plan.cluster.lock}
        for host in self._topology["in_use"]:
            variables = self._variables(host)
            evaluator = _expressions.Evaluator(self._templar, {**variables, "hostvars": self._task_vars["hostvars"]})
            for name, value in variables.items():
                is_secret = bool(specs[name].get("no_log")) if name in specs else _redaction.is_secret_name(name)
                # Hosts share the values of their groups. Each is kept, so that its ID is not used again.
                if (is_secret or name in specs or name.lower().endswith(("_proxy", "_env"))) and (
                    host in quoted or id(value) not in seen
                ):
                    seen[id(value)] = value
                    with contextlib.suppress(_expressions.ExpressionError):
                        found = plain(value) if _expressions.is_plain(value) else evaluator.evaluate(value).value
                        yield from finder.secrets(name, found, is_secret=is_secret)


def _why_no_plan(memory: _memory.Memory) -> str:
    """A comparison sends hosts what they should have. An outdated inventory may name a host that must no longer get it."""
    if memory.findings:
        return f"site would refuse this checkout: {memory.findings[0].what}"
    return "" if memory.checked or memory.is_new else "no master has confirmed that this checkout is up to date"


def _reason(result: Mapping[str, Any]) -> str:
    return str(result.get("msg") or "a task has failed. The output of the run has its message")


def _own_versions() -> dict[str, str]:
    """An installed collection has a manifest, and a clone has galaxy.yml."""
    root, found = _templates.ROLES.parent, {"python": platform.python_version(), "system": platform.platform()}
    if manifest := _local.read(str(root / "MANIFEST.json")):
        found["collection"] = json.loads(manifest)["collection_info"]["version"]
    else:
        found["collection"] = yaml.safe_load(_local.read(str(root / "galaxy.yml")) or b"{}").get("version", "unknown")
    for package in ("ansible-core", "cryptography", "jinja2"):
        with contextlib.suppress(importlib.metadata.PackageNotFoundError):
            found[package] = importlib.metadata.version(package)
    return found


STATES: Mapping[str, Callable[[Diagnosis], dict[str, Any]]] = {
    "begun": Diagnosis.begun,
    "chosen": Diagnosis.chosen,
    "written": Diagnosis.written,
}


class ActionModule(_base.LocalAction):
    """Check the settings, choose the hosts, or write the archive."""

    BYPASS_HOST_LOOP = True
    ERRORS = (_local.LocalError,)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "directory": {"type": "path", "required": True},
        "history_length": {"type": "int", "default": 20},
        "hosts": {"type": "list", "elements": "str", "default": []},
        "pki_directory": {"type": "path", "required": True},
        "pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "state": {"type": "str", "choices": list(STATES), "required": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        return STATES[arguments["state"]](
            Diagnosis(arguments, task_vars, templar=self._templar, loader=self._loader, display=self._display.display)
        )
