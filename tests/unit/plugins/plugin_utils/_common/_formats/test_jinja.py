"""Questions about templates are answered from their syntax, and not from their words."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _jinja


@pytest.mark.parametrize(
    ("value", "names"),
    [
        ("a word", []),
        ("{{ a.b | quorate.kubernetes.c(d=e) ~ 'f' }} g", ["a", "e"]),
        ({"a": ["{{ b }}", 1, None, {"c": "{{ b }}"}]}, ["b", "b"]),
    ],
)
def test_variables(value, names):
    assert _jinja.list_variables(value) == names


@pytest.mark.parametrize(
    ("value", "expected"),
    [("{{ a if b\nelse c }}", True), (["{{ a if b }}"], True), ("{{ 'this or else that' }}", False), (1, False)],
)
def test_conditions(value, expected):
    assert _jinja.has_condition(value) == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("{{ c | default(a.b ~ '/pki') }}", True),
        ("{{ a.b }}{{ a.c }}", False),
        ("{{ a.b_c }}", False),
        ("a.b {{ 'a.b' }}", False),
    ],
)
def test_reads_of_one_attribute(text, expected):
    assert _jinja.reads_only_attribute(text, variable="a", attribute="b") == expected
