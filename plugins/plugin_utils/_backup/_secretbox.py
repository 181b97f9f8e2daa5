# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the secretbox of NaCl, with which API servers encrypt values.

It is XSalsa20 with Poly1305. PyNaCl computes it. The rest of this file is for a control node that lacks PyNaCl, and has
to restore a cluster anyway. The library C(cryptography) has only Poly1305. Salsa20 computes many blocks at once here:
each of its 16 words is one large integer, with a lane of 64 bits for each block.
"""

from __future__ import annotations

import array
import contextlib
import hmac
import math
import struct
from collections.abc import Sequence

with contextlib.suppress(ImportError):  # _x509.py reports it.
    from cryptography.hazmat.primitives.poly1305 import Poly1305

try:
    from nacl.bindings import crypto_secretbox, crypto_secretbox_open
    from nacl.exceptions import CryptoError
except ImportError:
    HAS_PYNACL = False
else:
    HAS_PYNACL = True

MISSING_PYNACL = (
    "The control node lacks the Python library PyNaCl, so a snapshot with many Secrets takes minutes longer. "
    "Install the collection's requirements.txt for the Python that runs Ansible."
)

KEY_BYTES = 32
NONCE_BYTES = 24
TAG_BYTES = 16


_BLOCK_BYTES = 64
_LANE_BYTES = 8
_WORD_MASK = 0xFFFFFFFF

_CONSTANTS = struct.unpack("<4I", b"expand 32-byte k")
_COLUMNS = ((0, 4, 8, 12), (5, 9, 13, 1), (10, 14, 2, 6), (15, 3, 7, 11))
_ROWS = ((0, 1, 2, 3), (5, 6, 7, 4), (10, 11, 8, 9), (15, 12, 13, 14))


def _list_double_round_steps() -> list[tuple[int, int, int, int]]:
    steps = []
    for a, b, c, d in _COLUMNS + _ROWS:
        quarter_round = [(b, a, d, 7), (c, b, a, 9), (d, c, b, 13), (a, d, c, 18)]
        steps.extend(quarter_round)
    return steps


_STEPS = 10 * _list_double_round_steps()
"""The 20 rounds: which word changes, by the sum of which two words, rotated by how many bits."""


def seal(message: bytes, *, key: bytes, nonce: bytes) -> bytes:
    """Encrypt a message. Return the authentication tag, followed by the ciphertext."""
    if HAS_PYNACL:
        return crypto_secretbox(message, nonce, key)
    stream = _generate_stream(key, nonce, KEY_BYTES + len(message))
    encrypted = _xor(message, stream[KEY_BYTES:])
    return Poly1305.generate_tag(stream[:KEY_BYTES], encrypted) + encrypted


def unseal(box: bytes, *, key: bytes, nonce: bytes) -> bytes | None:
    """Decrypt a message. Return None if another key has sealed it, or if it was changed."""
    if len(key) != KEY_BYTES or len(nonce) != NONCE_BYTES:
        return None
    if HAS_PYNACL:
        try:
            return crypto_secretbox_open(box, nonce, key)
        except CryptoError:
            return None
    tag = box[:TAG_BYTES]
    encrypted = box[TAG_BYTES:]
    stream = _generate_stream(key, nonce, KEY_BYTES + len(encrypted))
    expected_tag = Poly1305.generate_tag(stream[:KEY_BYTES], encrypted)
    if not hmac.compare_digest(tag, expected_tag):
        return None
    return _xor(encrypted, stream[KEY_BYTES:])


def _derive_subkey(key: bytes, nonce_start: bytes) -> list[int]:
    """Compute HSalsa20 of the key and the first 16 bytes of the nonce."""
    state = _build_state(struct.unpack("<8I", key), struct.unpack("<4I", nonce_start))
    mixed = _apply_rounds(state, mask=_WORD_MASK)
    return [mixed[index] for index in (0, 5, 10, 15, 6, 7, 8, 9)]


def _generate_stream(key: bytes, nonce: bytes, length: int) -> bytes:
    """Generate the key stream of XSalsa20, all blocks at once."""
    subkey = _derive_subkey(key, nonce[:16])
    nonce_words = struct.unpack("<2I", nonce[16:])
    first_block = _build_state(subkey, (*nonce_words, 0, 0))

    blocks = math.ceil(length / _BLOCK_BYTES)
    # This has a 1 in each lane, so a multiplication copies a word into all lanes.
    ones = int.from_bytes(struct.pack("<Q", 1) * blocks, "little")
    state = [word * ones for word in first_block]
    # Blocks differ only in word 8, their counter.
    state[8] = int.from_bytes(struct.pack(f"<{blocks}Q", *range(blocks)), "little")
    mixed = _apply_rounds(state, mask=_WORD_MASK * ones)

    stream = array.array("I", bytes(blocks * _BLOCK_BYTES))
    for index, (before, after) in enumerate(zip(state, mixed, strict=True)):
        lanes = (before + after).to_bytes(blocks * _LANE_BYTES, "little")
        # The upper half of each lane has only the carry.
        stream[index::16] = array.array("I", lanes)[::2]
    return stream.tobytes()[:length]


def _build_state(key: Sequence[int], inputs: Sequence[int]) -> list[int]:
    return [_CONSTANTS[0], *key[:4], _CONSTANTS[1], *inputs, _CONSTANTS[2], *key[4:], _CONSTANTS[3]]


def _apply_rounds(state: Sequence[int], *, mask: int) -> list[int]:
    words = list(state)
    for target, first, second, bits in _STEPS:
        shifted = ((words[first] + words[second]) & mask) << bits
        words[target] ^= (shifted | shifted >> 32) & mask
    return words


def _xor(data: bytes, stream: bytes) -> bytes:
    result = int.from_bytes(data, "little") ^ int.from_bytes(stream, "little")
    return result.to_bytes(len(data), "little")
