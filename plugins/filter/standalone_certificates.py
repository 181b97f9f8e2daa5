# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: standalone_certificates
short_description: Internal. Add the certificates of standalone components
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Each standalone component with an identity has a client certificate on each of its nodes.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The other certificates, by the kind of host.
    type: dict
    required: true
  node:
    description:
      - Name of the node.
    type: str
    required: true
"""

from collections.abc import Callable, Mapping
from typing import Any

from ..plugin_utils._define import _standalone


def standalone_certificates(_input: Mapping[str, Any], *, node: str) -> dict[str, list[Any]]:
    return _standalone.with_certificates(_input, node=node)


class FilterModule:
    """The filter standalone_certificates."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"standalone_certificates": standalone_certificates}
