#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: build_permit
short_description: Internal. Note that the hosts of a cluster are empty on purpose
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The playbook C(site) then builds a new cluster, although the cluster directory has the records or backups of a former one.
  - The module runs on the control node. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
