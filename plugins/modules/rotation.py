#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: rotation
short_description: Internal. Carry out one stage of the rotation of CAs and keys on the control node
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Changes files in O(pki_directory). The hosts get the result from the next tasks, such as M(quorate.kubernetes.certificates).
  - A rotation has the stages V(add), V(use) and V(drop). All hosts must have applied one before the next begins. V(end) then records that the
    rotation is complete.
  - The files in O(pki_directory) show the next stage of each authority and key. The module changes only those whose next stage is O(stage).
    So you can resume an interrupted rotation by running all stages again.
  - The module fails if a host of the cluster was not observed in this run, because that host would be cut off.
  - V(use), V(drop) and V(end) fail unless the fact C(host_observation) of each host shows the stage before. The host must have its CA bundles and keys,
    and its components must have been started with them. V(drop) and V(end) also need certificates of the new CA on each host.
  - In check mode, such hosts cause a warning instead of an error, because earlier tasks have not updated them.
  - V(drop) reads the keys that encrypt values in etcd from C(rotate_encryption), the registered result of M(quorate.kubernetes.etcd_encryption_info).
    It fails without this result.
  - An old authority also signs the certificate of its successor. So clients that trust only the old one work until the last stage.
  - If an authority has expired, V(add) also uses the new one, because nothing works with the old one any more.
  - V(add) first repairs an earlier rotation that dropped a CA while etcd or an API server still ran with it. That CA signs the current one again, and
    V(drop) is the next stage of this authority.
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
  accept_downtime:
    description:
      - With O(stage=add), go on although an earlier rotation can only be repaired by stopping etcd and all API servers. See C(downtime).
      - Without it, the module fails in this case.
    type: bool
    default: false
  days:
    description:
      - Validity of a new authority in days.
    type: int
    default: 3650
  everything:
    description:
      - With O(stage=add), fail if O(names) lacks a CA or key, or if the rotation of only some of them has begun.
      - With O(stage=drop), fail instead of keeping only the old key for tokens.
    type: bool
    default: false
  ignore_outdated_clients:
    description:
      - With O(stage=use), use the new Kubernetes CA even if the old one has not signed it. API servers then reject clients that know only the old one.
      - Without it, the module fails in this case.
    type: bool
    default: false
  key_type:
    description:
      - Type of new keys.
    type: str
    choices: [ecdsa-p256, ecdsa-p384, rsa-2048, rsa-3072, rsa-4096]
    default: ecdsa-p256
  names:
    description:
      - What is rotated. V(kubernetes), V(etcd) and V(front_proxy) are authorities. V(service_account) is the key that signs service account
        tokens. V(encryption) is the key that encrypts Secrets in etcd.
      - V(pools) is the authority of pools, and V(pool_tokens) the key from which their tokens are derived. The tokens change in the stage V(drop).
    type: list
    elements: str
    choices: [kubernetes, etcd, front_proxy, pools, service_account, encryption, pool_tokens]
    required: true
  passphrase:
    description:
      - Passphrase of the keys in O(pki_directory).
    type: str
    default: ""
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
  self_signed:
    description:
      - With O(stage=add), let a self-signed CA replace an intermediate one.
      - Without it, the module writes C(next.key) and C(next.csr) for such a CA, and begins no rotation until C(next.crt) is there. See C(waiting).
    type: bool
    default: false
  stage:
    description:
      - V(add) creates the new one, which is then accepted beside the old one. Put your own authority there first as C(next.crt) and C(next.key).
        If the authority has an executable C(sign) instead of a key, omit C(next.key). That program must then sign for both the old CA and C(next.crt).
      - V(use) signs or encrypts with the new one.
      - V(drop) no longer accepts the old one. Its certificate and key stay in O(pki_directory) under other names.
      - V(end) records that all hosts have applied V(drop). Until then no other rotation begins.
    type: str
    choices: [add, use, drop, end]
    required: true
  token_seconds:
    description:
      - Minimum seconds between the switch to a new signing key for service accounts and V(drop) of the old key, so that old tokens can expire.
        Until then, V(drop) keeps the old key and returns the reason in C(postponed). It does not block.
      - If C(rotate_tokens) reports a longer token lifetime, that time applies. C(rotate_tokens) is the registered result of
        M(quorate.kubernetes.service_account_tokens_info). V(drop) fails without it.
      - V(drop) also keeps the old key while a Secret has a token that this key signed.
      - With V(0), V(drop) drops the old key at once, regardless of tokens and Secrets.
    type: float
    default: 3700
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
