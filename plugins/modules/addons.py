#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: addons
short_description: Internal. Make the add-ons and charts of a cluster match the inventory
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Removes the add-ons that have left the inventory. Then it applies definitions, add-ons, charts and the other objects of the inventory, in this order.
  - It reads the variables of the role C(addons), and runs on a master. If the observation shows no difference, the master is not contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  state:
    description:
      - V(fetched) changes nothing in the cluster. It fetches definitions and charts, and refuses what V(present) would refuse.
      - V(inspected) only returns what the add-ons need of Kubernetes.
    type: str
    choices: [fetched, inspected, present]
    default: present
  wait:
    description: Whether pods can run, so that it may wait for them.
    type: bool
    default: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
