# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: light_start
short_description: Deprecated. Do nothing
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: It replaced private parts of Ansible, which change with each version.
  alternative: None. Remove it from C(vars_plugins_enabled) in C(ansible.cfg).
description:
  - This plugin has no effect, and sets no variables. It exists so that a configuration that names it still loads.
"""

from typing import Any

from ansible.plugins.vars import BaseVarsPlugin


class VarsModule(BaseVarsPlugin):
    """Does nothing. Ansible prints the deprecation that meta/runtime.yml declares."""

    is_stateless = True

    def get_vars(self, _loader: Any, _path: str, _entities: Any) -> dict[str, Any]:
        return {}
