"""Tokens of pools, and outdated copies of their CA."""

from __future__ import annotations

import re
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _authority_apply, _pool_secrets, _rotation

SETTINGS = _authority_apply.Settings(passphrase="", days=30, key_type="ecdsa-p256")
POOLS = {"web": {"token_version": 2}}


def make(folder, *, pools=True):
    store = _authority.AuthorityStore(str(folder))
    _authority_apply.AuthorityMaker(store, SETTINGS, pools=pools).carry_out()
    return store


def check(store, record, pools=POOLS):
    _pool_secrets.refuse_outdated(store, {"pools": pools, "masters": ["m1"]}, {"m1": {"contents": {_pool_secrets.RECORD: record}}})


def test_token_follows_from_key_pool_and_version(tmp_path):
    one, other = make(tmp_path / "one"), make(tmp_path / "other")
    tokens = [_pool_secrets.token(*parts) for parts in ((one, "web", 1), (one, "web", 2), (other, "web", 1), (one, "db", 1))]
    assert all(re.fullmatch(r"[a-z0-9]{6}\.[a-z0-9]{16}", token) for token in tokens)
    assert len({token[7:] for token in tokens}) == 4
    assert (tokens[0][:6] == tokens[1][:6], _pool_secrets.token(one, "web", 1)) == (True, tokens[0])


def test_cluster_without_pools_has_no_such_ca(tmp_path):
    assert not make(tmp_path / "pki", pools=False).exists("pools")


def test_each_stage_of_a_rotation_is_accepted_and_an_earlier_copy_is_not(tmp_path):
    store = make(tmp_path / "pki")
    for stage in _rotation.STAGES:
        record = _pool_secrets.record(store, POOLS)
        _rotation.Rotation(store, SETTINGS).carry_out(["pools"], stage)
        check(store, record)
        shutil.copytree(tmp_path / "pki", tmp_path / stage)
    with pytest.raises(_authority.AuthorityError, match="would be cut off"):
        check(_authority.AuthorityStore(str(tmp_path / "add")), _pool_secrets.record(store, POOLS))


def test_copy_from_before_the_pools_or_the_new_token_is_refused(tmp_path):
    store = make(tmp_path / "pki")
    with pytest.raises(_authority.AuthorityError, match="would be cut off"):
        check(make(tmp_path / "old", pools=False), _pool_secrets.record(store, POOLS))
    with pytest.raises(_authority.AuthorityError, match="Set token_version to 2"):
        check(store, _pool_secrets.record(store, POOLS), {"web": {"token_version": 1}})
