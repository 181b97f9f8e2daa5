# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the control node does for the module manifests.

It reads files, text and templates, and contacts the host only if objects differ.
"""

from __future__ import annotations

import dataclasses
import json
import os
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ....module_utils._host_observation import Observation
from ....module_utils._kubernetes import _manifests_plan, _object_record
from ....module_utils._problem import MAX_SHOWN_PROBLEMS
from ..._action import _api, _base, _printed_result
from ..._common import _ansible
from ..._common._facts import _observation
from ..._common._formats import _text_mask
from ..._common._run_files import _journal, _vaulted
from ..._plan._run import _run_plan
from ..._state._pki import _authority
from .._values import _text_values
from .._variables import _templates, _vaulted_values
from . import _object_diff, _reader
from ._model import Manifest, ManifestSource

CONTROL_NODE_OPTIONS = ("files", "objects", "relative_to", "templates", "text")
"""The options that only the control node reads."""


def run(task: _api.ApiAction) -> dict[str, Any]:
    """Send plain objects and a client certificate to the host."""
    arguments = dict(task.arguments)
    present = arguments.get("state", "present") == "present"
    templates = _templates.Templates(task, task.variables)
    rendered = [
        ManifestSource.from_text(f"the result of {name}", templates.text(name))
        for name in arguments.get("templates") or []
    ]
    try:
        directory = str(task.variables.get("role_path") or task.variables.get("playbook_dir") or ".")
        objects = read_objects(arguments, rendered, directory=directory, loader=task.loader)
    except _base.Refused as error:
        return {"failed": True, "msg": str(error), "executions": 0}
    result = _apply(task, objects)
    if result.get("changed"):
        _add_to_journal(
            task.notes, objects, reported=result.get("objects") or (), action="apply" if present else "delete"
        )
    if result.get("executions") != 0:
        result = _hide_encrypted_files(result, objects)
    # Users may read the diff of their own tasks from the result.
    if task.diff_mode and isinstance(result.get("diff"), list) and task.is_of_collection:
        result["diff"] = _object_diff.shorten_module_diff(result["diff"], is_verbose=task.is_verbose)
    return result


def _apply(task: _api.ApiAction, objects: list[Manifest]) -> dict[str, Any]:
    arguments = task.arguments
    present = arguments.get("state", "present") == "present"
    if not objects:
        return {**_manifests_plan.build_result([]), "waiting": [], "executions": 0}
    if is_applied(arguments, objects, _observation.get_for_masters(task.variables)):
        steps = [
            _manifests_plan.ObjectStep(_manifests_plan.identify(manifest), _manifests_plan.UNCHANGED)
            for manifest in _manifests_plan.sort_by_dependencies(objects)
        ]
        return {**_manifests_plan.build_result(steps), "waiting": [], "executions": 0}
    try:
        identity = task.identity()
    except _authority.AuthorityError as error:
        if not task.check_mode:
            return {"failed": True, "msg": str(error), "executions": 0}
        steps = _manifests_plan.plan_without_server(objects, present=present)
        return {
            **_manifests_plan.build_result(steps),
            "msg": f"There is no cluster yet: {error}",
            "waiting": [],
            "executions": 0,
        }
    secret_arguments = {"identity": identity, "documents": json.dumps(objects)}
    host_arguments = {key: value for key, value in task.get_host_arguments().items() if key not in CONTROL_NODE_OPTIONS}
    if host_arguments.get("replace"):
        # Only site and upgrade have a name. An adoption, for example, must not delete what kubeadm has created.
        host_arguments["replace"] = bool(_run_plan.load().cluster.playbook.name)
    timeout = float(arguments.get("wait_timeout", 300))
    return task.poll(
        {**host_arguments, **secret_arguments},
        timeout=timeout,
        merge=_api.merge_wait_status,
    )


def read_objects(
    arguments: Mapping[str, Any], rendered: Sequence[ManifestSource] = (), *, directory: str = ".", loader: Any = None
) -> list[Manifest]:
    """Return all objects of a task.

    One error has all problems. C(directory) is the default of the option relative_to.
    """
    objects = arguments.get("objects") or []
    text = arguments.get("text") or ""
    files = _text_values.as_list(arguments.get("files"))
    for option, value, kind in (("objects", objects, list), ("text", text, str), ("files", files, list)):
        if not isinstance(value, kind):
            expected = "a list" if kind is list else "text"
            raise _base.Refused(f"{option} must be {expected}, but it is {type(value).__name__}.")
    # The action addons has read them.
    if objects and all(isinstance(manifest, Manifest) for manifest in objects):
        return objects
    relative_to = os.path.expanduser(str(arguments.get("relative_to") or ""))
    directory = os.path.join(directory, relative_to)
    paths = [str(file) for file in files]
    manifest_input = _reader.ManifestInput(
        objects=objects, rendered=rendered, text=text, files=paths, directory=directory
    )
    result = _reader.read(manifest_input, loader=loader)
    for warning in result.warnings[:MAX_SHOWN_PROBLEMS]:
        _vaulted.HidingDisplay().warning(warning)
    if result.problems:
        raise _base.Refused(result.format_problems())
    return result.objects


def is_applied(
    arguments: Mapping[str, Any], objects: Iterable[Mapping[str, Any]], observed: Iterable[Observation]
) -> bool:
    """Return whether the facts of any master show that all objects already match.

    The objects belong to the cluster, so one master is enough.
    """
    if arguments.get("state", "present") != "present":
        return False
    wanted = _object_record.compute_wanted_digest(objects, manager=arguments.get("field_manager", "quorate"))
    for observation in observed:
        digests = observation.get("objects") or {}
        if digests.get(arguments.get("record", "")) == wanted:
            return True
    return False


def _add_to_journal(
    notes: _journal.Notes, objects: list[Manifest], *, reported: Iterable[Mapping[str, Any]], action: str
) -> None:
    """Add the changed objects to the journal.

    Names come from the task. The master only says which objects differ, and may have added the default namespace.
    """
    actions = {(entry["kind"], entry["name"], entry["namespace"]): entry["action"] for entry in reported}
    differing = {key for key in actions if actions[key] != _manifests_plan.UNCHANGED}
    all_objects = [(_manifests_plan.identify(manifest), manifest) for manifest in objects]
    changed_objects = []
    for name, manifest in all_objects:
        namespaces = (name.namespace, "", name.namespace or "default")
        if any((name.kind, name.name, namespace) in differing for namespace in namespaces):
            changed_objects.append((name, manifest))
    for name, manifest in changed_objects or all_objects:
        is_replaced = actions.get((name.kind, name.name, name.namespace)) == _manifests_plan.REPLACE
        notes.add(
            kind="object",
            name=str(name),
            action="replace" if is_replaced else action,
            content=manifest,
            details=[manifest.file] if manifest.file else (),
            host=_journal.CLUSTER,
        )


def _hide_encrypted_files(result: dict[str, Any], objects: Iterable[Manifest]) -> dict[str, Any]:
    """Hide the values of the objects from encrypted files, except those that name an object.

    They are hidden only in this result, because most of them are ordinary words elsewhere.
    """
    texts: set[str] = set()
    names: set[str] = set()
    for manifest in objects:
        names.update(dataclasses.astuple(_manifests_plan.identify(manifest)))
        if manifest.is_encrypted:
            texts.update(_vaulted_values.list_texts(manifest))
    if not texts:
        return result
    mask = _text_mask.TextMask(_text_mask.list_forms(_text_mask.list_encodings(texts - names)))
    _ansible.rewrite_pending_warnings(mask.hide)
    return _printed_result.hide(result, mask)
