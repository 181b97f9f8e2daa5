"""The cluster of the last release matches the inventory after the takeover and the restore."""

from __future__ import annotations

from pathlib import Path

from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook


def test_next_run_changes_nothing(inventory: Path) -> None:
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
