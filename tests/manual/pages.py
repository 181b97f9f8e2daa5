"""Read the code blocks of the documentation, and rewrite those that show output.

A comment directly above a block gives it a name:

    <!-- run: status -->       the scenario manual uses this block as it stands
    <!-- output: status -->    the scenario manual fills this block from a real run
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from pathlib import Path

from markdown_it import MarkdownIt

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
MARKER = re.compile(r"<!-- *(run|output): *([\w-]+) *-->")
# The first line of a block that shows a file, such as "# inventory/hosts.yml".
PATH = re.compile(r"# ([\w./-]*[./][\w./-]*\w)(?:[,:]? .*)?\n")
PARSER = MarkdownIt("commonmark").enable("table")


@dataclass(frozen=True)
class Block:
    page: Path
    line: int  # of the opening fence, from 1
    language: str
    text: str  # without the fences and their indentation, with the comment that names the path
    path: str | None
    run: str | None
    output: str | None

    def __str__(self) -> str:
        return f"{self.page.relative_to(ROOT) if self.page.is_relative_to(ROOT) else self.page.name}:{self.line}"


def blocks(page: Path) -> list[Block]:
    """The fenced blocks of a page, in their order."""
    result = []
    tokens = PARSER.parse(page.read_text(encoding="utf-8"))
    for before, token in zip([None, *tokens], tokens):
        if token.type != "fence" or token.map is None:
            continue
        marker = dict(MARKER.findall(before.content)) if before and before.type == "html_block" else {}
        language = token.info.strip().partition(" ")[0]
        path = PATH.match(token.content) if language not in ("sh", "text") else None
        result.append(
            Block(
                page=page,
                line=token.map[0] + 1,
                language=language,
                text=token.content,
                path=path[1] if path else None,
                run=marker.get("run"),
                output=marker.get("output"),
            )
        )
    return result


def for_users() -> list[Path]:
    """The README and the manual with its reference. architecture.md is for contributors."""
    pages = {*DOCS.rglob("*.md")} - {DOCS / "architecture.md", *DOCS.glob("site/*")}
    return [ROOT / "README.md", *sorted(pages)]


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
