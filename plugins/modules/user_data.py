#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: user_data
short_description: Internal. Write the user data with which machines join pools
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Writes two files for each pool of C(cluster_topology) on the control node. C(POOL.cloud-init.txt) is for cloud-init, and C(POOL.script.txt) is the same
    as a shell script.
  - They have the token of the pool, so the diff shows only their names.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  directory:
    description: Directory of the files.
    type: path
    required: true
  pki_directory:
    description: Directory of the CAs on the control node.
    type: path
    required: true
  pki_passphrase:
    description: Decrypts the keys there.
    type: str
    default: ""
  unit_template:
    description: Template of the unit of the agent.
    type: str
    default: pool-agent.service.j2
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
