"""Generated pages are up to date."""

from __future__ import annotations

from tests.gate import pages


def test_generated_pages_are_up_to_date():
    assert [str(path) for path, text in pages.generated().items() if path.read_text(encoding="utf-8") != text] == [], (
        "run: make docs"
    )
