"""The step passphrases, with real keys and archives. tests/unit/simulation has the backup storage."""

from __future__ import annotations

import subprocess
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _local
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _key_encryption
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _passphrases_step,
)
from tests import tasks

OLD, NEW, OTHER = (f"the {word} passphrase, of a test" for word in ("old", "new", "other"))
ARCHIVE = "snapshots/20260101T000000Z.pki.vault"


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    monkeypatch.setattr(_key_encryption, "ROUNDS", 1)
    settings = _authority_apply.AuthoritySettings(passphrase=OLD, days=3650, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(open_pki(tmp_path, OLD), settings, pools=True).carry_out()
    (tmp_path / "snapshots").mkdir()
    (tmp_path / ARCHIVE).write_bytes(_archive.create_archive(read(tmp_path / "pki"), OLD))
    return tmp_path


def open_pki(checkout, passphrase):
    return _authority.AuthorityStore(str(checkout / "pki"), passphrase)


def read(directory):
    return _archive.read_directory(str(directory))


def read_private_keys(files, passphrase):
    command = ["openssl", "pkey", "-passin", f"pass:{passphrase}"]
    return {name: subprocess.check_output(command, input=pem) for name, pem in files.items() if name.endswith(".key")}


def change(checkout, *, check_mode=False, **options):
    arguments = {
        "pki_directory": str(checkout / "pki"),
        "archive_directory": str(checkout / "snapshots"),
        "pki_passphrase": NEW,
        "passphrase": NEW,
        "former_passphrases": [OLD],
        "allow_workspace": True,
        **options,
    }
    task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False, args=arguments)
    action = tasks.load_step(_passphrases_step, task)
    return action.run(None, {"cluster_topology": {"directory": str(checkout), "remote": {}, "run": "test"}})


@pytest.mark.parametrize(("of_keys", "of_archives", "former"), [(NEW, OTHER, [OLD]), (OLD, NEW, []), (NEW, OLD, [])])
def test_same_keys_get_the_new_passphrases(checkout, of_keys, of_archives, former):
    keys = read_private_keys(read(checkout / "pki"), OLD)
    encryption_keys = open_pki(checkout, OLD).read_encryption_entries()
    assert change(checkout, pki_passphrase=of_keys, passphrase=of_archives, former_passphrases=former)["changed"]
    archived = _archive.open_archive((checkout / ARCHIVE).read_bytes(), of_archives)
    assert archived.items() <= read(checkout / "pki").items()
    assert read_private_keys(archived, of_keys) == keys
    assert open_pki(checkout, of_keys).read_encryption_entries() == encryption_keys


def test_preview_is_true_and_a_second_run_changes_nothing(checkout):
    before = read(checkout)
    preview = change(checkout, check_mode=True)
    assert read(checkout) == before
    assert change(checkout)["plan"] == preview["plan"] != []
    assert change(checkout)["plan"] == []


@pytest.mark.parametrize("name", ["etcd/ca.key", _authority.TOKEN_KEY, _authority.ENCRYPTION_KEYS])
def test_interrupted_change_stops_other_playbooks_until_it_is_repeated(checkout, name):
    write = _local.write_private

    def write_others(path, content):
        if path.endswith(name):
            raise _local.LocalError("The disk is full.")
        write(path, content)

    keys = read_private_keys(read(checkout / "pki"), OLD)
    with mock.patch.object(_local, "write_private", write_others):
        assert "run the same command again" in change(checkout)["msg"]
    assert all(list(open_pki(checkout, passphrase).problems()) for passphrase in (OLD, NEW))
    assert list(_authority.AuthorityStore(str(checkout / "pki"), NEW, other_passphrases=[OLD]).problems()) == []
    assert change(checkout)["changed"]
    assert read_private_keys(read(checkout / "pki"), NEW) == keys


def assert_refused(checkout, cause, **options):
    before = read(checkout)
    result = change(checkout, **options)
    assert result["failed"]
    assert cause in result["msg"]
    assert read(checkout) == before


@pytest.mark.parametrize(
    ("options", "cause"),
    [
        ({"former_passphrases": [OTHER]}, "signing.key"),
        ({"passphrase": f"{OLD}\n"}, "pki_archive_passphrase is one of"),
        ({"pki_passphrase": ""}, "pki_passphrase is empty"),
        ({"passphrase": ""}, "has no passphrase"),
        ({"passphrase": OLD, "pki_passphrase": OLD, "former_passphrases": []}, "already have"),
    ],
)
def test_wrong_passphrases_are_refused(checkout, options, cause):
    assert_refused(checkout, cause, **options)


@pytest.mark.parametrize("is_encrypted", [True, False])
def test_foreign_archive_is_refused(checkout, is_encrypted):
    (checkout / ARCHIVE).write_bytes(_archive.create_archive({}, OTHER) if is_encrypted else _archive.pack({}))
    assert_refused(checkout, ARCHIVE)


def test_linked_key_is_refused(checkout):
    key = checkout / "pki/etcd/ca.key"
    key.symlink_to(key.rename(checkout / "shared.key"))
    assert_refused(checkout, "is a link")


def test_retired_passphrase_cannot_return(checkout):
    change(checkout)
    assert_refused(checkout, "has retired", pki_passphrase=OLD, passphrase=OLD, former_passphrases=[NEW])
