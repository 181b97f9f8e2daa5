# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: previews an apply to an object that others may be changing."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Optional

from . import _client

ATTEMPTS = 5


def preview_apply(
    client: _client.Client,
    path: _client.ApiPath,
    wanted: Mapping[str, Any],
    *,
    live: Optional[dict[str, Any]],
    manager: str,
) -> tuple[Optional[dict[str, Any]], dict[str, Any]]:
    """Return an object before and after a dry run, both at the same resource version.

    A controller can write between the reading of the live object and the dry run, and its change would look like ours.
    The object is then read again. If it keeps changing, the last pair is returned, which at worst causes an apply.
    """
    result = client.apply(path, wanted, manager=manager, dry_run=True)
    for _attempt in range(ATTEMPTS):
        if live is None or live["metadata"].get("resourceVersion") == result["metadata"].get("resourceVersion"):
            break
        live = client.get(path)
        result = client.apply(path, wanted, manager=manager, dry_run=True)
    return live, result
