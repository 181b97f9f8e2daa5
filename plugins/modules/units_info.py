#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: units_info
short_description: Internal. Read the units and journals of a host for the playbook diagnose
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the state, the files and the end of the journal of each unit, and the warnings of the kernel.
  - The host takes out the values of environment variables, those of the Secrets that its pods have mounted, and all that looks like a secret.
  - The task returns none of it. The step C(diagnosis) takes out the secrets of the inventory, and writes the archive.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  names:
    description:
      - Names of services, besides those that have a record on the host.
    type: list
    elements: str
    required: true
  lines:
    description:
      - Most lines of each journal.
    type: int
    default: 1000
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._diagnosis import _observe
from ..module_utils._host import _host

ARGUMENT_SPEC: dict[str, Any] = {
    "names": {"type": "list", "elements": "str", "required": True},
    "lines": {"type": "int", "default": 1000},
}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Reading the units failed"):
        found = _observe.observe(module.params["names"], lines=module.params["lines"])
    module.exit_json(changed=False, **found)


if __name__ == "__main__":
    main()
