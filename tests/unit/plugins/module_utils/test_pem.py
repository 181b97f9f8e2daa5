"""Blocks of PEM among other content."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _pem

CERTIFICATE = "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----"
KEY = CERTIFICATE.replace("CERTIFICATE", "PRIVATE KEY")


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        pytest.param(f"# A comment\n{KEY}\n{CERTIFICATE}\n{CERTIFICATE}", [CERTIFICATE] * 2, id="beside a key"),
        pytest.param(b"\xff\0" + CERTIFICATE.encode() + b"\xfe", [CERTIFICATE], id="in binary data"),
        pytest.param(CERTIFICATE.replace("\n", "\r\n"), [CERTIFICATE.replace("\n", "\r\n")], id="from Windows"),
        pytest.param(f"-----BEGIN CERTIFICATE-----\nQUJD\n{KEY}", [], id="cut off before a key"),
        pytest.param(CERTIFICATE.replace("END CERTIFICATE", "END PRIVATE KEY"), [], id="another end"),
    ],
)
def test_only_complete_blocks_with_the_label_are_found(content, expected):
    assert [block.text for block in _pem.find_blocks(content, _pem.CERTIFICATE)] == expected
