# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module manifests. It reads files, text and templates, and contacts the host only if objects differ."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ansible.utils.display import Display

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _manifests_plan, _object_record
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import SHOWN_PROBLEMS
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _base, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _reader
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Manifest, Source
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _templates

SOURCES = ("files", "objects", "relative_to", "templates", "text")
"""The options that only the control node reads."""


def objects_of(
    arguments: Mapping[str, Any], rendered: Sequence[Source] = (), *, directory: str = ".", loader: Any = None
) -> list[Manifest]:
    """All objects of a task. One error has all problems. C(directory) is the default of the option relative_to."""
    objects, text, files = (
        arguments.get("objects") or [],
        arguments.get("text") or "",
        _text_values.as_list(arguments.get("files")),
    )
    for option, value, kind in (("objects", objects, list), ("text", text, str), ("files", files, list)):
        if not isinstance(value, kind):
            raise _base.Refused(
                f"{option} must be {'a list' if kind is list else 'text'}, but it is {type(value).__name__}."
            )
    # The action addons has read them.
    if objects and all(isinstance(one, Manifest) for one in objects):
        return objects
    directory = os.path.join(directory, os.path.expanduser(str(arguments.get("relative_to") or "")))
    given = _reader.Given(objects=objects, rendered=rendered, text=text, files=[*map(str, files)], directory=directory)
    reading = _reader.read(given, loader=loader)
    for warning in reading.warnings[:SHOWN_PROBLEMS]:
        Display().warning(warning)
    if reading.problems:
        raise _base.Refused(reading.refusal())
    return reading.objects


def is_applied(
    arguments: Mapping[str, Any], objects: Iterable[Mapping[str, Any]], observed: Iterable[Observation]
) -> bool:
    """Whether the facts of any master show that all objects already match. The objects belong to the cluster, so one master is enough."""
    if arguments.get("state", "present") != "present":
        return False
    wanted = _object_record.wanted_digest(objects, manager=arguments.get("field_manager", "quorate"))
    return any((one.get("objects") or {}).get(arguments.get("record", "")) == wanted for one in observed)


def _note(
    notes: _journal.Notes, objects: list[Manifest], *, reported: Iterable[Mapping[str, Any]], action: str
) -> None:
    """Names come from the task. The master only says which objects differ, and may have added the default namespace."""
    actions = {(entry["kind"], entry["name"], entry["namespace"]): entry["action"] for entry in reported}
    differing = {key for key in actions if actions[key] != _manifests_plan.UNCHANGED}
    named = [(_manifests_plan.identity(thing), thing) for thing in objects]
    chosen = [
        (name, thing)
        for name, thing in named
        if differing
        & {(name.kind, name.name, namespace) for namespace in (name.namespace, "", name.namespace or "default")}
    ]
    for name, thing in chosen or named:
        is_replaced = actions.get((name.kind, name.name, name.namespace)) == _manifests_plan.REPLACE
        notes.add(
            kind="object",
            name=str(name),
            action="replace" if is_replaced else action,
            content=thing,
            details=[thing.file] if thing.file else (),
            host=_journal.CLUSTER,
        )


class ActionModule(_api.ApiAction):
    """Send plain objects and a client certificate to the host."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        present = arguments.get("state", "present") == "present"
        templates = _templates.Templates(self, task_vars)
        rendered = [
            Source.of_text(f"the result of {name}", templates.text(name)) for name in arguments.get("templates") or []
        ]
        try:
            directory = str(task_vars.get("role_path") or task_vars.get("playbook_dir") or ".")
            objects = objects_of(arguments, rendered, directory=directory, loader=self._loader)
        except _base.Refused as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        result = self._apply(objects, task_vars)
        if result.get("changed"):
            _note(self.notes, objects, reported=result.get("objects") or (), action="apply" if present else "delete")
        return result

    def _apply(self, objects: list[Manifest], task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self._task.args
        present = arguments.get("state", "present") == "present"
        if not objects:
            return {**_manifests_plan.report([]), "waiting": [], "executions": 0}
        if is_applied(arguments, objects, _observation.of_masters(task_vars)):
            steps = [
                _manifests_plan.ObjectStep(_manifests_plan.identity(thing), _manifests_plan.UNCHANGED)
                for thing in _manifests_plan.in_order(objects)
            ]
            return {**_manifests_plan.report(steps), "waiting": [], "executions": 0}
        try:
            identity = self.identity(task_vars)
        except _authority.AuthorityError as error:
            if not self._task.check_mode:
                return {"failed": True, "msg": str(error), "executions": 0}
            steps = _manifests_plan.plan_without_server(objects, present=present)
            return {
                **_manifests_plan.report(steps),
                "msg": f"There is no cluster yet: {error}",
                "waiting": [],
                "executions": 0,
            }
        hidden = {"identity": identity, "documents": json.dumps(objects)}
        given = {key: value for key, value in self.public_arguments().items() if key not in SOURCES}
        if given.get("replace"):
            # Only site and upgrade have a name. An adoption, for example, must not delete what kubeadm has created.
            given["replace"] = bool(_run_plan.load().cluster.playbook.name)
        timeout = float(arguments.get("wait_timeout", 300))
        merge = _api.merge_wait_status
        return self.poll({**given, **hidden}, task_vars=task_vars, timeout=timeout, merge=merge)
