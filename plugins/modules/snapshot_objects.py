#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: snapshot_objects
short_description: Internal. Write objects of an etcd snapshot as manifests
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reads and decrypts the values of a namespace on the control node. The host, a master, decodes them with M(quorate.kubernetes.stored_objects_info).
  - Writes a manifest for each object into a private directory below C(.objects) in the cluster directory.
  - If this directory exists for the same snapshot and objects, it stays as it is, because the user may have edited it.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details:
      - The manifests are written into the temporary directory of the run.
  diff_mode:
    support: none
    details:
      - The manifests may contain Secrets.
  idempotent:
    support: full
    details:
      - The manifests are a preview, so the task reports no change.
options:
  api_server_flags:
    description: The flags of the user for the API servers. The throwaway one gets those that decide what it can read.
    type: dict
    default: {}
  archive_directory:
    description: Directory on the control node with the archives of the CAs and keys.
    type: path
    required: true
  archive_passphrase:
    description: Passphrase of the archives.
    type: str
    default: ''
  names:
    description: Objects as C(KIND/NAME). Empty for the whole namespace.
    type: list
    elements: str
    default: []
  namespace:
    description: The namespace. Empty if all objects are cluster-scoped.
    type: str
    default: ''
  pki_directory:
    description: PKI directory on the control node.
    type: path
    required: true
  pki_passphrase:
    description: Passphrase of its keys.
    type: str
    default: ''
  remote_settings:
    description: Options of the rclone backend, if the cluster has backup storage.
    type: dict
    default: {}
  sha256:
    description: The SHA-256 of a plain snapshot in the backup storage, which is read only with it.
    type: str
    default: ''
  skip_unreadable:
    description: Whether to go on without the objects that are damaged, or whose key is lost.
    type: bool
    default: false
  snapshot:
    description: V(latest), or the path of a snapshot. A relative one starts at the cluster directory.
    type: str
    default: latest
  snapshot_directory:
    description: Directory on the control node with the snapshots.
    type: path
    required: true
  timeout:
    description: Seconds for each throwaway server to start.
    type: int
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
