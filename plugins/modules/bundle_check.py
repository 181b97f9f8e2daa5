#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle_check
short_description: Internal. Check a bundle against its manifest and the inventory
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Fails if a file is damaged, missing, unlisted or unsafe to unpack, if the inventory needs another one, or if the checksum file disagrees.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._bundle
  - quorate.kubernetes._internal
attributes:
  check_mode: {support: full}
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  packages:
    description:
      - Whether the bundle must have the packages of a distribution.
    type: bool
    default: true
  path:
    description: The archive, or the unpacked bundle.
    type: path
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
