#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: addon_records
short_description: Internal. Prune the objects of add-ons, write their records, and wait for their health
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The part of the step C(addons) that runs on a master. It works in the order of its short description, so an interrupted deletion keeps its record.
  - It deletes only objects that the collection has applied, and never a volume, a claim, a namespace or a CustomResourceDefinition.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  delete:
    description:
      - The objects to delete, each with C(api_version), C(kind), C(namespace) and C(name).
      - Each is gone before the next one is deleted, because its finalizer may need a controller among them.
    type: list
    elements: dict
    default: []
  spare:
    description: Wanted objects that differ from one in O(delete) only by the namespace. It is the same object if the kind has no namespaces.
    type: list
    elements: dict
    default: []
  records:
    description: The text of records, by add-on. An empty one is deleted.
    type: dict
    default: {}
  healthy:
    description: The add-on for whose signs of health to wait.
    type: str
  wait_timeout:
    description: Seconds to wait.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import dataclasses
import functools
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ..module_utils import _module
from ..module_utils._addons import _model, _observe
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client, _expiring_jobs, _manifests_plan, _readiness, _refused_pods
from ..module_utils._kubernetes._manifests_plan import ObjectIdentity, ObjectStep

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "delete": {"type": "list", "elements": "dict", "default": []},
    "spare": {"type": "list", "elements": "dict", "default": []},
    "records": {"type": "dict", "default": {}},
    "healthy": {"type": "str"},
    "wait_timeout": {"type": "int", "default": 300},
}

START_SECONDS = 60.0
POLL_SECONDS = 0.25

Deletion = tuple[_client.ApiPath, str, ObjectStep]
"""Path and UID of an object, and its step."""


def _is_own(live: Mapping[str, Any]) -> bool:
    """Return whether the collection has applied an object.

    An object that has only a name, as most ServiceAccounts do, has no field manager at all.
    """
    return not live["metadata"].get("managedFields") or bool(_manifests_plan.list_owned_fields(live, _model.MANAGER))


class AddonRecords:
    """The add-ons of a cluster. The methods that change it return what they still wait for at the deadline."""

    def __init__(self, client: _client.Client, *, deadline: float) -> None:
        self._client = client
        self._deadline = deadline

    def plan(self, names: Iterable[ObjectIdentity], *, spare: Iterable[ObjectIdentity]) -> Iterator[Deletion]:
        """Yield the deletions of those objects that exist and belong to the collection, dependents first."""
        spared = {dataclasses.replace(name, namespace="").key for name in spare}
        for name in sorted(names, key=lambda name: -_manifests_plan.rank_kind(name.kind)):
            if name.kind in _model.KEPT_KINDS:
                continue
            resource = self._find_resource(name)
            if not resource:
                continue
            if not resource.namespaced and dataclasses.replace(name, namespace="").key in spared:
                continue
            path = resource.path(name=name.name, namespace=name.namespace or "default")
            live = self._client.get(path)
            if live and _is_own(live):
                yield path, live["metadata"]["uid"], _manifests_plan.plan_absent(name, live=live)

    def delete(self, deletions: Sequence[Deletion]) -> list[str]:
        for path, uid, step in deletions:
            self._client.delete(path, uid=uid)
            waiting = self._wait(functools.partial(self._explain_deletion, path, uid=uid))
            if waiting:
                return [f"{step.identity}: {reason}" for reason in waiting]
        return []

    def forget_jobs(self, names: Iterable[ObjectIdentity]) -> None:
        """Delete the markers of the Jobs among these objects, so that a new installation runs them."""
        for name in names:
            if name.kind == "Job":
                self._client.delete(_expiring_jobs.build_marker_path(name))

    def write(self, changed_texts: Mapping[str, str]) -> None:
        for name, text in changed_texts.items():
            path = _client.CONFIG_MAPS.path(name=_model.PREFIX + name, namespace=_model.NAMESPACE)
            if text:
                self._client.apply(path, _model.build_config_map(name, text), manager=_model.MANAGER)
            else:
                self._client.delete(path)

    def await_health(self, text: str) -> list[str]:
        """Wait until the health conditions in the text of a record are met."""
        record = _model.parse_record(text) or _model.AddonRecord()
        problems = self._wait(lambda: _observe.find_health_problems(self._client, record.health))
        if not problems:
            return []
        return problems + _refused_pods.explain(self._client, record.namespaces)

    def _explain_deletion(self, path: _client.ApiPath, *, uid: str) -> list[str]:
        """Return why a deleted object still exists, or nothing if it is gone."""
        live = self._client.get(path)
        if live and live["metadata"]["uid"] == uid:
            return [_readiness.check_deletion(live).reason]
        return []

    def _find_resource(self, name: ObjectIdentity) -> _client.Resource | None:
        """Find the resource of an object in any version of its API. The recorded one may no longer be served."""
        resource = self._client.find_resource(name.api_version, name.kind)
        group_name = name.key[0]
        if resource or not group_name:
            return resource
        group = self._client.get(_client.ApiPath("apis", group_name)) or {}
        for version in group.get("versions") or []:
            resource = self._client.find_resource(version["groupVersion"], name.kind)
            if resource:
                return resource
        return None

    def _wait(self, list_pending: Callable[[], list[str]]) -> list[str]:
        return _polling.wait_for_pending(list_pending, timeout=self._deadline - time.monotonic(), poll=POLL_SECONDS)


def run(parameters: Mapping[str, Any], *, check_mode: bool) -> dict[str, Any]:
    """Do the work of the module, and return its result."""
    client = _client.build_module_client(parameters)
    if check_mode and not client.is_reachable():
        return {"changed": bool(parameters["records"]), "objects": [], "waiting": []}
    client.wait_ready(0 if check_mode else START_SECONDS)
    seconds, is_last_call = _client.read_wait_part(parameters)
    records = AddonRecords(client, deadline=time.monotonic() + seconds)
    before = _observe.read_records(client)
    to_delete = list(map(_model.parse_identity, parameters["delete"]))
    to_spare = map(_model.parse_identity, parameters["spare"])
    deletions = list(records.plan(to_delete, spare=to_spare))
    changed_texts = {name: text for name, text in parameters["records"].items() if (text or None) != before.get(name)}
    undeleted = [] if check_mode else records.delete(deletions)
    waiting = undeleted
    if not check_mode and not undeleted:
        records.forget_jobs(to_delete)
        records.write(changed_texts)
        after = {**before, **changed_texts}
        waiting = records.await_health(after.get(parameters["healthy"], ""))
    result = _manifests_plan.build_result([step for _path, _uid, step in deletions])
    result.update(
        changed=bool(deletions or changed_texts), waiting=waiting, observation={"addons": _observe.observe(client)}
    )
    if waiting and is_last_call:
        pending = _manifests_plan.PendingObjects(tuple(waiting))
        result.update(
            failed=True,
            msg=_manifests_plan.format_wait_failure(pending, present=not undeleted, seconds=parameters["wait_timeout"]),
        )
    return result


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_client.KubernetesError):
        result = run(module.params, check_mode=module.check_mode)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
