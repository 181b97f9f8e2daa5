"""Which snapshots cannot become a copy. tests/integration/api/test_copy.py shows what a copy gets."""

from __future__ import annotations

import json
import shutil
from types import SimpleNamespace
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _backups, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._copy import _copy_preparation, _source
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import (
    _archive,
    _authority,
    _authority_apply,
    _owner,
)
from tests import snapshots
from tests.unit.plugins.plugin_utils._settings.test_topology import fact

ROOT_CA = "configmaps/kube-system/kube-root-ca.crt"
SECRET = snapshots.stored_object({"password": "a"}, kind="Opaque")
POOL = {"metallb.io/ipaddresspools/a/b": json.dumps({"spec": {"addresses": ["198.51.100.240/28"]}}).encode()}


def make_pki(directory, passphrase=""):
    store = _authority.AuthorityStore(str(directory), passphrase)
    settings = _authority_apply.AuthoritySettings(passphrase=passphrase, days=30, key_type="ecdsa-p256")
    _authority_apply.AuthorityMaker(store, settings).carry_out()
    return store


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    return make_pki(tmp_path_factory.mktemp("original"), "of the keys")


@pytest.fixture
def prepare(original, tmp_path):
    def run(values=None, *, copy=None, **options):
        values = {
            ROOT_CA: snapshots.stored_object({"ca.crt": original.read_trusted("kubernetes")}),
            "secrets/shop/password": snapshots.encrypted(SECRET, original.read_encryption_keys()[0]),
            **(values or {}),
        }
        path = snapshots.write(tmp_path / "a.db", {f"/registry/{name}": value for name, value in values.items()})
        archive = _archive.create_archive(_archive.read_directory(original.directory), "of the archive")
        (tmp_path / "a.pki.vault").write_bytes(archive)
        arguments = {
            "api_server_flags": {},
            "controller_manager_flags": {},
            "encrypted_resources": ["secrets"],
            "copy_addresses": [],
            "copy_keeps": [],
            "copy_passphrase": "of the archive",
            "copy_pki_passphrase": "of the keys",
            "copy_starts": [],
            **options,
        }
        backups = _backups.BackupLocations("", "", "", str(tmp_path / "pki"), None, "", "")
        source = _source.Source(str(tmp_path), "production", _owner.Footprint((), ""))
        return _copy_preparation.CopyPreparer(
            backups, SimpleNamespace(**arguments), fact(), mock.Mock(), source=source
        ).prepare(path, copy=copy)

    return run


@pytest.mark.parametrize(
    ("values", "options", "words"),
    [
        ({}, {"copy_passphrase": "another one"}, "restore_copy_passphrase"),
        ({}, {"copy_pki_passphrase": ""}, "restore_copy_pki_passphrase"),
        ({ROOT_CA: snapshots.stored_object({})}, {}, "is not from the cluster production"),
        ({"pods/shop/web": b'{"spec": {"nodeName": "m1"}}'}, {}, "pods/shop/web"),
        ({"velero.io/backupstoragelocations/a/b": b"{}"}, {}, "backupstoragelocations"),
        ({"minions/m1": snapshots.node_with_version(b"v1.20.3")}, {}, "cluster_version to 1.20.3"),
        (POOL, {"copy_addresses": ["198.51.100.250-198.51.100.252"]}, "198.51.100.240/28"),
    ],
    ids=["archive", "keys", "third cluster", "pod in JSON", "unknown bucket", "version", "address"],
)
def test_refusal(prepare, values, options, words):
    with pytest.raises(_snapshot.SnapshotError, match=words):
        prepare(values, **options)


@pytest.mark.parametrize("part", ["etcd", "service_account"])
def test_copy_with_one_key_of_the_original_is_refused(prepare, original, tmp_path, part):
    make_pki(tmp_path / "pki")
    shutil.copytree(original.path(part), tmp_path / "pki" / part, dirs_exist_ok=True)
    with pytest.raises(_snapshot.SnapshotError, match=rf"\({part}\)"):
        prepare()


def test_preview_needs_no_keys_but_nothing_is_written_without_them(prepare, tmp_path):
    assert "COPY of the cluster production" in prepare(POOL, copy_addresses=["198.51.100.200/30"]).notes[0]
    with pytest.raises(_snapshot.SnapshotError, match="no encryption key"):
        prepare(copy=tmp_path / "copy.db")
    assert not (tmp_path / "copy.db").exists()
