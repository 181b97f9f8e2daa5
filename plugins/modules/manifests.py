#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: manifests
short_description: Create, update or delete objects in a Kubernetes cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Objects are applied with server-side apply, so other field managers keep their fields.
  - If an earlier call set a field and this one does not, the field is removed.
  - The API server checks all objects with a dry run before the first one is changed. The module reports all errors at once.
  - Files, text and templates are read as C(kubectl apply -f) reads them. Of two objects with the same name the later one is applied, in the order
    O(objects), O(templates), O(text), O(files).
  - It needs one remote execution, on any host that reaches an API server. Only a long wait needs a few more.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
attributes:
  check_mode:
    support: full
    details:
      - If no API server responds yet, the module reports that all objects would be created.
options:
  files:
    description:
      - Files, directories or patterns on the control node with objects, as YAML or JSON. They may be encrypted with Ansible Vault, and are not templates.
      - In a directory, the files that end with C(.yaml), C(.yml) or C(.json) are read. Its subdirectories are not.
    type: list
    elements: path
    default: []
  relative_to:
    description:
      - The directory at which relative paths in O(files) begin. By default that of the role which has the task, or else that of the playbook.
    type: path
  objects:
    description:
      - Objects, in any order. Namespaces, custom resource definitions and other dependencies are applied first.
    type: list
    elements: dict
    default: []
  templates:
    description:
      - Jinja2 templates on the control node with more objects, as YAML or JSON. They are searched for as M(ansible.builtin.template) does.
    type: list
    elements: str
    default: []
  text:
    description:
      - More objects, as YAML or JSON. It may contain several documents.
    type: str
    default: ''
  state:
    description:
      - Whether the objects should exist.
    type: str
    choices:
      - present
      - absent
    default: present
  wait:
    description:
      - Wait until the objects are ready, or deleted.
      - Workloads, pods, nodes, namespaces, custom resource definitions and API services are ready when their status says so. All other objects are
        ready as soon as they exist.
    type: bool
    default: false
  wait_timeout:
    description:
      - Seconds to wait for all objects together.
    type: int
    default: 300
  field_manager:
    description:
      - Field manager for server-side apply.
    type: str
    default: quorate
  record:
    description:
      - Name of a record on the host. M(quorate.kubernetes.host_facts) uses it to check whether the objects still match.
      - If that module found in this run that they match and are available, the host is not contacted.
      - With O(wait), the record is written once all objects are ready.
    type: str
  reducible:
    description:
      - Names of CustomResourceDefinitions whose objects may lose a stored version or a field. For all others, the module refuses such a change.
      - The playbooks of the collection pass C(addons_remove).
    type: list
    elements: str
    default: []
  jobs_once:
    description:
      - Internal. Whether a Job with C(ttlSecondsAfterFinished) is created again only if it has changed or failed, or with another new object.
    type: bool
    default: false
  refused_pods:
    description:
      - Internal. What to do if Pod Security would refuse the pods of a new or changed workload.
    type: str
    choices: [ignore, warn, fail]
    default: ignore
  pod_security:
    description:
      - Internal. The Pod Security levels of the inventory, by namespace.
    type: dict
    default: {}
  namespace_managers:
    description:
      - Internal. The field manager of each Namespace that the run applies.
    type: dict
    default: {}
  after_changes:
    description:
      - Internal. In check mode, whether earlier steps would create kinds or namespaces. An object that needs a missing one is then new, and no error.
    type: bool
    default: false
  shared:
    description:
      - Internal. Names of CustomResourceDefinitions that stay as they are if somebody else has installed them.
    type: list
    elements: str
    default: []
  lost_nodes:
    description:
      - Internal. Whether a Deployment or DaemonSet may lack one pod for each node that no longer reports. The module then warns.
    type: bool
    default: false
  replace:
    description:
      - Internal. Whether the playbooks C(site) and C(upgrade) delete an object whose immutable field differs, and create it again.
      - The action of such an object is V(replaced).
    type: bool
    default: false
  documents:
    description:
      - All objects from O(objects), O(templates), O(text) and O(files). Set by the action plugin.
    type: json
"""

EXAMPLES = r"""
- name: Create a namespace, and the objects of a file
  quorate.kubernetes.manifests:
    pki_directory: "{{ inventory_dir }}/pki"
    objects:
      - apiVersion: v1
        kind: Namespace
        metadata:
          name: shop
    files: [files/shop.yml]

- name: Create a workload and wait until it is ready
  quorate.kubernetes.manifests:
    pki_directory: "{{ inventory_dir }}/pki"
    templates: [deployment.yml.j2]
    wait: true
    wait_timeout: 120

- name: Delete a namespace
  quorate.kubernetes.manifests:
    pki_directory: "{{ inventory_dir }}/pki"
    state: absent
    objects:
      - apiVersion: v1
        kind: Namespace
        metadata:
          name: test
    wait: true
"""

RETURN = r"""
objects:
  description: What was done with each object, in this order.
  returned: success
  type: list
  elements: dict
  contains:
    api_version:
      description: Its API group and version.
      type: str
    kind:
      description: Its kind.
      type: str
    namespace:
      description: Its namespace. Empty for cluster-scoped objects.
      type: str
    name:
      description: Its name.
      type: str
    action:
      description: One of V(created), V(updated), V(deleted), V(unchanged).
      type: str
  sample:
    - action: updated
      api_version: apps/v1
      kind: Deployment
      name: coredns
      namespace: kube-system
waiting:
  description: What was not ready when the time was over, and why. Empty otherwise.
  returned: success or when waiting failed
  type: list
  elements: str
executions:
  description: How many times the host was contacted.
  returned: always
  type: int
"""

import contextlib
import functools
import json
import socket
from collections.abc import Collection, Mapping
from typing import Any, Optional

from ..module_utils import _module
from ..module_utils._host import _host, _polling
from ..module_utils._kubernetes import (
    _client,
    _crd_changes,
    _dry_run,
    _expiring_jobs,
    _manifests_plan,
    _object_record,
    _object_text,
    _pod_events,
    _pod_security,
    _readiness,
    _refused_pods,
    _replacement,
)

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "objects": {"type": "list", "elements": "dict", "default": []},
    # Read by the action plugin, and never sent to the host.
    "files": {"type": "list", "elements": "path", "default": []},
    "relative_to": {"type": "path"},
    "templates": {"type": "list", "elements": "str", "default": []},
    "text": {"type": "str", "default": ""},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "wait": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 300},
    "field_manager": {"type": "str", "default": "quorate"},
    "record": {"type": "str"},
    "reducible": {"type": "list", "elements": "str", "default": []},
    "jobs_once": {"type": "bool", "default": False},
    "refused_pods": {"type": "str", "choices": ["ignore", "warn", "fail"], "default": "ignore"},
    "pod_security": {"type": "dict", "default": {}},
    "namespace_managers": {"type": "dict", "default": {}},
    "after_changes": {"type": "bool", "default": False},
    "shared": {"type": "list", "elements": "str", "default": []},
    "lost_nodes": {"type": "bool", "default": False},
    "replace": {"type": "bool", "default": False},
    # Some objects can be secret, so none of them is logged.
    "documents": {"type": "json", "no_log": True},
}

START_SECONDS = 60.0
"""How long to wait for the API server, which may have been started a moment ago."""

WAIT_POLL_SECONDS = 0.25


class Manifests:
    """Plans, applies and waits for the objects of one task."""

    def __init__(
        self,
        client: _client.Client,
        *,
        manager: str,
        objects: list[dict[str, Any]],
        shared: Collection[str] = (),
        lost_nodes: bool = False,
        replace: bool = False,
        jobs_once: bool = False,
    ) -> None:
        self._client = client
        self._shared = shared
        self._tolerates_lost_nodes = lost_nodes
        self.warnings: dict[_manifests_plan.ObjectIdentity, str] = {}
        self._manager = manager
        self._replace = replace
        self._jobs = _expiring_jobs.ExpiringJobs(client, manager=manager, enabled=jobs_once)
        portable_objects = [
            _manifests_plan.strip_export_metadata(manifest) for manifest in _manifests_plan.require_identities(objects)
        ]
        self._objects = _manifests_plan.sort_by_dependencies(portable_objects)
        self._defined = _manifests_plan.find_defined_kinds(self._objects)
        self._live: dict[_manifests_plan.ObjectIdentity, Mapping[str, Any]] = {}

    def plan_present(self, *, after_changes: bool = False) -> list[_manifests_plan.ObjectStep]:
        """Plan all objects with a dry run. Collect everything that the API server rejects in one error."""
        steps: list[_manifests_plan.ObjectStep] = []
        rejected: list[str] = []
        for wanted in self._objects:
            try:
                steps.append(
                    self._plan_object(self._resolve_namespace(wanted), _manifests_plan.find_new_namespaces(steps))
                )
            except _client.KubernetesError as error:
                if after_changes and error.status == 404:
                    steps.append(_manifests_plan.plan_present(wanted, live=None, result=None, manager=self._manager))
                    continue
                cause = _object_text.redact_secret_values(str(error), wanted)
                rejected.append(f"{_manifests_plan.identify(wanted)}: {cause}")
        if rejected:
            raise _client.KubernetesError("Nothing was changed, because the API server refuses: " + "; ".join(rejected))
        return self._jobs.plan_repeats(steps)

    def plan_absent(self) -> list[_manifests_plan.ObjectStep]:
        """Plan to delete the objects in reverse order.

        If the API does not serve the kind of an object, the object does not exist.
        """
        steps = []
        for manifest in reversed(self._objects):
            if self._client.find_resource(manifest["apiVersion"], manifest["kind"]):
                name = _manifests_plan.identify(self._resolve_namespace(manifest))
                live = self._client.get(self._build_path(name))
            else:
                name = _manifests_plan.identify(manifest)
                live = None
            steps.append(_manifests_plan.plan_absent(name, live=live))
        return steps

    def check_definitions(self, steps: list[_manifests_plan.ObjectStep], *, reducible: list[str]) -> list[str]:
        """Refuse the losses of CustomResourceDefinitions that nobody has confirmed, or return warnings."""
        return _crd_changes.check_steps(steps, live=self._live, reducible=reducible)

    def apply(self, steps: list[_manifests_plan.ObjectStep]) -> None:
        """Carry out a plan."""
        self._jobs.delete_markers(steps)
        done: list[str] = []
        for step in steps:
            if step.action == _manifests_plan.UNCHANGED:
                continue
            try:
                self._apply_step(step)
            except _client.KubernetesError as error:
                before = f" Done before: {', '.join(done)}." if done else ""
                cause = _object_text.redact_secret_values(str(error), step.wanted)
                raise _client.KubernetesError(
                    f"{step.identity} was not {step.action}: {cause}{before} Remove the cause and run again."
                ) from None
            done.append(f"{step.identity} {step.action}")

    def settle_jobs(self, steps: list[_manifests_plan.ObjectStep]) -> bool:
        """Settle the Jobs with a TTL, and return whether all have succeeded."""
        have_succeeded = True
        for step in steps:
            if step.wanted and self._jobs.runs_once(step.wanted):
                seen = self._live.pop(step.identity)
                have_succeeded &= self._jobs.settle(step.wanted, seen=seen, path=self._build_path(step.identity))
        return have_succeeded

    def remember(self, record: str, objects: list[dict[str, Any]]) -> None:
        """Write a record of the wanted objects and their current state."""
        digest = _object_record.compute_wanted_digest(objects, manager=self._manager)
        live_objects = {}
        for name, live in (self._live | self._jobs.markers).items():
            collection_path = self._build_path(name).rpartition("/")[0]
            live_objects[collection_path, name.name] = live
        _object_record.write_record(record, wanted=digest, manager=self._manager, objects=live_objects)

    def find_pending(
        self, steps: list[_manifests_plan.ObjectStep], *, with_events: bool = False
    ) -> _manifests_plan.PendingObjects:
        """Return the objects that are not ready, or not deleted yet, with the cause."""
        causes = []
        terminal = False
        for step in steps:
            is_deleted = step.wanted is None
            if is_deleted and step.action == _manifests_plan.UNCHANGED:
                continue
            if not is_deleted and not _readiness.is_waited_for(step.identity.kind):
                continue
            live = self._client.get(self._build_path(step.identity))
            if live is not None:
                self._live[step.identity] = live
            state = _readiness.check_deletion(live) if is_deleted else _readiness.check_readiness(live or {})
            if state.ready:
                continue
            if self._tolerates_lost_nodes and live and _readiness.count_lacking_pods(live) <= self._lost_node_count:
                self.warnings[step.identity] = f"{state.reason}. The run goes on, because nodes are NotReady."
                continue
            pods = self._list_pods(live)
            warnings = _pod_events.read_warnings(self._client, pods) if with_events else {}
            reasons = [state.reason, *_readiness.describe_pod_problems(pods, warnings=warnings)]
            causes.append(f"{step.identity}: " + "; ".join(reasons))
            if state.terminal:
                terminal = True
        return _manifests_plan.PendingObjects(tuple(causes), terminal)

    @functools.cached_property
    def _lost_node_count(self) -> int:
        """The number of nodes whose kubelet no longer reports."""
        count = 0
        for page in _client.list_pages(self._client, _client.NODES.path(), size=500):
            for node in page["items"]:
                if _readiness.get_condition(node, "Ready").get("status") == "Unknown":
                    count += 1
        return count

    def _plan_object(self, wanted: Mapping[str, Any], new_namespaces: set[str]) -> _manifests_plan.ObjectStep:
        name = _manifests_plan.identify(wanted)
        live = None
        result = None
        if self._client.find_resource(name.api_version, name.kind) and name.namespace not in new_namespaces:
            live = self._client.get(self._build_path(name))
            if live is None and self._jobs.check_expired(wanted):
                return _manifests_plan.ObjectStep(name, _manifests_plan.UNCHANGED)
            if live is not None:
                self._live[name] = live
                if name.name in self._shared and not _manifests_plan.list_owned_fields(live, self._manager):
                    self.warnings[name] = "somebody else has installed it, so it stays as it is."
                    return _manifests_plan.ObjectStep(name, _manifests_plan.UNCHANGED)
            awaits_ttl = live is not None and self._jobs.awaits_ttl(wanted, live)
            applied = self._jobs.withhold_ttl(wanted) if awaits_ttl else wanted
            try:
                live, result = _dry_run.preview_apply(
                    self._client, self._build_path(name), applied, live=live, manager=self._manager
                )
            except _client.KubernetesError as error:
                if "does not support dry run" in str(error):
                    return _manifests_plan.plan_present(wanted, live=live, result=None, manager=self._manager)
                if live is None or not _replacement.find_stuck_fields(error, kind=name.kind):
                    raise
                return self._plan_replacement(wanted, live=live, refusal=error)
            if live is not None:
                self._live[name] = live
        return _manifests_plan.plan_present(wanted, live=live, result=result, manager=self._manager)

    def _plan_replacement(
        self, wanted: Mapping[str, Any], *, live: Mapping[str, Any], refusal: _client.KubernetesError
    ) -> _manifests_plan.ObjectStep:
        name = _manifests_plan.identify(wanted)
        fields = ", ".join(_replacement.find_stuck_fields(refusal, kind=name.kind))
        problem = f"no update can change {fields}: {refusal}."
        if not self._replace or not self._was_applied_before:
            raise _client.KubernetesError(f"{problem} {_replacement.advise(name)}")
        resource = self._find_resource(name.api_version, name.kind)
        obstacle = _replacement.find_obstacle(self._client, resource, wanted=wanted, live=live)
        if obstacle:
            raise _client.KubernetesError(
                f"{problem} It is not replaced, because {obstacle}. Resolve that, and run again."
            )
        self.warnings[name] = f"no update can change {fields}, so the object has to be replaced."
        return _manifests_plan.plan_replacement(wanted, live=live)

    @functools.cached_property
    def _was_applied_before(self) -> bool:
        """Whether the field manager has any of the objects. If not, somebody else has installed the same software."""
        for wanted in self._objects:
            if self._client.find_resource(wanted["apiVersion"], wanted["kind"]):
                live = self._client.get(self._build_path(_manifests_plan.identify(self._resolve_namespace(wanted))))
                if live and _manifests_plan.list_owned_fields(live, self._manager):
                    return True
        return False

    def _apply_step(self, step: _manifests_plan.ObjectStep) -> None:
        path = self._build_path(step.identity)
        if step.wanted is None:
            self._client.delete(path)
            return
        if step.action == _manifests_plan.REPLACE:
            copy = _replacement.delete_with_copy(self._client, path, self._live[step.identity])
            self.warnings[step.identity] += f" The former one is in {copy} on {socket.gethostname()}."
        wanted = self._jobs.withhold_ttl(step.wanted)
        self._live[step.identity] = self._client.apply(path, wanted, manager=self._manager)
        if step.identity.kind == "CustomResourceDefinition":
            _crd_changes.wait_until_served(self._client, path, self._live[step.identity])

    def _resolve_namespace(self, wanted: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the object with the default namespace if it names none, or without any if its kind has none."""
        metadata = dict(wanted["metadata"])
        if not self._find_resource(wanted["apiVersion"], wanted["kind"]).namespaced:
            metadata.pop("namespace", None)
        elif not metadata.get("namespace"):
            metadata["namespace"] = "default"
        return {**wanted, "metadata": metadata}

    def _find_resource(self, version: str, kind: str) -> _client.Resource:
        served = self._client.find_resource(version, kind)
        if served:
            return served
        if (version, kind) in self._defined:
            plural, namespaced = self._defined[version, kind]
            return _client.Resource(_client.build_group_prefix(version), plural, namespaced)
        raise _client.KubernetesError(
            f"this cluster knows no kind {kind} of {version}. Correct the version, or add the missing CRD",
            status=404,
        )

    def _build_path(self, name: _manifests_plan.ObjectIdentity) -> _client.ApiPath:
        return self._find_resource(name.api_version, name.kind).path(name=name.name, namespace=name.namespace)

    def _list_pods(self, owner: Optional[Mapping[str, Any]]) -> list[dict[str, Any]]:
        selector = _readiness.build_pod_selector(owner or {})
        if not owner or not selector:
            return []
        path = _client.PODS.path(namespace=owner["metadata"]["namespace"])
        return self._client.list_objects(path, query={"labelSelector": selector})


def wait(
    manifests: Manifests, steps: list[_manifests_plan.ObjectStep], *, timeout: float
) -> _manifests_plan.PendingObjects:
    """Wait until nothing is pending, a terminal failure occurs, or the time is over."""
    last = _polling.read_until(
        lambda: manifests.find_pending(steps),
        lambda pending: not pending.causes or bool(pending.terminal),
        timeout=timeout,
        poll=WAIT_POLL_SECONDS,
    )
    if last.causes:
        # Only once, because Events are expensive to search.
        with contextlib.suppress(_client.KubernetesError):
            return manifests.find_pending(steps, with_events=True)
    return last


def _check_pod_security(
    client: _client.Client, steps: list[_manifests_plan.ObjectStep], parameters: Mapping[str, Any]
) -> list[str]:
    """Refuse workloads whose pods would not be created, or return warnings."""
    if parameters["refused_pods"] == "ignore":
        return []
    changed = [step.wanted for step in steps if step.wanted and step.action != _manifests_plan.UNCHANGED]
    created = [step.wanted for step in steps if step.wanted and step.action == _manifests_plan.CREATE]
    check = _pod_security.PodSecurityCheck(
        client, levels=parameters["pod_security"], managers=parameters["namespace_managers"], namespace="default"
    )
    refusals = check.explain_refusals(changed)
    if refusals and parameters["refused_pods"] == "fail":
        raise _manifests_plan.ManifestError(f"{refusals}.")
    warning = refusals or check.explain_operator(created)
    return [f"{warning}."] if warning else []


def _hide_secrets(message: str, objects: list[dict[str, Any]]) -> str:
    for manifest in objects:
        message = _object_text.redact_secret_values(message, manifest)
    return message


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    objects = json.loads(parameters["documents"] or "[]")
    client = _client.build_module_client(parameters)
    present = parameters["state"] == "present"
    manifests = Manifests(
        client,
        manager=parameters["field_manager"],
        objects=objects,
        shared=parameters["shared"],
        lost_nodes=parameters["lost_nodes"],
        replace=parameters["replace"],
        jobs_once=parameters["jobs_once"],
    )
    if check_mode and not client.is_reachable():
        steps = _manifests_plan.plan_without_server(objects, present=present)
        return {
            **_manifests_plan.build_result(steps),
            "msg": f"No API server answers at {parameters['server']} yet: everything is new.",
        }
    client.wait_ready(0 if check_mode else START_SECONDS)
    after_changes = check_mode and parameters["after_changes"]
    steps = manifests.plan_present(after_changes=after_changes) if present else manifests.plan_absent()
    warnings = manifests.check_definitions(steps, reducible=parameters["reducible"])
    warnings += _check_pod_security(client, steps, parameters)
    pending = _manifests_plan.PendingObjects()
    seconds, is_last_call = _client.read_wait_part(parameters)
    if not check_mode:
        manifests.apply(steps)
        if parameters["wait"]:
            pending = wait(manifests, steps, timeout=seconds)
        jobs_are_done = manifests.settle_jobs(steps)
        if present and pending.causes:
            refusals = _refused_pods.explain(client, (step.identity.namespace for step in steps))
            pending = _manifests_plan.PendingObjects((*pending.causes, *refusals), pending.terminal)
        # Without a record, the next run checks the objects and waits for them again.
        if present and parameters["record"] and jobs_are_done and not pending.causes:
            manifests.remember(parameters["record"], objects)
    warnings += [_hide_secrets(warning, objects) for warning in client.warnings]
    warnings += [f"{name}: {text}" for name, text in manifests.warnings.items()]
    result = {**_manifests_plan.build_result(steps), "waiting": list(pending.causes), "warnings": warnings}
    if pending.causes and (is_last_call or pending.terminal):
        result["failed"] = True
        result["msg"] = _manifests_plan.format_wait_failure(
            pending, present=present, seconds=parameters["wait_timeout"]
        )
    return result


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError, _host.HostError, _manifests_plan.ManifestError):
        result = run(module.params, check_mode=module.check_mode)
    for warning in result.pop("warnings", []):
        module.warn(warning)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
