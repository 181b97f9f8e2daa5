"""The IDs of keys that sign tokens."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _tokens
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority


def test_each_key_of_a_bundle_has_the_id_that_its_tokens_name(tmp_path):
    keys, expected = [_x509.make_key("ecdsa-p256") for _index in range(2)], []
    (tmp_path / _authority.SIGNING_KEY).parent.mkdir()
    for key in keys:
        (tmp_path / _authority.SIGNING_KEY).write_bytes(_x509.dump_private_key(key))
        expected.append(_authority.AuthorityStore(str(tmp_path)).read_service_account_key_id())
    assert _tokens.compute_key_ids("".join(_x509.dump_public_key(key.public_key()) for key in keys)) == expected


@pytest.mark.parametrize(
    ("token", "expected"), [("eyJraWQiOiAiYSJ9.b.c", "a"), ("e30.b.c", ""), ("W10.b.c", ""), ("ä", ""), ("", "")]
)
def test_key_id(token, expected):
    assert _tokens.read_key_id(token) == expected
