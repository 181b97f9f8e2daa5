# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: light_start
short_description: Reduce the CPU time that Ansible uses to load a playbook
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - For each import of a role, ansible-core 2.19 and later copies every string in the files of the role, together with its file name and line.
    With this plugin, the copies share the strings. That is safe because strings cannot be changed.
  - The garbage collector no longer searches the objects that Ansible has created at its start.
  - It sets no variables. It is a vars plugin because Ansible loads these before it reads the playbook, and callbacks only afterwards.
requirements:
  - Enable it, as C(ansible.cfg) of this collection does with C(vars_plugins_enabled = host_group_vars, quorate.kubernetes.light_start).
seealso:
  - plugin: quorate.kubernetes.light_forks
    plugin_type: callback
"""

import gc
from typing import Any

from ansible import template
from ansible.plugins.vars import BaseVarsPlugin


def share_strings() -> None:
    """Let C(copy.deepcopy) treat the strings of Ansible and their tags, such as file and line, like strings of Python. It does not copy these."""
    if hasattr(template, "trust_as_template"):
        text = template.trust_as_template("text")
        # Lists and dictionaries have such tags too. Ansible replaces them, and never changes them.
        for immutable in (text, getattr(text, "_ansible_tags_mapping", text)):
            type(immutable).__deepcopy__ = lambda value, _copied: value


class VarsModule(BaseVarsPlugin):
    """Changes the main process once."""

    is_stateless = True

    def __init__(self) -> None:
        super().__init__()
        share_strings()
        # Ansible needs the objects that exist by now until it ends, so the garbage collector need not search them.
        gc.freeze()

    def get_vars(self, _loader: Any, _path: str, _entities: Any) -> dict[str, Any]:
        return {}
