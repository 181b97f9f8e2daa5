# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: pool_approver_files
short_description: Internal. List the files of pool-approver
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The program is a part of the Python code of the collection. The role C(masters) installs it.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description:
      - The directory of the program on the host.
    type: list
    elements: str
    required: true
"""

from typing import Any, Optional

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._operations._pools import _program


def list_files(directory: str) -> list[dict[str, Any]]:
    """List the sources. Each of them restarts the approver, so that it never keeps running code that somebody has altered."""
    files = _program.collect_files("approver")
    return [{"path": f"{directory}/{path}", "content": text} for path, text in files.items()]


class LookupModule(LookupBase):
    """Lists the files of the approver."""

    def run(self, terms: list[str], variables: Optional[dict[str, Any]] = None, **kwargs: Any) -> list[Any]:
        self.set_options(var_options=variables, direct=kwargs)
        files = []
        for directory in terms:
            files += list_files(directory)
        return files
