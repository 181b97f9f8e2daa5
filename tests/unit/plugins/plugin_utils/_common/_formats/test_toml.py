"""Settings as TOML, read back with the parser of the standard library."""

from __future__ import annotations

from typing import Any

import pytest
import tomllib

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _toml


@pytest.mark.parametrize(
    ("settings", "text"),
    [
        pytest.param({}, "\n", id="empty"),
        pytest.param({"version": 3, "root": "/var/lib"}, 'version = 3\nroot = "/var/lib"\n', id="values"),
        pytest.param({"a": {"x": 1}, "b": 2}, "b = 2\n\n[a]\nx = 1\n", id="values come before tables"),
        pytest.param({"a": {"b": {"c": 1}}}, "[a.b]\nc = 1\n", id="no header for a table of tables"),
        pytest.param({"a": {}}, "[a]\n", id="empty table"),
        pytest.param(
            {"a": {"io.containerd.cri.v1": {"x": True}}}, '[a."io.containerd.cri.v1"]\nx = true\n', id="key with dots"
        ),
    ],
)
def test_toml(settings: dict[str, Any], text: str) -> None:
    assert _toml.to_toml(settings) == text
    assert tomllib.loads(text) == settings


@pytest.mark.parametrize(
    "value",
    [
        pytest.param('say "hi" \\ there', id="quotes and backslashes"),
        pytest.param("a\nb\tc\rd\x00e\x1ff\x7fg", id="control characters"),
        pytest.param("ä€😀", id="more than ASCII"),
        pytest.param("", id="empty text"),
        pytest.param("true", id="text that looks like a boolean"),
        pytest.param(1e20, id="large float"),
        pytest.param(-7, id="negative"),
        pytest.param([1, "a", [True, []]], id="list of all kinds"),
        pytest.param([{"a b": 1, "c": {"d": []}}, {}], id="mappings in a list"),
        pytest.param({"x": {"y z": {"#": "="}}}, id="keys that need quotes"),
    ],
)
def test_toml_is_parsed_to_the_same_value(value: Any) -> None:
    assert tomllib.loads(_toml.to_toml({"value": value})) == {"value": value}


def test_toml_omits_null() -> None:
    printed = _toml.to_toml({"a": None, "b": {"c": None, "d": 1}, "e": [{"f": None, "g": 1}]})
    assert tomllib.loads(printed) == {"b": {"d": 1}, "e": [{"g": 1}]}


def test_toml_converts_number_keys_to_text() -> None:
    settings: dict[Any, Any] = {8080: {1: "x"}}
    assert tomllib.loads(_toml.to_toml(settings)) == {"8080": {"1": "x"}}
