"""The playbook backup on played hosts, with the real rclone and a folder."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _archive
from tests.bench.played.cluster import Cluster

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
    assert (store / "snapshots" / snapshot.name).read_bytes() == snapshot.read_bytes()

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
