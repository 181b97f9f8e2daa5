# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the secretbox of NaCl, with which API servers encrypt values. It is XSalsa20 with Poly1305.

The library C(cryptography) has only Poly1305. Salsa20 computes many blocks at once here, which is fast enough for all Secrets of a cluster:
each of its 16 words is one large integer, with a lane of 64 bits for each block.
"""

from __future__ import annotations

import array
import contextlib
import hmac
import struct
from collections.abc import Sequence

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives.poly1305 import Poly1305

KEY_BYTES, NONCE_BYTES, TAG_BYTES = 32, 24, 16

_BLOCK_BYTES, _LANE_BYTES, _WORD = 64, 8, 0xFFFFFFFF
_CONSTANTS = struct.unpack("<4I", b"expand 32-byte k")
_COLUMNS = ((0, 4, 8, 12), (5, 9, 13, 1), (10, 14, 2, 6), (15, 3, 7, 11))
_ROWS = ((0, 1, 2, 3), (5, 6, 7, 4), (10, 11, 8, 9), (15, 12, 13, 14))
_STEPS = 10 * [
    step for a, b, c, d in (*_COLUMNS, *_ROWS) for step in ((b, a, d, 7), (c, b, a, 9), (d, c, b, 13), (a, d, c, 18))
]
"""The 20 rounds: which word changes, by the sum of which two words, rotated by how many bits."""


def seal(message: bytes, *, key: bytes, nonce: bytes) -> bytes:
    """The tag, followed by the encrypted message."""
    stream = _stream(key, nonce, KEY_BYTES + len(message))
    encrypted = _xor(message, stream[KEY_BYTES:])
    return Poly1305.generate_tag(stream[:KEY_BYTES], encrypted) + encrypted


def unseal(box: bytes, *, key: bytes, nonce: bytes) -> bytes | None:
    """The message. None if another key has sealed it, or if it was changed."""
    if len(key) != KEY_BYTES or len(nonce) != NONCE_BYTES:
        return None
    tag, encrypted = box[:TAG_BYTES], box[TAG_BYTES:]
    stream = _stream(key, nonce, KEY_BYTES + len(encrypted))
    is_authentic = hmac.compare_digest(tag, Poly1305.generate_tag(stream[:KEY_BYTES], encrypted))
    return _xor(encrypted, stream[KEY_BYTES:]) if is_authentic else None


def _stream(key: bytes, nonce: bytes, length: int) -> bytes:
    mixed = _rounds(_state(struct.unpack("<8I", key), struct.unpack("<4I", nonce[:16])), mask=_WORD)
    subkey = [mixed[index] for index in (0, 5, 10, 15, 6, 7, 8, 9)]
    blocks = -(-length // _BLOCK_BYTES)
    ones = int.from_bytes(struct.pack("<Q", 1) * blocks, "little")
    state = [word * ones for word in _state(subkey, (*struct.unpack("<2I", nonce[16:]), 0, 0))]
    state[8] = int.from_bytes(struct.pack(f"<{blocks}Q", *range(blocks)), "little")
    stream = array.array("I", bytes(blocks * _BLOCK_BYTES))
    for index, (before, after) in enumerate(zip(state, _rounds(state, mask=_WORD * ones), strict=True)):
        # The upper half of each lane has only the carry.
        stream[index::16] = array.array("I", (before + after).to_bytes(blocks * _LANE_BYTES, "little"))[::2]
    return stream.tobytes()[:length]


def _state(key: Sequence[int], middle: Sequence[int]) -> list[int]:
    return [_CONSTANTS[0], *key[:4], _CONSTANTS[1], *middle, _CONSTANTS[2], *key[4:], _CONSTANTS[3]]


def _rounds(state: Sequence[int], *, mask: int) -> list[int]:
    words = list(state)
    for target, first, second, bits in _STEPS:
        shifted = ((words[first] + words[second]) & mask) << bits
        words[target] ^= (shifted | shifted >> 32) & mask
    return words


def _xor(data: bytes, stream: bytes) -> bytes:
    return (int.from_bytes(data, "little") ^ int.from_bytes(stream, "little")).to_bytes(len(data), "little")
