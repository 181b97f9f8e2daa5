"""Sphinx extension: the navigation, which follows from docs/README.md, and the redirects of moved pages."""

from __future__ import annotations

import posixpath
import re
from pathlib import Path

from sphinx.application import Sphinx
from sphinx.config import Config

from tests.gate import moved

# Pages that only the site has, or that the package lacks, by the page above them.
CHILDREN = {
    "docs/reference/roles": "/roles/*/README",
    "docs/reference/modules": "/modules/*",
    "docs/architecture": "/plugins/**/README",
    "CONTRIBUTING": "/lab/README",
}
REDIRECT = '<!DOCTYPE html>\n<meta http-equiv="refresh" content="0; url={0}">\n<title>Moved</title>\n<a href="{0}">This page has moved.</a>\n'


def toctree(entries: list[str], option: str) -> str:
    return "\n".join(["", "```{toctree}", ":hidden:", option, "", *entries, "```", ""])


def add_navigation(app: Sphinx, page: str, content: list[str]) -> None:
    if page in CHILDREN:
        content[0] += toctree([CHILDREN[page]], ":glob:")
    if page == app.config.root_doc:
        for heading, text in re.findall(r"^## (.*)\n((?:(?!## ).*\n)*)", content[0], re.MULTILINE):
            entries = [f"{title} <{path}>" for title, path in re.findall(r"\[([^]]+)\]\(([^):#]+)\.md\)", text)]
            content[0] += toctree(entries, f":caption: {heading}")


def leave_out_forwards(_app: Sphinx, config: Config) -> None:
    config.exclude_patterns += [move.old for move in moved.moves()]


def write_redirects(app: Sphinx, _error: Exception | None) -> None:
    for old, new in {"index.md": f"{app.config.root_doc}.md", **{move.old: move.new for move in moved.moves()}}.items():
        path = Path(app.outdir, old).with_suffix(".html")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(
            REDIRECT.format(posixpath.relpath(new.replace(".md", ".html"), posixpath.dirname(old) or ".")),
            encoding="utf-8",
        )


def setup(app: Sphinx) -> None:
    app.connect("config-inited", leave_out_forwards)
    app.connect("source-read", add_navigation)
    app.connect("build-finished", write_redirects)
