"""Read the pages of the documentation, and rewrite the blocks that show output.

A comment directly above a block gives it a name:

    <!-- run: status -->             a test uses this block as it stands
    <!-- output: status -->          the scenario manual fills this block from a real run
    <!-- not-run: needs a GPU -->    no test can run this block, and docs/tested.md lists it with this reason
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from markdown_it import MarkdownIt
from markdown_it.token import Token

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
MARKER = re.compile(r"<!-- *(run|output|not-run): *(\S.*?) *-->")
# The first line of a block that shows a file, such as "# inventory/hosts.yml".
PATH = re.compile(r"# ([\w./-]*[./][\w./-]*\w)(?:[,:]? .*)?\n")
PARSER = MarkdownIt("commonmark").enable("table")


@dataclass(frozen=True)
class Block:
    page: Path
    line: int  # of the opening fence, from 1
    heading: str  # the nearest one above it
    language: str
    text: str  # without the fences and their indentation, with the comment that names the path
    path: str | None
    run: str | None
    output: str | None
    not_run: str | None  # the reason

    def __str__(self) -> str:
        return f"{label(self.page)}:{self.line}"


@cache
def _tokens(text: str) -> list[Token]:
    return PARSER.parse(text)


def _inline(page: Path) -> list[Token]:
    return [child for token in _tokens(page.read_text(encoding="utf-8")) for child in token.children or ()]


def code_spans(page: Path) -> list[str]:
    """All code in running text, headings and tables."""
    return [token.content for token in _inline(page) if token.type == "code_inline"]


def links(page: Path) -> list[str]:
    """The targets of all links and images."""
    return [
        str(token.attrs.get("href") or token.attrs["src"])
        for token in _inline(page)
        if token.type in ("link_open", "image")
    ]


def anchors(page: Path) -> set[str]:
    """The anchors that GitHub and the site give the headings."""
    tokens = _tokens(page.read_text(encoding="utf-8"))
    headings = [token for before, token in zip(tokens, tokens[1:]) if before.type == "heading_open"]
    texts = ["".join(child.content for child in heading.children or ()) for heading in headings]
    return set(map(anchor, texts))


def anchor(heading: str) -> str:
    return re.sub(r"[^\w\- ]", "", heading.strip().lower()).replace(" ", "-")


def blocks(page: Path) -> list[Block]:
    """The fenced blocks of a page, in their order."""
    result, heading = [], ""
    tokens = _tokens(page.read_text(encoding="utf-8"))
    for before, token in zip([None, *tokens], tokens):
        if before and before.type == "heading_open":
            heading = token.content
        if token.type != "fence" or token.map is None:
            continue
        marker = dict(MARKER.findall(before.content)) if before and before.type == "html_block" else {}
        language = token.info.strip().partition(" ")[0]
        path = PATH.match(token.content) if language not in ("sh", "text") else None
        result.append(
            Block(
                page=page,
                line=token.map[0] + 1,
                heading=heading,
                language=language,
                text=token.content,
                path=path[1] if path else None,
                run=marker.get("run"),
                output=marker.get("output"),
                not_run=marker.get("not-run"),
            )
        )
    return result


def for_users() -> list[Path]:
    """The README and the manual with its reference, without forward pages. architecture.md is for contributors."""
    pages = {*DOCS.rglob("*.md")} - {DOCS / "architecture.md", *DOCS.glob("site/*")}
    return [ROOT / "README.md", *sorted(pages)]


def of_roles() -> list[Path]:
    return sorted(ROOT.glob("roles/*/README.md"))


def with_tested_commands() -> list[Path]:
    """The pages whose shell blocks need a mark."""
    return [*for_users(), *of_roles(), ROOT / "CONTRIBUTING.md"]


def everything() -> list[Path]:
    """All pages, also those of the roles and those for contributors."""
    return sorted(
        path for pattern in ("*.md", "docs/**/*.md", "roles/*/README.md", "lab/*.md") for path in ROOT.glob(pattern)
    )


def label(page: Path) -> str:
    return str(page.relative_to(ROOT)) if page.is_relative_to(ROOT) else page.name


def to_run(page: Path, name: str) -> list[Block]:
    """The blocks of a page that are marked with `run: name`."""
    found = [block for block in blocks(page) if block.run == name]
    if not found:
        raise LookupError(f"{page} has no block below <!-- run: {name} -->")
    return found


def write_output(page: Path, name: str, text: str) -> None:
    """Replace the content of the block that is marked with `output: name`."""
    found = [block for block in blocks(page) if block.output == name]
    if len(found) != 1:
        raise LookupError(f"{page} has {len(found)} blocks below <!-- output: {name} -->, and needs exactly one")
    if "```" in text:
        raise ValueError(f"The output {name} contains three backticks, which would end its block")
    (block,) = found
    lines = page.read_text(encoding="utf-8").split("\n")
    indentation = lines[block.line - 1].partition("`")[0]
    content = [(indentation + line).rstrip() for line in text.strip("\n").splitlines()]
    lines[block.line : block.line + block.text.count("\n")] = content
    page.write_text("\n".join(lines), encoding="utf-8")
