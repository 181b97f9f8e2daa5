"""Hiding given texts, in each form in which a program may print them."""

from __future__ import annotations

import base64
import html
import json
import urllib.parse

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _failure_cause, _problem, _redaction
from ansible_collections.quorate.kubernetes.plugins.module_utils._components import _setting_changes
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _text_mask

TEXT = 'Zebra\'s "quoted" 100% <wörd> [a, b] /and\\more, ' * 3 + "Zebra"
LONG = "Zebra crossing " * 100


def make_mask(*texts: str) -> _text_mask.TextMask:
    return _text_mask.TextMask(_text_mask.list_forms(_text_mask.list_encodings(texts)))


@pytest.mark.parametrize(
    "form",
    [
        pytest.param(TEXT, id="plain"),
        pytest.param(TEXT.lower(), id="lower case"),
        pytest.param(json.dumps(TEXT)[1:-1], id="JSON"),
        pytest.param(json.dumps(json.dumps(TEXT))[3:-3], id="JSON twice"),
        pytest.param(repr(TEXT)[1:-1], id="Python"),
        pytest.param(yaml.dump(TEXT, width=20, allow_unicode=True, default_style="'")[1:-2], id="folded YAML"),
        pytest.param(TEXT.replace("%", "%%"), id="unit"),
        pytest.param(urllib.parse.quote(TEXT), id="path of a URL"),
        pytest.param(urllib.parse.quote_plus(TEXT), id="query of a URL"),
        pytest.param(html.escape(TEXT), id="HTML"),
        pytest.param(TEXT.encode().hex().upper(), id="hexadecimal"),
    ],
)
def test_text_is_hidden_in_each_form(form):
    assert make_mask(TEXT).hide(f"before {form} after") == "before (secret) after"


@pytest.mark.parametrize("prefix", ["", "a", "ab"])
def test_text_is_hidden_inside_base64(prefix):
    hidden = make_mask(TEXT).hide(base64.b64encode(f"{prefix}{TEXT}".encode()).decode())
    assert len(hidden.replace("(secret)", "")) <= 7


@pytest.mark.parametrize(
    "shorten",
    [
        _problem.show,
        _problem.to_one_line,
        _failure_cause._sanitize,
        lambda text: _setting_changes.describe("a.toml", before="a = 1", after=f'a = "{text}"')[0],
    ],
)
def test_truncated_text_is_hidden(shorten):
    hidden = make_mask(LONG).hide(shorten(LONG))
    assert hidden.endswith("(secret)...")
    assert "Zebra" not in hidden


def test_rest_of_a_text_that_a_host_has_redacted_is_hidden():
    url = "https://hooks.example.com/zebra?token=abcdef"
    assert make_mask(url).hide(_redaction.Redactor().redact(f"url {url}")) == "url (secret)"


@pytest.mark.parametrize(
    ("texts", "text", "expected"),
    [
        pytest.param(["7 chars"], "7 chars", "7 chars", id="short"),
        pytest.param(["8 chars."], "x8 chars.x", "x(secret)x", id="just long enough"),
        pytest.param(["https://zebra.example.com"], "https://other", "https://other", id="the same beginning"),
        pytest.param(["abcdefgh", "efghijkl"], "abcdefghijkl", "(secret)", id="overlapping"),
        pytest.param(["abcdefgh"], "abcdefgh, abcdefgh", "(secret), (secret)", id="twice"),
        pytest.param(["first line\nsecond line"], "+ second line", "+ (secret)", id="one of its lines"),
        pytest.param(["https://anna:in-the-URL@proxy"], "in-the-URL", "(secret)", id="login"),
    ],
)
def test_only_the_texts_are_hidden(texts, text, expected):
    assert make_mask(*texts).hide(text) == expected


def test_data_keeps_its_keys_and_types():
    data = {"abcdefgh": ["abcdefgh", 1, None]}
    assert make_mask("abcdefgh").hide_in(data) == {"abcdefgh": ["(secret)", 1, None]}
