#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance_check
short_description: Internal. Check that a run can do without the hosts that are out for maintenance
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A host that is out counts as down, even while it answers. The message names it, and the command that brings it back.
  - The module runs on the control node, once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  bans:
    description:
      - Whether the run has banned hosts. It fails then if a master is out, because its API server lacks the ban.
    type: bool
    default: false
  needs:
    description:
      - The kind of host that the playbook works on. It fails if all of these in the limit are out, or all masters.
      - It also fails if the playbook says about itself that it needs all hosts, or all etcd members, and one of them is out.
    type: str
    choices: [etcd, hosts, inventory, masters]
  stops:
    description:
      - Hosts that the run would stop. It fails for an etcd member if another member is out, and for a master if another master is.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
