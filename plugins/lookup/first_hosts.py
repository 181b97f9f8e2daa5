# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: first_hosts
short_description: Internal. Name the hosts of a first play, and refuse a run that cannot reach its first task
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - With C(--limit) and an inventory without hosts, Ansible runs no task and ends with 0. It still evaluates the hosts of a play, so this lookup fails there.
  - Without a limit, the play runs on C(localhost), and its tasks report what is wrong with the inventory.
  - Ansible only warns of C(requires_ansible), and then fails to load the actions. So this lookup also refuses an ansible-core that is too old.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - Patterns of hosts. One of them has to be C(localhost).
    type: list
    elements: str
    required: true
"""

from typing import Any, Optional

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible.release import __version__ as ansible_version

OLDEST_ANSIBLE = "2.19"
TOO_OLD = (
    "Nothing was done, because the collection needs ansible-core {oldest} or later, and this is {version}. "
    "Run: pip install 'ansible-core>={oldest}'. In AWX, use an execution environment with such a version."
)
NO_HOSTS = (
    "Nothing was done, because the inventory has no hosts: {sources}. Check the path after -i, and the warnings above."
)


def _parse_minor_version(version: str) -> list[int]:
    return [int(number) for number in version.split(".")[:2]]


class LookupModule(LookupBase):
    """Returns its terms, unless no task would run."""

    def run(self, terms: list[Any], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        if _parse_minor_version(ansible_version) < _parse_minor_version(OLDEST_ANSIBLE):
            raise AnsibleLookupError(TOO_OLD.format(oldest=OLDEST_ANSIBLE, version=ansible_version))
        self.set_options(direct=kwargs)
        variables = variables or {}
        if variables.get("ansible_limit") and not variables["groups"]["all"]:
            sources = ", ".join(variables.get("ansible_inventory_sources") or ["none is named"])
            raise AnsibleLookupError(NO_HOSTS.format(sources=sources))
        return terms
