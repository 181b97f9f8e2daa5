#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: remote_snapshot
short_description: Internal. Encrypt an etcd snapshot, and send it to backup storage
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A snapshot is read back before it gets its name in the backup storage. Only then are older ones deleted. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
requirements:
  - rclone on the control node
options:
  keep:
    description:
      - Number of snapshots to keep in the backup storage. V(0) keeps all.
    type: int
    default: 0
  path:
    description:
      - The snapshot on the control node.
    type: path
    required: true
  pki_directory:
    description:
      - PKI directory on the control node. It has the key that encrypts the snapshot.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of its keys.
    type: str
    default: ''
  remote:
    description:
      - The directory in the backup storage, as in C(cluster_remote).
    type: str
    required: true
  settings:
    description:
      - The options of an rclone backend, as in C(cluster_remote_settings).
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
