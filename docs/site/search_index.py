"""Sphinx extension: writes the text of each section for _static/search.js. It is a script, because file:// allows no requests."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

from tests.gate import moved

# The manual comes before the reference. The first prefix counts, and all other pages have the last weight.
WEIGHTS = {"docs/architecture": 0.5, "docs/README": 0.5, "docs/reference/": 0.8, "docs/": 1, "roles/": 0.7, "": 0.5}


def passages(node: nodes.Element) -> Iterator[str]:
    """The paragraphs, code blocks and table rows of a section, without its subsections."""
    for child in node.children:
        if isinstance(child, (nodes.paragraph, nodes.literal_block, nodes.row)):
            yield " ".join(child.astext().split())
        elif isinstance(child, nodes.Element) and not isinstance(child, (nodes.section, nodes.thead)):
            yield from passages(child)


def find_weight(page: str) -> float:
    return next(weight for prefix, weight in WEIGHTS.items() if page.startswith(prefix))


def sections(app: Sphinx) -> Iterator[dict[str, Any]]:
    for page in sorted(app.env.found_docs):
        weight = find_weight(page)
        for number, section in enumerate(app.env.get_doctree(page).findall(nodes.section)):
            yield {
                "url": f"{page}.html#{section['ids'][0]}" if number else f"{page}.html",
                "address": f"{page}.md#{section.get('slug')}" if number else f"{page}.md",
                "page": app.env.titles[page].astext(),
                "heading": section[0].astext(),
                "passages": list(passages(section)),
                "weight": weight,
            }


def write(app: Sphinx, error: Exception | None) -> None:
    if not error:
        index = {"sections": list(sections(app)), "moved": {move.old: move.new for move in moved.moves()}}
        Path(app.outdir, "sections.js").write_text(f"const INDEX = {json.dumps(index)};\n", encoding="utf-8")


def setup(app: Sphinx) -> None:
    app.connect("build-finished", write)
