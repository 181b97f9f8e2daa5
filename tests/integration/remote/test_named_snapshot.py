"""A snapshot that only the backup storage has is found by its name, with rclone."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._backup import _backups, _snapshot
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _client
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
    assert list(local.iterdir()) == [local / OLDER]
    (local / LOCAL).write_bytes(content)
    assert backups.list_snapshots() == [OLDER, DAMAGED, LOCAL]
