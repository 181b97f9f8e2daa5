# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what API servers encrypt, and what they can decrypt."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._common._plain import to_plain

EVERYTHING = "*.*"


def list_resources(encrypted: Sequence[str], *, providers: Sequence[Mapping[str, Any]]) -> list[dict[str, Any]]:
    """Return the list C(resources) of an EncryptionConfiguration.

    The first provider writes, and all of them read. The first entry that includes a resource counts.

    Without the entry for everything, an API server could not read encrypted values of resources that it does not
    encrypt itself. While a change of the list is rolled out, another API server writes them. After a resource was
    removed from the list, they stay in etcd until rotate_keys has decrypted them.
    """
    entries = [{"resources": to_plain(encrypted), "providers": to_plain(providers)}] if encrypted else []
    if EVERYTHING not in encrypted:
        entries.append({"resources": [EVERYTHING], "providers": to_plain(providers)[::-1]})
    return entries
