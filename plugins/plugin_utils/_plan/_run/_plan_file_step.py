# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write the plan of a run, or compare it with an approved one.

The plan files are the report of a check. So they are written in check mode, and do not count as a change.
"""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Literal

from ....module_utils._problem import show_hosts
from ..._action import _base
from ..._common import _local
from ..._common._arguments import LocalPath, Secret
from ..._common._facts import _cluster_topology
from ..._common._formats import _x509
from ..._common._run_files import _journal
from ..._report import _plan_markdown
from ..._state._pki import _authority
from . import _gate, _plan_file, _run_plan

PlanFile = Literal["json", "markdown", "approved"]
OUTPUTS: tuple[PlanFile, ...] = ("json", "markdown")
NEW_PLAN = "Make a new plan with --check and cluster_plan_json, and review it."
INCOMPLETE_PREVIEW = "No plan was written, because a run would make changes that its preview does not show:"
AFTER_INCOMPLETE_PREVIEW = (
    "If the cluster has changed during this check, run the check again. "
    "If a hook sets variables, set them in the inventory. Otherwise report this as a bug of the collection."
)
ERRORS = (_authority.AuthorityError, _x509.X509Error)


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        playbook: name of the playbook. The plan of another one is refused.
    """

    state: Literal["begun", "approved", "written"]
    pki_directory: LocalPath
    playbook: str
    pki_passphrase: Secret = ""


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    pipeline = Pipeline(arguments, task.variables, display=task.display.display)
    return STATES[arguments.state](pipeline)


class Pipeline:
    """The plan files of a run. Each public method is a state of the module."""

    def __init__(self, arguments: Arguments, task_vars: Mapping[str, Any], *, display: Callable[[str], None]) -> None:
        self._arguments = arguments
        self._task_vars = task_vars
        self._display = display
        self._topology = _cluster_topology.get_topology(task_vars)
        self._settings = self._topology["pipeline"]

    def begin(self) -> dict[str, Any]:
        """Check the settings and the approved plan before the preview, and delete the plans of earlier runs."""
        check_only = [f"cluster_plan_{name}" for name in OUTPUTS if self._settings[name]]
        if self._settings["fail_on_drift"]:
            check_only.append("cluster_plan_fail_on_drift")
        if check_only and not self._task_vars["ansible_check_mode"]:
            raise _base.Refused(
                f"Nothing was changed, because only a run with --check takes {' and '.join(check_only)}."
            )
        paths = [os.path.realpath(path) for path in self._resolve_paths((*OUTPUTS, "approved")).values()]
        if len(set(paths)) < len(paths):
            raise _base.Refused(
                "Nothing was changed. "
                "cluster_plan_json, cluster_plan_markdown and cluster_plan_approved need different files."
            )
        for path in self._resolve_paths(OUTPUTS).values():
            # A link or a device, such as /dev/stdout, would be replaced.
            is_special = os.path.islink(path) or (os.path.exists(path) and not os.path.isfile(path))
            if is_special or not os.path.isdir(os.path.dirname(path)):
                raise _base.Refused(
                    f"The plan cannot be written to {path}. Name a regular file in a directory that exists."
                )
            # If this run fails, a pipeline must not find the plan of an earlier one.
            _local.remove(path)
        if self._settings["approved"]:
            self._read_approved_plan()
        _gate.begin()
        return {}

    def check_approval(self) -> dict[str, Any]:
        """Stop the run unless its preview is the approved plan."""
        changes = self._list_planned_changes()
        current = self._build_document(changes)
        differences = _plan_file.describe_differences(self._read_approved_plan(), current)
        if differences:
            heading = "Nothing was changed, because the plan is no longer the approved one:"
            raise _base.Refused("\n".join([heading, *differences, NEW_PLAN]))
        _gate.approve(changes)
        self._display("The plan is still the approved one.")
        return {"result": current["result"]}

    def write(self) -> dict[str, Any]:
        """Write the plan files at the end of a run in check mode."""
        changes = self._list_planned_changes()
        if unplanned := _gate.describe_unplanned(change.key for change in changes):
            raise _base.Refused("\n".join([INCOMPLETE_PREVIEW, *unplanned, AFTER_INCOMPLETE_PREVIEW]))
        plan = self._build_document(changes)
        texts: dict[PlanFile, str] = {
            "markdown": _plan_markdown.render(plan),
            "json": json.dumps(plan, indent=1) + "\n",
        }
        # The JSON comes last, because it tells a pipeline that the check has not failed.
        for name, path in self._resolve_paths(texts).items():
            _local.write_private(path, texts[name].encode())
        verdict = _format_verdict(plan)
        absent = _run_plan.get_lost_hosts(self._task_vars) or _run_plan.get_left_out(self._task_vars)
        # With absent hosts, the exit code says so. A failed task would hide that.
        if self._settings["fail_on_drift"] and plan["result"] != _plan_file.NO_DRIFT and not absent:
            raise _base.Refused(f"{verdict} The run fails because of cluster_plan_fail_on_drift.")
        self._display(verdict)
        return {"result": plan["result"]}

    def _resolve_paths(self, names: Iterable[PlanFile]) -> dict[PlanFile, str]:
        return {
            name: os.path.abspath(os.path.expanduser(self._settings[name])) for name in names if self._settings[name]
        }

    def _derive_key(self) -> bytes:
        store = _authority.AuthorityStore(self._arguments.pki_directory, self._arguments.pki_passphrase)
        return _plan_file.derive_key("" if self._topology["is_new"] else store.read_service_account_key())

    def _read_approved_plan(self) -> _plan_file.Document:
        path = self._resolve_paths(["approved"])["approved"]
        try:
            return _plan_file.parse(_local.read(path), key=self._derive_key(), playbook=self._arguments.playbook)
        except _plan_file.PlanFileError as error:
            raise _base.Refused(f"Nothing was changed, because the approved plan {path} {error}.") from None

    def _list_planned_changes(self) -> list[_journal.Change]:
        plan = _run_plan.load()
        if "preview_changes" not in plan.decided:
            raise _base.Refused("The run has no plan, because the preview did not finish. Correct the errors above.")
        return _plan_file.list_previewed_changes(plan)

    def _build_document(self, changes: Sequence[_journal.Change]) -> _plan_file.Document:
        plan = _run_plan.load()
        compared = set(plan.preview.survey.hosts).intersection(self._task_vars["ansible_play_hosts"])
        # A hook may have set a variable after the preview.
        compared -= set(plan.changes.hosts).difference(change.host for change in changes)
        return _plan_file.build_document(
            changes,
            key=self._derive_key(),
            cluster=self._topology["name"],
            playbook=self._arguments.playbook,
            hooks={
                name: hashlib.sha256(_local.read(path) or b"").hexdigest()
                for name, path in self._topology["hooks"].items()
            },
            not_compared=set(plan.cluster.hosts) - compared,
            order=[step["text"] for step in plan.order.steps],
        )


def _format_verdict(plan: _plan_file.Document) -> str:
    places: set[str] = set()
    for entry in plan["changes"]:
        places.update(entry["digests"])
    changed = []
    if hosts := places - {_journal.CLUSTER}:
        changed.append(show_hosts(hosts))
    if _journal.CLUSTER in places:
        changed.append("the cluster")
    not_compared = f" Not compared: {show_hosts(plan['not_compared'])}." if plan["not_compared"] else ""
    if changed:
        return f"Drift: a run would change {' and '.join(changed)}.{not_compared}"
    if not_compared:
        return f"The plan is incomplete.{not_compared}"
    return "No drift: a run would change nothing."


STATES: Mapping[str, Callable[[Pipeline], dict[str, Any]]] = {
    "begun": Pipeline.begin,
    "approved": Pipeline.check_approval,
    "written": Pipeline.write,
}
