"""Each link has a target, and each page can be found."""

from __future__ import annotations

import re

import pytest

from tests.gate import moved
from tests.gate.pages import ADDRESS
from tests.manual import pages

CODE = (
    "changelogs/fragments",
    "examples",
    "extensions",
    "inventories",
    "lab",
    "meta",
    "molecule",
    "playbooks",
    "plugins",
    "roles",
)
SUFFIXES = (".j2", ".py", ".sh", ".yml")


def exists(page, heading):
    """Forward pages do not count: they are only for released versions."""
    return page.exists() and (not heading or heading in pages.anchors(page))


def broken_links(page):
    for link in pages.links(page):
        name, _hash, heading = link.partition("#")
        target = (page.parent / name).resolve() if name else page
        if not re.match(r"[a-z]+:", link) and not exists(target, heading):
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


def broken_addresses(text):
    return [
        found[0] for found in re.finditer(rf"(?<![\w/]){ADDRESS}", text) if not exists(pages.ROOT / found[1], found[2])
    ]


def test_addresses_in_the_code_exist():
    files = [
        path for name in CODE for path in (pages.ROOT / name).rglob("*") if path.suffix in SUFFIXES and path.is_file()
    ]
    assert {str(path): broken for path in files if (broken := broken_addresses(path.read_text(encoding="utf-8")))} == {}


def test_broken_addresses():
    text = "See docs/etcd.md. docs/etcd.md#defragment-etcd, docs/etcd.md#nothing. docs/none.md C(docs/howto/hosts.md) https://example.com/docs/a.md"
    assert broken_addresses(text) == ["docs/etcd.md#nothing", "docs/none.md", "docs/howto/hosts.md"]


def test_moved_pages_lead_to_current_ones():
    assert [move.old for move in moved.moves() if broken_addresses(move.new) or exists(pages.ROOT / move.old, "")] == []


def test_index_lists_each_page():
    """The navigation of the site is made from it."""
    index = pages.DOCS / "README.md"
    listed = {(pages.DOCS / link.partition("#")[0]).resolve() for link in pages.links(index)}
    assert [pages.label(page) for page in pages.for_users() if page not in listed and page.name != "README.md"] == []
