# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module plan_file. It reads and writes files of the control node. No host is contacted."""

from __future__ import annotations

import hashlib
import json
import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, ClassVar, Literal

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology, _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _plan_markdown
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _gate, _plan_file, _run_plan

PlanFile = Literal["json", "markdown", "approved"]
OUTPUTS: tuple[PlanFile, ...] = ("json", "markdown")
NEW_PLAN = "Make a new plan with --check and cluster_plan_json, and review it."
INCOMPLETE_PREVIEW = "No plan was written, because a run would make changes that its preview does not show:"
AFTER_INCOMPLETE_PREVIEW = (
    "If the cluster has changed during this check, run the check again. If a hook sets variables, set them in the inventory. Otherwise the stage "
    "preview lacks these tasks: report that."
)


class Pipeline:
    """The plan files of a run. Each public method is a state of the module."""

    def __init__(self, arguments: Mapping[str, Any], task_vars: Mapping[str, Any], *, display: Callable[[str], None]) -> None:
        self._arguments = arguments
        self._task_vars = task_vars
        self._display = display
        self._topology = _cluster_topology.of(task_vars)
        self._settings = self._topology["pipeline"]

    def begun(self) -> dict[str, Any]:
        for_checks = [f"cluster_plan_{name}" for name in OUTPUTS if self._settings[name]]
        for_checks += ["cluster_plan_fail_on_drift"] if self._settings["fail_on_drift"] else []
        if for_checks and not self._task_vars["ansible_check_mode"]:
            raise _base.Refused(f"Nothing was changed, because only a run with --check takes {' and '.join(for_checks)}.")
        paths = [os.path.realpath(path) for path in self._paths((*OUTPUTS, "approved")).values()]
        if len(set(paths)) < len(paths):
            raise _base.Refused(
                "Nothing was changed. cluster_plan_json, cluster_plan_markdown and cluster_plan_approved need different files."
            )
        for path in self._paths(OUTPUTS).values():
            # A link or a device, such as /dev/stdout, would be replaced.
            if not os.path.isdir(os.path.dirname(path)) or os.path.islink(path) or (os.path.exists(path) and not os.path.isfile(path)):
                raise _base.Refused(f"The plan cannot be written to {path}. Name a regular file in a directory that exists.")
            # If this run fails, a pipeline must not find the plan of an earlier one.
            _local.remove(path)
        if self._settings["approved"]:
            self._approved()
        _gate.begin()
        return {}

    def approved(self) -> dict[str, Any]:
        changes = self._planned()
        current = self._document(changes)
        if differences := _plan_file.differences(self._approved(), current):
            raise _base.Refused("\n".join(["Nothing was changed, because the plan is no longer the approved one:", *differences, NEW_PLAN]))
        _gate.approve(changes)
        self._display("The plan is still the approved one.")
        return {"result": current["result"]}

    def written(self) -> dict[str, Any]:
        changes = self._planned()
        if beyond := _gate.beyond(change.key for change in changes):
            raise _base.Refused("\n".join([INCOMPLETE_PREVIEW, *beyond, AFTER_INCOMPLETE_PREVIEW]))
        plan = self._document(changes)
        texts: dict[PlanFile, str] = {"markdown": _plan_markdown.render(plan), "json": json.dumps(plan, indent=1) + "\n"}
        # The JSON comes last, because it tells a pipeline that the check has not failed.
        for name, path in self._paths(texts).items():
            _local.write_private(path, texts[name].encode())
        verdict = _verdict(plan)
        absent = _run_plan.lost(self._task_vars) or _run_plan.left_out(self._task_vars)
        # With absent hosts, the exit code says so. A failed task would hide that.
        if self._settings["fail_on_drift"] and plan["result"] != _plan_file.NO_DRIFT and not absent:
            raise _base.Refused(f"{verdict} The run fails because of cluster_plan_fail_on_drift.")
        self._display(verdict)
        return {"result": plan["result"]}

    def _paths(self, names: Iterable[PlanFile]) -> dict[PlanFile, str]:
        return {name: os.path.abspath(os.path.expanduser(self._settings[name])) for name in names if self._settings[name]}

    def _key(self) -> bytes:
        store = _authority.AuthorityStore(self._arguments["pki_directory"], self._arguments["pki_passphrase"])
        return _plan_file.key_from("" if self._topology["is_new"] else store.service_account_key())

    def _approved(self) -> _plan_file.Document:
        path = self._paths(["approved"])["approved"]
        try:
            return _plan_file.parse(_local.read(path), key=self._key(), playbook=self._arguments["playbook"])
        except _plan_file.PlanFileError as error:
            raise _base.Refused(f"Nothing was changed, because the approved plan {path} {error}.") from None

    def _planned(self) -> list[_journal.Change]:
        plan = _run_plan.current()
        if "preview_changes" not in plan.decided:
            raise _base.Refused("The run has no plan, because the stage preview has not come to its end. Correct the errors above.")
        return _plan_file.previewed(plan)

    def _document(self, changes: Sequence[_journal.Change]) -> _plan_file.Document:
        plan = _run_plan.current()
        compared = set(plan.preview.survey.hosts).intersection(self._task_vars["ansible_play_hosts"])
        # A hook may have set a variable after the preview.
        compared -= set(plan.changes.hosts).difference(change.host for change in changes)
        return _plan_file.document(
            changes,
            key=self._key(),
            cluster=self._topology["name"],
            playbook=self._arguments["playbook"],
            hooks={name: hashlib.sha256(_local.read(path) or b"").hexdigest() for name, path in self._topology["hooks"].items()},
            not_compared=set(plan.cluster.hosts) - compared,
            order=[step["text"] for step in plan.order.steps],
        )


def _verdict(plan: _plan_file.Document) -> str:
    places = {host for entry in plan["changes"] for host in entry["digests"]}
    changed = " and ".join(filter(None, [show_hosts(places - {_journal.CLUSTER}), "the cluster" * (_journal.CLUSTER in places)]))
    absent = f" Not compared: {show_hosts(plan['not_compared'])}." if plan["not_compared"] else ""
    if changed:
        return f"Drift: a run would change {changed}.{absent}"
    return f"The plan is incomplete.{absent}" if absent else "No drift: a run would change nothing."


STATES: Mapping[str, Callable[[Pipeline], dict[str, Any]]] = {
    "begun": Pipeline.begun,
    "approved": Pipeline.approved,
    "written": Pipeline.written,
}


class ActionModule(_base.LocalAction):
    """Write the plan of the preview, or compare it with an approved one."""

    BYPASS_HOST_LOOP = True
    ERRORS = (_authority.AuthorityError, _x509.X509Error, _local.LocalError)
    ARGUMENT_SPEC: ClassVar[dict[str, Any]] = {
        "pki_directory": {"type": "path", "required": True},
        "pki_passphrase": {"type": "str", "default": "", "no_log": True},
        "playbook": {"type": "str", "required": True},
        "state": {"type": "str", "choices": list(STATES), "required": True},
    }

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        return STATES[arguments["state"]](Pipeline(arguments, task_vars, display=self._display.display))
