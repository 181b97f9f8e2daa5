"""Each link has a target, and each page can be found."""

from __future__ import annotations

import re

import pytest

from tests.manual import pages


def broken_links(page):
    for link in pages.links(page):
        name, _hash, heading = link.partition("#")
        target = (page.parent / name).resolve() if name else page
        if not re.match(r"[a-z]+:", link) and not (target.exists() and (not heading or heading in pages.anchors(target))):
            yield link


@pytest.mark.parametrize("page", pages.everything(), ids=pages.label)
def test_links_have_a_target(page):
    assert list(broken_links(page)) == []


@pytest.mark.parametrize(
    ("text", "broken"),
    [
        pytest.param("[x](b.md) [x](b.md#the-second-one) [x](https://example.com) [x](#a)\n# A", [], id="valid links"),
        pytest.param("[x](c.md)", ["c.md"], id="missing file"),
        pytest.param("| a |\n| - |\n| ![x](c.svg) |", ["c.svg"], id="missing image in a table"),
        pytest.param("[x](b.md#third)", ["b.md#third"], id="missing heading"),
        pytest.param("`[x](c.md)`\n```\n[x](c.md)\n```", [], id="code"),
    ],
)
def test_broken_links(text, broken, page_with, tmp_path):
    (tmp_path / "b.md").write_text("# B\n\n## The `second` one\n", encoding="utf-8")
    assert list(broken_links(page_with(text))) == broken


def test_index_lists_each_page():
    """The navigation of the site is made from it."""
    index = pages.DOCS / "README.md"
    listed = {(pages.DOCS / link.partition("#")[0]).resolve() for link in pages.links(index)}
    assert [pages.label(page) for page in pages.for_users() if page not in listed and page.name != "README.md"] == []
