#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: compare_host
short_description: Internal. Find out in one task whether a host has changes
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares each part of the definition of a host with its observation. The run then takes only the steps for the parts that differ.
  - A part that cannot be compared counts as differing, so that its step reports the error.
  - M(quorate.kubernetes.from_definition) reads what this module has evaluated.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
