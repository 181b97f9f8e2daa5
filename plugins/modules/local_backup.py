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
- name: Back up the authorities, so that new ones can be created
  quorate.kubernetes.local_backup:
    paths:
      - "{{ inventory_dir }}/pki"
      - "{{ inventory_dir }}/admin.kubeconfig"
"""

RETURN = r"""
plan:
  description: What was renamed, or would be in check mode, one sentence each.
  returned: always
  type: list
  elements: str
backed_up:
  description: New path of each file or directory, by its original path.
  returned: always
  type: dict
  sample: {/srv/inventory/pki: /srv/inventory/pki.backup-20261121T120000Z.bak}
moved_aside:
  description: Deprecated name of RV(backed_up).
  returned: when the task uses the deprecated module name C(local_aside)
  type: dict
"""
