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
  - Each call revokes what was issued until then, so it always reports a change.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  groups:
    description:
      - Groups of the new kubeconfig.
    type: list
    elements: str
    default: []
  last_day:
    description:
      - When the new kubeconfig ends.
    type: str
    default: ""
  pki_directory:
    description:
      - Directory of the CAs. A revocation lasts until they expire.
    type: path
    default: ""
  state:
    description:
      - What has happened. V(listed) only returns a line for each user with a valid kubeconfig.
    type: str
    choices: [issued, listed, revoked]
    required: true
  user:
    description:
      - Name of the user.
    type: str
    default: ""
"""

EXAMPLES = r"""
"""
