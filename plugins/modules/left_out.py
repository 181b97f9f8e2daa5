#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: left_out
short_description: Internal. Report a worker that a run has left out
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Reports the host as unreachable, so that the run ends with the exit code 4. A run that has stopped ends with 2. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  reason:
    description:
      - What has failed on the host.
    type: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
