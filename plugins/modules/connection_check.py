#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_check
short_description: Internal. Fail if new hosts and their peers do not reach each other
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Judges what M(quorate.kubernetes.connection_probe) has found. The message names protocols, ports, hosts and remedies. No host is contacted.
  - What could not be checked becomes a next step in the summary of the run.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  stage:
    description:
      - The stage of M(quorate.kubernetes.connection_probe).
    type: str
    required: true
    choices: [ports, network]
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
