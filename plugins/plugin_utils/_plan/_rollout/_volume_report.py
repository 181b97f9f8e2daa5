# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: names the volumes on hosts that leave a cluster."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from ....module_utils._names import to_node_name
from ....module_utils._problem import to_one_line
from ..._common._plain import to_plain

MAX_SHOWN_PER_HOST = 50


def format_lines(volumes: Mapping[str, Any], hosts: Iterable[str]) -> list[str]:
    """Return a line for each volume of these hosts.

    C(volumes) has a list for each node. It comes from a host, so it may have any form.
    """
    report = []
    for host in sorted(hosts):
        host_volumes = volumes.get(to_node_name(host)) or []
        if not isinstance(host_volumes, list):
            host_volumes = [host_volumes]
        report += [f"  {host}: {_describe(volume)}" for volume in host_volumes[:MAX_SHOWN_PER_HOST]]
        if len(host_volumes) > MAX_SHOWN_PER_HOST:
            report.append(f"  {host}: and {len(host_volumes) - MAX_SHOWN_PER_HOST} more")
    return report


def _describe(volume: Any) -> str:
    name = _read_field(volume, "name") or "without a name"
    claim = _read_field(volume, "claim")
    path = _read_field(volume, "path")
    text = f"volume {name}"
    if claim:
        text += f" of the PVC {claim}"
    if path:
        text += f", in {path}"
    return text


def _read_field(volume: Any, key: str) -> str:
    if not isinstance(volume, Mapping):
        return ""
    return to_one_line(str(volume.get(key) or ""))


def format_text(volumes: Mapping[str, Any], hosts: Sequence[str]) -> str:
    return "\n".join(format_lines(to_plain(volumes), hosts))
