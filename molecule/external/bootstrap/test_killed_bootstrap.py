"""The control node fails during the bootstrap. The converge step that follows has to complete the same cluster.

With one fork, the first member starts alone and never has quorum.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.hosts import run_parallel, run_script, service_properties
from tests.cluster.playbook import kill_playbook_at


@pytest.fixture(autouse=True)
def previous_settings(monkeypatch: pytest.MonkeyPatch) -> None:
    """Use the same settings as the converge step."""
    monkeypatch.setenv("QUORATE_TEST_BEFORE", "yes")


def test_kill_run_after_the_start_of_the_first_member(
    inventory: Path, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    first, *others = group_hosts("etcd")
    kill_playbook_at(
        "site",
        "--forks=1",
        inventory=inventory,
        task="Start the members of the new cluster",
        line=rf"(changed|ok): \[{first}\]",
    )
    etcd = run_parallel(
        lambda name: service_properties(hosts[name]).get("etcd.service", {}).get("ActiveState", "absent"),
        [first, *others],
    )
    assert etcd[first] in ("activating", "active")
    # The test is valid only if not all members have started.
    running = run_parallel(
        lambda name: [process["program"] for process in run_script(hosts[name], "processes")], others
    )
    assert [name for name in others if "etcd" not in running[name]], json.dumps(etcd)
