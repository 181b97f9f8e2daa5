#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: run_check
short_description: Internal. Check that a run has completed its plan
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares each step of the plan of M(quorate.kubernetes.run_plan) with the last observation and comparison of its host. No host is contacted.
  - Fails with the missing steps of each host. If a host was not observed again, all its steps are missing.
  - In check mode no step is expected.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  needs:
    description:
      - With O(state=begun), the kind of host that the playbook works on. The module fails if the limit of the run has none.
      - V(hosts) are all hosts of the cluster but unused spares. V(inventory) has these too.
    type: str
    choices: [etcd, hosts, inventory, localhost, masters]
  required:
    description:
      - Whether to fail if the run has not decided its changes.
    type: bool
    default: true
  state:
    description:
      - V(done) checks the steps.
      - V(begun) only checks that the run has a plan. In a task with the tag C(always), it refuses tags that leave out the other tasks.
    type: str
    choices: [begun, done]
    default: done
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
