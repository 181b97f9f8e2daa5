from __future__ import annotations

import pytest


@pytest.fixture
def page_with(tmp_path):
    """Writes a page."""

    def write(text):
        (tmp_path / "a.md").write_text(text, encoding="utf-8")
        return tmp_path / "a.md"

    return write
