#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: reboot_plan
short_description: Internal. Decide whether a host reboots
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads the reasons for a reboot from the fact C(host_observation). Run M(quorate.kubernetes.host_facts) with
    O(quorate.kubernetes.host_facts#module:reboot) first. The host is not contacted.
  - Register the result as C(reboot_plan), so that M(quorate.kubernetes.run_plan) includes the host in the order of the run.
  - The module fails if the host would have to reboot, but is the control node of this run.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  all:
    description:
      - Reboot the host even if it does not need a reboot.
      - If an interrupted run has not finished all hosts, this has no effect. So the same command continues that run, and no host reboots twice.
    type: bool
    default: false
  packages:
    description:
      - The packages that will be upgraded. If there are any, the host reboots as with O(upgrade), and the reason names them.
    type: list
    elements: str
    default: []
  upgrade:
    description:
      - Whether packages of the host will be upgraded. Then it reboots, because running programs use the old libraries until then.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
