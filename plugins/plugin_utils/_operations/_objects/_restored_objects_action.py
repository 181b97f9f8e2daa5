# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module restored_objects.

It shows the plan, and applies it only with a confirmation.
"""

from __future__ import annotations

import dataclasses
import json
import secrets
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleConnectionFailure

from ....module_utils import _diff, _mask
from ....module_utils._objects._model import Manifest, RestoreError, describe, get_key, get_type
from ....module_utils._problem import MAX_SHOWN_PROBLEMS, strip_unprintable, to_one_line
from ....modules.restored_objects import ARGUMENT_SPEC
from ..._action import _api
from ..._common import _arguments
from ..._common._run_files import _journal
from ..._settings import _repetition
from ..._state._pki import _authority
from . import _batches, _directory, _plan, _steps

MODULE = "restored_objects"
MAX_PLANS = 10
"""If somebody else changes an object during the restore, the rest is planned again."""
MAX_REFERENCES = 5000
"""Of one execution of the module."""
ERRORS = (RestoreError, _authority.AuthorityError, OSError)


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Plan on the control node, and send the steps in batches. The checksum covers exactly what is sent."""
    options = _arguments.validate(task.arguments, ARGUMENT_SPEC)
    directory = Path(options["directory"])
    manifests = _directory.read_manifests(directory, namespace=options["namespace"], loader=task.loader)
    _steps.update_owner_versions(manifests)

    plan, waiting = _make_plan(task, manifests)
    if plan.problems:
        raise RestoreError(_format_problems(task, plan.problems, directory))
    # Whoever has confirmed a restore with data must not get an empty volume.
    checksum = _directory.compute_checksum([manifests, plan.lost_volumes])
    steps = plan.list_steps()
    notes = _read_snapshot_notes(directory, manifests, steps) + plan.notes
    if task.check_mode:
        task.display.display("\n".join(["A confirmed run would take these steps:", *_indent(steps or ["none"])]))
        return _report(task, steps, notes)
    if options["confirmed"] != checksum:
        steps += [f"wait, because {cause}" for cause in waiting]
        if steps:
            raise RestoreError(_format_question(steps, notes, options=options, checksum=checksum))
        task.display.display(f"No object is missing. {_describe_directory(directory)} Delete them when you are done.")
        return _report(task, [], notes)

    progress = Progress(notes=notes)
    try:
        _restore(task, plan, manifests, progress=progress, timeout=options["wait_timeout"])
    except RestoreError as error:
        message = (
            f"The restore is incomplete. {strip_unprintable(str(error))}\n"
            f"Remove the cause, or edit or delete the manifest in {directory}. Then run again to continue."
        )
        return {**_report(task, progress.steps, progress.notes), "failed": True, "msg": message}
    _directory.remove(directory)
    return _report(task, progress.steps, progress.notes)


def _restore(
    task: _api.ApiAction, plan: _plan.Plan, manifests: Sequence[Manifest], *, progress: Progress, timeout: int
) -> None:
    confirmed_losses = set(plan.lost_volumes)
    for attempt in range(1, MAX_PLANS + 1):
        lines = ((step, json.dumps(step.request)) for step in _steps.build_steps(plan, manifests))
        try:
            for batch in _batches.split(lines, measure=lambda entry: len(entry[1])):
                _take(task, batch, progress=progress, timeout=timeout)
            return
        except ConflictError:
            if attempt == MAX_PLANS:
                raise
        plan, _waiting = _make_plan(task, manifests)
        if plan.problems:
            raise RestoreError(" ".join(plan.problems))
        if not confirmed_losses.issuperset(plan.lost_volumes):
            raise RestoreError("A volume was lost after you confirmed the restore.")
        progress.notes += plan.notes


def _take(task: _api.ApiAction, batch: Sequence[tuple[_steps.Step, str]], *, progress: Progress, timeout: int) -> None:
    """Have the master take a batch of steps, each of which comes with its JSON."""
    mask = secrets.token_hex(32)
    path = _send_masked(task, "\n".join(line for _step, line in batch), mask)
    arguments = {**task.build_arguments(), "mask": mask, "steps": path}
    answer = task.poll(arguments, timeout=timeout, merge=_merge_answers, carries=["first"])
    done = answer.get("done")
    taken = batch[: done if isinstance(done, int) else 0]
    progress.steps += [step.text for step, _line in taken if step.text]
    progress.notes += _read_notes(answer)
    if answer.get("failed") or len(taken) < len(batch):
        error_type = ConflictError if answer.get("conflict") else RestoreError
        raise error_type(str(answer.get("msg", "The master has not taken all steps.")))


def _send_masked(task: _api.ApiAction, text: str, mask: str) -> str:
    """Write an encrypted file on the master, and return its path. The mask never reaches a disk.

    As an argument, the text would be slow: ansible-core 2.22 searches all arguments for secrets, byte by byte.
    """
    content = _mask.xor_with_mask(text.encode(), mask)
    try:
        path = task.remote_path("steps")
        result = task.run_command(f"dd of={shlex.quote(path)} bs=1M status=none", data=content)
    except AnsibleConnectionFailure as error:
        raise RestoreError(f"The master does not answer: {error}") from error
    if result["rc"]:
        raise RestoreError(f"Sending the objects to the master failed: {to_one_line(result['stderr'])}")
    return path


def _make_plan(task: _api.ApiAction, manifests: Sequence[Manifest]) -> tuple[_plan.Plan, list[str]]:
    """Return the plan, and what a run would wait for even without a step."""
    try:
        state = _observe(task, manifests)
        return _plan.Planner(manifests, state).plan(), list(_steps.list_unbound_claims(manifests, state))
    except RestoreError as error:
        return _plan.Plan(problems=[str(error)]), []
    except (AttributeError, KeyError, TypeError, ValueError):
        return _plan.Plan(problems=["A manifest or the answer of the master has an invalid structure."]), []


def _observe(task: _api.ApiAction, manifests: Sequence[Manifest]) -> _plan.ClusterState:
    references = _steps.list_references(manifests)
    lists = ["services"] if any(get_type(manifest) == "Service" for manifest in manifests) else []
    lists += ["releases"] if any(map(_plan.get_release, manifests)) else []
    first = _read(task, references, lists=lists)
    answers = list(first["objects"])
    while len(answers) < len(references):
        answers += _read(task, references[len(answers) :], lists=[])["objects"]
    by_key = dict(zip(map(get_key, references), answers, strict=True))
    return _plan.ClusterState(
        {key: answer["object"] for key, answer in by_key.items() if answer["object"]},
        unserved={key for key, answer in by_key.items() if not answer["served"]},
        services=first["services"],
        releases=first["releases"],
    )


def _read(task: _api.ApiAction, references: Sequence[Manifest], *, lists: Sequence[str]) -> Any:
    """Have the master read the first of some objects. It decides how many fit into its answer."""
    mask = secrets.token_hex(32)
    lines = "\n".join(map(json.dumps, references[:MAX_REFERENCES]))
    arguments = {**task.build_arguments(), "lists": lists, "mask": mask, "references": lines}
    result = task.run_module(MODULE, arguments)
    if result.get("failed"):
        raise RestoreError(str(result.get("msg")))
    answer = _mask.remove_mask(result["masked"], mask)
    if not answer["objects"]:
        raise RestoreError("The master has read no object.")
    return answer


def _format_problems(task: _api.ApiAction, problems: Sequence[str], directory: Path) -> str:
    lines = ["Nothing was changed, because the objects cannot be restored now:"]
    lines += _indent(problems[:MAX_SHOWN_PROBLEMS])
    if len(problems) > MAX_SHOWN_PROBLEMS:
        lines.append(f"  and {len(problems) - MAX_SHOWN_PROBLEMS} more")
    if not task.check_mode:
        lines.append(_describe_directory(directory))
    return "\n".join(lines)


def _report(task: _api.ApiAction, steps: Sequence[str], notes: Sequence[str]) -> dict[str, Any]:
    """Write the steps to the journal, print the notes, and return the result of the task."""
    steps = list(map(strip_unprintable, steps))
    for step in steps:
        verb, _space, name = step.partition(" ")
        task.notes.add(kind="object", name=name, action=verb, host=_journal.CLUSTER)
    notes = list(dict.fromkeys(map(strip_unprintable, notes)))
    if notes:
        task.display.display("\n".join(_format_notes(notes)))
    return {"changed": bool(steps), "plan": steps, "notes": notes, "diff": _diff.format_plan(steps)}


@dataclasses.dataclass
class Progress:
    """The steps that a confirmed run has taken, and its notes."""

    steps: list[str] = dataclasses.field(default_factory=list)
    notes: list[str] = dataclasses.field(default_factory=list)


class ConflictError(RestoreError):
    """An object is not as the plan has found it."""


def _read_notes(answer: Mapping[str, Any]) -> list[str]:
    """Return the notes of a host, which may have sent anything."""
    notes = answer.get("notes")
    return list(map(str, notes)) if isinstance(notes, list) else []


def _read_snapshot_notes(directory: Path, manifests: Sequence[Manifest], steps: Sequence[str]) -> list[str]:
    """Read the notes beside the manifests, without those on objects that stay as they are."""
    restored = {step.partition(" ")[2] for step in steps}
    untouched = {describe(manifest) for manifest in manifests} - restored
    return [note for note in _directory.read_notes(directory) if note.partition(" ")[0] not in untouched]


def _merge_answers(earlier: _api.Result, latest: _api.Result) -> _api.Result:
    return {**latest, "notes": _read_notes(earlier) + _read_notes(latest)}


def _indent(lines: Sequence[str]) -> list[str]:
    return [f"  {strip_unprintable(line)}" for line in lines]


def _format_notes(notes: Sequence[str]) -> list[str]:
    return ["Notes:", *_indent(notes)] if notes else []


def _describe_directory(directory: Path | str) -> str:
    return f"The manifests are in {directory}, with any Secrets unencrypted."


def _format_question(steps: Sequence[str], notes: Sequence[str], *, options: Mapping[str, Any], checksum: str) -> str:
    lines = ["Nothing was changed. This run would take these steps:", *_indent(steps), *_format_notes(notes)]
    lines.append(f"{_describe_directory(options['directory'])} You may edit or delete some.")
    if options["confirmed"]:
        lines.append("You have confirmed another preview. A manifest, the snapshot or a volume has changed since.")
    lines.append(_repetition.ask_to_confirm(f"restore_objects_confirmed={checksum}"))
    return "\n".join(lines)
