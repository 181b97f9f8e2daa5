# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the volumes on hosts that leave a cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

SHOWN_PER_HOST = 50


def lines(volumes: Mapping[str, Any], hosts: Iterable[str]) -> list[str]:
    """A line for each volume of these hosts. C(volumes) has a list for each node. It comes from a host, so it may have any form."""
    found = []
    for host in sorted(hosts):
        own = volumes.get(node_name(host)) or []
        own = own if isinstance(own, list) else [own]
        found += [f"  {host}: {_describe(one)}" for one in own[:SHOWN_PER_HOST]]
        if len(own) > SHOWN_PER_HOST:
            found.append(f"  {host}: and {len(own) - SHOWN_PER_HOST} more")
    return found


def _describe(volume: Any) -> str:
    given = volume if isinstance(volume, Mapping) else {}
    name, claim, path = (one_line(str(given.get(key) or "")) for key in ("name", "claim", "path"))
    return (
        f"volume {name or 'without a name'}"
        + (f" of the claim {claim}" if claim else "")
        + (f", in {path}" if path else "")
    )
