"""The page and its picture: valid HTML that contains no markup from hosts, and needs no other file."""

from __future__ import annotations

import html.parser
import re
from typing import Any
from xml.etree import ElementTree

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report._status import _page, _picture, _report

from .examples import UNREACHABLE, facts

INJECTED = "\"'><script>alert(1)</script><img src=x onerror=alert(1)>&lt;"
VOID = ("meta",)


class Parser(html.parser.HTMLParser):
    """Collects elements and texts, and checks that each element is closed."""

    def __init__(self, page: str) -> None:
        super().__init__()
        self.elements: list[tuple[str, dict[str, str | None]]] = []
        self.texts: list[str] = []
        self._open: list[str] = []
        self.feed(page)
        self.close()
        assert self._open == []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs)))
        if tag not in VOID:
            self._open.append(tag)

    def handle_endtag(self, tag: str) -> None:
        assert self._open.pop() == tag

    def handle_data(self, data: str) -> None:
        self.texts.append(data)


def page(**changes: Any) -> str:
    return _page.render_page(_report.build_report(facts(**changes)))


def test_page_shows_the_cluster() -> None:
    found = Parser(page(hosts={"w2": UNREACHABLE}, nodes={"w2": {"ready": False}}))
    shown = " ".join(found.texts)
    for text in (
        "BROKEN",
        "production",
        "w2 is unreachable",
        "ansible w2 -m shell -a 'systemctl --failed'",
        "zone a",
        "1.37.1 ★ leads etcd",
        "50 of 2048 MiB",
    ):
        assert text in shown


def test_texts_of_hosts_are_escaped() -> None:
    changes = {
        "members": {"m2": {"healthy": False, "cause": INJECTED}},
        "servers": {"m2": INJECTED},
        "nodes": {"w1": {"ready": False, "reason": INJECTED, "version": INJECTED}},
        "hosts": {"w1": {"versions": {}}},
        "wanted": {"name": INJECTED},
    }
    found = Parser(page(**changes))
    assert {name for name, _attributes in found.elements} & {"script", "img"} == set()
    assert [attributes for _name, attributes in found.elements if any(key.startswith("on") for key in attributes)] == []
    assert f"the API server of m2 is not ready: {INJECTED}" in " ".join(found.texts)


def test_page_needs_no_other_file() -> None:
    text = page()
    found = Parser(text)
    assert [attributes for _name, attributes in found.elements if {"src", "href"} & set(attributes)] == []
    assert set(re.findall(r"https?://[^\"' ]+", text)) == {"http://www.w3.org/2000/svg"}
    assert "url(" not in text
    assert "@import" not in text
    assert {"http-equiv": "Content-Security-Policy", "content": "default-src 'none'; style-src 'unsafe-inline'"} in [
        attributes for name, attributes in found.elements if name == "meta"
    ]


SVG = "{http://www.w3.org/2000/svg}"


@pytest.mark.parametrize("width", [_page.PHONE_WIDTH, _page.SCREEN_WIDTH])
@pytest.mark.parametrize(
    ("changes", "names"),
    [
        pytest.param({}, 6, id="small cluster"),
        pytest.param({"external": True}, 9, id="etcd on its own hosts"),
        pytest.param({"workers": 3000}, 3, id="only masters have names"),
        pytest.param(
            {
                "workers": 3000,
                "hosts": dict.fromkeys(("w1", "w2"), UNREACHABLE),
                "nodes": {name: {"ready": False} for name in ("w1", "w2")},
            },
            5,
            id="workers with a problem have names",
        ),
    ],
)
def test_picture_has_every_host_inside_its_frame(changes: dict[str, Any], names: int, width: int) -> None:
    report = _report.build_report(facts(**changes))
    picture = ElementTree.fromstring(_picture.draw_cluster(report, width=width))  # noqa: S314 - the test has made it
    assert len([one for one in picture.iter(f"{SVG}text") if one.get("class") == "name"]) == names
    assert len(list(picture.iter(f"{SVG}title"))) == len(report["hosts"])
    _left, _top, right, bottom = map(int, str(picture.get("viewBox")).split())
    assert right == width
    for x, y, rectangle in rectangles(picture):
        assert x + int(rectangle.attrib["width"]) <= right
        assert y + int(rectangle.attrib["height"]) <= bottom


def rectangles(element: ElementTree.Element, x: int = 0, y: int = 0) -> list[tuple[int, int, ElementTree.Element]]:
    """All rectangles with their position in the picture."""
    if moved := re.fullmatch(r"translate\((\d+) (\d+)\)", element.get("transform", "")):
        x, y = x + int(moved[1]), y + int(moved[2])
    own = [(x + int(element.get("x", 0)), y + int(element.get("y", 0)), element)] if element.tag == f"{SVG}rect" else []
    return own + [one for child in element for one in rectangles(child, x, y)]
