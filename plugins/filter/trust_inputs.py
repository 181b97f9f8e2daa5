# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: trust_inputs
short_description: Internal. Define the file that restarts a component when the trusted CAs change
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Programs in Go read the trust store only once. So their inputs have a list of the CAs, which they do not read.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input, directory
options:
  _input:
    description:
      - The variable C(node_trusted_cas).
    type: raw
    required: true
  directory:
    description:
      - The directory of the component's configuration.
    type: str
    required: true
"""

from collections.abc import Callable
from typing import Any

from .trusted_cas import trusted_cas


def trust_inputs(_input: Any, directory: str) -> list[dict[str, str]]:
    content = "".join(f"{name}\n" for name in trusted_cas(_input))
    return [{"path": f"{directory}/trusted-cas.txt", "content": content}] if content else []


class FilterModule:
    """The filter trust_inputs."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"trust_inputs": trust_inputs}
