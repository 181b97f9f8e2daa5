from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _references

VARIABLES = {
    "flags": {"port": "{{ port }}", "urls": ["https://{{ address }}:{{ port }}"]},
    "port": "{{ base + 1 }}",
    "base": 6442,
    "address": "not an expression, although it names the port",
    "loop": "{{ loop }}",
    "indirect": "{{ lookup('ansible.builtin.vars', 'ba' ~ 'se') }}",
}


def test_variables_come_after_those_that_they_use():
    uses = _references.count_uses(["{{ flags }} {{ missing.base }}"], VARIABLES)
    known = [(name, count) for name, count in uses.items() if name != "https"]
    assert known == [("base", 1), ("port", 2), ("address", 1), ("flags", 1), ("missing", 1)]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param("{{ port }}", {"port", "base"}, id="through another variable"),
        pytest.param("{% if base %}{% endif %}", {"base"}, id="statement"),
        pytest.param("{{ loop }}", {"loop"}, id="itself"),
        pytest.param("the port", set(), id="plain text"),
        pytest.param("{{ indirect }}", set(VARIABLES), id="lookup vars"),
        pytest.param("{{ vars['ba' ~ 'se'] }}", set(VARIABLES), id="the variable vars"),
        pytest.param("{{ lookup('template', 'own.j2') }}", set(VARIABLES), id="lookup template"),
        pytest.param("{%- include 'own.j2' %}", set(VARIABLES), id="include"),
    ],
)
def test_template_keeps_each_variable_that_it_can_read(text, expected):
    kept = _references.without_unused({**VARIABLES, "required": 1}, text, optional=VARIABLES)
    assert set(kept) == {*expected, "required"}
