"""The search for the keys of a snapshot."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _keys, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client
from tests import snapshots

FIRST, SECOND, THIRD = (_authority_apply.create_encryption_key() for _index in range(3))
KEYS, FORMER = _authority.ENCRYPTION_KEYS, _authority.FORMER_ENCRYPTION_KEYS


def needs_of(*keys):
    return _snapshot.list_required_keys(
        _snapshot.StoredValue(f"/registry/secrets/a/{key['name']}", snapshots.encrypted(b"x", key)) for key in keys
    )


def listed(*keys):
    return json.dumps(keys).encode()


def place(name, *keys):
    return _keys.KeySource(name, lambda: {KEYS: listed(*keys)})


class Remote:
    path = "bucket"

    def __init__(self, files):
        self.files = files

    def list_files(self):
        if self.files is None:
            raise _client.Unavailable("It is down.")
        return sorted(self.files)

    def read(self, name):
        return self.files[name]


def test_current_and_former_keys_of_pki_are_found_and_no_other_place_is_read(tmp_path):
    (tmp_path / "encryption").mkdir()
    (tmp_path / KEYS).write_bytes(listed(THIRD))
    (tmp_path / FORMER).write_bytes(_vault.encrypt(listed(FIRST, SECOND), "old"))
    places = [*_keys.iter_pki_directory(str(tmp_path)), _keys.KeySource("later", pytest.fail)]
    search = _keys.find_keys(needs_of(FIRST, THIRD), places, passphrases=["new", "old"])
    assert (search.found_in, search.missing, search.problems) == (
        dict.fromkeys([FIRST["name"], THIRD["name"]], str(tmp_path)),
        [],
        [],
    )


def test_key_with_the_right_name_counts_only_if_it_decrypts():
    namesake = place("other cluster", {**SECOND, "name": FIRST["name"]})
    assert _keys.find_keys(needs_of(FIRST), [namesake], passphrases=[]).missing == needs_of(FIRST)
    assert _keys.find_keys(needs_of(FIRST), [namesake, place("own", FIRST)], passphrases=[]).found_in == {
        FIRST["name"]: "own"
    }


def test_damaged_sample_does_not_hide_its_key():
    whole = snapshots.encrypted(b"secret", FIRST)
    needs = _snapshot.list_required_keys(
        _snapshot.StoredValue(f"/registry/secrets/a/{len(content)}", content) for content in (whole[:-1], whole)
    )
    assert _keys.find_keys(needs, [place("own", FIRST)], passphrases=[]).found_in == {FIRST["name"]: "own"}


def test_newest_archive_that_opens_is_used_and_the_others_are_reported(tmp_path):
    for day, passphrase in ((1, "right"), (2, "right"), (3, "other")):
        (tmp_path / f"2026010{day}T000000Z.pki.vault").write_bytes(
            _archive.create_archive({KEYS: listed(FIRST)}, passphrase)
        )
    search = _keys.find_keys(
        needs_of(FIRST),
        _keys.iter_local_archives([str(tmp_path), str(tmp_path / "none")], passphrase="right"),
        passphrases=[],
    )
    assert search.found_in == {FIRST["name"]: str(tmp_path / "20260102T000000Z.pki.vault")}
    assert ["20260103" in problem and "passphrase" in problem for problem in search.problems] == [True]


def test_archives_of_the_remote_are_searched_from_the_newest():
    def state(content):
        return _vault.encrypt(_archive.pack({f"pki/{KEYS}": content}, below=""), "right")

    contents = [listed(FIRST), listed(FIRST, SECOND), b"{", listed(THIRD)]
    remote = Remote(
        {f"state/00000{number}-20260101T000000Z-ab.vault": state(one) for number, one in enumerate(contents)}
    )
    search = _keys.find_keys(needs_of(FIRST), _keys.iter_storage_archives(remote, passphrase="right"), passphrases=[])
    assert search.found_in == {FIRST["name"]: "state/000001-20260101T000000Z-ab.vault in bucket"}
    assert (len(search.searched), len(search.problems)) == (3, 1)


def test_remote_that_is_down_is_a_problem():
    search = _keys.find_keys(
        needs_of(FIRST), _keys.iter_storage_archives(Remote(None), passphrase="right"), passphrases=[]
    )
    assert (search.missing, search.problems) == (needs_of(FIRST), ["bucket cannot be read: It is down."])


def test_keys_of_other_providers_are_not_searched():
    needs = _snapshot.list_required_keys([_snapshot.StoredValue("/registry/secrets/a/b", b"k8s:enc:kms:v2:vault:...")])
    assert _keys.find_keys(needs, [_keys.KeySource("pki", pytest.fail)], passphrases=[]).missing == needs
