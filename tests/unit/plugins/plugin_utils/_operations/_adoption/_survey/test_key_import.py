"""The keys of kubeadm reach pki_directory all together, or not at all."""

import os
import signal

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._adoption._survey import _key_import
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._sizes import _initial_defaults
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority, _authority_apply
from tests.kubeadm_answers import (
    BOX_KEYS,
    answers,
    certificate,
    encrypting,
    key,
    private_files,
    raw,
)

PASSPHRASE = "a passphrase of the tests"


def keys(*edits, **files):
    return _key_import.load_keys({**private_files(raw(*edits)), **files}, answers(*edits)["m1"])


def write(directory, found, passphrase=""):
    _key_import.write(str(directory), found, passphrase=passphrase, record=_initial_defaults.InitialDefaults())
    return _authority.AuthorityStore(str(directory), passphrase)


def test_import_is_complete_encrypted_and_signs(tmp_path):
    found = keys(encrypting())
    store = write(tmp_path / "pki", found, PASSPHRASE)
    assert (
        _authority_apply.AuthorityMaker(
            store, _authority_apply.AuthoritySettings(PASSPHRASE, 3650, "ecdsa-p256")
        ).plan()
        == []
    )
    assert store.read_encryption_keys() == BOX_KEYS
    issued = store.issue(authority="kubernetes", common_name="me", organizations=[], minutes=1)
    _x509.read_bundle(issued.certificate)[0].verify_directly_issued_by(_x509.read_bundle(certificate("ca"))[0])
    assert _key_import.is_imported(store, found)


def test_kill_leaves_no_pki_and_the_next_run_no_remains(tmp_path):
    found = keys()
    if not (child := os.fork()):
        _authority_apply.AuthorityMaker.carry_out = lambda _self: os.kill(os.getpid(), signal.SIGKILL)
        write(tmp_path / "pki", found)
    os.waitpid(child, 0)
    assert sorted(os.listdir(tmp_path)) == [".gitignore", "pki.importing"]
    assert len(write(tmp_path / "pki", found).read_encryption_keys()) == 1
    assert sorted(os.listdir(tmp_path)) == [".gitignore", "pki"]


def test_directory_with_other_keys_is_refused(tmp_path):
    store = write(tmp_path, keys())
    with pytest.raises(_authority.AuthorityError, match=r"keys\.json is missing or not that of this cluster"):
        _key_import.is_imported(store, keys(encrypting()))
    (tmp_path / "etcd/ca.key").write_bytes(_x509.dump_private_key(key("other")))
    store.forget()
    with pytest.raises(_authority.AuthorityError, match=r"etcd/ca\.key"):
        _key_import.is_imported(store, keys())


@pytest.mark.parametrize("name", ["ca.key", "sa.key"])
def test_key_must_fit_what_the_masters_have_agreed_on(name):
    with pytest.raises(_authority.AuthorityError, match=f"does not use: {name}"):
        keys(**{name: _x509.dump_private_key(key("other")).decode()})
