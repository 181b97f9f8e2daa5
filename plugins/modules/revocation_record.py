#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: revocation_record
short_description: Internal. Record that all kubeconfigs of a user are revoked
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Adds a line to C(expelled_hosts.txt) beside the inventory, and stores it on the masters and etcd members.
  - Each call revokes what was issued until then, so it always reports a change.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  pki_directory:
    description:
      - Directory of the CAs. The revocation lasts until they expire.
    type: path
    required: true
  user:
    description:
      - Name of the user.
    type: str
    required: true
"""

EXAMPLES = r"""
"""
