"""The step local_backup, which renames files on the control node."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state import _local_backup_step
from tests import tasks

NOW = 1_790_000_000.0
STAMP = "20260921T141320Z"


def run(paths: list[str], *, check_mode: bool = False) -> dict[str, Any]:
    task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False)
    task.args = {"paths": paths}
    plugin = tasks.load_step(_local_backup_step, task)
    result: dict[str, Any] = plugin.run(None, {})
    return result


@pytest.mark.parametrize(
    ("present", "paths", "moves"),
    [
        pytest.param(["pki/ca.key"], ["pki"], {"pki": f"pki.backup-{STAMP}.bak"}, id="directory"),
        pytest.param(["a"], ["a", "b"], {"a": f"a.backup-{STAMP}.bak"}, id="missing path"),
        pytest.param(
            ["pki/admin"], ["pki/admin", "pki"], {"pki": f"pki.backup-{STAMP}.bak"}, id="path inside another one"
        ),
        pytest.param(
            ["a", f"a.backup-{STAMP}.bak"], ["a"], {"a": f"a.backup-{STAMP}-1.bak"}, id="backup name already exists"
        ),
        pytest.param([], [], {}, id="no paths"),
    ],
)
def test_backup_names(tmp_path: Path, present: list[str], paths: list[str], moves: dict[str, str]) -> None:
    for name in present:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    names = _local_backup_step.choose_backup_names([str(tmp_path / name) for name in paths], now=NOW)
    assert names == {str(tmp_path / path): str(tmp_path / target) for path, target in moves.items()}


def test_backup_happens_once_and_not_in_check_mode(tmp_path: Path) -> None:
    key = tmp_path / "pki" / "ca.key"
    key.parent.mkdir()
    key.write_text("secret")
    predicted = run([str(key.parent)], check_mode=True)
    assert (predicted["changed"], predicted["backed_up"], key.exists()) == (True, {}, True)
    result = run([str(key.parent)])
    (target,) = result["backed_up"].values()
    assert Path(target, "ca.key").read_text() == "secret"
    assert run([str(key.parent)])["changed"] is False


def test_error_says_that_the_file_was_not_moved(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "a").touch()
    monkeypatch.setattr(os, "rename", mock.Mock(side_effect=PermissionError(1, "Operation not permitted")))
    result = run([str(tmp_path / "a")])
    assert result["failed"]
    assert "a on the control node failed: Operation not permitted. It was not moved." in result["msg"]
