"""The playbook status reports a healthy cluster as healthy, and names a stopped etcd member."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.hosts import run_command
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


def test_stopped_etcd_member_is_named(
    inventory: Path, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    member = group_hosts("etcd")[-1]
    run_command(hosts[member], "systemctl stop etcd")
    try:
        run = run_playbook("status", inventory=inventory)
    finally:
        run_command(hosts[member], "systemctl start etcd")
    assert run.code == 2, run.last_lines
    assert "\nBROKEN  " in run.output, run.last_lines
    assert f"etcd is stopped on {member}; no further member may fail" in run.output, run.last_lines
    assert read_report(inventory)["categories"]["etcd"] == "broken"
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
