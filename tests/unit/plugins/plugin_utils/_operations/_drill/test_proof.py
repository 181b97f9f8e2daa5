"""Which backups pass the part of a drill that the control node does."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._drill import _proof
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
)
from tests import snapshots

FORMER = _authority_apply.create_encryption_key()
NAMESPACE, SECRET = {"/registry/namespaces/shop": b"k8s\0shop"}, "/registry/secrets/shop/database"


def make_pki(folder):
    store = _authority.AuthorityStore(str(folder))
    _authority_apply.AuthorityMaker(
        store, _authority_apply.AuthoritySettings("", 365, "ecdsa-p256"), pools=True
    ).carry_out()
    return store


@pytest.fixture(scope="module")
def pki(tmp_path_factory):
    return make_pki(tmp_path_factory.mktemp("current") / "pki")


@pytest.fixture
def files(pki):
    return _archive.read_directory(pki.directory)


@pytest.fixture
def prove(pki, tmp_path):
    def run(values, *archives, own_encryption=False):
        content = _proof.summarize_snapshot(snapshots.write(tmp_path / "snapshot.db", {**NAMESPACE, **values}))
        places = [_keys.KeySource(f"archive-{number}", one.copy) for number, one in enumerate(archives)]
        return _proof.build_report(
            content, _proof.verify_keys(content, places, current=pki, passphrase="", own_encryption=own_encryption)
        )

    return run


def test_each_key_is_found_in_the_newest_archive_that_has_it(pki, files, prove):
    [key] = pki.read_encryption_keys()
    values = {SECRET: snapshots.encrypted(b"a", key), "/registry/configmaps/shop/b": snapshots.encrypted(b"b", FORMER)}
    assert set(prove(values, files, {_authority.ENCRYPTION_KEYS: json.dumps([key, FORMER]).encode()})[:-1]) == {
        f"The key {key['name']} from archive-0 decrypts a Secret.",
        f"The key {FORMER['name']} from archive-1 decrypts an object.",
    }


@pytest.mark.parametrize(
    ("values", "words"),
    [
        pytest.param({}, "has no Secret", id="no Secret"),
        pytest.param({SECRET: b"k8s\0password"}, "need no key: 1 of 1", id="no encryption"),
        pytest.param({SECRET: b"k8s:enc:kms:v2:vault:..."}, "Not proved: the key vault", id="provider of the user"),
    ],
)
def test_no_decryption_is_claimed_without_one(files, prove, values, words):
    [line, _archive_line] = prove(values, files)
    assert words in line


def test_key_of_a_configuration_of_the_user_is_named_as_not_proved(files, prove):
    [line, _archive_line] = prove({SECRET: snapshots.encrypted(b"a", FORMER)}, files, own_encryption=True)
    assert line.startswith(f"Not proved: the key {FORMER['name']}")


def test_keys_in_pki_do_not_count(pki, files, prove):
    [key] = pki.read_encryption_keys()
    values = {SECRET: snapshots.encrypted(b"a", key)}
    with pytest.raises(_proof.DrillError, match="Set pki_archive_passphrase"):
        prove(values)
    with pytest.raises(_proof.DrillError, match=f"No archive has the key {key['name']}"):
        prove(values, {**files, _authority.ENCRYPTION_KEYS: json.dumps([{**FORMER, "name": key["name"]}]).encode()})


@pytest.mark.parametrize(
    "name", ["etcd/ca.crt", "kubernetes/ca.key", "pools/ca.key", _authority.SIGNING_KEY, _authority.ENCRYPTION_KEYS]
)
@pytest.mark.parametrize("damage", [pytest.param(None, id="missing"), pytest.param(b"damaged", id="damaged")])
def test_newest_archive_has_to_be_whole(files, prove, name, damage):
    newest = {other: content for other, content in {**files, name: damage}.items() if content}
    with pytest.raises(_proof.DrillError, match=f"cannot use the archive archive-0.*{name}"):
        prove({}, newest, files)


def test_program_signs_instead_of_a_key(files, prove):
    files["etcd/sign"] = files.pop("etcd/ca.key")
    assert "has the CAs kubernetes, etcd, front_proxy, pools" in prove({}, files)[-1]


def test_archive_from_before_a_rotation_of_the_cas_fails(prove, tmp_path):
    with pytest.raises(_proof.DrillError, match="Its CA kubernetes is not the one"):
        prove({}, _archive.read_directory(make_pki(tmp_path / "former").directory))


def test_snapshot_of_an_etcd_without_kubernetes_fails(tmp_path):
    with pytest.raises(_proof.DrillError, match="no Kubernetes object"):
        _proof.summarize_snapshot(snapshots.write(tmp_path / "snapshot.db", {"/coreos.com/network/config": b"{}"}))


@pytest.mark.parametrize(
    "change", [{"objects": 1}, {"objects": None}, {"digests": {}}, {"digests": {SECRET: "0" * 64}}, {"digests": 5}]
)
def test_etcd_has_to_have_what_the_file_has(tmp_path, change):
    content = _proof.summarize_snapshot(snapshots.write(tmp_path / "snapshot.db", {**NAMESPACE, SECRET: b"password"}))
    right = {"objects": 2, "digests": {SECRET: "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8"}}
    _proof.check_answer(content, right, host="m2")
    with pytest.raises(_proof.DrillError, match="The throwaway etcd on m2"):
        _proof.check_answer(content, {**right, **change}, host="m2")
