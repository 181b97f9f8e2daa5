# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: marks the plugins that are steps of its playbooks."""

from __future__ import annotations


class ModuleDocFragment:
    """C(make docs) lists the modules with this fragment as internal."""

    DOCUMENTATION = r"""
options: {}
notes:
  - B(This module is internal.) It is a step of the playbooks of this collection, and relies on the steps before and after it.
    Run or import those playbooks instead of calling it from a playbook of your own.
"""

    FILTER = r"""
options: {}
notes:
  - B(This filter is internal.) It computes a value for a role of this collection, and is not meant for playbooks of your own.
"""

    LOOKUP = r"""
options: {}
notes:
  - B(This lookup is internal.) It computes a value for a role of this collection, and is not meant for playbooks of your own.
"""
