#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_check
short_description: Internal. Check that the saved keys of a backup decrypt its snapshot
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decrypts one value for each key that the snapshot needs, with the archive. The backup storage has to have the same keys.
  - It does not use the keys in O(pki_directory), because a backup has to work without them.
  - The backup storage is that of the fact C(cluster_topology). The task fails if it cannot be read. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - There is no snapshot in check mode, so the module only checks that masters have confirmed the keys.
options:
  archive:
    description:
      - File that M(quorate.kubernetes.pki_archive) has saved.
    type: path
  external_keys:
    description:
      - The keys outside of the archive that the user keeps, as in C(pki_archive_external_keys).
    type: list
    elements: str
    default: []
  own_encryption:
    description:
      - Whether the API servers have an encryption configuration of the user. A key that the archive lacks then has to be in O(external_keys).
    type: bool
    default: false
  passphrase:
    description:
      - Passphrase of the archives. Empty if no keys are saved.
    type: str
    required: true
  pki_directory:
    description:
      - Directory of the CAs and keys.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of the keys inside of the archives.
    type: str
    default: ""
  settings:
    description:
      - The options of an rclone backend, as in C(cluster_remote_settings).
    type: dict
    default: {}
  snapshot:
    description:
      - File of the snapshot, if the control node has it.
    type: path
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
