#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_files_info
short_description: Internal. Find what still uses the credentials of kubeadm on an adopted host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Searches the pods of the node, the CronJobs of the cluster, and the cron jobs and systemd units of the host. It returns no secret.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  name:
    description: Name of the node.
    type: str
    required: true
  server:
    description: API server URL, as the host reaches it.
    type: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._adoption import _file_observe
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    "name": {"type": "str", "required": True},
    "server": {"type": "str", "required": True},
}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Searching for users of kubeadm's files failed"):
        report = _file_observe.observe(node=module.params["name"], server=module.params["server"])
    module.exit_json(changed=False, report=report)


if __name__ == "__main__":
    main()
