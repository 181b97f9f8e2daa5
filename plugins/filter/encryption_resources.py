# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: encryption_resources
short_description: Internal. List the resources of an EncryptionConfiguration
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - API servers encrypt the given resources, and can read encrypted values of all others.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The resources to encrypt.
    type: list
    elements: str
    required: true
  providers:
    description:
      - The providers, from the one that encrypts to C(identity).
    type: list
    elements: dict
    required: true
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..plugin_utils._common._plain import to_plain

EVERYTHING = "*.*"


def encryption_resources(_input: Sequence[str], *, providers: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the list C(resources) of an EncryptionConfiguration.

    The first provider writes, and all of them read. The first entry that includes a resource counts.

    Without the entry for everything, an API server could not read encrypted values of resources that it does not
    encrypt itself. While a change of the list is rolled out, another API server writes them. After a resource was
    removed from the list, they stay in etcd until rotate_keys has decrypted them.
    """
    entries = [{"resources": to_plain(_input), "providers": to_plain(providers)}] if _input else []
    if EVERYTHING not in _input:
        entries.append({"resources": [EVERYTHING], "providers": to_plain(providers)[::-1]})
    return entries


class FilterModule:
    """The filter encryption_resources."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"encryption_resources": encryption_resources}
