#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: group_host
short_description: Deprecated. Add a host to groups
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: The playbooks get their hosts from the plan of the run, and need no groups.
  alternative: Use M(ansible.builtin.add_host).
description:
  - Adds a host to groups, so that later plays run on it. Hosts of a group are in the order in which they were added.
  - Up to ansible-core 2.20, C(meta=refresh_inventory) removes the host from these groups. With later versions it stays in them.
  - The task needs C(changed_when=false), because Ansible counts a new group as a change.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  groups:
    description:
      - The groups.
    type: list
    elements: str
    required: true
  name:
    description:
      - Name of the host.
    type: str
    required: true
  variables:
    description:
      - Variables to set for the host.
    type: dict
    default: {}
"""

EXAMPLES = "# Only the playbooks of the collection call this module."
