#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pki_archive
short_description: Internal. Back up the CAs and keys of the control node in an encrypted archive
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Saves the whole directory of the authorities. An etcd snapshot is useless without the keys that encrypt its Secrets. A cluster cannot be
    repaired without its authorities.
  - The archive also has the cluster records. The first run after it was unpacked merges them with those of the control node.
  - The archive is a compressed tar archive in the format of C(ansible-vault). Only its owner can read it.
  - The module reads the new archive back and compares it before it deletes older ones.
  - It fails if the directory is older or less complete than the newest archive, unless masters have confirmed it in this run.
  - The module runs on the control node. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  idempotent:
    support: full
    details:
      - An existing archive with the same content is kept. Use the time as its name.
options:
  confirmed_only:
    description:
      - Whether to save nothing unless the directory is complete, and masters have confirmed in this run that it is current.
    type: bool
    default: false
  keep:
    description:
      - How many archives to keep in the directory of O(path).
      - Only files that are named after a time in UTC are deleted, such as C(20261121T120000Z.pki.vault). V(0) keeps all.
      - An older archive stays if it has keys that no other one has, if it cannot be opened, or if the directory is incomplete.
    type: int
    default: 0
  passphrase:
    description:
      - Encrypts the archive. Nobody can open the archive without it. White space at its ends is ignored, as by C(ansible-vault).
      - If it is empty, the module saves nothing. M(quorate.kubernetes.backup_check) reports that.
    type: str
    required: true
  path:
    description:
      - File of the archive.
    type: path
    required: true
  pki_directory:
    description:
      - Directory to back up.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of the keys in O(pki_directory), to compare them with those of older archives.
    type: str
    default: ""
  snapshot:
    description:
      - A snapshot of the cluster. Archives from before this cluster was built are never deleted.
    type: path
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
