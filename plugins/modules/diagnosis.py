#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: diagnosis
short_description: Internal. Write the archive of the playbook diagnose
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Works with the report of M(quorate.kubernetes.status), the answers of M(quorate.kubernetes.units_info), the history, and the preview of a run.
  - The module runs on the control node, once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  directory:
    description:
      - Directory on the control node for the archive.
    type: path
    required: true
  history_length:
    description:
      - How many of the newest runs to list.
    type: int
    default: 20
  hosts:
    description:
      - Hosts whose units and journals are read, besides those in trouble.
    type: list
    elements: str
    default: []
  pki_directory:
    description:
      - Directory of the CAs on the control node. Its encryption keys are taken out of the archive.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of the keys there.
    type: str
    default: ''
  state:
    description:
      - The step of the playbook.
    type: str
    required: true
    choices:
      begun: Check O(hosts) and O(directory).
      chosen: Add the hosts of the next plays to the plan of the run.
      written: Write the archive, and print what it has and lacks.
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
