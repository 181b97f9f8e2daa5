#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: drill
short_description: Internal. Prove that a backup restores
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Verifies a snapshot and the newest archive of the CAs and keys on the control node. Each key that the snapshot needs has to decrypt a value.
  - Checks the snapshot and fits it to the current keys as M(quorate.kubernetes.restore_source) does, and fails where that would.
  - Then sends the result to the host, where M(quorate.kubernetes.etcd_drill) restores it into a throwaway etcd. This has to have the same values.
  - No key goes to the host, and no value comes from it.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details:
      - Checks the snapshot, the keys and the free space of the host. Nothing is sent or restored.
  idempotent:
    support: full
    details:
      - A drill leaves the host as it was. It reports a change only if it removes what an earlier drill has left.
options:
  api_server_flags:
    description:
      - The flags that the user gives the API servers. Keys that these flags name are not those of O(pki_directory).
    type: dict
    default: {}
  archive_directory:
    description:
      - Directory on the control node with the archives of the CAs and keys. Not used if the cluster has backup storage.
    type: path
    required: true
  archive_passphrase:
    description:
      - Passphrase of the archives.
    type: str
    default: ''
  controller_manager_flags:
    description:
      - The flags that the user gives the controller manager. If they change who assigns the subnets of Nodes, these are not checked.
    type: dict
    default: {}
  encrypted_resources:
    description:
      - The resources that the API servers encrypt.
    type: list
    elements: str
    default: [secrets]
  etcd:
    description:
      - Further options of M(quorate.kubernetes.etcd_drill), such as C(timeout).
    type: dict
    default: {}
  member_settings:
    description:
      - Options of the rclone backend with which members upload. The drill warns if they can read an archive.
    type: dict
    default: {}
  own_encryption:
    description:
      - Whether the API servers have an encryption configuration of the user. A key that no archive has is then only a warning.
      - The flag C(encryption-provider-config) in O(api_server_flags) says the same.
    type: bool
    default: false
  pki_directory:
    description:
      - PKI directory on the control node. The archive has to have the same CAs. A key that is only here does not count.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of the keys in an archive.
    type: str
    default: ''
  remote_settings:
    description:
      - Options of the rclone backend, if the cluster has backup storage.
    type: dict
    default: {}
  snapshot:
    description:
      - Path of a file on the control node. A relative one starts at the cluster directory.
      - V(latest) is the newest snapshot of the backup storage. Without backup storage it is the newest one in O(snapshot_directory).
    type: str
    default: latest
  snapshot_directory:
    description:
      - Directory on the control node with the snapshots. Not used if the cluster has backup storage.
    type: path
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
