#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_info
short_description: Internal. Read a host of a kubeadm cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads kubelet, containerd and the static pods. On a master it also asks its API server and its member of etcd.
  - The action plugin sets all options, and takes the secrets out of the answer.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  mask:
    description:
      - A random text that hides the answer from the logs of the connection.
    type: str
  modules:
    description:
      - Kernel modules that the collection would load.
    type: list
    elements: str
    default: []
  private:
    description:
      - Read only the private keys, for the step C(kubeadm_keys).
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

import os
from typing import Any

from ..module_utils import _mask, _module
from ..module_utils._adoption import _survey_host
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    "mask": {"type": "str", "no_log": True},
    "modules": {"type": "list", "elements": "str", "default": []},
    "private": {"type": "bool", "default": False},
}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    if os.geteuid():
        module.fail_json("Only root can read the files of kubeadm. Use --become, or set ansible_become.")
    with module.failing_on(_host.HostError, OSError, prefix="Reading the host failed"):
        answer = (
            _survey_host.read_keys() if module.params["private"] else _survey_host.observe(module.params["modules"])
        )
    module.exit_json(changed=False, masked=_mask.apply_mask(answer, module.params["mask"]))


if __name__ == "__main__":
    main()
