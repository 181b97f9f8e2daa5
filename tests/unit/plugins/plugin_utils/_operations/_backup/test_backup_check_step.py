"""What the step backup_check makes of real archives and snapshots."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _backup_check_step
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _memory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _state
from tests import keys, snapshots, tasks

PASSPHRASE = "only a test of passphrases"


def secret_of(files):
    return snapshots.encrypted(b"value", json.loads(files["encryption/keys.json"])[0])


@pytest.fixture
def check(tmp_path, monkeypatch):
    def run(value, *, files=None, checked=True, remote=(), **changes):
        monkeypatch.setattr(_memory, "read", lambda: _memory.Memory(checked=checked))
        snapshots.write(snapshot := tmp_path / "20260102T000000Z.db", {"/registry/secrets/a/b": value})
        (archive := tmp_path / "20260102T000000Z.pki.vault").write_bytes(
            _archive.create_archive(files or keys.made(), PASSPHRASE)
        )
        # The live keys do not count.
        keys.write(tmp_path / "pki", keys.made("other"))
        arguments = {
            "archive": str(archive),
            "snapshot": str(snapshot),
            "passphrase": PASSPHRASE,
            "pki_directory": str(tmp_path / "pki"),
        }
        task = tasks.create_task({"cluster_topology": {"directory": str(tmp_path), "remote": dict(remote)}})
        result = tasks.call_step(_backup_check_step, task, **{**arguments, **changes})
        run.result = result
        return result["backup"], bool(result["problem"]), len(result.get("warnings", ()))

    return run


def test_current_and_former_keys_make_a_whole_backup(check):
    assert check(secret_of(keys.made())) == ("whole", False, 0)
    assert check(secret_of(keys.made()), files=keys.rotated(keys.made(), "encryption")) == ("whole", False, 0)


@pytest.mark.parametrize(
    ("cluster", "changes", "verdict"),
    [
        pytest.param("other", {}, ("snapshot", True, 0), id="archive lacks the key"),
        pytest.param("other", {"own_encryption": True}, ("snapshot", True, 0), id="key of the user"),
        pytest.param("other", {"own_encryption": True, "external_keys": ["x"]}, ("snapshot", True, 0), id="other name"),
        pytest.param("first", {"checked": False, "archive": ""}, ("snapshot", True, 0), id="not confirmed"),
        pytest.param("first", {"passphrase": "", "archive": ""}, ("snapshot", True, 0), id="no passphrase"),
        pytest.param("first", {"snapshot": ""}, ("none", False, 1), id="snapshot stays on the member"),
    ],
)
def test_verdict(check, cluster, changes, verdict):
    assert check(secret_of(keys.made(cluster)), **changes) == verdict


@pytest.mark.parametrize("provider", ["aescbc:v1", "kms:v2", "secretbox:v1"])
def test_key_of_an_own_provider_counts_once_the_user_has_named_it(check, provider):
    value = f"k8s:enc:{provider}:company:".encode() + bytes(64)
    assert check(value, own_encryption=True) == ("snapshot", True, 0)
    assert check.result["fits"], "the backup storage would get no more snapshots"
    assert check.result["problem"].endswith('pki_archive_external_keys: ["company"]')
    assert check(value, own_encryption=True, external_keys=["company"]) == ("whole", False, 0)


def test_key_that_pki_has_lost_cannot_be_named_as_external(check):
    other = keys.made("other")
    name = json.loads(other["encryption/keys.json"])[0]["name"]
    assert check(secret_of(other), external_keys=[name]) == ("snapshot", True, 0)
    assert not check.result["fits"]


def test_external_signer_counts_once_the_user_has_named_its_ca(check):
    files = {**keys.made(), "etcd/sign": b"#!/bin/sh"}
    del files["etcd/ca.key"]
    assert check(secret_of(files), files=files) == ("snapshot", True, 0)
    assert check(secret_of(files), files=files, external_keys=["etcd"]) == ("whole", False, 0)


def test_warning_if_the_clock_is_behind(check, tmp_path):
    (tmp_path / "20270101T000000Z.db").touch()
    assert check(b"not encrypted") == ("whole", False, 1)


def test_remote_needs_the_same_keys(check, monkeypatch):
    monkeypatch.setattr(_state.State, "read_newest_keys", lambda _self: {})
    with pytest.raises(_base.Refused, match="has other CAs or keys"):
        check(b"not encrypted", remote={"path": "/mnt/backups", "owner": {}, "snapshot": ""})


@pytest.mark.parametrize(("number", "said"), [(0, []), (1, ["1 PersistentVolume."]), (2, ["2 PersistentVolumes."])])
def test_backup_says_that_it_lacks_the_data_of_volumes(tmp_path, monkeypatch, number, said):
    monkeypatch.setattr(_memory, "read", lambda: _memory.Memory(checked=True))
    (archive := tmp_path / "a.pki.vault").write_bytes(_archive.create_archive(keys.made(), PASSPHRASE))
    volumes = {f"/registry/persistentvolumes/v{one}": b"x" for one in range(number)}
    snapshots.write(
        snapshot := tmp_path / "20260102T000000Z.db", {"/registry/persistentvolumeclaims/a/b": b"x", **volumes}
    )
    lines = []
    task = tasks.create_task({"cluster_topology": {"directory": str(tmp_path)}})
    task.display.display = lines.append
    arguments = {"snapshot": str(snapshot), "passphrase": PASSPHRASE, "archive": str(archive), "pki_directory": "pki"}
    tasks.call_step(_backup_check_step, task, **arguments)
    assert lines == [
        f"The backup does not contain the data of {one} Back that up separately: see docs/volumes.md#install-velero."
        for one in said
    ]
