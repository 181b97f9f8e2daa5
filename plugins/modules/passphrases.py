#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: passphrases
short_description: Internal. Encrypt the keys of a cluster and their archives with new passphrases
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Changes O(pki_directory), the archives on the control node, and those in the backup storage of the fact C(cluster_topology). No host is contacted.
  - It changes nothing unless it can open all of them. Each file is replaced as a whole, so the next run continues after an interrupted one.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  allow_workspace:
    description:
      - Whether to change O(pki_directory) in the workspace of a CI job or of AWX, although the cluster has no backup storage.
    type: bool
    default: false
  archive_directory:
    description:
      - Directory of the archives on the control node.
    type: path
    required: true
  former_passphrases:
    description:
      - The passphrases to replace. O(pki_directory) keeps a hash of each, and is never archived with one of them again.
    type: list
    elements: str
    default: []
  passphrase:
    description:
      - New passphrase of the archives.
    type: str
    required: true
  pki_directory:
    description:
      - Directory of the CAs and keys.
    type: path
    required: true
  pki_passphrase:
    description:
      - New passphrase of the keys, in O(pki_directory) and within the archives.
    type: str
    default: ""
  settings:
    description:
      - The options of an rclone backend, as in C(cluster_remote_settings).
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
