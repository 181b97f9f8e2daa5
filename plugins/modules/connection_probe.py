#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_probe
short_description: Internal. Try the connections between new hosts and their peers
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - All hosts take one O(step) after the other. The step C(connection_check) then judges what they have found.
  - The action sets all options but O(stage) and O(step), from the plan of the run and the answers of the peers.
  - The task reports no change, and does not fail if the host does not answer.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: none
    details:
      - A preview does not check the network, because that needs listeners and open firewalls.
  diff_mode:
    support: none
    details:
      - It reports no change.
options:
  stage:
    description:
      - When the check runs.
    type: str
    required: true
    choices:
      ports: Before the components of new hosts are installed. Temporary listeners take their ports.
      network: After they have started. The pod network is tried too.
  step:
    description:
      - What the host does.
    type: str
    required: true
    choices:
      begin: It prepares for its peers, and says where it listens.
      connect: It connects to its peers.
      end: It says where it still listens, and ends the temporary listeners.
  address:
    description:
      - The address of the host.
    type: str
    default: ""
  ports:
    description:
      - The TCP ports of its components.
    type: list
    elements: int
    default: []
  listen:
    description:
      - Those of O(ports) that get a temporary listener.
    type: list
    elements: int
    default: []
  unchecked:
    description:
      - Whether later runs have to repeat the check for this host. Without it, the record of that stays as it is.
    type: bool
  cni_directories:
    description:
      - Where the CNI plugins are, if the host should connect from a pod.
    type: list
    elements: path
    default: []
  targets:
    description:
      - The C(address) and C(port) of components of other hosts.
    type: list
    elements: dict
    default: []
  pod_targets:
    description:
      - The C(address) of other nodes in the pod network, each with the C(port) of its kubelet.
    type: list
    elements: dict
    default: []
  seconds:
    description:
      - How long the listeners stay, how long to wait for flanneld, or for how long failed attempts are repeated.
    type: float
    default: 0
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._connections import _attempts, _model, _observe
from ..module_utils._host import _files, _host, _temporary_listeners

ARGUMENT_SPEC: dict[str, Any] = {
    "stage": {"type": "str", "choices": ["ports", "network"], "required": True},
    "step": {"type": "str", "choices": ["begin", "connect", "end"], "required": True},
    "address": {"type": "str", "default": ""},
    "ports": {"type": "list", "elements": "int", "default": []},
    "listen": {"type": "list", "elements": "int", "default": []},
    "unchecked": {"type": "bool"},
    "cni_directories": {"type": "list", "elements": "path", "default": []},
    "targets": {"type": "list", "elements": "dict", "default": []},
    "pod_targets": {"type": "list", "elements": "dict", "default": []},
    "seconds": {"type": "float", "default": 0},
}


def begin(params: dict[str, Any]) -> _model.HostState:
    if params["unchecked"]:
        _files.write_json(_model.UNCHECKED_FILE, "The next run of site checks the network of this host.")
    if params["listen"]:
        _temporary_listeners.start(params["address"], params["listen"], seconds=params["seconds"])
    if params["cni_directories"]:
        _host.wait_until(lambda: "flanneld" in _observe.find_active_services(), timeout=params["seconds"], poll=1)
        _attempts.create_bridge(params["cni_directories"])
    return _observe.observe(params["address"], params["ports"])


def connect(params: dict[str, Any]) -> _model.Attempts:
    return _attempts.connect(
        params["targets"], params["pod_targets"], cni_directories=params["cni_directories"], seconds=params["seconds"]
    )


def end(params: dict[str, Any]) -> _model.HostState:
    try:
        state = _observe.observe(params["address"], params["ports"])
    finally:
        _temporary_listeners.stop()
    if params["unchecked"] is False:
        _files.remove_file(_model.UNCHECKED_FILE)
    return state


STEPS = {"begin": begin, "connect": connect, "end": end}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC)
    with module.failing_on(_host.HostError, OSError):
        answer = STEPS[module.params["step"]](module.params)
    module.exit_json(changed=False, answer=answer)


if __name__ == "__main__":
    main()
