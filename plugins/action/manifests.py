# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module manifests. It reads YAML and templates, and contacts the host only if objects differ."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

import yaml
from ansible.errors import AnsibleActionFail

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _manifests_plan, _object_record
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _api, _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _templates

# The parser of libyaml is ten times as fast, if it is installed.
_Base: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


class _Loader(_Base):
    """Reads YAML like Kubernetes does. Dates stay text."""


_Loader.yaml_implicit_resolvers = {
    first: [(tag, pattern) for tag, pattern in resolvers if tag != "tag:yaml.org,2002:timestamp"]
    for first, resolvers in yaml.SafeLoader.yaml_implicit_resolvers.items()
}


def objects_of(arguments: dict[str, Any], texts: Iterable[str] = ()) -> list[Any]:
    """All objects of a task as plain data: from the list, from the templates, and from the text."""
    given = arguments.get("objects") or []
    if not isinstance(given, list):
        raise AnsibleActionFail(f"objects must be a list, but it is {type(given).__name__}.")
    try:
        # Pass bytes, because libyaml takes Ansible's string type for a file. In ansible-core 2.18, text.encode() returns such a type, too.
        given_texts = [str.encode(text) for text in (*texts, arguments.get("text") or "")]
        documents = [document for text in given_texts for document in yaml.load_all(text, Loader=_Loader)]
    except yaml.YAMLError as error:
        raise AnsibleActionFail(f"The text is not valid YAML: {error}") from error
    # Convert through JSON, because templates return Ansible's own types, and vaulted values are decrypted only when they are read.
    plain: list[Any] = json.loads(json.dumps([*given, *documents], default=str))
    return plain


def is_applied(arguments: Mapping[str, Any], objects: Iterable[Mapping[str, Any]], observed: Iterable[Observation]) -> bool:
    """Whether the facts of any master show that all objects already match. The objects belong to the cluster, so one master is enough."""
    if arguments.get("state", "present") != "present":
        return False
    wanted = _object_record.wanted_digest(objects, manager=arguments.get("field_manager", "quorate"))
    return any((one.get("objects") or {}).get(arguments.get("record", "")) == wanted for one in observed)


def observed(task_vars: Mapping[str, Any]) -> list[Observation]:
    """Facts of the masters. Workers are not trusted: a compromised one could claim that RBAC objects exist."""
    hosts = _cluster_topology.hosts_of(task_vars)
    masters = [name for name, host in hosts.items() if "master" in host["kinds"]]
    return list(_observation.of_hosts(masters, task_vars.get("hostvars") or {}, run=_observation.run_of(task_vars)).values())


def _note(notes: _journal.Notes, objects: list[dict[str, Any]], *, reported: Iterable[Mapping[str, Any]], action: str) -> None:
    """Names come from the task. The master only says which objects differ, and may have added the default namespace."""
    differing = {(one["kind"], one["name"], one["namespace"]) for one in reported if one["action"] != _manifests_plan.UNCHANGED}
    named = [(_manifests_plan.identity(thing), thing) for thing in objects]
    chosen = [
        (name, thing)
        for name, thing in named
        if differing & {(name.kind, name.name, namespace) for namespace in (name.namespace, "", name.namespace or "default")}
    ]
    for name, thing in chosen or named:
        notes.add(kind="object", name=str(name), action=action, content=thing, host=_journal.CLUSTER)


class ActionModule(_api.ApiAction):
    """Send plain objects and a client certificate to the host."""

    def perform(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = dict(self._task.args)
        present = arguments.get("state", "present") == "present"
        try:
            templates = _templates.Templates(self, task_vars)
            objects = _manifests_plan.checked(objects_of(arguments, [templates.text(name) for name in arguments.get("templates") or []]))
        except _manifests_plan.ManifestError as error:
            return {"failed": True, "msg": str(error), "executions": 0}
        result = self._apply(objects, task_vars)
        if result.get("changed"):
            _note(self.notes, objects, reported=result.get("objects") or (), action="apply" if present else "delete")
        return result

    def _apply(self, objects: list[dict[str, Any]], task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = self._task.args
        present = arguments.get("state", "present") == "present"
        if not objects:
            return {**_manifests_plan.report([]), "waiting": [], "executions": 0}
        if is_applied(arguments, objects, observed(task_vars)):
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
            return {**_manifests_plan.report(steps), "msg": f"There is no cluster yet: {error}", "waiting": [], "executions": 0}
        hidden = {"identity": identity, "documents": json.dumps(objects)}
        given = {key: value for key, value in self.public_arguments().items() if key not in ("objects", "templates", "text")}
        timeout = float(arguments.get("wait_timeout", 300))
        merge = _api.first_with_last_wait
        return self.poll({**given, **hidden}, task_vars=task_vars, timeout=timeout, merge=merge)
