"""A run that was killed at any task can be resumed. This test starts with a host after a reset."""

from __future__ import annotations

import signal
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.hosts import host_state
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_after, run_playbook
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.long

# In these folders, programs create files with random names. The history has such a file for each run.
RANDOM_NAMES = ("/var/lib/kubelet/", "/var/lib/etcd/", "/var/lib/cni/", "/var/lib/quorate/history/")


def file_attributes(host: Host) -> dict[str, dict[str, Any]]:
    """Kind, mode, owner and group of all files of a host."""
    files: dict[str, dict[str, Any]] = host_state(host)["files"]
    return {
        path: {name: entry[name] for name in ("kind", "mode", "owner", "group")}
        for path, entry in files.items()
        if not path.startswith(RANDOM_NAMES)
    }


def test_cluster_is_complete_after_a_kill_at_each_task(inventory: Path, hosts: Mapping[str, Host]) -> None:
    (name,) = hosts
    assert_ok(run_playbook("site", inventory=inventory))
    expected = file_attributes(hosts[name])
    assert len(expected) > 100
    assert_ok(run_playbook(*read_playbook("uninstall"), "--extra-vars=reset_delete_data=true", inventory=inventory))

    tasks, run = 1, kill_playbook_after("site", inventory=inventory, tasks=1)
    while run.code == -signal.SIGKILL:
        tasks, run = tasks + 1, kill_playbook_after("site", inventory=inventory, tasks=tasks + 1)
    assert_ok(run)
    assert tasks > 10
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
    assert file_attributes(hosts[name]) == expected
