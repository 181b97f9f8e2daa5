#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pool_definitions
short_description: Internal. Publish what the machines of pools need to join
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Renders the components of a worker for each pool of C(cluster_topology), and finds the URLs and checksums of its binaries.
  - Applies them to the cluster with the agent, the token of each pool, and the settings of the approver.
  - New machines get this revision at once. M(quorate.kubernetes.pool_nodes) releases it to the others.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  certificate_days:
    description: Lifetime of the certificates that the controller managers sign. An agent renews them after half of it.
    type: int
    default: 7
  flannel_prefix:
    description: The start of the flannel annotations.
    type: str
    default: flannel.alpha.coreos.com/
  forget_after:
    description: Seconds after which the approver deletes a silent Node, if the cluster has no cloud provider. V(0) for never.
    type: int
    default: 3600
  former:
    description: If this list has names of pools, the module deletes their objects and publishes nothing.
    type: list
    elements: str
    default: []
  hosts_have_left:
    description: Whether the hosts that the run removes are gone. Until then no machine of a pool gets their names and addresses.
    type: bool
    default: false
  pki_directory:
    description: Directory of the CAs on the control node.
    type: path
    required: true
  pki_passphrase:
    description: Decrypts the keys there.
    type: str
    default: ""
  server:
    description: API server URL, as the host reaches it.
    type: str
    default: https://127.0.0.1:6443
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
