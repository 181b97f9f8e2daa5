# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compresses files that are sent to hosts, with zlib, which every Python has."""

from __future__ import annotations

import zlib
from collections.abc import Iterable, Iterator

FORMAT = "zlib"
# The fastest level, because hosts wait while hundreds of megabytes are compressed.
_LEVEL = 1


class CompressionError(Exception):
    """Data cannot be decompressed."""


def compress(blocks: Iterable[bytes]) -> Iterator[bytes]:
    """Compress blocks of data."""
    stream = zlib.compressobj(_LEVEL)
    for block in blocks:
        yield stream.compress(block)
    yield stream.flush()


def decompress(blocks: Iterable[bytes]) -> Iterator[bytes]:
    """Decompress blocks of data."""
    stream = zlib.decompressobj()
    try:
        for block in blocks:
            yield stream.decompress(block)
        yield stream.flush()
    except zlib.error as error:
        raise CompressionError(str(error)) from error
    if not stream.eof:
        raise CompressionError("it is cut off")
