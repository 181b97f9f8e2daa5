# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: call
short_description: Internal. Compute a value with a function of the collection
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Passes its input and all further arguments to the function.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input, function
options:
  _input:
    description: The first argument of the function.
    type: raw
    required: true
  function:
    description: A file in C(plugins/plugin_utils) and a function in it, such as V(_define/_trust.py:name_files).
    type: str
    required: true
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._common import _by_path


def call(_input: Any, function: str, /, *arguments: Any, **options: Any) -> Any:
    return _by_path.find_function(function)(_input, *arguments, **options)


class FilterModule:
    """The filter call."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"call": call}
