"""Which of two copies of pki is the older one."""

from __future__ import annotations

import itertools
import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _generations, _rotation
from tests import keys

KEYS, FORMER = _authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS


def behind(ours, theirs, passphrase="", **more):
    return _generations.find_outdated(
        _generations.read_generations(ours, passphrase), _generations.read_generations(theirs, passphrase), **more
    )


@pytest.mark.parametrize("name", ["kubernetes", "service_account", "encryption"])
def test_each_stage_of_a_rotation_is_newer_than_those_before(name):
    copies = [keys.made()]
    for stage in (*_rotation.STAGES, _rotation.ADD):
        copies.append(keys.rotated(copies[-1], name, stages=[stage]))
    for (one, ours), (other, theirs) in itertools.product(enumerate(copies), repeat=2):
        assert bool(behind(ours, theirs)) == (one < other), (one, other)


def test_copy_from_the_middle_of_a_rotation_is_older_also_without_its_progress():
    used = keys.rotated(keys.made(), "etcd", stages=[_rotation.ADD, _rotation.USE])
    done = keys.rotated(used, "etcd", stages=[_rotation.DROP])
    assert behind(keys.without(used, _authority.PROGRESS_FILE), done)


def test_signing_key_of_two_rotations_ago_needs_what_the_remote_has_seen():
    last = keys.rotated(keys.rotated(keys.made(), "service_account"), "service_account")
    assert behind(keys.made(), last, seen=_generations.read_generations(keys.made(), "").known) == [
        "service_account is from before a rotation"
    ]


def test_other_cluster_is_neither_older_nor_a_replacement():
    assert behind(keys.made(), keys.made("other")) == []
    assert not _generations.can_replace(keys.made(), keys.made("other"), "")


@pytest.mark.parametrize("name", [KEYS, "etcd/ca.key", "front_proxy/ca.crt", _authority.SIGNING_KEY])
def test_deleted_file_is_missing(name):
    files = keys.without(keys.made(), name)
    assert (_generations.find_missing_files(files), behind(files, keys.made())) == ([name], [f"{name} is missing"])


def test_program_that_signs_counts_as_the_key():
    files = {**keys.without(keys.made(), "etcd/ca.key"), "etcd/sign": b""}
    assert (_generations.find_missing_files(files), behind(files, keys.made())) == ([], [])


def test_what_users_and_repairs_do_on_purpose_is_not_older():
    done = keys.rotated(keys.made(), "kubernetes", "encryption")
    put_back = json.dumps(json.loads(done[KEYS]) + json.loads(done[FORMER])).encode()
    assert behind({**done, KEYS: put_back}, done) == []
    assert behind({**done, _authority.PROGRESS_FILE: b'{"kubernetes": "use"}'}, done) == []
    assert behind(keys.without(done, FORMER, "kubernetes/former.key"), done) == []
    assert behind(done, {**done, "etcd/next.crt": keys.made("other")["etcd/ca.crt"]}) == []


def test_copy_replaces_another_only_with_all_its_encryption_keys():
    old, new = keys.made(), keys.rotated(keys.made(), "encryption")
    assert _generations.can_replace(new, old, "")
    assert not _generations.can_replace(old, new, "")
    assert not _generations.can_replace(keys.without(new, FORMER), old, "")
    locked = {**old, KEYS: _vault.encrypt(old[KEYS], "former passphrase")}
    assert [_generations.can_replace(new, locked, one) for one in ("former passphrase", "another")] == [True, False]
