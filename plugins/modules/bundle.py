#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: bundle
short_description: Internal. Write one archive with all that an inventory needs in an air gap
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Collects binaries and images for the hosts and pools of C(cluster_topology), the collection, and its Python packages.
  - Adds the binaries and image archives to the checksum file.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._bundle
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: partial
    details: Nothing is downloaded, so newer Python packages and changes in C(staging) are not noticed.
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  path:
    description: The archive.
    type: path
    required: true
  state:
    description:
      - V(prepared) only checks the options and the tools, and creates C(staging).
      - V(archive) writes the archive, with all files of C(staging).
    type: str
    choices: [prepared, archive]
    default: archive
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
