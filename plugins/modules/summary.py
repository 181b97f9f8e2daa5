#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: summary
short_description: Internal. Print what a run has changed, and what to do next
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Prints what the modules of the collection have changed in this run, or would change in check mode. No host is contacted.
  - Hosts with the same change share a line. A restart has its reason and its downtime.
  - It fails after the summary if the run has made a change that C(cluster_plan_approved) does not have.
  - Run it as the last task, after the lock is released, in a play for C(localhost:all). Otherwise it cannot tell which hosts were lost.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  done:
    description:
      - Lines about the result of the playbook. They follow the changes, and replace the line that says that there are none.
      - Empty lines are left out.
    type: list
    elements: str
    default: []
  next:
    description:
      - Lines that say what to do next. Check mode prints the step to the real run instead.
      - Empty lines are left out.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(noted) prints nothing. It keeps the lines of O(done) and O(next) for the summary, which prints them in check mode too.
    type: str
    choices: [noted, printed]
    default: printed
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
