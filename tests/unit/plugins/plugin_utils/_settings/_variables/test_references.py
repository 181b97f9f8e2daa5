from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _jinja
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables import _expressions, _references

VARIABLES = {
    "flags": {"port": "{{ port }}", "urls": ["https://{{ address }}:{{ port }}"]},
    "port": "{{ base + 1 }}",
    "base": 6442,
    "address": "not an expression, although it names the port",
    "loop": "{{ loop }}",
    "indirect": "{{ lookup('ansible.builtin.vars', 'ba' ~ 'se') }}",
}


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        pytest.param("{{ flags }} {{ missing.base }}", {"flags", "port", "base", "address", "missing"}, id="mapping"),
        pytest.param("{% if base %}{% endif %}", {"base"}, id="statement"),
        pytest.param("{{ loop }}", {"loop"}, id="itself"),
        pytest.param("the port", set(), id="plain text"),
        pytest.param("{{ lookup('ansible.builtin.env', address) | default('') }}", {"address"}, id="known lookup"),
        pytest.param("{{ [base] | map('int') | select('gt', 1) }}", {"base"}, id="known filter by its name"),
    ],
)
def test_reads_that_the_syntax_shows(text, expected):
    assert _references.find_reads(text, VARIABLES) == expected


@pytest.mark.parametrize(
    "text",
    [
        "{{ indirect }}",
        "{{ vars['ba' ~ 'se'] }}",
        "{{ lookup('template', 'own.j2') }}",
        "{{ q('community.general.merge_variables', 'base') }}",
        "{{ lookup('env', '{{ address }}') }}",
        "{% set read = lookup %}{{ read('vars', 'base') }}",
        "{{ 1 | own_filter }}",
        "{{ [1] | map('own_filter') }}",
        "{%- include 'own.j2' %}",
        "{% from 'own.j2' import own with context %}",
        "#jinja2:variable_start_string:'[%', variable_end_string:'%]'\n[% base %]",
        "{% do base %}",
    ],
)
def test_other_reads_are_unknown(text):
    assert _references.find_reads(text, VARIABLES) is None


def test_variables_come_after_those_that_they_use():
    counts = _references.count_words(["{{ flags }} {{ missing.base }}"], VARIABLES)
    known = [(name, count) for name, count in counts.items() if name != "https"]
    assert known == [("base", 1), ("port", 2), ("address", 1), ("flags", 1), ("missing", 1)]


@pytest.mark.parametrize(
    ("text", "printed"),
    [
        ("{{ port }} {{ base | default(1) }} {% if a %}{{ b }}{% endif %}", {"port"}),
        ("{% set port = 1 %}{{ port }}", set()),
        ("{% extends 'other.j2' %}{{ port }}", set()),
    ],
)
def test_variables_that_a_template_is_certain_to_need(text, printed):
    assert _references.list_printed(text) == printed


def test_words_of_the_roles_include_all_their_variables():
    for name, value in _expressions.load_all_role_variables().items():
        assert set(_references.list_words(value)).issuperset(_jinja.list_variables(value)), name
