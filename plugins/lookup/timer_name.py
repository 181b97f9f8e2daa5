# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: timer_name
short_description: Internal. Name a timer of the control node so that it replaces none of another cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the given name, unless the installed service of this name runs with another inventory.
  - In that case, the name gets a suffix that is derived from the cluster directory. A timer with this suffix keeps it.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - Names of timers, without their extension.
    type: list
    elements: str
    required: true
  directory:
    description:
      - The cluster directory.
    type: str
    required: true
  service:
    description:
      - Content that the service unit will get.
    type: str
    required: true
  sources:
    description:
      - The inventory sources of the run.
    type: list
    elements: str
    required: true
"""

from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..module_utils._host import _host
from ..plugin_utils._report import _timers


class LookupModule(LookupBase):
    """Asks systemd whose timer has a name."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[str]:
        self.set_options(var_options=variables, direct=kwargs)
        options = {name: self.get_option(name) for name in ("directory", "service", "sources")}
        try:
            return [_timers.choose_name(str(name), **options) for name in terms]
        except _host.HostError as error:
            raise AnsibleLookupError(
                f"No timer was changed, because systemd did not say which cluster has {', '.join(terms)}: {error}"
            ) from None
