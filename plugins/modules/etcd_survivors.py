#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_survivors
short_description: Internal. Compare the data of the etcd members, and choose the newest
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares what M(quorate.kubernetes.etcd_data) has read in this run, and the latest backup.
  - The module runs on the control node. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  keep:
    description:
      - With O(state=saved), how many snapshots to keep in O(snapshot_directory). V(0) keeps all.
    type: int
    default: 0
  members:
    description:
      - The hosts to choose from, even if other data is newer. Empty for all.
    type: list
    elements: str
    default: []
  pki_directory:
    description:
      - PKI directory on the control node. It has the keys of the snapshots in the backup storage.
    type: path
  pki_passphrase:
    description:
      - Passphrase of its keys.
    type: str
    default: ''
  remote_settings:
    description:
      - Options of rclone for the backup storage.
    type: dict
    default: {}
  snapshot:
    description:
      - With O(state=compared), the snapshot that is to be restored.
    type: path
  snapshot_directory:
    description:
      - Directory of the snapshots on the control node.
    type: path
  state:
    description:
      - V(chosen) finds the newest data, and V(saved) also saves it in O(snapshot_directory).
      - V(compared) only says which hosts have newer data than O(snapshot).
    type: str
    choices: [chosen, saved, compared]
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
