"""Which directories Ansible reads as inventory."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _inventory_sources


@pytest.mark.parametrize(
    ("folder", "sources", "is_read"),
    [
        pytest.param("/a/production/snapshots", ["/a/production"], False, id="directory that Ansible ignores"),
        pytest.param("/a/production/saved", ["/a/production"], True, id="other directory in the inventory"),
        pytest.param("/a/production", ["/a/production"], True, id="inventory directory"),
        pytest.param(
            "/a/production/snapshots/etcd", ["/a/production"], False, id="inside a directory that Ansible ignores"
        ),
        pytest.param("/a/backup", ["/a/production"], False, id="outside the inventory"),
        pytest.param("/a/production-2", ["/a/production"], False, id="directory with a similar name"),
        pytest.param("/b/saved", ["/a/production", "/b"], True, id="second of two inventories"),
        pytest.param("/a/production/saved", ["m1,"], False, id="inventory without a directory"),
    ],
)
def test_directories_that_ansible_reads_as_inventory(
    tmp_path: Path, folder: str, sources: list[str], is_read: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("ansible.constants.INVENTORY_IGNORE_PATTERNS", ["^snapshots$"])
    for source in ("a/production", "b"):
        (tmp_path / source).mkdir(parents=True)
    placed = [f"{tmp_path}{source}" if source.startswith("/") else source for source in sources]
    assert _inventory_sources.is_read_as_inventory(f"{tmp_path}{folder}", sources=placed) == is_read
