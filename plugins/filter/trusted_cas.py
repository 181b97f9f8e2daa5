# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: trusted_cas
short_description: Internal. Name the files of the CAs that a host trusts
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Splits PEM texts into single certificates, and names each after its subject and its fingerprint.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The variable C(node_trusted_cas).
    type: raw
    required: true
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._settings._values import _trusted_cas
from .as_declared import as_declared


def trusted_cas(_input: Any) -> dict[str, str]:
    return _trusted_cas.name_files(as_declared(_input, _trusted_cas.VARIABLE))


class FilterModule:
    """The filter trusted_cas."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"trusted_cas": trusted_cas}
