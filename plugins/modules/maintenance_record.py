#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_record
short_description: Internal. Record which hosts are out for maintenance
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Writes C(hosts_in_maintenance.txt) beside the inventory. A host that is out already keeps its time.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  hosts:
    description:
      - Names of hosts in the inventory.
    type: list
    elements: str
    required: true
  state:
    description:
      - Whether the record has these hosts.
    type: str
    choices: [present, absent]
    required: true
  store:
    description:
      - Whether to store the record on the masters and etcd members at once, and to fail unless most of them have it.
        Other control nodes and their watchers read it there.
    type: bool
    default: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
