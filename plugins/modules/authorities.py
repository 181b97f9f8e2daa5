#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: authorities
short_description: Internal. Create the certificate authorities of a cluster on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates the authorities C(kubernetes), C(etcd) and C(front_proxy), the key that signs service account tokens, and the key that
    encrypts Secrets in etcd. Existing ones are used as they are.
  - The module runs on the control node. No host is contacted.
  - Each authority is a directory. C(ca.crt) holds the signing certificate, followed by its intermediates if there are any. C(ca.key) is
    its key. C(trusted.crt) is the bundle that hosts trust. C(former.crt) may hold authorities that the hosts used before.
  - To use your own authority, put its C(ca.crt) and C(ca.key) there.
  - An executable file C(sign) in that directory can sign instead of C(ca.key). Without either of them, no certificate can be issued or renewed.
  - Without your own C(trusted.crt), hosts trust only the first certificate of C(ca.crt) and nothing above it. Do not add the root CA of a
    company to C(trusted.crt). Every certificate below that root could then log in as any user.
  - Still include the full chain up to the root in C(ca.crt). Programs that use OpenSSL need it.
  - The module fails if a host has certificates of another authority, or if something is missing that existing hosts depend on.
  - It fails if the directory belongs to another cluster, or is older than the keys on the masters. C(.cluster.json) in it records the cluster.
  - It fails if the masters refuse a host of the inventory as expelled. Other hosts that only they refuse are added to C(expelled_hosts.txt).
  - It also fails if the addresses of more than one member of a running etcd cluster have changed. etcd would lose its quorum with the new certificates.
  - If etcd or an API server runs with a CA that a rotation has dropped, that CA signs the current one again. The result is added to C(ca.crt), so that
    they can be restarted one at a time. The step C(rotation) removes it again.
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
  pki_directory:
    description:
      - Directory of the CAs. It gets the mode 0700, its files 0600.
    type: path
    required: true
  passphrase:
    description:
      - Encrypts the keys. Existing keys without encryption are encrypted, too.
      - Read C(encryption/keys.json) with C(ansible-vault view), and the other keys with C(openssl pkey).
    type: str
    default: ""
  days:
    description:
      - Validity of a new authority in days.
    type: int
    default: 3650
  key_type:
    description:
      - Algorithm and size of the keys.
    type: str
    choices: [ecdsa-p256, ecdsa-p384, rsa-2048, rsa-3072, rsa-4096]
    default: ecdsa-p256
  hosts:
    description:
      - Names of all hosts of the cluster. The module checks that they have no certificates of other authorities.
      - It creates nothing unless M(quorate.kubernetes.host_facts) has run on all of them.
    type: list
    elements: str
    default: []
  kubeconfig:
    description:
      - Path of the kubeconfig of the administrator. It tells which cluster the directory belongs to, as long as that is not recorded there.
    type: path
  restores:
    description:
      - Whether the run restores a snapshot. It may then use the directory on other hosts, and go back to older keys.
    type: bool
    default: false
requirements:
  - cryptography >= 42 on the control node
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
