#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: history_info
short_description: Internal. Read the records of the runs that have changed the cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Masters and etcd members have these records. The step C(cluster_lock) writes them.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._internal
options:
  number:
    description:
      - How many of the newest records to return.
    type: int
    default: 20
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""

from typing import Any

from ..module_utils import _module
from ..module_utils._host import _history_files, _host

ARGUMENT_SPEC: dict[str, Any] = {"number": {"type": "int", "default": 20}}


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(_host.HostError, OSError, prefix="Reading the history failed"):
        runs = _history_files.read_newest(module.params["number"])
    module.exit_json(changed=False, runs=runs)


if __name__ == "__main__":
    main()
