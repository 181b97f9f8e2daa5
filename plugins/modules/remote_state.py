#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: remote_state
short_description: Internal. Keep the CAs, keys and records of a cluster in the backup storage
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Sends them as a new encrypted archive, if this control node has changed them. M(quorate.kubernetes.topology) fetches them.
  - Changed CAs and keys are sent only after masters have confirmed them. Older ones than the backup storage has also need C(restore_older_keys).
  - The backup storage is that of the fact C(cluster_topology). No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
requirements:
  - rclone on the control node
options:
  passphrase:
    description:
      - Passphrase of the archive.
    type: str
    required: true
  pki_directory:
    description:
      - Directory of the CAs and keys.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of the keys in O(pki_directory), to compare their generations with those in the backup storage.
    type: str
    default: ""
  required:
    description:
      - Which changes fail the task if they cannot be sent. The others give a warning.
    type: str
    choices: [all, none, pki]
    default: all
  settings:
    description:
      - The options of an rclone backend, as in C(cluster_remote_settings).
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
