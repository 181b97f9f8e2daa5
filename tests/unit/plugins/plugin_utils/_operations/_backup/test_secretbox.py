"""The secretbox is that of NaCl."""

from __future__ import annotations

import hashlib

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _secretbox

KEY, NONCE = bytes(range(32)), bytes(range(100, 124))

# By the length of the message: how the SHA-256 of the result of crypto_secretbox_easy of libsodium begins.
LIBSODIUM = {
    0: "e59d55482053528323074dee8085bb8c",
    1: "4001bea585388a53a0f414897f46191f",
    32: "f7e7b6680768a0a6361fe6ead614a6a7",
    33: "b42de854538c1146161a85d2593ea6ed",
    96: "b22d6aa028598def8bc79eeaa34ca868",
    1000: "0652b19434c83a89c911ffb0be9ae63b",
    70000: "62124cc80079b87c519daa1ccb3e0c08",
}


@pytest.mark.parametrize("length", LIBSODIUM)
def test_box_is_that_of_libsodium_and_opens(length):
    message = bytes(index % 251 for index in range(length))
    box = _secretbox.seal(message, key=KEY, nonce=NONCE)
    assert hashlib.sha256(box).hexdigest()[:32] == LIBSODIUM[length]
    assert _secretbox.unseal(box, key=KEY, nonce=NONCE) == message


def test_changed_box_or_other_key_does_not_open():
    box = _secretbox.seal(b"password", key=KEY, nonce=NONCE)
    changed = [box[:index] + bytes([box[index] ^ 1]) + box[index + 1 :] for index in range(len(box))]
    assert {_secretbox.unseal(one, key=KEY, nonce=NONCE) for one in (*changed, box[:-1], box[:5], b"")} == {None}
    assert {_secretbox.unseal(box, key=key, nonce=NONCE) for key in (bytes(32), KEY[:16], b"")} == {None}
    assert _secretbox.unseal(box, key=KEY, nonce=NONCE[:3]) is None
