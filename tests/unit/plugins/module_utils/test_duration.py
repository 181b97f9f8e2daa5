"""Durations in the format of Go."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _duration


@pytest.mark.parametrize(
    ("text", "seconds"),
    [
        ("0", 0),
        ("15s", 15),
        ("500m", 30_000),
        ("500ms", 0.5),
        ("1m500ms", 60.5),
        ("48h0m0s", 172_800),
        ("1.5h", 5400),
        (".5s", 0.5),
        ("2.s", 2),
        ("7us", 7e-6),
        ("7\u00b5s", 7e-6),
        ("7\u03bcs", 7e-6),
        ("7ns", 7e-9),
        ("+1m", 60),
        ("-1m30s", -90),
    ],
)
def test_length_of_a_duration(text, seconds):
    assert _duration.parse_seconds(text) == pytest.approx(seconds)


@pytest.mark.parametrize("text", ["", "15", "s", ".s", "1d", "1d2h", "1 h", "1.2.3s", "1min", "--1s"])
def test_other_text_is_no_duration(text):
    assert (_duration.PATTERN.fullmatch(text), _duration.parse_seconds(text)) == (None, 0)
