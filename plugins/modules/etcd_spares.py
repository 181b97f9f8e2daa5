#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_spares
short_description: Internal. Choose spares for dead etcd members
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A spare is a host of the inventory group C(etcd_spares). It runs no etcd until it replaces a dead member.
  - Chooses a spare for each dead member. The spare must be reachable and have no etcd data. Spares in the same zone are preferred.
  - If an earlier run has already chosen a spare, that one is used again, unless it is dead, too.
  - The module fails if there are not enough spares.
  - Needs the facts C(cluster_topology) and C(host_observation).
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  data:
    description:
      - Path of etcd's data. M(quorate.kubernetes.host_facts) must have checked it with O(quorate.kubernetes.host_facts#module:probes).
    type: path
    required: true
  dead:
    description:
      - Names of the members to replace.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
