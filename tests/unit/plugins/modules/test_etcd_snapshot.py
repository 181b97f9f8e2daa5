"""Free space for the restore of a snapshot. Tests on real members cover save and restore."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._snapshot_plan import SnapshotError
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files
from ansible_collections.quorate.kubernetes.plugins.modules import etcd_snapshot

MIB = 1 << 20


@pytest.mark.parametrize(
    ("directory", "free", "fits"),
    [
        pytest.param("data", 456, True, id="enough space"),
        pytest.param("data", 455, False, id="not enough space"),
        pytest.param(None, 0, True, id="no restore on this host"),
    ],
)
def test_verified_checks_the_free_space_for_a_restore(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, *, directory: str | None, free: int, fits: bool
) -> None:
    path = tmp_path / "one.db"
    with path.open("wb") as file:
        # A sparse file uses no disk space.
        file.truncate(100 * MIB)
    monkeypatch.setattr(etcd_snapshot.EtcdSnapshot, "verify", lambda _self, _path: {"revision": 1})
    monkeypatch.setattr(etcd_snapshot.EtcdSnapshot, "check_version", lambda _self: None)
    monkeypatch.setattr(_files, "get_free_bytes", lambda _path: free * MIB)
    params: dict[str, Any] = {"path": str(path), "state": "verified", "data_directory": directory}
    module: Any = SimpleNamespace(params=params, check_mode=False)
    snapshot = etcd_snapshot.EtcdSnapshot(params)
    if fits:
        assert etcd_snapshot.run(module, snapshot) == (False, "")
        return
    with pytest.raises(SnapshotError, match="data has 455 MiB left, and the new data needs 456 MiB"):
        etcd_snapshot.run(module, snapshot)
