# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: call
short_description: Internal. Compute a value with a function of the collection that reads variables
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Passes the variables of the task, the further terms and all options to the function.
extends_documentation_fragment:
  - quorate.kubernetes._internal.lookup
options:
  _terms:
    description: A file in C(plugins/plugin_utils) and a function in it, as for P(quorate.kubernetes.call#filter). Then its arguments.
    type: list
    elements: raw
    required: true
"""

from typing import Any

from ansible.plugins.lookup import LookupBase

from ..plugin_utils._common import _by_path


class LookupModule(LookupBase):
    """Returns one value."""

    def run(self, terms: list[Any], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        function, *arguments = terms
        context = _by_path.Context(self._templar, variables or {})
        return [_by_path.find_function(function)(context, *arguments, **kwargs)]
