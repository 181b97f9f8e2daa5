"""Reset one host of a running cluster, and let it join again. A host that the quorum needs cannot be reset."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.etcd import member_ids
from tests.cluster.hosts import (
    MANAGED_FOLDERS,
    leftovers,
    run_command,
    run_parallel,
    run_script,
    service_properties,
    start_times,
)
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

CONFIRM = "--extra-vars=reset_confirmed=true"
WORKER = "w1"


# The scenario single resets a whole cluster in the short run too.
@pytest.mark.long
def test_reset_worker_has_no_leftovers(
    inventory: Path, api: Api, hosts: Mapping[str, Host], fresh_state_file: Path
) -> None:
    state_before, other_hosts = json.loads(fresh_state_file.read_text(encoding="utf-8")), sorted(set(hosts) - {WORKER})
    before = run_parallel(lambda name: start_times(hosts[name]), other_hosts)
    run = assert_ok(run_playbook("reset", f"--limit={WORKER}", CONFIRM, inventory=inventory))
    assert {name for name, count in run.changed.items() if count} == {WORKER}
    assert api.request(f"/api/v1/nodes/{WORKER}").status == 404
    assert leftovers(hosts[WORKER], state_before[WORKER]) == {}
    assert run_parallel(lambda name: start_times(hosts[name]), other_hosts) == before


def test_member_cannot_be_reset_while_another_is_down(
    inventory: Path, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]
) -> None:
    first, second, stopped = group_hosts("etcd")

    def current_state() -> dict[str, Any]:
        return {
            "files": run_script(hosts[first], "files", *MANAGED_FOLDERS),
            "units": service_properties(hosts[first]),
            "members": member_ids(etcdctl, second),
        }

    before = current_state()
    run_command(hosts[stopped], "systemctl stop etcd")
    try:
        wait_until(
            "a leader of two members",
            lambda: run_parallel(lambda name: etcdctl(name, "endpoint", "health"), [first, second]),
            within=30,
        )
        run = run_playbook("reset", f"--limit={first}", CONFIRM, inventory=inventory)
    finally:
        run_command(hosts[stopped], "systemctl start etcd")
    assert run.code != 0
    messages = [
        f"Nothing was changed. {first} may not be removed: of 3 voters",
        f"2 are healthy, {stopped} is not (",
        f"of the 2 left 1 would be healthy, and their quorum is 2. Bring back {stopped} first",
    ]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert {name: count for name, count in run.changed.items() if count} == {}
    assert current_state() == before


@pytest.mark.long
def test_reset_worker_joins_again(inventory: Path, kubectl: Callable[..., str]) -> None:
    assert_ok(run_playbook("site", inventory=inventory))
    kubectl("wait", "--for=condition=Ready", f"node/{WORKER}", "--timeout=30s")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
