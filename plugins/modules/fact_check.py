#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: fact_check
short_description: Internal. Find facts that shadow variables of the run
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Any module can return any fact, and by default Ansible makes each fact a variable. So a task of a hook can let a compromised host replace settings.
  - The module looks at the facts of all hosts. It reports those that replace a variable of the collection, or one that such a variable is computed from.
  - Run it once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  digests:
    description:
      - C(digests) of an earlier call. The module then also reports hosts that have replaced a fact of the collection since that call.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
