"""Which directories Ansible reads as inventory."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _inventory_sources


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


@pytest.mark.parametrize(
    ("file", "source", "patterns", "is_refused"),
    [
        ("snapshots/20260101T000000Z.db", ".", [], True),
        ("snapshots/20260101T000000Z.db", "hosts.yml", [], False),
        ("snapshots/20260101T000000Z.db", ".", ["^snapshots$"], False),
        ("snapshots/20260101T000000Z.db", ".", [r"\.db$"], False),
        (".snapshots/20260101T000000Z.db", ".", [], False),
        ("snapshots/.gitignore", ".", [], False),
    ],
)
def test_command_that_reads_snapshots_as_inventory_is_refused(
    tmp_path, monkeypatch, file, source, patterns, is_refused
):
    monkeypatch.setattr("ansible.constants.INVENTORY_IGNORE_PATTERNS", patterns)
    (tmp_path / file).parent.mkdir()
    (tmp_path / file).touch()
    assert len(_inventory_sources.check_snapshots(str(tmp_path), sources=[str(tmp_path / source)])) == is_refused
