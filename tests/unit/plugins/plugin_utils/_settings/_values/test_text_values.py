"""Lists and mappings that arrive as text, and the limits of a value."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._values._text_values import (
    as_list,
    as_mapping,
    check_size,
)


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("a", ["a"]),
        ("a, b,", ["a", "b"]),
        ("[a, b]", ["a", "b"]),
        ('["a,b"]', ["a,b"]),
        ("['a', 'b']", ["a", "b"]),
        ("[no, 1.10]", ["no", "1.10"]),
        ("[gpu=true:NoSchedule]", ["gpu=true:NoSchedule"]),
        ("[{a: 1}]", [{"a": 1}]),
        ("[]", []),
        ("", []),
        (None, []),
        (["a,b"], ["a,b"]),
        (("a", "b"), ["a", "b"]),
        ("[a,", "[a,"),
        ("[{a:1}]", "[{a:1}]"),
        ("{a: 1}", "{a: 1}"),
    ],
)
def test_as_list(value: Any, expected: Any) -> None:
    assert as_list(value) == expected


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ('{"a": false, "b": null}', {"a": False, "b": None}),
        ("{'a': False, 'b': None}", {"a": False, "b": None}),
        ("{a: 1, b: {c: [d]}}", {"a": 1, "b": {"c": ["d"]}}),
        ("", {}),
        (None, {}),
        ("{a:1}", {"a": 1}),
        ("{example.com/disk:ssd, b:https://c:1}", {"example.com/disk": "ssd", "b": "https://c:1"}),
        ("{a:https://b,https://c}", "{a:https://b,https://c}"),
        ("{a:b,c}", "{a:b,c}"),
        ("{a:{b:1}}", "{a:{b:1}}"),
        ("{a=1}", "{a=1}"),
        ("a: 1", {"a": 1}),
        ("a: 1\n---\nb: 2", "a: 1\n---\nb: 2"),
        ("--a=b \\\n--c=d: e", "--a=b \\\n--c=d: e"),
        ("[a]", "[a]"),
        ("{a:", "{a:"),
    ],
)
def test_as_mapping(value: Any, expected: Any) -> None:
    assert as_mapping(value) == expected


def nested(levels: int, *, width: int = 1) -> Any:
    value: Any = 1
    for _level in range(levels):
        value = [value] * width
    return value


def test_limits() -> None:
    assert check_size(nested(64)) == ""
    assert check_size(nested(65)) == check_size(nested(5000)) == "is nested more than 64 levels deep"
    assert check_size(nested(12, width=10)) == "has more than 1,000,000 items"
    assert check_size(["a" * 100_000] * 100_000) == "has more than 64,000,000 characters"
    assert check_size([{"a" * 100_000: 1}] * 100_000) == "has more than 64,000,000 characters"
