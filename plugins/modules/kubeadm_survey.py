#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_survey
short_description: Internal. Propose an inventory for a kubeadm cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decides what is carried over, what will differ, and what is refused. It fails if anything is refused. No host is contacted.
  - It needs the results of M(quorate.kubernetes.kubeadm_info), registered as C(__adopt_read).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: full
options:
  directory:
    description:
      - Where the inventory and the report are written. Copies of replaced files are kept in its directory C(.replaced).
    type: path
    default: ""
  state:
    description:
      - V(written) writes the proposed inventory and the report.
      - V(compared) writes nothing, and fails unless the inventory of the run has all that is proposed. It needs the fact C(cluster_topology).
    type: str
    choices: [written, compared]
    default: written
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
