"""Merging layers of settings."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _merge


@pytest.mark.parametrize(
    ("layers", "merged"),
    [
        pytest.param([], {}, id="nothing"),
        pytest.param([{"a": 1}, {"b": 2}], {"a": 1, "b": 2}, id="side by side"),
        pytest.param([{"a": 1}, {"a": 2}, {"a": 3}], {"a": 3}, id="the last wins"),
        pytest.param([{"a": {"x": 1, "y": 1}}, {"a": {"y": 2}}], {"a": {"x": 1, "y": 2}}, id="mappings are merged"),
        pytest.param(
            [{"a": {"b": {"c": 1, "d": 2}}}, {"a": {"b": {"c": None}}}], {"a": {"b": {"d": 2}}}, id="null deep inside"
        ),
        pytest.param([{"a": 1, "b": 2}, {"a": None}], {"b": 2}, id="null takes away"),
        pytest.param([{"a": None}, {"a": 1}], {"a": 1}, id="null and set again"),
        pytest.param([{"a": None, "b": {"c": None}}], {"b": {}}, id="null in the first layer"),
        pytest.param([{"a": [1, 2]}, {"a": [3]}], {"a": [3]}, id="lists are replaced"),
        pytest.param([{"a": {"x": 1}}, {"a": "text"}], {"a": "text"}, id="mapping replaced by a value"),
        pytest.param([{"a": "text"}, {"a": {"x": 1}}], {"a": {"x": 1}}, id="value replaced by a mapping"),
        pytest.param(
            [{"a": 1}, {"a": ""}, {"b": 0}, {"c": False}], {"a": "", "b": 0, "c": False}, id="empty is not null"
        ),
    ],
)
def test_merge(layers: list[dict[str, Any]], merged: dict[str, Any]) -> None:
    assert _merge.merge(*layers) == merged


def test_merge_does_not_change_its_arguments() -> None:
    first, second = {"a": {"x": 1}}, {"a": {"y": 2}}
    _merge.merge(first, second)["a"]["z"] = 3
    assert (first, second) == ({"a": {"x": 1}}, {"a": {"y": 2}})
