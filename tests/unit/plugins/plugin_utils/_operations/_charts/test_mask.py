"""Secret values in diffs and errors."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._charts._mask import SecretMask

MASK = SecretMask(
    ['Tr0ub"4dor&3', "12345678", "first-line\nsecond-line", "admin"], "url sql db port replicas admin line"
)


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ("  replicas: 3", "  replicas: 3"),
        ('url: "sql://Tr0ub\\"4dor&3@db"', 'url: "sql://(hidden)@db"'),
        pytest.param("db: admin", "db: (hidden)", id="also a word of the chart"),
        pytest.param("db: 9f86d081884c7d65", "db: (hidden)", id="hashed"),
        pytest.param("db: 3&rod4'bu0rT", "db: (hidden)", id="transformed"),
        ("port: 1.2345678e+07", "port: (hidden)"),
        ("second-line\x1b", "(hidden)"),
    ],
)
def test_line(line, expected):
    assert MASK.redact_manifest_line(line) == expected


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ('Invalid value: "TR0UB\\"4DOR\\u00263"', 'Invalid value: "(hidden)"'),
        ("line 3: cannot unmarshal `1234567...`", "line 3: cannot unmarshal `(hidden)...`"),
        ("got 1.2345678e+07", "got 1.(hidden)+07"),
        ('{"url":"c3FsOi8vc2hvcDoxMjM0NTY3OEBkYg=="}', '{"url":"(hidden)"}'),
        (
            "resource Deployment/shop1/frontend not ready.\nKind=Secret",
            "resource Deployment/shop1/frontend not ready. Kind=Secret",
        ),
    ],
)
def test_message(message, expected):
    assert MASK.redact_error(message) == expected
