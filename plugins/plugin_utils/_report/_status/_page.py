# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the state of a cluster as one page of HTML.

It needs no other file, and runs no script.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from markupsafe import Markup

from . import _picture, _text
from ._html import tag
from ._report_types import FindingEntry, MemberEntry, StatusReport
from ._terms import HEALTHY, UNKNOWN

PHONE_WIDTH = 340
SCREEN_WIDTH = 980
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


def render_page(report: StatusReport) -> str:
    """Return the content of C(status.html)."""
    title = tag("title", f"{report['state'].upper()} {report['cluster']}")
    header = tag("header", *_render_header(report))
    main = tag("main", *_render_summary(report), *_render_details(report))
    body = tag("body", header, main)
    return f'<!DOCTYPE html>\n<html lang="en"><head>{HEAD}{title}</head>\n{body}</html>\n'


def _render_header(report: StatusReport) -> Iterator[Markup]:
    state = tag("span", report["state"].upper(), class_=report["state"])
    versions = ", ".join(report["versions"]) or "of unknown version"
    yield tag("h1", state, f" {report['cluster']}")
    yield tag("p", f"Kubernetes {versions}, {_text.format_size(report)}")
    yield tag("p", f"As of {_text.format_time(report['time'])}", class_="muted")


def _render_summary(report: StatusReport) -> Iterator[Markup]:
    items = [_render_finding(report, finding) for finding in report["findings"]]
    if items:
        yield tag("ul", *items)
    healthy = _text.format_healthy_categories(report)
    if healthy:
        yield tag("p", tag("span", _text.SYMBOLS[HEALTHY], class_=HEALTHY), f" {healthy}")
    unchecked = _text.format_unchecked(report)
    if unchecked:
        yield tag("p", f"{_text.SYMBOLS[UNKNOWN]} {unchecked}", class_=UNKNOWN)
    for note in report["notes"]:
        yield tag("p", f"Note: {note['what']}.")


def _render_details(report: StatusReport) -> Iterator[Markup]:
    yield tag("h2", "Hosts")
    yield tag("div", _picture.draw_cluster(report, width=PHONE_WIDTH), class_="phone")
    yield tag("div", _picture.draw_cluster(report, width=SCREEN_WIDTH), class_="screen")
    etcd = report["etcd"]
    if etcd:
        yield tag("h2", "etcd")
        yield tag("p", f"{etcd['may_fail'] or 'None'} of the healthy members may fail without a loss of quorum.")
        rows = [_build_member_row(member) for member in etcd["members"]]
        yield _render_table(("Member", "State", "Version", "Database"), rows)
    yield tag("h2", "Dates")
    yield _render_table(("What", "When"), _build_date_rows(report))


def _render_finding(report: StatusReport, finding: FindingEntry) -> Markup:
    symbol = _text.SYMBOLS[finding["state"]]
    return tag(
        "li",
        tag("strong", f"{symbol} {_text.get_label(finding['category'])}"),
        tag("span", f" {_text.format_problem(report, finding)}"),
        tag("code", finding["command"]),
        class_=finding["state"],
    )


def _build_member_row(member: MemberEntry) -> tuple[str, ...]:
    if not member["healthy"]:
        state = "not healthy"
    elif member["learner"]:
        state = "learner"
    else:
        state = "healthy"
    used = member["database_bytes"]
    limit = member["database_limit_bytes"]
    database = f"{used / MEBIBYTE:.0f} of {limit / MEBIBYTE:.0f} MiB" if used and limit else "unknown"
    return member["name"], state, member["version"] or "unknown", database


def _build_date_rows(report: StatusReport) -> Iterator[tuple[str, ...]]:
    yield "Last etcd snapshot", _text.format_time(report["last_snapshot"])
    yield "Last passed drill", _text.format_last_drill(report)
    certificate = report["next_certificate"]
    if certificate:
        label = f"First certificate to expire: {certificate['component']} on {certificate['host']}"
        yield label, _text.format_time(certificate["expires"])
    for name, expires in report["authorities"].items():
        yield f"CA {name} expires", _text.format_time(expires)


def _render_table(headings: Iterable[str], rows: Iterable[Iterable[str]]) -> Markup:
    body = [_render_row("td", row) for row in rows]
    return tag("table", _render_row("th", headings), *body)


def _render_row(cell_tag: str, texts: Iterable[str]) -> Markup:
    cells = [tag(cell_tag, text) for text in texts]
    return tag("tr", *cells)
