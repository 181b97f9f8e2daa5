#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: plan_file
short_description: Internal. Write the plan of a run, or compare it with an approved one
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Collects the changes that the stage C(preview) has found. No host is contacted.
  - The files are those that the variables C(cluster_plan_json), C(cluster_plan_markdown) and C(cluster_plan_approved) name.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details:
      - The plan files are the report of a check. So they are written in check mode, and do not count as a change.
options:
  pki_directory:
    description:
      - Directory of the keys of the cluster. The key for the digests in a plan is derived from one of them.
    type: path
    required: true
  pki_passphrase:
    description:
      - Passphrase of these keys.
    type: str
    default: ""
  playbook:
    description:
      - Name of the playbook. The plan of another one is refused.
    type: str
    required: true
  state:
    description:
      - V(begun) checks the variables and the approved file, and deletes the files of an earlier check.
      - V(approved) fails if the plan differs from the approved one.
      - V(written) writes the files. With C(cluster_plan_fail_on_drift) it then fails, unless there is no drift.
    type: str
    choices: [begun, approved, written]
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
