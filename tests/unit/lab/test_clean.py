# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files in the directory of an inventory that `make destroy` removes."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.lab import paths
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common import _git
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _files

LAB = Path(paths.__file__).resolve().parent
WRITTEN = [
    "pki",
    "pki.backup-20260101T000000Z.bak",
    "snapshots",
    "monitoring",
    "status",
    "anna.kubeconfig",
    "admin.kubeconfig",
    *_files.PARSERS,
    ".quorate-run",
]
KEPT = ["group_vars", "hosts.yml", "notes.txt"]


@pytest.fixture
def inventory(tmp_path: Path) -> Path:
    folder = tmp_path / "my lab"
    (folder / "group_vars/all").mkdir(parents=True)
    for name in ("pki/kubernetes", "snapshots"):
        (folder / name).mkdir(parents=True)
    for name in (*WRITTEN, *KEPT):
        if not (folder / name).exists():
            (folder / name).touch()
    (folder / "pki/kubernetes/ca.key").touch()
    return folder


def clean(*inventories: Path) -> str:
    return subprocess.run([LAB / "clean.sh", *inventories], capture_output=True, text=True, check=True).stderr


def names(folder: Path) -> list[str]:
    return sorted(path.name for path in folder.iterdir())


def test_generated_files_of_a_lab_inventory_are_removed(inventory: Path) -> None:
    (inventory / "group_vars/all/lab.yml").symlink_to(LAB / "group_vars/all.yml")
    assert clean(inventory) == ""
    assert names(inventory) == KEPT


@pytest.mark.parametrize("linked", [False, True], ids=["no link", "link to something else"])
def test_files_of_other_inventories_are_not_removed(inventory: Path, linked: bool) -> None:
    if linked:
        (inventory / "group_vars/all/lab.yml").symlink_to(inventory / "notes.txt")
    output = clean(inventory, inventory / "hosts.yml")
    assert f"{inventory} has no link to lab/group_vars/all.yml" in output
    assert names(inventory) == sorted([*WRITTEN, *KEPT])


@pytest.mark.parametrize("own", ["", "notes.txt\n"], ids=["of a run", "of the user"])
def test_gitignore_is_removed_only_if_a_run_has_created_it(inventory: Path, own: str) -> None:
    (inventory / "group_vars/all/lab.yml").symlink_to(LAB / "group_vars/all.yml")
    (inventory / ".gitignore").write_text(own)
    _git.ignore(inventory, "pki")
    clean(inventory)
    assert (inventory / ".gitignore").exists() == bool(own)


def test_missing_inventory_is_ignored(tmp_path: Path) -> None:
    clean(tmp_path / "missing")
    assert names(tmp_path) == []
