#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: restore_source
short_description: Internal. Check that an etcd snapshot can be restored, and fit it to the current keys
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Verifies a snapshot on the control node, and finds the keys that decrypt its values, in O(pki_directory), in archives and in the backup storage.
  - Fails if a key is missing, if an object is damaged, or if the CAs, keys or tokens of the control node are older than those of the snapshot.
  - Fails if the snapshot has another service network than the inventory, or if no subnet of its Nodes is in the pod network.
  - The snapshot itself is never changed. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details:
      - The latest snapshot is fetched also in check mode, because it has to be verified.
options:
  api_server_flags:
    description:
      - The flags that the user gives the API servers. Keys that these flags name are not those of O(pki_directory).
    type: dict
    default: {}
  archive_directory:
    description:
      - Directory of the archives of O(pki_directory). Those beside the snapshot are searched too.
    type: path
    required: true
  archive_passphrase:
    description:
      - Opens these archives, and those of the backup storage.
    type: str
    default: ""
  confirmed:
    description:
      - Whether a task with O(state=prepared) follows. Then V(checked) writes the copy already, and that task reuses it unless the keys have changed.
    type: bool
    default: false
  controller_manager_flags:
    description:
      - The flags that the user gives the controller manager. If they change who assigns the subnets of Nodes, these are not checked.
    type: dict
    default: {}
  copy_addresses:
    description:
      - With O(copy_of), the addresses that this cluster gives to Services. The original must not use them.
    type: list
    elements: str
    default: []
  copy_keeps:
    description:
      - With O(copy_of), the objects that the copy gets although they are not known to be harmless, as in C(restore_copy_keeps).
    type: list
    elements: str
    default: []
  copy_of:
    description:
      - Directory with the backups of another cluster, which may be relative to the cluster directory. V(latest) is then its newest snapshot.
      - The file to restore lacks the credentials, Nodes, volumes and addresses of that cluster, and has a policy that holds the workloads.
    type: str
    default: ""
  copy_passphrase:
    description:
      - Opens the archives in O(copy_of).
    type: str
    default: ""
  copy_pki_passphrase:
    description:
      - Decrypts the keys in these archives. If it is empty, O(copy_passphrase) is tried.
    type: str
    default: ""
  copy_starts:
    description:
      - The policy lets the pods start whose C(NAMESPACE/NAME) begins with one of these texts.
    type: list
    elements: str
    default: []
  encrypted_resources:
    description:
      - The resources that the API servers encrypt.
    type: list
    elements: str
    default: [secrets]
  lost_keys:
    description:
      - Names of keys whose values are left out if nothing decrypts them.
    type: list
    elements: str
    default: []
  older_keys:
    description:
      - Whether the CAs, keys or tokens of the control node may be older than those of the snapshot.
    type: bool
    default: false
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
  pki_passphrase:
    description:
      - Decrypts its keys if they are encrypted.
    type: str
    default: ""
  previews:
    description:
      - Whether the run shows the snapshot and asks for confirmation. Its checksum is then kept in the cluster directory.
      - For a day, O(confirmed) refuses another content under the same name.
    type: bool
    default: false
  remote_settings:
    description:
      - The options of an rclone backend, as in C(cluster_remote_settings).
    type: dict
    default: {}
  sha256:
    description:
      - The checksum that the snapshot must have. Empty for that of a recent preview, if there is one.
    type: str
    default: ""
  skip_damaged:
    description:
      - Whether damaged objects are left out.
    type: bool
    default: false
  snapshot:
    description:
      - Path of the snapshot, which may be relative to the cluster directory.
      - V(latest) is the newest one of the backup storage, or without backup storage the newest one in O(snapshot_directory).
    type: str
    required: true
  snapshot_directory:
    description:
      - Directory of the snapshots on the control node.
    type: path
    required: true
  state:
    description:
      - V(checked) only checks.
      - V(prepared) also writes a temporary copy, if the snapshot does not fit. Its values are encrypted with the current key, and it lacks the CAs and
        tokens that were dropped.
    type: str
    choices: [checked, prepared]
    default: checked
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
