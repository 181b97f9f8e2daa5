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
  - Compares the manifests that the step C(snapshot_objects) has written with the cluster, and asks for a confirmation.
  - Then creates the missing objects, binds retained volumes to their PVCs, and deletes the manifests. It overwrites no object.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  confirmed:
    description: The checksum of the manifests. With any other value the task changes nothing, and fails with a preview that has the checksum.
    type: str
    default: ''
  directory:
    description: Directory of the manifests on the control node.
    type: path
    required: true
  first:
    description: The index of the step to begin with, after a wait. The action plugin sets it.
    type: int
    default: 0
  lists:
    description: The collections that the host reads beside the references. The action plugin sets it.
    type: list
    elements: str
    choices: [releases, services]
    default: []
  mask:
    description: A random text that hides the objects in the result from the logs of Ansible, or those in O(steps) from the disk. The action plugin sets it.
    type: str
  namespace:
    description: The namespace of the objects. Empty if all are cluster-scoped.
    type: str
    default: ''
  references:
    description: The objects that the host reads, each as a line of JSON. The action plugin sets it.
    type: str
  steps:
    description: A file with the steps that the host takes, each as a line of JSON. O(mask) decrypts it. The action plugin sets it.
    type: path
  wait_timeout:
    description: Seconds to wait for admission webhooks that do not answer yet, and for the volumes to be bound.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ..module_utils import _mask, _module
from ..module_utils._host import _polling
from ..module_utils._kubernetes import _client
from ..module_utils._objects import _apply, _observe
from ..module_utils._objects._model import RestoreError, describe_unbound

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "confirmed": {"type": "str", "default": ""},
    "directory": {"type": "path", "required": True},
    "first": {"type": "int", "default": 0},
    "lists": {"type": "list", "elements": "str", "choices": ["releases", "services"], "default": []},
    "mask": {"type": "str", "no_log": True},
    "namespace": {"type": "str", "default": ""},
    "references": {"type": "str"},
    "steps": {"type": "path"},
    "wait_timeout": {"type": "int", "default": 300},
}

POLL_SECONDS = 1.0


class Batch:
    """Takes steps in their order, and stops at the first error: a workload must not start without its Secret or PVC."""

    def __init__(self, restorer: _apply.Restorer, steps: Sequence[bytes], *, first: int) -> None:
        self._restorer = restorer
        self._steps = steps
        self._done = first
        self._has_changed = False

    def take(self, *, seconds: float, is_last_wait: bool) -> dict[str, Any]:
        try:
            waiting = _polling.wait_for_pending(self._try_steps, timeout=seconds, poll=POLL_SECONDS)
            if waiting and is_last_wait:
                raise RestoreError(f"The time is over (restore_objects_timeout): {'; '.join(waiting)}")
            outcome: dict[str, Any] = {"waiting": waiting, "first": self._done}
        except _client.KubernetesError as error:
            outcome = {"failed": True, "msg": str(error), "conflict": error.status == _apply.CONFLICT}
        except RestoreError as error:
            outcome = {"failed": True, "msg": str(error)}
        return {**outcome, "changed": self._has_changed, "done": self._done, "notes": self._restorer.warnings}

    def _try_steps(self) -> list[str]:
        """Take the remaining steps, and return what there is to wait for."""
        try:
            for line in self._steps[self._done :]:
                step = json.loads(line)
                manifest = step["manifest"]
                if step["verb"] != "await":
                    self._restorer.take(step)
                elif unbound := describe_unbound(manifest, self._restorer.read(manifest)):
                    return [unbound]
                self._has_changed |= step["verb"] not in ("await", "verify")
                self._done += 1
        except _client.KubernetesError as error:
            # The pods of a webhook may be among the restored objects.
            if error.is_transient:
                return [str(error)]
            raise
        return []


def read_cluster(client: _client.Client, params: Mapping[str, Any]) -> dict[str, Any]:
    references = map(json.loads, (params["references"] or "").splitlines())
    return {
        "objects": _observe.read_objects(client, references, namespace=params["namespace"]),
        "releases": _observe.list_releases(client, params["namespace"]) if "releases" in params["lists"] else [],
        "services": _observe.list_services(client) if "services" in params["lists"] else [],
    }


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    params = module.params
    with module.failing_on(_client.KubernetesError, OSError):
        client = _client.build_module_client(params)
        if params["steps"] is None or module.check_mode:
            result = {"changed": False, "masked": _mask.apply_mask(read_cluster(client, params), params["mask"] or "")}
        else:
            restorer = _apply.Restorer(client, namespace=params["namespace"])
            seconds, is_last_wait = _client.read_wait_part(params)
            steps = _mask.xor_with_mask(Path(params["steps"]).read_bytes(), params["mask"]).splitlines()
            batch = Batch(restorer, steps, first=params["first"])
            result = batch.take(seconds=seconds, is_last_wait=is_last_wait)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
