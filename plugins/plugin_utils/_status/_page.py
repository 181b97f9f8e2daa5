# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state of a cluster as one page of HTML. It needs no other file, and runs no script."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status import _picture, _report
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._html import Html, tag
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._terms import HEALTHY

PHONE, SCREEN = 340, 980
"""Widths of the two pictures. The style sheet shows one of them."""

MEBIBYTE = 1 << 20

STYLE = """
:root { color-scheme: light dark; --text: #1c2024; --muted: #60646c; --page: #ffffff; --box: #f4f5f7; --line: #d5d8dd;
  --healthy: #18794e; --warning: #9a5b00; --broken: #c62a2f; --unknown: #60646c; }
@media (prefers-color-scheme: dark) {
  :root { --text: #edeef0; --muted: #a8acb4; --page: #111316; --box: #1b1e22; --line: #363a3f;
    --healthy: #3dd68c; --warning: #ffb84d; --broken: #ff7d7d; --unknown: #a8acb4; }
}
* { box-sizing: border-box; }
body { margin: 0 auto; padding: 16px; max-width: 1012px; color: var(--text); background: var(--page); font: 16px/1.5 system-ui, sans-serif; }
h1 { margin: 0; font-size: 26px; line-height: 1.3; overflow-wrap: break-word; }
h2 { margin: 32px 0 8px; font-size: 18px; }
p { margin: 4px 0; }
ul { margin: 16px 0; padding: 0; list-style: none; }
li { margin: 8px 0; padding: 8px 12px; border-left: 4px solid; background: var(--box); overflow-wrap: break-word; }
li > * { color: var(--text); }
code { display: block; margin-top: 4px; font: 14px/1.5 ui-monospace, monospace; user-select: all; }
table { width: 100%; border-collapse: collapse; font-size: 15px; }
th, td { padding: 6px 12px 6px 0; border-bottom: 1px solid var(--line); text-align: left; vertical-align: top; overflow-wrap: break-word; }
th { color: var(--muted); font-weight: normal; white-space: nowrap; }
.muted { color: var(--muted); fill: var(--muted); }
.healthy { color: var(--healthy); fill: var(--healthy); }
.warning { color: var(--warning); fill: var(--warning); }
.broken { color: var(--broken); fill: var(--broken); }
.unknown { color: var(--unknown); fill: var(--unknown); }
svg { display: block; width: 100%; font: 12px system-ui, sans-serif; fill: var(--text); }
svg .zone { fill: var(--box); stroke: var(--line); }
svg .host { fill: var(--page); stroke: currentColor; stroke-width: 1.5; }
svg .host.broken { stroke-width: 3; stroke-dasharray: 5 3; }
svg .name { font-size: 13px; font-weight: bold; }
svg .mark { font-size: 16px; font-weight: bold; }
.screen { display: none; }
@media (min-width: 720px) { .phone { display: none; } .screen { display: block; } }
"""

# The policy forbids scripts and other files, in case a text of a host was not escaped.
HEAD = (
    '<meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">'
    "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">"
    f"<style>{STYLE}</style>"
)


def page(report: Mapping[str, Any]) -> str:
    """The page for the data of C(status.json)."""
    title = tag("title", f"{report['state'].upper()} {report['cluster']}")
    body = tag("body", tag("header", *_header(report)), tag("main", *_main(report)))
    return f'<!DOCTYPE html>\n<html lang="en"><head>{HEAD}{title}</head>\n{body}</html>\n'


def _header(report: Mapping[str, Any]) -> Iterator[Html]:
    yield tag("h1", tag("span", report["state"].upper(), class_=report["state"]), f" {report['cluster']}")
    versions = ", ".join(report["versions"])
    yield tag("p", f"Kubernetes {versions or 'of unknown version'}, {_report.size(report)}")
    yield tag("p", f"As of {_report.moment(report['time'])}", class_="muted")


def _main(report: Mapping[str, Any]) -> Iterator[Html]:
    if report["findings"]:
        yield tag("ul", *(_finding(report, one) for one in report["findings"]))
    if healthy := _report.healthy_categories(report):
        yield tag("p", tag("span", _report.SYMBOLS[HEALTHY], class_=HEALTHY), f" {healthy}")
    if unknown := _report.not_checked(report):
        yield tag("p", f"? {unknown}", class_="unknown")
    yield from (tag("p", f"Note: {one['what']}.") for one in report["notes"])
    yield tag("h2", "Hosts")
    yield tag("div", _picture.picture(report, width=PHONE), class_="phone")
    yield tag("div", _picture.picture(report, width=SCREEN), class_="screen")
    if report["etcd"]:
        yield tag("h2", "etcd")
        yield tag(
            "p", f"{report['etcd']['may_fail'] or 'None'} of the healthy members may fail without a loss of quorum."
        )
        yield _table(("Member", "State", "Version", "Database"), map(_member, report["etcd"]["members"]))
    yield tag("h2", "Dates")
    yield _table(("What", "When"), _dates(report))


def _finding(report: Mapping[str, Any], one: Mapping[str, Any]) -> Html:
    lasting = _report.duration(report, one["since"])
    return tag(
        "li",
        tag("strong", f"{_report.SYMBOLS[one['state']]} {_report.label(one['category'])}"),
        tag("span", f" {one['what']}{f' ({lasting})' if lasting else ''}"),
        tag("code", one["command"]),
        class_=one["state"],
    )


def _member(member: Mapping[str, Any]) -> tuple[str, ...]:
    state = "not healthy" if not member["healthy"] else "learner" if member["learner"] else "healthy"
    used, limit = member["database_bytes"], member["database_limit_bytes"]
    database = f"{used / MEBIBYTE:.0f} of {limit / MEBIBYTE:.0f} MiB" if used and limit else "unknown"
    return member["name"], state, member["version"] or "unknown", database


def _dates(report: Mapping[str, Any]) -> Iterator[tuple[str, ...]]:
    yield "Last etcd snapshot", _report.moment(report["last_snapshot"])
    yield "Last passed drill", _report.last_drill(report)
    if first := report["next_certificate"]:
        yield f"First certificate to expire: {first['component']} on {first['host']}", _report.moment(first["expires"])
    for name, expires in report["authorities"].items():
        yield f"CA {name} expires", _report.moment(expires)


def _table(heading: Iterable[str], rows: Iterable[Iterable[str]]) -> Html:
    return tag(
        "table",
        tag("tr", *(tag("th", cell) for cell in heading)),
        *(tag("tr", *(tag("td", cell) for cell in row)) for row in rows),
    )
