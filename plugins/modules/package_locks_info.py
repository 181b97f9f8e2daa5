#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: package_locks_info
short_description: Internal. Find the processes that hold a lock of the package manager
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Looks at the locks of C(apt), C(dpkg), C(dnf) and C(rpm), without taking one.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  wait:
    description:
      - Seconds to wait until all locks are free.
    type: float
    default: 0
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._host import _host
from ..module_utils._packages import _locks

ARGUMENT_SPEC: dict[str, Any] = {"wait": {"type": "float", "default": 0}}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError):
        holders = _locks.watch_holders(module.params["wait"])
    module.exit_json(changed=False, holders=holders)


if __name__ == "__main__":
    main()
