#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restored_objects
short_description: Internal. Create the objects of a snapshot that a running cluster lacks
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares the manifests that M(quorate.kubernetes.snapshot_objects) has written with the cluster, and asks for a confirmation.
  - Then creates the missing objects, binds retained volumes to their PVCs, and deletes the manifests. It overwrites no object.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  confirmed:
    description: The checksum of the manifests. With any other value the task changes nothing, and fails with a preview that has the checksum.
    type: str
    default: ''
  directory:
    description: Directory of the manifests on the control node.
    type: path
    required: true
  documents:
    description: The manifests as JSON. The action plugin sets it.
    type: str
  namespace:
    description: The namespace of the objects. Empty if all are cluster-scoped.
    type: str
    default: ''
  preview:
    description: Whether the host only plans. The action plugin sets it.
    type: bool
    default: false
  wait_timeout:
    description: Seconds to wait for admission webhooks that do not answer yet, and for the volumes to be bound.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
from collections.abc import Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _polling
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _object_text
from ansible_collections.quorate.kubernetes.plugins.module_utils._objects import _apply, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._objects._model import Manifest, RestoreError, describe

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "confirmed": {"type": "str", "default": ""},
    "directory": {"type": "path", "required": True},
    "documents": {"type": "str", "no_log": True},
    "namespace": {"type": "str", "default": ""},
    "preview": {"type": "bool", "default": False},
    "wait_timeout": {"type": "int", "default": 300},
}

POLL_SECONDS = 1.0


class RestoredObjects:
    """Plans and applies until nothing is left to wait for."""

    def __init__(self, client: _client.Client, manifests: Sequence[Manifest], *, namespace: str) -> None:
        self._client = client
        self._manifests = manifests
        self._restorer = _apply.Restorer(client, manifests, namespace=namespace)
        self._notes: list[str] = []

    def preview(self) -> dict[str, Any]:
        plan = self._make_plan()
        return {
            "changed": False,
            "plan": plan.list_steps(),
            "lost_volumes": plan.lost_volumes,
            "notes": plan.notes,
            "problems": plan.problems,
            "waiting": [] if plan.problems else self._restorer.list_unbound_claims(),
        }

    def restore(self, *, seconds: float, is_last_wait: bool) -> dict[str, Any]:
        try:
            waiting = _polling.wait_for_pending(self._try_steps, timeout=seconds, poll=POLL_SECONDS)
            if waiting and is_last_wait:
                raise RestoreError(f"The time is over (restore_objects_timeout): {'; '.join(waiting)}")
            outcome: dict[str, Any] = {"waiting": waiting}
        except (_client.KubernetesError, RestoreError) as error:
            outcome = {"failed": True, "msg": str(error)}
        done = self._restorer.done
        return {**outcome, "changed": bool(done), "plan": done, "notes": self._notes + self._redact_warnings()}

    def _make_plan(self) -> _plan.Plan:
        return _plan.Planner(self._manifests, self._restorer.observe()).plan()

    def _make_valid_plan(self) -> _plan.Plan:
        plan = self._make_plan()
        if plan.problems:
            raise RestoreError(" ".join(plan.problems))
        return plan

    def _try_steps(self) -> list[str]:
        """Take the remaining steps, and return what there is to wait for."""
        try:
            plan = self._make_valid_plan()
            if plan.list_steps():
                self._notes += [note for note in plan.notes if note not in self._notes]
            self._restorer.apply(plan)
            missing = [describe(manifest) for manifest in self._make_valid_plan().create]
            if missing:
                raise RestoreError(f"Something has deleted these objects again: {', '.join(missing)}.")
            return self._restorer.list_unbound_claims()
        except _client.KubernetesError as error:
            # The pods of a webhook may be among the restored objects. After a conflict, the next plan differs.
            if error.is_transient or error.status == _apply.CONFLICT:
                return [str(error)]
            raise

    def _redact_warnings(self) -> list[str]:
        warnings = self._client.warnings
        for manifest in self._manifests:
            warnings = [_object_text.redact_secret_values(warning, manifest) for warning in warnings]
        return warnings


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    params = module.params
    with module.failing_on(_client.KubernetesError):
        client = _client.build_module_client(params)
        objects = RestoredObjects(client, json.loads(params["documents"]), namespace=params["namespace"])
        if params["preview"] or module.check_mode:
            result = objects.preview()
        else:
            seconds, is_last_wait = _client.read_wait_part(params)
            result = objects.restore(seconds=seconds, is_last_wait=is_last_wait)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
