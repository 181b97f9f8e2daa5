#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: master_keys_info
short_description: Internal. Read the CAs and keys that a master has
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads what the step C(rebuilt_pki) needs. The answer is masked, so that keys reach no result and no log.
  - The action plugin sets all options.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  mask:
    description:
      - A random text with which the answer is masked.
    type: str
  paths:
    description:
      - The files to read.
    type: list
    elements: str
    default: []
  port:
    description:
      - Port of the local API server, which is asked for the configuration of CoreDNS.
    type: int
    default: 6443
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _mask, _module
from ..module_utils._host import _files, _host
from ..module_utils._kubernetes import _client, _observe

ARGUMENT_SPEC: dict[str, Any] = {
    "mask": {"type": "str", "no_log": True},
    "paths": {"type": "list", "elements": "str", "default": []},
    "port": {"type": "int", "default": 6443},
}


def read_corefiles(port: int) -> dict[str, str] | None:
    """Return the Corefile of each ConfigMap of CoreDNS, or None if the API does not answer."""
    try:
        client = _observe.connect_as_controller(f"https://127.0.0.1:{port}")
        path = _client.CONFIG_MAPS.path(namespace="kube-system")
        return {
            config_map["metadata"]["name"]: config_map["data"]["Corefile"]
            for config_map in _client.iterate_objects(client, path, size=_client.SMALL_PAGE_SIZE)
            if "Corefile" in (config_map.get("data") or {})
        }
    except (_host.HostError, _client.KubernetesError):
        return None


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Reading the keys of this master failed"):
        contents = {path: _files.read_text(path) for path in module.params["paths"]}
    answer = {"contents": contents, "corefiles": read_corefiles(module.params["port"])}
    module.exit_json(changed=False, masked=_mask.apply_mask(answer, module.params["mask"]))


if __name__ == "__main__":
    main()
