# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: draws the hosts of a cluster by zone, as SVG.

The page that contains it defines the colours.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

from markupsafe import Markup

from . import _text
from ._html import join, tag
from ._report_types import HostEntry, StatusReport
from ._terms import BROKEN, HEALTHY, WARNING

GAP = 8
PADDING = 12
HEADING_HEIGHT = 26
TILE_WIDTH = 140  # a minimum: tiles fill their zone
TILE_HEIGHT = 60
DOT_SIZE = 10
DOT_GAP = 3
MAX_NAME_LENGTH = 15
MAX_TILES = 30
"""If a zone has more workers, only those with a problem are drawn with their names, and at most this number of them.

The others are dots.
"""


class _Drawing(NamedTuple):
    """Elements of SVG and their height, which includes the gap below them."""

    content: Markup
    height: int


def draw_cluster(report: StatusReport, *, width: int) -> Markup:
    """Draw a box for each zone. The boxes are side by side if there is room, otherwise one below the other."""
    hosts_by_zone: dict[str, list[HostEntry]] = {}
    for host in sorted(report["hosts"], key=_rank_host):
        hosts_by_zone.setdefault(host["zone"], []).append(host)
    zones = list(hosts_by_zone)
    min_zone_width = 2 * TILE_WIDTH + GAP + 2 * PADDING
    columns = max(1, min(len(zones), width // min_zone_width))
    zone_width = (width - (columns - 1) * GAP) // columns
    drawings = {zone: _draw_hosts(hosts, width=zone_width - 2 * PADDING) for zone, hosts in hosts_by_zone.items()}

    boxes = []
    top = 0
    for start in range(0, len(zones), columns):
        row = zones[start : start + columns]
        height = HEADING_HEIGHT + max(drawings[zone].height for zone in row) + PADDING - GAP
        for column, zone in enumerate(row):
            frame = tag("rect", class_="zone", width=zone_width, height=height, rx=8)
            heading = tag("text", f"zone {zone}" if zone else "no zone", class_="muted", x=PADDING, y=18)
            content = _translate(PADDING, HEADING_HEIGHT, drawings[zone].content)
            boxes.append(_translate(column * (zone_width + GAP), top, frame, heading, content))
        top += height + GAP
    label = f"Hosts of the cluster {report['cluster']}"
    return tag(
        "svg", *boxes, xmlns="http://www.w3.org/2000/svg", viewBox=f"0 0 {width} {top}", role="img", aria_label=label
    )


def _rank_host(host: HostEntry) -> tuple[str, bool, bool]:
    """Sort by zone, with etcd members and masters first."""
    return host["zone"], "etcd" not in host["roles"], "master" not in host["roles"]


def _translate(x: int, y: int, *children: Markup) -> Markup:
    return tag("g", *children, transform=f"translate({x} {y})")


def _draw_hosts(hosts: Sequence[HostEntry], *, width: int) -> _Drawing:
    """Draw the hosts of one zone as tiles, and surplus workers as dots below them."""
    control_plane = [host for host in hosts if host["roles"] != ["worker"]]
    workers = [host for host in hosts if host["roles"] == ["worker"]]
    tile_workers = workers
    if len(workers) > MAX_TILES:
        unhealthy = [host for host in workers if host["state"] in (WARNING, BROKEN)]
        tile_workers = unhealthy[:MAX_TILES]
    tile_names = {host["name"] for host in tile_workers}
    dot_workers = [host for host in workers if host["name"] not in tile_names]
    tiles = _draw_tiles(control_plane + tile_workers, width=width)
    if not dot_workers:
        return tiles
    dots = _draw_dots(dot_workers, width=width, top=tiles.height)
    return _Drawing(join(tiles.content, dots.content), tiles.height + dots.height)


def _draw_tiles(hosts: Sequence[HostEntry], *, width: int) -> _Drawing:
    columns = (width + GAP) // (TILE_WIDTH + GAP)
    column_width = (width + GAP) // columns
    row_height = TILE_HEIGHT + GAP
    tiles = []
    for index, host in enumerate(hosts):
        row, column = divmod(index, columns)
        elements = _draw_tile(host, width=column_width - GAP)
        tiles.append(_translate(column * column_width, row * row_height, *elements))
    rows = math.ceil(len(hosts) / columns)
    return _Drawing(join(*tiles), rows * row_height)


def _draw_dots(hosts: Sequence[HostEntry], *, width: int, top: int) -> _Drawing:
    spacing = DOT_SIZE + DOT_GAP
    columns = (width + DOT_GAP) // spacing
    dots = []
    for index, host in enumerate(hosts):
        row, column = divmod(index, columns)
        dots.append(_draw_dot(host, x=column * spacing, y=top + row * spacing))
    rows = math.ceil(len(hosts) / columns)
    return _Drawing(join(*dots), rows * spacing + GAP)


def _draw_dot(host: HostEntry, *, x: int, y: int) -> Markup:
    return tag(
        "rect", tag("title", host["name"]), class_=host["state"], x=x, y=y, width=DOT_SIZE, height=DOT_SIZE, rx=2
    )


def _draw_tile(host: HostEntry, *, width: int) -> Sequence[Markup]:
    name = host["name"]
    shown = name if len(name) <= MAX_NAME_LENGTH else f"{name[: MAX_NAME_LENGTH - 1]}…"
    mark = "" if host["state"] == HEALTHY else _text.SYMBOLS[host["state"]]
    version = host["version"] or "unknown version"
    if host["leads_etcd"]:
        version += " ★ leads etcd"
    return (
        tag("title", f"{name}: {host['state']}"),
        tag("rect", class_=f"host {host['state']}", width=width, height=TILE_HEIGHT, rx=6),
        tag("text", shown, class_="name", x=8, y=18),
        tag("text", mark, class_=f"mark {host['state']}", x=width - 8, y=18, text_anchor="end"),
        tag("text", ", ".join(host["roles"]), x=8, y=35),
        tag("text", version, class_="muted", x=8, y=51),
    )
