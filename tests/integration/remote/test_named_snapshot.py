"""A plain snapshot that only the backup storage has is found by its name, with rclone."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _backups,
    _etcd_survivors_step,
    _snapshot,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _client
from tests import snapshots

OLDER, DAMAGED, LOCAL = (f"2026010{day}T000000Z.db" for day in (1, 2, 3))


def test_named_snapshot_is_fetched_and_verified(tmp_path):
    stored, local = tmp_path / "storage/snapshots", tmp_path / ".snapshots"
    stored.mkdir(parents=True)
    content = snapshots.write(stored / OLDER, {"/a": b"1"}).read_bytes()
    (stored / DAMAGED).write_bytes(content[:-1])
    backups = _backups.BackupLocations(
        directory=str(tmp_path),
        snapshot_directory=str(local),
        archive_directory=str(local),
        pki_directory=str(tmp_path / "pki"),
        storage=_client.BackupStorage(str(stored.parent)),
        archive_passphrase="",
        pki_passphrase="",
    )
    assert backups.find_snapshot(f"snapshots/{OLDER}").read_bytes() == content
    assert not backups.find_snapshot(f"other-cluster/{OLDER}").exists()
    with pytest.raises(_snapshot.SnapshotError, match=f"{DAMAGED} .* is damaged"):
        backups.find_snapshot(f"snapshots/{DAMAGED}")
    assert sorted(local.iterdir()) == [local / ".gitignore", local / OLDER]
    (local / LOCAL).write_bytes(content)
    assert backups.list_snapshots() == [OLDER, DAMAGED, LOCAL]


def test_recovery_compares_the_survivors_with_the_newest_upload(tmp_path, monkeypatch):
    monkeypatch.setattr(_ansible, "get_setting", lambda _name: str(tmp_path))
    storage, upload = tmp_path / "storage", f"members/m1/{LOCAL}"
    for name, revision in ((f"snapshots/{OLDER}", 5), (upload, 9)):
        (storage / name).parent.mkdir(parents=True)
        snapshots.write(storage / name, {"/a": b"1"}, first_revision=revision)
    remote = {"path": str(storage), "snapshot": OLDER, "uploads": {"m1": LOCAL}}
    settings = {"remote_settings": {}, "pki_directory": str(tmp_path / "pki"), "pki_passphrase": ""}
    arguments = _etcd_survivors_step.Arguments(state="chosen", **settings)
    backups, _notes = _etcd_survivors_step._read_backups(str(tmp_path / "local"), {"remote": remote}, arguments)
    assert {backup.name: backup.revision for backup in backups} == {f"snapshots/{OLDER}": 5, upload: 9}

    missing = {**remote, "uploads": {"m2": LOCAL}}
    backups, notes = _etcd_survivors_step._read_backups(str(tmp_path / "local"), {"remote": missing}, arguments)
    assert ([backup.revision for backup in backups], "not compared" in notes[0]) == ([5], True)
