#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: local_backup
short_description: Internal. Back up files and directories on the control node by renaming them
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Renames each path. The new name ends with the time and C(.bak), so that Ansible does not read it as inventory. Nothing is deleted.
  - The module runs on the control node. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  paths:
    description:
      - Paths to rename. Paths that do not exist are ignored. Paths inside another one in the list move with it.
    type: list
    elements: path
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
