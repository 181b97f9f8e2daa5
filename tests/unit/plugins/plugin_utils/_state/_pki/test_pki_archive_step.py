"""The step pki_archive, which backs up the CAs. The tests run ansible-playbook on localhost."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _archive
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _pki_archive_step as action
from tests import keys

COLLECTIONS = Path(action.__file__).parents[7]
OLD, NEW = "20261120T120000Z.pki.vault", "20261121T120000Z.pki.vault"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    keys.write(tmp_path / "pki", keys.made())
    (tmp_path / "snapshots").mkdir()
    (tmp_path / "snapshots" / OLD).write_bytes(_archive.create_archive(keys.made(), "secret"))
    return tmp_path


def save(folder: Path, *options: str, **arguments: Any) -> subprocess.CompletedProcess[str]:
    (folder / "vars.yml").write_text(yaml.safe_dump({"given": "secret", **arguments}), encoding="utf-8")
    task = {
        "pki_directory": str(folder / "pki"),
        "path": str(folder / "snapshots" / NEW),
        "passphrase": "{{ given }}",
        "keep": 1,
    }
    play = {
        "hosts": "localhost",
        "gather_facts": False,
        "tasks": [{"quorate.kubernetes.step": {"run": "_state/_pki/_pki_archive_step.py", **task}}],
    }
    (folder / "play.yml").write_text(yaml.safe_dump([play]), encoding="utf-8")
    return subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-vvv", "--diff", "-e", "@vars.yml", *options, "play.yml"],
        env={**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(COLLECTIONS), "ANSIBLE_LOCALHOST_WARNING": "false"},
        capture_output=True,
        text=True,
        check=False,
        cwd=folder,
    )


def archives(folder: Path) -> list[str]:
    return sorted(path.name for path in (folder / "snapshots").iterdir() if path.name != ".gitignore")


def test_archive_is_saved_and_expired_ones_are_deleted(folder: Path) -> None:
    result = save(folder)
    assert "changed=1" in result.stdout, result.stdout + result.stderr
    assert archives(folder) == [NEW]
    path = folder / "snapshots" / NEW
    assert path.stat().st_mode & 0o777 == 0o600
    assert _archive.open_archive(path.read_bytes(), "secret") == keys.made()
    assert "secret" not in result.stdout.replace("(secret)", "")
    assert "changed=0" in save(folder).stdout


def test_check_mode_saves_nothing(folder: Path) -> None:
    result = save(folder, "--check")
    assert f"delete {OLD}" in result.stdout
    assert archives(folder) == [OLD]


def test_nothing_is_saved_without_a_passphrase(folder: Path) -> None:
    result = save(folder, given="")
    assert result.returncode == 0
    assert archives(folder) == [OLD]


def test_archive_of_another_passphrase_stays(folder: Path) -> None:
    result = save(folder, given="changed")
    assert (result.returncode, archives(folder)) == (0, [OLD, NEW])
    assert "does not open" in " ".join(result.stderr.split())


@pytest.mark.parametrize("fault", ["is missing", "from before a rotation"])
def test_worse_directory_does_not_become_the_newest_archive(folder: Path, fault: str) -> None:
    if fault == "is missing":
        (folder / "pki/etcd/ca.key").unlink()
    else:
        (folder / "snapshots" / OLD).write_bytes(_archive.create_archive(keys.rotated(keys.made(), "etcd"), "secret"))
    result = save(folder)
    assert (result.returncode, fault in " ".join(result.stdout.split()), archives(folder)) == (2, True, [OLD])


def test_old_archives_remain_after_an_error(folder: Path) -> None:
    keys.write(folder / "pki", {})
    result = save(folder)
    assert result.returncode != 0
    assert "The directory is empty" in result.stdout
    assert archives(folder) == [OLD]
