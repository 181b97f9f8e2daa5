#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: compare_host
short_description: Find out in one task whether a host has changes
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares the binaries, certificates and components of a host with its observation, up to the first difference.
  - It evaluates the same tasks of the roles as the steps that compare, so that Ansible need not load these roles for a host without changes.
  - It only ever concludes that a host has no changes. In any doubt, and after any error, those steps compare the host.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options: {}
seealso:
  - module: quorate.kubernetes.run_plan
"""

EXAMPLES = r"""
- name: Compare binaries, certificates and components
  quorate.kubernetes.compare_host:
  register: comparison
"""

RETURN = r"""
differs:
  description: The first step that has found a difference, or that cannot be decided here, with the reason. Empty if the host has no changes.
  returned: success
  type: str
  sample: Compare the control plane
phase:
  description: V(verify) in the last check of a run, and V(apply) before its changes.
  returned: success
  type: str
  sample: apply
survey:
  description: The number of the survey in the plan. The result does not count after another one.
  returned: success
  type: int
  sample: 1
"""
