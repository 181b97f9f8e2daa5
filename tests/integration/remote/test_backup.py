"""The playbook backup on played hosts, with the real rclone and a folder."""

from __future__ import annotations

import calendar
import shutil
import time

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _vault
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._snapshot_keys import SnapshotKeys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _remote_snapshot_step, _snapshots
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import BackupStorage
from tests import snapshots, stored_snapshots, tasks
from tests.bench.played.cluster import Cluster

KEYS = SnapshotKeys("20250101T000000Z", "a" * 64, "b" * 64)
PASSPHRASE = "only a test of passphrases"


@pytest.mark.long
def test_backup_saves_both_parts_or_fails(tmp_path):
    (store := tmp_path / "store").mkdir()
    cluster = Cluster(tmp_path / "played", masters=1)
    cluster.add_workers(1)
    saved, pki = cluster.inventory / "snapshots", cluster.inventory / "pki"
    cluster.variables.update(cluster_remote=str(store), pki_archive_passphrase=PASSPHRASE, pki_archive_keep=1)
    cluster.playbook("site").ok()
    run = cluster.playbook("backup")
    assert (run.code, "etcd_snapshot_destination" in run.output, saved.exists()) == (2, True, False), run.output

    cluster.variables["etcd_snapshot_destination"] = str(saved)
    cluster.playbook("backup", "--check").ok()
    # As at the end of a rotation.
    cluster.playbook("backup", "--limit=m1", '--extra-vars={"__backup_if_set_up": true}').ok()
    [archive], [snapshot] = saved.glob("*.pki.vault"), saved.glob("*.db")
    assert _archive.open_archive(archive.read_bytes(), PASSPHRASE) == _archive.read_directory(str(pki))
    [stored] = (store / "snapshots").iterdir()
    keys = stored_snapshots.find_keys((pki / "encryption/snapshots.txt").read_bytes())
    assert stored_snapshots.decrypt(f"snapshots/{stored.name}", stored.read_bytes(), keys) == snapshot.read_bytes()

    # The mount point is empty. The snapshot must not go there without its keys.
    store.rename(tmp_path / "away")
    store.mkdir()
    assert (cluster.playbook("backup").code, list(store.iterdir())) == (2, [])

    archives = list(saved.glob("*.pki.vault"))
    (pki / "front_proxy/ca.key").unlink()
    run = cluster.playbook("backup", "--extra-vars=cluster_remote=none")
    assert (run.code, "lacks front_proxy/ca.key" in run.output, list(saved.glob("*.pki.vault"))) == (
        2,
        True,
        archives,
    ), run.output


@pytest.mark.long
def test_passphrase_changes_from_an_empty_directory(tmp_path):
    (store := tmp_path / "store").mkdir()
    cluster = Cluster(tmp_path / "played", masters=1)
    cluster.add_workers(1)
    cluster.variables.update(cluster_remote=str(store), pki_passphrase=PASSPHRASE)
    cluster.playbook("site").ok()
    before = _archive.read_directory(str(store))
    shutil.rmtree(cluster.inventory)
    cluster.inventory.mkdir()

    new = "another test of passphrases"
    cluster.variables.update(pki_passphrase=new, rotate_former_passphrases=[PASSPHRASE])
    run = cluster.playbook("backup")
    assert (run.code, "rotate_passphrases" in run.output) == (2, True), run.output
    cluster.playbook("rotate_passphrases", "--check", "--diff").ok()
    assert _archive.read_directory(str(store)) == before

    output = cluster.playbook("rotate_passphrases", "-vvv").ok().output
    assert (PASSPHRASE in output, new in output) == (False, False)
    after = _archive.read_directory(str(store))
    assert after.keys() > before.keys()
    for content in after.values():
        files = _archive.unpack(_vault.decrypt(content, new), below="")
        assert b"secret" in _vault.decrypt(files["pki/encryption/keys.json"], new)


def test_storage_keeps_the_snapshots_of_a_former_cluster(tmp_path):
    store = _snapshots.SnapshotStore(BackupStorage(str(tmp_path / "store"), {}), [KEYS])
    (tmp_path / "store").mkdir()
    built_at = {"20260101": "20251201", "20260202": "20260201", "20260203": "20260201"}
    for saved, built in built_at.items():
        namespace = snapshots.created(calendar.timegm(time.strptime(built, "%Y%m%d")))
        path = snapshots.write(tmp_path / f"{saved}T000000Z.db", {"/registry/namespaces/kube-system": namespace})
        _remote_snapshot_step._send(tasks.create_task(), store, path, keep=1)
    assert [snapshot.base_name[:8] for snapshot in store.list_snapshots()] == ["20260101", "20260203"]
