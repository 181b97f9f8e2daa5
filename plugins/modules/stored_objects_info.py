#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: stored_objects_info
short_description: Internal. Turn values of etcd into objects with a throwaway etcd and API server
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The part of the step C(snapshot_objects) that runs on a master.
  - Both servers have a network namespace with only a loopback interface, and keep their files in memory. They end with the module.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  api_server:
    description: Path of the C(kube-apiserver) binary on the host.
    type: path
    required: true
  contents:
    description: JSON that maps each path in etcd to its value in base64.
    type: str
    required: true
  etcd:
    description: Path of the C(etcd) binary on the host.
    type: path
    required: true
  flags:
    description: Further arguments of the API server.
    type: list
    elements: str
    default: []
  mask:
    description: A random text that hides the result from the logs of Ansible.
    type: str
    required: true
  signing_key:
    description: Any private key and its public key, as PEM. An API server does not start without one.
    type: str
    required: true
  timeout:
    description: Seconds for each server to start.
    type: float
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import json
import os
from typing import Any

from ..module_utils import _mask, _module
from ..module_utils._host import _host
from ..module_utils._kubernetes import _client
from ..module_utils._objects import _decoder
from ..module_utils._objects._model import RestoreError

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    "api_server": {"type": "path", "required": True},
    # HostModule logs no argument. With no_log, Ansible would send each batch back, and search all output for it.
    "contents": {"type": "str", "required": True},
    "etcd": {"type": "path", "required": True},
    "flags": {"type": "list", "elements": "str", "default": []},
    "mask": {"type": "str", "required": True, "no_log": True},
    "signing_key": {"type": "str", "required": True, "no_log": True},
    "timeout": {"type": "float", "default": 300},
}


def decode_values(params: dict[str, Any]) -> dict[str, Any]:
    for binary in (params["etcd"], params["api_server"]):
        if not os.path.exists(binary):
            raise RestoreError(f"It lacks {binary}. Set the versions that the cluster runs in the inventory.")
    with _decoder.start(
        etcd=params["etcd"],
        api_server=params["api_server"],
        flags=params["flags"],
        signing_key=params["signing_key"],
        timeout=params["timeout"],
    ) as decoder:
        return {path: decoder.decode(path, content) for path, content in json.loads(params["contents"]).items()}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(RestoreError, _client.KubernetesError, _host.HostError, OSError):
        objects = decode_values(module.params)
    module.exit_json(changed=False, masked=_mask.apply_mask(objects, module.params["mask"]))


if __name__ == "__main__":
    main()
