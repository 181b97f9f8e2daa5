# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: undoes base64 and gzip anywhere in a value, so that a search finds what they hide."""

from __future__ import annotations

import base64
import re
import zlib
from collections.abc import Iterator

# The shortest credential is a bootstrap token of 23 characters.
_BASE64 = re.compile(rb"[A-Za-z0-9+/\r\n]{30,}")
_GZIP = b"\x1f\x8b\x08"
_GZIP_WINDOW = 16 + zlib.MAX_WBITS
_MOST_BYTES = 32 * 2**20
# A Helm release has base64, gzip, the base64 of a Secret, and that of its content, which may be compressed user data.
_DEEPEST = 6


def iter_decodings(content: bytes, *, depth: int = 0) -> Iterator[bytes]:
    """Yield the content, and all that its parts may decode to."""
    yield content
    if depth < _DEEPEST:
        for decoded in (*_decompress(content), *_decode_base64(content)):
            yield from iter_decodings(decoded, depth=depth + 1)


def _decompress(content: bytes) -> list[bytes]:
    start = content.find(_GZIP)
    try:
        return [zlib.decompressobj(_GZIP_WINDOW).decompress(content[start:], _MOST_BYTES)] if start >= 0 else []
    except zlib.error:
        return []


def _decode_base64(content: bytes) -> Iterator[bytes]:
    # JSON has escaped line breaks.
    for found in _BASE64.findall(content.replace(b"\\n", b"\n")):
        text = found.translate(None, b"\r\n")
        # The bytes before it may look like base64 too, so it can begin at any position of a group.
        for start in range(4):
            aligned = text[start:]
            yield base64.b64decode(aligned + b"A" * (-len(aligned) % 4))
