"""Compression and decompression of artifacts, and detection of damaged data."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _compression


def random_bytes(size: int) -> bytes:
    """Reproducible bytes that cannot be compressed."""
    return b"".join(hashlib.sha256(str(number).encode()).digest() for number in range(size // 32 + 1))[:size]


CONTENTS = [
    pytest.param(b"", id="empty"),
    pytest.param(b"short", id="short"),
    # Larger than the input and output buffers.
    pytest.param(b"\0" * (3 << 20), id="zeros"),
    pytest.param(random_bytes((2 << 20) + 7), id="random"),
    pytest.param(random_bytes(5000) * 700, id="repeated"),
]


def blocks(content: bytes, size: int) -> Iterator[bytes]:
    return (content[start : start + size] for start in range(0, len(content), size))


@pytest.mark.parametrize("content", CONTENTS)
@pytest.mark.parametrize("size", [1 << 20, 65_537])
def test_decompressed_content_equals_the_original(content: bytes, size: int) -> None:
    compressed = b"".join(_compression.compress(blocks(content, size)))
    assert b"".join(_compression.decompress(blocks(compressed, size))) == content


@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(lambda compressed: compressed[:-9], id="truncated"),
        pytest.param(lambda compressed: compressed[:40] + b"\xff" * 40 + compressed[80:], id="changed"),
    ],
)
def test_damaged_data_never_gives_the_original_content(damage: object) -> None:
    content = random_bytes(100_000)
    compressed = b"".join(_compression.compress([content]))
    assert callable(damage)
    try:
        content_after = b"".join(_compression.decompress([damage(compressed)]))
    except _compression.CompressionError:
        content_after = b""
    assert content_after != content


def test_truncated_data_is_an_error() -> None:
    compressed = b"".join(_compression.compress([random_bytes(100_000)]))
    with pytest.raises(_compression.CompressionError, match=r"cut off|incomplete"):
        list(_compression.decompress([compressed[: len(compressed) // 2]]))
