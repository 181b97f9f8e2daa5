"""Flags in a systemd unit."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _unit_arguments


@pytest.mark.parametrize(
    ("value", "printed"),
    [
        pytest.param(True, "true", id="true"),
        pytest.param(False, "false", id="false"),
        pytest.param(0, "0", id="zero"),
        pytest.param(1.5, "1.5", id="float"),
        pytest.param("2h", "2h", id="text"),
        pytest.param(["Node", "RBAC"], "Node,RBAC", id="list"),
        pytest.param([True, 1], "true,1", id="list of values"),
        pytest.param({"A": True, "B": False}, "A=true,B=false", id="mapping"),
        pytest.param([], "", id="empty list"),
        pytest.param({}, "", id="empty mapping"),
    ],
)
def test_scalar(value: Any, printed: str) -> None:
    assert _unit_arguments.format_scalar(value) == printed


# tests/integration/components checks how systemd parses these arguments.
@pytest.mark.parametrize(
    ("flags", "printed"),
    [
        pytest.param({}, "", id="none"),
        pytest.param({"v": 2, "a": True}, "  --a=true \\\n  --v=2", id="sorted"),
        pytest.param({"a": None, "b": "", "c": [], "d": {}}, "", id="null and empty are left out"),
        pytest.param({"a": False, "b": 0}, "  --a=false \\\n  --b=0", id="false and zero are not empty"),
        pytest.param({"a": "two words"}, '  "--a=two words"', id="space"),
        pytest.param({"a": 'say "hi"'}, '  "--a=say \\"hi\\""', id="quotes"),
        pytest.param({"a": "it's"}, '  "--a=it\'s"', id="apostrophe"),
        pytest.param({"a": "\\d"}, '  "--a=\\\\d"', id="backslash"),
        pytest.param({"a": "100%"}, "  --a=100%%", id="specifier"),
        pytest.param({"a": "$HOME"}, "  --a=$$HOME", id="variable"),
        pytest.param({"a": "x;y"}, '  "--a=x;y"', id="semicolon"),
        pytest.param({"a": "ä"}, "  --a=ä", id="more than ASCII"),
    ],
)
def test_unit_arguments(flags: dict[str, Any], printed: str) -> None:
    assert _unit_arguments.format_unit_arguments(flags) == printed


@pytest.mark.parametrize("value", ["a\nExecStartPre=/bin/evil", "a\rb", "a\x00b", "a\tb", "\x7f"])
def test_control_characters_are_an_error(value: str) -> None:
    with pytest.raises(_unit_arguments.FlagError, match="The flag a contains"):
        _unit_arguments.format_unit_arguments({"a": value})
