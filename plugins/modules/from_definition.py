#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: from_definition
short_description: Internal. Run a module with a part of what the roles define for the host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The first task that needs a part evaluates it, and renders its templates. Later tasks of the run read the result.
  - The part is evaluated again if a variable that it uses has changed, and after the run has surveyed the hosts again.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: full
options:
  arguments:
    description:
      - Further options of O(module).
    type: dict
    default: {}
  module:
    description:
      - The name of the module in this collection.
    type: str
    required: true
    choices: [artifacts, certificates, component_plan, components]
  only:
    description:
      - With O(module=components), the names of the components to apply. By default, it applies all of the part.
    type: list
    elements: str
  part:
    description:
      - The part of the definition that has the options of O(module).
    type: str
    required: true
    choices: [binaries, certificates, etcd, events, options, control_plane, node]
  without:
    description:
      - With O(module=components), the names of the components to leave out.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
