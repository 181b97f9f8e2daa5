#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: adopted_host
short_description: Internal. Move a host between kubeadm and the collection
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Stops and starts what kubeadm has set up, keeps copies of its files, and records how far the host has come. The other roles start the units.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._internal
options:
  admission:
    description: What a new record says about the cluster.
    type: dict
    suboptions:
      daemon_sets: {description: The DaemonSets that units replace., type: list, elements: str, required: true}
      fixed: {description: The settings that must not change., type: dict, required: true}
      since: {description: The time of the control node in seconds since the epoch., type: int, required: true}
  host:
    description: What the inventory says about the host.
    type: dict
    required: true
    suboptions:
      api_port: {description: Port of the API server., type: int, required: true}
      endpoint: {description: URL of all API servers., type: str, required: true}
      etcd_directory: {description: Data directory of etcd., type: path, required: true}
      is_master: {description: Whether it has a control plane and an etcd member., type: bool, required: true}
      kubelet: {description: URL of its kubelet., type: str, required: true}
      name: {description: Name of its Node., type: str, required: true}
      timeout: {description: Seconds to wait for a start or a stop., type: int, required: true}
  keep:
    description: The credentials that O(state=keyless) does not delete, because something uses them.
    type: list
    elements: str
    default: []
  owner:
    description: Who runs O(part) now.
    type: str
    choices: [kubeadm, collection]
  part:
    description: The part of the host that moves.
    type: str
    choices: [control_plane, etcd, node]
  stage:
    description: How far the whole cluster has come.
    type: str
    choices: [begun, adopted, returning, finishing]
  state:
    description: What to do.
    type: str
    required: true
    choices:
      observed: Change nothing.
      begun: Keep copies of the configuration, write the record, and hold the packages.
      staged: Record O(stage).
      trusted: Give etcd and kubelet certificates that the components of the collection accept. Let the kubelet of a master use the endpoint.
      vacated: Stop the static pods of O(part), or hide the drop-ins of a node.
      reinstated: Remove the units of O(part), and start what kubeadm had.
      settled: Record O(owner).
      returned: Remove the rest of the collection.
      keyless: Delete the CA keys, and the credentials of kubeadm's components.
      forgotten: Back up the record and the copies.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._adoption import _model
from ..module_utils._adoption._adopted_host import AdoptedHost
from ..module_utils._host import _files, _host, _units

PLANNERS = {
    "begun": AdoptedHost.plan_begin,
    "staged": AdoptedHost.plan_record_stage,
    "trusted": AdoptedHost.plan_mutual_trust,
    "vacated": AdoptedHost.plan_release_from_kubeadm,
    "reinstated": AdoptedHost.plan_return_to_kubeadm,
    "settled": AdoptedHost.plan_record_owner,
    "returned": AdoptedHost.plan_finish_rollback,
    "keyless": AdoptedHost.plan_delete_credentials,
    "forgotten": AdoptedHost.plan_archive_record,
}
HOST_OPTION_TYPES = {
    "api_port": "int",
    "endpoint": "str",
    "etcd_directory": "path",
    "is_master": "bool",
    "kubelet": "str",
    "name": "str",
    "timeout": "int",
}

ARGUMENT_SPEC: dict[str, Any] = {
    "admission": {
        "type": "dict",
        "options": {
            "daemon_sets": {"type": "list", "elements": "str", "required": True},
            "fixed": {"type": "dict", "required": True},
            "since": {"type": "int", "required": True},
        },
    },
    "host": {
        "type": "dict",
        "required": True,
        "options": {name: {"type": kind, "required": True} for name, kind in HOST_OPTION_TYPES.items()},
    },
    "keep": {"type": "list", "elements": "str", "default": []},
    "owner": {"type": "str", "choices": [_model.KUBEADM, _model.COLLECTION]},
    "part": {"type": "str", "choices": list(_model.PARTS)},
    "stage": {"type": "str", "choices": list(_model.STAGES)},
    "state": {"type": "str", "required": True, "choices": ["observed", *PLANNERS]},
}
REQUIRED_BY_STATE = {
    "begun": ["admission"],
    "staged": ["stage"],
    "vacated": ["part"],
    "reinstated": ["part"],
    "settled": ["part", "owner"],
}


def ensure_state(host: AdoptedHost, params: Mapping[str, Any], *, apply: bool, result: dict[str, Any]) -> None:
    """Plan and apply the steps of a state. C(result) is filled in place, so that a failure still reports the plan."""
    state = params["state"]
    if state == "observed":
        result["observed"] = host.observe()
        return

    plan_steps = PLANNERS[state]
    steps = list(plan_steps(host))
    plan = [step.description for step in steps]
    result.update(changed=bool(steps), plan=plan, diff=_diff.format_plan(plan))
    if apply:
        for step in steps:
            step.do()

    if state == "settled":
        result["restarted"] = host.find_restarted_containers()
    elif state == "reinstated":
        kubelet = _units.read_unit_states(["kubelet.service"])["kubelet.service"]
        result["kubelet_started"] = int(kubelet.activated)


def main() -> None:
    required_if = [("state", state, names) for state, names in REQUIRED_BY_STATE.items()]
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, required_if=required_if, supports_check_mode=True)
    host = AdoptedHost(module.params)
    result: dict[str, Any] = {"changed": False, "plan": []}
    # A module of a killed run may still work on this host.
    with (
        module.failing_on(_host.HostError, OSError, result=result),
        _files.hold_lock("components", timeout=module.params["host"]["timeout"]),
    ):
        ensure_state(host, module.params, apply=not module.check_mode, result=result)
    for warning in host.warnings:
        module.warn(f"{module.params['host']['name']}: {warning}")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
