#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: component_plan
short_description: Internal. Plan what M(quorate.kubernetes.components) will do on a host
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares components with the fact C(host_observation), which M(quorate.kubernetes.host_facts) returns. The host is not contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  action:
    description:
      - Overrides the action of the host, such as C(join) for a new etcd member. By default it follows from the components.
    type: str
  also:
    description:
      - Further findings about the host, each true or false. They are returned as C(also), for M(quorate.kubernetes.run_plan).
    type: dict
    default: {}
  components:
    description:
      - The components, as O(quorate.kubernetes.components#module:components) describes them.
    type: list
    elements: dict
    required: true
  files:
    description:
      - Files that belong to no component, such as those of a timer. C(differing_files) has the result.
      - Each has a C(path), and its C(content) or C(template). Without both, the file has to be absent.
    type: list
    elements: dict
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
