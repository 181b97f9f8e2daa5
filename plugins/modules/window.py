#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: window
short_description: Internal. Keep a run within its maintenance window
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Takes the hosts that a run has not begun out of its plan, once the window has ended. No host is contacted.
  - In check mode the window never ends.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  before:
    description:
      - What the run is about to begin. For O(state=checked).
    type: str
    choices: [control_plane, nodes, pool_nodes]
  end:
    description:
      - The time after which no host is begun, as in C(cluster_window_end). It may differ from call to call.
    type: str
    default: ""
  file:
    description:
      - File on the control node that tells a script what is left. Empty for none.
    type: path
    default: ""
  hosts:
    description:
      - The batch that the run is about to begin. The plan has the hosts of the control plane.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(opened) fails if the window has ended already, and deletes O(file).
      - V(checked) notes that hosts are begun, or postpones them and all that follows.
      - V(written) writes O(file), unless a host was unreachable or has failed.
      - V(ended) reports the host as unreachable, so that the run ends with the exit code 4.
    type: str
    choices: [opened, checked, written, ended]
    required: true
  timezone:
    description:
      - The time zone of O(end). By default that of the control node.
    type: str
    default: ""
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
