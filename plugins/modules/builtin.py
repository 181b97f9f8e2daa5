#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: builtin
short_description: Internal. Run an Ansible module, and drop the facts that the host returns
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A compromised host can add facts to the result of any module, and by default Ansible makes each fact a variable that wins over the inventory.
  - This module runs a module of C(ansible.builtin) with its action plugin, and returns its result without facts.
  - Before V(package), it waits until no other process holds a lock of the package manager.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - As O(module) supports it.
  diff_mode:
    support: partial
    details:
      - As O(module) supports it.
  idempotent:
    support: partial
    details:
      - As O(module) is.
options:
  arguments:
    description:
      - The options of O(module).
    type: dict
    default: {}
  module:
    description:
      - The name of the module in C(ansible.builtin).
    type: str
    required: true
    choices: [command, copy, file, lineinfile, package, ping, reboot, slurp, systemd_service, wait_for_connection]
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
