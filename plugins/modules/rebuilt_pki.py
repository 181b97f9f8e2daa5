#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: rebuilt_pki
short_description: Internal. Rebuild a lost PKI directory from the masters
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Writes the certificates of the CAs, the service account signing key, the encryption keys and the defaults of the cluster, all or none.
  - It fails if the masters disagree, or if the control node has a copy of the directory. What is left of the directory is renamed.
  - It needs the result of M(quorate.kubernetes.master_keys_info) for each master, registered as C(__rotate_master_keys).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details: It makes all checks, and then fails with a preview, because later tasks need the directory.
  diff_mode:
    support: full
  idempotent:
    support: partial
    details: It changes nothing until the CAs are replaced, and fails from then on.
options:
  allow_workspace:
    description:
      - Whether the directory may be in the workspace of a CI job.
    type: bool
    default: false
  archive_directory:
    description:
      - Where archives of the directory may be.
    type: path
    required: true
  archive_passphrase:
    description:
      - Opens these archives.
    type: str
    default: ""
  key_type:
    description:
      - Type of the new key for the tokens of pools.
    type: str
    required: true
  lost:
    description:
      - What is lost. Only V(passphrase) goes on beside copies that cannot be opened.
    type: str
    choices: [passphrase, pki]
    required: true
  passphrase:
    description:
      - Encrypts the keys.
    type: str
    default: ""
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
