# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module restored_objects. It shows the plan, and applies it only with a confirmation."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _diff
from ansible_collections.quorate.kubernetes.plugins.module_utils._objects._model import Manifest, RestoreError, describe
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import MAX_SHOWN_PROBLEMS, strip_unprintable
from ansible_collections.quorate.kubernetes.plugins.modules.restored_objects import ARGUMENT_SPEC
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _arguments, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._objects import _directory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority

MODULE = "quorate.kubernetes.restored_objects"


class ActionModule(_api.ApiAction):
    """Read the manifests once, so that the checksum covers exactly what is sent."""

    ERRORS = (RestoreError, _authority.AuthorityError, _local.LocalError, OSError)

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        options = _arguments.validate(self, ARGUMENT_SPEC)
        directory = Path(options["directory"])
        manifests = _directory.read_manifests(directory, namespace=options["namespace"], loader=self._loader)
        arguments = {
            **self.get_host_arguments(),
            "identity": self.identity(task_vars),
            "documents": json.dumps(manifests),
        }

        preview = self._preview(arguments, task_vars)
        # Whoever has confirmed a restore with data must not get an empty volume.
        checksum = _directory.compute_checksum([manifests, _read_lines(preview, "lost_volumes")])
        steps = _read_lines(preview, "plan")
        notes = _read_snapshot_notes(directory, manifests, steps) + _read_lines(preview, "notes")
        if self._task.check_mode:
            self._display.display("\n".join(["A confirmed run would take these steps:", *_indent(steps or ["none"])]))
            return self._report(steps, notes)
        if options["confirmed"] != checksum:
            steps += [f"wait, because {cause}" for cause in _read_lines(preview, "waiting")]
            if steps:
                raise RestoreError(_format_question(steps, notes, options=options, checksum=checksum))
            self._display.display(
                f"No object is missing. {_describe_directory(directory)} Delete them when you are done."
            )
            return self._report([], notes)

        answer = self.poll(arguments, task_vars=task_vars, timeout=options["wait_timeout"], merge=_merge_answers)
        result = self._report(_read_lines(answer, "plan"), notes + _read_lines(answer, "notes"))
        if answer.get("failed"):
            message = (
                f"The restore is incomplete. {strip_unprintable(str(answer.get('msg')))}\n"
                f"Remove the cause, or edit or delete the manifest in {directory}. Then run again to continue."
            )
            return {**result, "failed": True, "msg": message}
        _directory.remove(directory)
        return result

    def _preview(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        answer = self._execute_module(MODULE, module_args={**arguments, "preview": True}, task_vars=task_vars)
        problems = (
            [strip_unprintable(str(answer.get("msg")))] if answer.get("failed") else _read_lines(answer, "problems")
        )
        if not problems:
            return answer
        lines = ["Nothing was changed, because the objects cannot be restored now:"]
        lines += _indent(problems[:MAX_SHOWN_PROBLEMS])
        if len(problems) > MAX_SHOWN_PROBLEMS:
            lines.append(f"  and {len(problems) - MAX_SHOWN_PROBLEMS} more")
        if not self._task.check_mode:
            lines.append(_describe_directory(arguments["directory"]))
        raise RestoreError("\n".join(lines))

    def _report(self, steps: Sequence[str], notes: Sequence[str]) -> dict[str, Any]:
        """Write the steps to the journal, print the notes, and return the result of the task."""
        for step in steps:
            verb, _space, name = step.partition(" ")
            self.notes.add(kind="object", name=name, action=verb, host=_journal.CLUSTER)
        notes = list(dict.fromkeys(notes))
        if notes:
            self._display.display("\n".join(_format_notes(notes)))
        return {"changed": bool(steps), "plan": steps, "notes": notes, "diff": _diff.format_plan(steps)}


def _read_lines(answer: Mapping[str, Any], name: str) -> list[str]:
    """Return a list of texts from a host, which may have sent anything."""
    lines = answer.get(name)
    return [strip_unprintable(str(line)) for line in lines] if isinstance(lines, list) else []


def _read_snapshot_notes(directory: Path, manifests: Sequence[Manifest], steps: Sequence[str]) -> list[str]:
    """Read the notes beside the manifests, without those on objects that stay as they are."""
    restored = {step.partition(" ")[2] for step in steps}
    untouched = {describe(manifest) for manifest in manifests} - restored
    return [note for note in _directory.read_notes(directory) if note.partition(" ")[0] not in untouched]


def _merge_answers(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    return {**latest, **{name: _read_lines(earlier, name) + _read_lines(latest, name) for name in ("plan", "notes")}}


def _indent(lines: Sequence[str]) -> list[str]:
    return [f"  {line}" for line in lines]


def _format_notes(notes: Sequence[str]) -> list[str]:
    return ["Notes:", *_indent(notes)] if notes else []


def _describe_directory(directory: Path | str) -> str:
    return f"The manifests are in {directory}, with any Secrets unencrypted."


def _format_question(steps: Sequence[str], notes: Sequence[str], *, options: Mapping[str, Any], checksum: str) -> str:
    lines = ["Nothing was changed. This run would take these steps:", *_indent(steps), *_format_notes(notes)]
    lines.append(f"{_describe_directory(options['directory'])} You may edit or delete some.")
    if options["confirmed"]:
        lines.append("You have confirmed another preview. A manifest, the snapshot or a volume has changed since.")
    lines.append(f"To confirm, add -e restore_objects_confirmed={checksum}")
    return "\n".join(lines)
