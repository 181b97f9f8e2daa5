"""The action plugin artifacts, which runs on the control node."""

from __future__ import annotations

from pathlib import Path
from typing import Any
from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.action import artifacts
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import Artifact, PinnedArtifact
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _artifacts_action

OBSERVED = {"digest": "old", "mode": "0644", "owner": "root", "group": "root", "changed": 1.0}


@pytest.mark.parametrize(
    ("files", "updated"),
    [
        pytest.param({"/opt/a": OBSERVED}, {"/opt/a": {**OBSERVED, "digest": "new"}}, id="observed file"),
        pytest.param({"/opt/a": None}, {}, id="observed as absent"),
        pytest.param({"/opt/b": OBSERVED}, {}, id="not installed by this run"),
        pytest.param({}, {}, id="no observed files"),
    ],
)
def test_observed_files_are_updated_after_the_installation(files: dict[str, Any], updated: dict[str, Any]) -> None:
    assert _artifacts_action._update_watched_files(files, {"/opt/a": "new"}) == updated


NAMES = {"package": "tool", "version": "1", "architecture": "amd64", "file": "tool", "folder": "/opt/quorate/tool/1"}
ARTIFACT = Artifact(**NAMES, mode="0755", url="", member="", checksum="", linked=False, official=True)
FILE = PinnedArtifact(ARTIFACT, "new", "/srv/tool", 500_000_000)


@pytest.mark.parametrize(
    ("space", "files", "expected"),
    [
        pytest.param({"/opt": 600_000_000}, [FILE], [], id="enough space"),
        pytest.param(
            {"/opt": 500_000_000}, [FILE], ["The file system of /opt/quorate has 500 MB free"], id="not enough space"
        ),
        pytest.param(
            {"/": 900_000_000, "/opt": 1},
            [FILE],
            ["The file system of /opt/quorate has 0 MB free"],
            id="nearest mount point counts",
        ),
        pytest.param({"/opt": 1}, [], [], id="no missing files"),
        pytest.param({"/var": 1}, [FILE], [], id="unknown free space"),
    ],
)
def test_space_problems(space: dict[str, int], files: list[PinnedArtifact], expected: list[str]) -> None:
    found = _artifacts_action._find_space_problems("/opt/quorate", space, files)
    assert [line[: len(start)] for line, start in zip(found, expected)] == expected
    assert len(found) == len(expected)


class Source:
    """A directory with the artifact `tool`, and the action that fetches artifacts from it."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self.lock = folder / "lock.txt"
        self.cache = folder / "cache"
        (folder / "artifacts/tool/1/amd64").mkdir(parents=True)
        (folder / "artifacts/tool/1/amd64/tool").write_bytes(b"tool")

    def run(self, *files: str, check_mode: bool = False, free: int = 10**9) -> dict[str, Any]:
        """Run the action for these files, and return its result."""
        task = mock.MagicMock(check_mode=check_mode, async_val=0, diff=False)
        task.args = {
            "packages": {"tool": {"files": {name: {"kinds": ["node"]} for name in files}}},
            "kinds": ["node"],
            "versions": {"tool": "1"},
            "source": "directory",
            "directory": str(self._folder / "artifacts"),
            "cache": str(self.cache),
            "lock_file": str(self.lock),
            "links": "",
            "state": "fetched",
        }
        plugin = artifacts.ActionModule(task, mock.MagicMock(), mock.MagicMock(), None, None, None)
        observed = {"run": "7", "platform": {"architecture": "amd64"}, "artifacts": {}, "space": {"/opt": free}}
        return dict(
            plugin.run(
                None,
                {
                    "inventory_hostname": "m1",
                    "cluster_topology": {"run": "7"},
                    "ansible_facts": {"host_observation": observed},
                },
            )
        )


@pytest.fixture
def source(tmp_path: Path) -> Source:
    return Source(tmp_path)


def test_missing_artifacts_are_fetched_and_pinned(source: Source) -> None:
    result = source.run("tool")
    assert not result.get("failed"), result
    assert result["plan"]
    assert "tool/1/amd64/tool" in source.lock.read_text(encoding="utf-8")
    assert list((source.cache / "packed").iterdir())


@pytest.mark.parametrize(
    ("files", "free", "expected"),
    [
        pytest.param(["tool", "gone"], 10**9, ["tool/1/amd64/gone is not in the directory"], id="missing file"),
        pytest.param(["tool"], 1, ["The file system of /opt/quorate"], id="too little space"),
        pytest.param(
            ["tool", "gone"],
            1,
            ["tool/1/amd64/gone is not in the directory", "The file system of /opt/quorate"],
            id="both",
        ),
        pytest.param(["../tool"], 10**9, ["The package tool has the part '../tool'"], id="invalid definition"),
    ],
)
def test_all_errors_of_a_host_are_reported_together(
    files: list[str], free: int, expected: list[str], source: Source
) -> None:
    result = source.run(*files, free=free)
    assert result["failed"]
    lines = result["msg"].splitlines()
    assert [line[: len(start)] for line, start in zip(lines, expected)] == expected
    assert len(lines) == len(expected)
    assert not (source.cache / "packed").exists()


def test_check_mode_fetches_and_pins_nothing(source: Source) -> None:
    result = source.run("tool", check_mode=True)
    assert result["plan"]
    assert not source.lock.exists()
    assert not (source.cache / "packed").exists()
