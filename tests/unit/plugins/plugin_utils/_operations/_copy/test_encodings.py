"""A token is found in the forms in which tools store it."""

from __future__ import annotations

import base64
import gzip
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._copy._encodings import iter_decodings

TOKEN = b"abcdef.0123456789abcdef"
USER_DATA = b"#cloud-config\n" + b"x" * 35 + TOKEN + b"\n"
ENCODED = base64.b64encode(USER_DATA)


@pytest.mark.parametrize(
    "content",
    [
        pytest.param(base64.b64encode(TOKEN), id="alone"),
        *(pytest.param(b"\x12" + b"A" * count + ENCODED + b"z", id=f"after {count} letters") for count in range(4)),
        pytest.param(base64.encodebytes(USER_DATA), id="lines"),
        pytest.param(json.dumps(base64.encodebytes(USER_DATA).decode()).encode(), id="lines in JSON"),
        pytest.param(b"\x12\x50" + gzip.compress(USER_DATA) + b"\x1a", id="gzip"),
        pytest.param(base64.b64encode(gzip.compress(b"data: " + base64.b64encode(ENCODED))), id="Helm release"),
    ],
)
def test_token_is_found(content):
    assert TOKEN not in content
    assert any(TOKEN in text for text in iter_decodings(content))


def test_damaged_gzip_is_no_error():
    assert list(iter_decodings(b"\x1f\x8b\x08\xff\xff")) == [b"\x1f\x8b\x08\xff\xff"]
