"""Record files in the directory of the inventory, which users may edit."""

from __future__ import annotations

import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record

PATTERN = re.compile(r"(\w+) is (\w+)")


@pytest.mark.parametrize(
    ("text", "entries"),
    [
        pytest.param("", [], id="empty file"),
        pytest.param("# a heading\n\n  \n", [], id="comments and empty lines"),
        pytest.param("a is b\n  c is d  # why\n", [("a", "b"), ("c", "d")], id="two lines, one with a comment"),
    ],
)
def test_entries(text: str, entries: list[tuple[str, ...]]) -> None:
    assert _record.parse(text, PATTERN, file="record.txt", example="a is b") == entries


def test_error_names_the_line_and_shows_a_valid_example() -> None:
    with pytest.raises(
        _record.RecordError, match=r'^Line 2 of record\.txt cannot be read: "c is"\. Write it as: a is b$'
    ):
        _record.parse("a is b\nc is\n", PATTERN, file="record.txt", example="a is b")
