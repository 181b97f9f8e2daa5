"""The playbook status reports a healthy cluster as healthy."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.cluster.playbook import WITNESS, assert_ok, assert_unchanged, module_counts, run_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def read_report(inventory: Path) -> dict[str, Any]:
    return dict(json.loads((inventory / "status/status.json").read_text(encoding="utf-8")))


def test_healthy_cluster(inventory: Path, group_hosts: Callable[[str], list[str]]) -> None:
    # Without a backup that has the keys there is a warning.
    assert_ok(
        run_playbook("backup", "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test", inventory=inventory)
    )
    run = assert_unchanged(assert_ok(run_playbook("status", inventory=inventory)))
    assert "\nHEALTHY  " in run.output, run.last_lines
    assert max(module_counts(without=WITNESS).values()) == 2
    report = read_report(inventory)
    assert report["findings"] == []
    assert {member["name"] for member in report["etcd"]["members"]} == set(group_hosts("etcd"))
    assert report["etcd"]["leader"] in group_hosts("etcd")
    assert "HEALTHY" in (inventory / "status/status.html").read_text(encoding="utf-8")
