"""Tokens of pools."""

from __future__ import annotations

import re

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _authority,
    _authority_apply,
    _pool_secrets,
)

SETTINGS = _authority_apply.AuthoritySettings(passphrase="", days=30, key_type="ecdsa-p256")


def make(folder, *, pools=True):
    store = _authority.AuthorityStore(str(folder))
    _authority_apply.AuthorityMaker(store, SETTINGS, pools=pools).carry_out()
    return store


def test_token_follows_from_key_pool_and_version(tmp_path):
    one, other = make(tmp_path / "one"), make(tmp_path / "other")
    tokens = [
        _pool_secrets.derive_token(*parts)
        for parts in ((one, "web", 1), (one, "web", 2), (other, "web", 1), (one, "db", 1))
    ]
    assert all(re.fullmatch(r"[a-z0-9]{6}\.[a-z0-9]{16}", token) for token in tokens)
    assert len({token[7:] for token in tokens}) == 4
    assert (tokens[0][:6] == tokens[1][:6], _pool_secrets.derive_token(one, "web", 1)) == (True, tokens[0])


def test_cluster_without_pools_has_no_such_ca(tmp_path):
    assert not make(tmp_path / "pki", pools=False).exists("pools")


def test_record_that_ansible_core_2_18_has_written_with_single_quotes_is_read():
    record = {"token_key": "5d60", "token_versions": {"web": 2}, "trusted": ["f0b5"]}
    assert _pool_secrets.parse_record({"contents": {_pool_secrets.RECORD: str(record)}}) == record
