#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeconfig
short_description: Write a kubeconfig file on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Writes a file for C(kubectl) that contains its key and certificate. Only its owner can read it.
  - The file is replaced if it cannot be read, if its certificate expires soon, or if it is valid for longer than wanted. It is also replaced if
    servers, user, groups, issuer or trusted CAs differ.
  - The module runs on the control node. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
options:
  path:
    description:
      - Path of the file. Its directory must exist.
    type: path
    required: true
  server:
    description:
      - URL of the API.
    type: str
    required: true
  keep_server:
    description:
      - Whether an existing file keeps its server if that is one of O(other_servers), and O(server) is none of them.
    type: bool
    default: false
  key_copies:
    description:
      - Internal. Files to which later tasks copy the key. Git ignores them like the kubeconfig.
    type: list
    elements: path
    default: []
  other_servers:
    description:
      - URLs of further API servers, by name. Each gets its own context C(USER@CLUSTER-NAME). Use one if O(server) does not respond.
    type: dict
    default: {}
  cluster_name:
    description:
      - Cluster name in the file.
    type: str
    default: kubernetes
  qualify_user:
    description:
      - Whether the entry of the user is named C(USER@CLUSTER), so that the files of several clusters work together in C(KUBECONFIG).
    type: bool
    default: false
  common_name:
    description:
      - Name of the user.
    type: str
    required: true
  organizations:
    description:
      - Groups of the user.
    type: list
    elements: str
    default: []
  namespace:
    description:
      - Namespace that C(kubectl) uses by default. An existing file is not replaced because it has another one.
    type: str
    default: ""
  days:
    description:
      - Validity of the certificate in days. It never exceeds that of the CA.
    type: int
    default: 365
  renew_before_days:
    description:
      - Renew the certificate this many days before it expires, but never before half of its validity has passed.
    type: int
    default: 1825
  renew_only:
    description:
      - Whether to apply no other change. If the certificate expires soon, it is renewed with the same user and groups. A missing file is not written.
    type: bool
    default: false
  pki_directory:
    description:
      - Directory of the CAs.
    type: path
    required: true
  passphrase:
    description:
      - Passphrase of the CA keys.
    type: str
    default: ""
requirements:
  - cryptography >= 42 on the control node
"""

EXAMPLES = r"""
- name: Write a kubeconfig for another administrator
  quorate.kubernetes.kubeconfig:
    path: "{{ inventory_dir }}/anna.kubeconfig"
    server: https://192.0.2.11:6443
    other_servers:
      m2: https://192.0.2.12:6443
      m3: https://192.0.2.13:6443
    common_name: anna
    organizations: [quorate:admins]
    pki_directory: "{{ inventory_dir }}/pki"
"""

RETURN = r"""
plan:
  description: What was done, or would be in check mode, one sentence each.
  returned: success
  type: list
  elements: str
  sample: ["write /home/me/inventory/admin.kubeconfig: it is missing"]
path:
  description: Absolute path of the file.
  returned: success
  type: str
not_after:
  description: When its certificate expires. Empty if the file does not exist, and in check mode if it would be written.
  returned: success
  type: str
  sample: "2027-04-30"
"""
