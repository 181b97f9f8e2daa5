#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: access_record
short_description: Internal. Record that a user has got a kubeconfig or has lost all, or list the users
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The masters and etcd members store the list. A revocation also adds a line to C(expelled_hosts.txt) beside the inventory.
  - A revocation covers what was issued until then, so it always reports a change.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  has_own_authorization:
    description:
      - For V(restored), whether the API servers have another authorization file than the one with the bans.
    type: bool
    default: false
  has_quorum:
    description:
      - For V(restored), whether etcd has its quorum.
    type: bool
    default: false
  keep:
    description:
      - For V(restored), whether earlier certificates stay valid although bans may have been lost.
    type: bool
    default: false
  path:
    description:
      - The new kubeconfig, or the snapshot that is restored.
    type: path
    default: ""
  pki_directory:
    description:
      - Directory of the CAs. A revocation lasts until they expire.
    type: path
    required: true
  state:
    description:
      - What has happened. V(listed) only returns a line for each user with a kubeconfig that works.
      - V(restored) lets the run revoke all client certificates, unless a surviving master has the current bans.
    type: str
    choices: [issued, listed, restored, revoked]
    required: true
  user:
    description:
      - Name of the user.
    type: str
    default: ""
"""

EXAMPLES = r"""
"""
