"""Render CHANGELOG.md from the releases and the fragments in changelogs/.

antsibull-changelog renders only released versions, and escapes the punctuation of its Markdown.
Users of a clone need the unreleased changes too, in a file that they can read as text.
"""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from packaging.version import Version

HEADER = "# Changelog\n\n<!-- make docs writes this file from changelogs/. -->"
# The directive ends before the first line that is not indented.
LIST_TABLE = re.compile(r"(?m)^\.\. list-table::\n(?:(?: .*)?\n)*")


def render(directory: Path) -> str:
    """The unreleased changes, and then each release from the newest to the oldest."""
    config = _load(directory / "config.yaml")
    releases = _load(directory / config["changes_file"])["releases"]
    fragments = [_load(path) for path in sorted((directory / config["notesdir"]).glob("*.y*ml"))]
    blocks = [HEADER]
    if fragments:
        blocks.append("## Unreleased")
        blocks.extend(_render_sections(fragments, config))
    for version in sorted(releases, key=Version, reverse=True):
        release = releases[version]
        blocks.append(f"## {version} ({release['release_date']})")
        blocks.extend(_render_sections([release.get("changes", {})], config))
    # Fragments mark code as reStructuredText does.
    return "\n\n".join(blocks).replace("``", "`") + "\n"


def _render_sections(fragments: Sequence[Mapping[str, Any]], config: Mapping[str, Any]) -> Iterator[str]:
    for fragment in fragments:
        if summary := fragment.get(config["prelude_section_name"]):
            yield summary.strip()
    for section, title in config["sections"]:
        entries = [entry for fragment in fragments for entry in fragment.get(section, [])]
        if entries:
            yield f"### {title}"
            yield "\n".join(_render_entry(entry) for entry in entries).rstrip()


def _render_entry(entry: str) -> str:
    """One item of a list. It keeps its lines, so it can have paragraphs and a list of its own."""
    text = LIST_TABLE.sub(_render_table, entry.strip() + "\n").strip()
    item = "- " + textwrap.indent(text, "  ").lstrip()
    return f"{item}\n" if "\n\n" in item else item


def _render_table(directive: re.Match[str]) -> str:
    """antsibull-changelog renders a list-table of reStructuredText too."""
    heading, *rows = (_split_cells(row) for row in re.split(r"(?m)^ +\* - ", directive[0])[1:])
    return "".join(f"| {' | '.join(cells)} |\n" for cells in (heading, ["---"] * len(heading), *rows)) + "\n"


def _split_cells(row: str) -> list[str]:
    """A cell may go on in the next lines."""
    return [" ".join(cell.split()) for cell in re.split(r"\n\s*- ", row)]


def _load(path: Path) -> dict[str, Any]:
    return dict(yaml.safe_load(path.read_text(encoding="utf-8")))
