"""Problems of an inventory, as data and as text."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import (
    Problem,
    merge,
    render,
    show,
    show_hosts,
    to_one_line,
)

EVERYONE = ["h1", "h2", "h3", "h4", "h5", "h6", "h7"]


@pytest.mark.parametrize(
    ("value", "shown"),
    [
        pytest.param("plain", '"plain"', id="text"),
        pytest.param("a\nb\x1b[31m", '"a\\nb\\u001b[31m"', id="control characters"),
        pytest.param([1, {"a": None}], '[1, {"a": null}]', id="structure"),
        pytest.param("x" * 500, '"' + "x" * 116 + "...", id="long"),
    ],
)
def test_show(value: Any, shown: str) -> None:
    assert show(value) == shown


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        pytest.param("kernel 6.1", "kernel 6.1", id="text"),
        pytest.param("a\n\tb\x1b[31m\u202e", "a b[31m", id="control characters"),
        pytest.param("x" * 301, "x" * 297 + "...", id="long"),
    ],
)
def test_one_line(text: str, shown: str) -> None:
    assert to_one_line(text) == shown


@pytest.mark.parametrize(
    ("hosts", "shown"),
    [
        pytest.param(["b", "a"], "a, b", id="sorted"),
        pytest.param(["a\nb"], '"a\\nb"', id="unusual"),
        pytest.param(EVERYONE[:5], "h1, h2, h3, h4, h5", id="all shown rather than 'and 1 more'"),
        pytest.param(EVERYONE, "h1, h2, h3, h4 and 3 more", id="many"),
    ],
)
def test_show_hosts(hosts: list[str], shown: str) -> None:
    assert show_hosts(hosts) == shown


@pytest.mark.parametrize(
    ("problems", "where"),
    [
        pytest.param([Problem("w", "r", place="group etcd")], ["group etcd"], id="place"),
        pytest.param([Problem("w", "r")], ["inventory"], id="nowhere"),
        pytest.param([Problem("w", "r", hosts=("h1",))], ["host h1"], id="one host"),
        pytest.param(
            [Problem("w", "r", hosts=("h2",)), Problem("w", "r", hosts=("h1",))], ["hosts h1, h2"], id="same, two hosts"
        ),
        pytest.param([Problem("w", "r", hosts=(host,)) for host in EVERYONE], ["all hosts"], id="same, all hosts"),
        pytest.param(
            [Problem("w", "r", hosts=("h2",)), Problem("v", "r", hosts=("h1",))], ["host h1", "host h2"], id="different"
        ),
    ],
)
def test_merge(problems: list[Problem], where: list[str]) -> None:
    assert [entry["where"] for entry in merge(problems, all_hosts=EVERYONE)] == where


def test_render_numbers_problems_with_their_remedies() -> None:
    entries = merge(
        [Problem("is bad", "Mend it", place="x"), Problem("is worse", "Replace it", place="y")], all_hosts=()
    )
    assert render(entries).splitlines() == [
        "The inventory cannot be used: 2 problems. No host has been contacted, nothing has been changed.",
        "  1. x: is bad",
        "     -> Mend it",
        "  2. y: is worse",
        "     -> Replace it",
    ]


def test_same_mistake_with_other_values_is_one_entry() -> None:
    hosts = [f"w{number:05}" for number in range(10000)]
    problems = [
        Problem(f'the name "{host}_" at 10.0.0.{number} is wrong', "Rename it", hosts=(host,))
        for number, host in enumerate(hosts)
    ]
    assert merge(problems, all_hosts=["m1", *hosts]) == [
        {
            "where": "hosts w00000, w00001, w00002, w00003 and 9996 more",
            "what": 'the name "w00000_" at 10.0.0.0 is wrong (and 9999 more like it)',
            "remedy": "Rename it",
        }
    ]


def test_number_and_length_of_entries_are_limited() -> None:
    lines = render(
        merge([Problem("x" * 5000, "r", place="p" * size) for size in range(1, 51)], all_hosts=())
    ).splitlines()
    assert ("50 problems" in lines[0], len(lines), lines[-1].endswith("the other 30.")) == (True, 42, True)
    assert max(map(len, lines)) < 650
