# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: draws the hosts of a cluster by zone, as SVG. The page that contains it defines the colours."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._html import Html, join, tag
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import HEALTHY

GAP, PADDING, HEADING = 8, 12, 26
TILE_WIDTH, TILE_HEIGHT = 140, 60  # the width is a minimum: tiles fill their zone
DOT, DOT_GAP = 10, 3
LONGEST_NAME = 15
MOST_TILES = 30
"""If a zone has more workers, only those with a problem are drawn with their names, and at most this number of them. The others are dots."""

Host = Mapping[str, Any]


def picture(report: Mapping[str, Any], *, width: int) -> Html:
    """The picture of a cluster. Zones are side by side if there is room, otherwise one below the other."""
    zones: dict[str, list[Host]] = {}
    for host in sorted(
        report["hosts"], key=lambda host: (host["zone"], "etcd" not in host["roles"], "master" not in host["roles"])
    ):
        zones.setdefault(host["zone"], []).append(host)
    columns = max(1, min(len(zones), width // (2 * TILE_WIDTH + GAP + 2 * PADDING)))
    zone_width = (width - (columns - 1) * GAP) // columns
    boxes = [(name, *_zone(hosts, width=zone_width - 2 * PADDING)) for name, hosts in zones.items()]
    drawn, top = [], 0
    for start in range(0, len(boxes), columns):
        row = boxes[start : start + columns]
        height = HEADING + max(end for _name, _content, end in row) + PADDING - GAP
        for column, (name, content, _end) in enumerate(row):
            box = tag("rect", class_="zone", width=zone_width, height=height, rx=8)
            heading = tag("text", f"zone {name}" if name else "no zone", class_="muted", x=PADDING, y=18)
            drawn.append(_at(column * (zone_width + GAP), top, box, heading, _at(PADDING, HEADING, content)))
        top += height + GAP
    label = f"Hosts of the cluster {report['cluster']}"
    return tag(
        "svg", *drawn, xmlns="http://www.w3.org/2000/svg", viewBox=f"0 0 {width} {top}", role="img", aria_label=label
    )


def _at(x: int, y: int, *children: Html) -> Html:
    return tag("g", *children, transform=f"translate({x} {y})")


def _zone(hosts: Sequence[Host], *, width: int) -> tuple[Html, int]:
    """The hosts of a zone, and where the next row would begin."""
    workers = [host for host in hosts if host["roles"] == ["worker"]]
    named = (
        workers if len(workers) <= MOST_TILES else [host for host in workers if host["state"] != HEALTHY][:MOST_TILES]
    )
    names = {host["name"] for host in named}
    large = [*(host for host in hosts if host["roles"] != ["worker"]), *named]
    small = [host for host in workers if host["name"] not in names]
    columns = (width + GAP) // (TILE_WIDTH + GAP)
    tile_width, row_height = (width + GAP) // columns - GAP, TILE_HEIGHT + GAP
    tiles = [
        _at(number % columns * (tile_width + GAP), number // columns * row_height, *_tile(host, width=tile_width))
        for number, host in enumerate(large)
    ]
    top, step = -(-len(large) // columns) * row_height, DOT + DOT_GAP
    columns = (width + DOT_GAP) // step
    dots = [
        _dot(host, x=number % columns * step, y=top + number // columns * step) for number, host in enumerate(small)
    ]
    return join(*tiles, *dots), top + -(-len(small) // columns) * step + (GAP if small else 0)


def _dot(host: Host, *, x: int, y: int) -> Html:
    return tag("rect", tag("title", host["name"]), class_=host["state"], x=x, y=y, width=DOT, height=DOT, rx=2)


def _tile(host: Host, *, width: int) -> Sequence[Html]:
    name = host["name"]
    shown = name if len(name) <= LONGEST_NAME else f"{name[: LONGEST_NAME - 1]}…"
    mark = "" if host["state"] == HEALTHY else _report.SYMBOLS[host["state"]]
    version = f"{host['version'] or 'unknown version'}{' ★ leads etcd' if host['leads_etcd'] else ''}"
    return (
        tag("title", f"{name}: {host['state']}"),
        tag("rect", class_=f"host {host['state']}", width=width, height=TILE_HEIGHT, rx=6),
        tag("text", shown, class_="name", x=8, y=18),
        tag("text", mark, class_=f"mark {host['state']}", x=width - 8, y=18, text_anchor="end"),
        tag("text", ", ".join(host["roles"]), x=8, y=35),
        tag("text", version, class_="muted", x=8, y=51),
    )
