#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: plan_note
short_description: Internal. Note a change for the plan file and the summary of a run
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - For changes that no module describes by itself. No host is contacted.
  - It reports the change, except in the stages C(preview) and C(verify). Its diff has the details.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  action:
    description:
      - What a run would do.
    type: str
    required: true
  content:
    description:
      - All that decides the result of the change. The plan file gets only a keyed digest of it.
    type: list
    elements: raw
    required: true
  details:
    description:
      - Lines for people. They are not compared, and must contain no secret.
    type: list
    elements: str
    default: []
  kind:
    description:
      - The kind of thing that would change.
    type: str
    required: true
  name:
    description:
      - Which one of this kind.
    type: str
    required: true
  of_cluster:
    description:
      - Whether the change belongs to the cluster, and not to the host of the task.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
