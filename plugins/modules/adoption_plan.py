#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: adoption_plan
short_description: Internal. Decide which hosts move between kubeadm and the collection, or refuse
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads what M(quorate.kubernetes.adopted_host) has observed on all hosts, in the variable C(__adopt_observed). No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  confirmed:
    description: The cluster name, with which the user confirms V(finish).
    type: str
    default: ""
  goal:
    description:
      - What the playbook does. V(preflight) checks the hosts like M(quorate.kubernetes.preflight), but accepts what an adoption replaces.
      - V(finish) and V(rotate) fail if they would break what M(quorate.kubernetes.kubeadm_files_info) has registered as C(__adopt_files).
    type: str
    required: true
    choices: [adopt, rollback, finish, preflight, rotate]
  lost:
    description: Hosts that V(finish) goes on without.
    type: list
    elements: str
    default: []
  next_stages:
    description: For V(rotate), the next stage of each CA and key that the run replaces.
    type: dict
    default: {}
  pki_directory:
    description: For V(rotate), the directory of the CAs.
    type: path
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
