"""The table of docs/tested.md with the shell blocks that no test runs, from their marks."""

from __future__ import annotations

import os
import re

from tests.manual import pages

HEADING = "| Commands of | Why they have not run |"


def list_shell_blocks() -> list[pages.Block]:
    return [block for page in pages.with_tested_commands() for block in pages.blocks(page) if block.language == "sh"]


def list_rows() -> list[str]:
    """One row for each section and reason."""
    rows = (f"| {name_section(block)} | {block.not_run} |" for block in list_shell_blocks() if block.not_run)
    return list(dict.fromkeys(rows))


def name_section(block: pages.Block) -> str:
    # The documentation site lacks this page.
    if block.page == pages.ROOT / "README.md":
        return f"README: {block.heading}"
    path = os.path.relpath(block.page, pages.DOCS)
    return f"[{block.heading}]({path}#{pages.anchor(block.heading)})"


def with_numbers(text: str) -> str:
    """Update the sentence that counts the blocks."""
    blocks = list_shell_blocks()
    run = sum(1 for block in blocks if block.run)
    return re.sub(r"\d+ of the \d+ shell blocks", f"{run} of the {len(blocks)} shell blocks", text)
