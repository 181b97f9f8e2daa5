"""A worker is reset, a corrupt member is removed, and one run lets both join again.

Each test continues from the state that the previous one left.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from tests.cluster import etcd
from tests.cluster.api import Api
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
HEALTHY_MEMBER = "e1"
KEY = "/quorate-test/needle"
# Change one letter of a value in the database file, which the running etcd process maps into memory.
CORRUPT_DATA_SCRIPT = """
import mmap
with open("/var/lib/etcd/member/snap/db", "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
    place = data.find(b"needleneedle")
    assert place > 0
    while place > 0:
        data[place + 1] = ord("i")
        place = data.find(b"needleneedle", place + 1)
"""


@pytest.fixture
def corrupt_member(
    hosts: Mapping[str, Host], etcdctl: Callable[..., str], group_hosts: Callable[[str], list[str]]
) -> Iterator[str]:
    """A member with altered data, after etcd has raised the alarm CORRUPT.

    After a compaction, etcd compares the data of its members once a minute.
    """
    leader = etcd.find_leader(etcdctl, group_hosts("etcd"))
    name = [name for name in group_hosts("etcd") if name != leader][-1]
    etcdctl(HEALTHY_MEMBER, "put", KEY, "needle" * 50)
    revision = etcd.endpoint_status(etcdctl, HEALTHY_MEMBER)["header"]["revision"]
    etcdctl(HEALTHY_MEMBER, "put", KEY, "another")
    run_command(hosts[name], "python3 -c %s", CORRUPT_DATA_SCRIPT)
    etcdctl(HEALTHY_MEMBER, "compact", "--physical", str(revision))
    wait_until("an alarm", lambda: "CORRUPT" in etcdctl(HEALTHY_MEMBER, "alarm", "list"), within=180)
    yield name
    etcdctl(HEALTHY_MEMBER, "alarm", "disarm")
    etcdctl(HEALTHY_MEMBER, "del", KEY)


def test_member_cannot_be_reset_while_another_is_down(
    inventory: Path, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]], etcdctl: Callable[..., str]
) -> None:
    first, second, stopped = group_hosts("etcd")

    def current_state() -> dict[str, Any]:
        return {
            "files": run_script(hosts[first], "files", *MANAGED_FOLDERS),
            "units": service_properties(hosts[first]),
            "members": etcd.member_ids(etcdctl, second),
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
    wait_until(f"the return of {stopped}", lambda: etcdctl(stopped, "endpoint", "health"), within=60)
    assert run.code != 0
    messages = [
        f"Nothing was changed. {first} may not be removed: of 3 voters",
        f"2 are healthy, {stopped} is not (",
        f"of the 2 left 1 would be healthy, and their quorum is 2. Bring back {stopped} first",
    ]
    assert [message for message in messages if message not in run.flat_output] == [], run.last_lines
    assert {name: count for name, count in run.changed.items() if count} == {}
    assert current_state() == before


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


def test_corrupt_member_is_backed_up_and_joins_with_the_worker(
    corrupt_member: str,
    inventory: Path,
    hosts: Mapping[str, Host],
    kubectl: Callable[..., str],
    etcdctl: Callable[..., str],
    group_hosts: Callable[[str], list[str]],
) -> None:
    old_member_id = etcd.member_ids(etcdctl, HEALTHY_MEMBER)[corrupt_member]
    remaining = [name for name in group_hosts("etcd") if name != corrupt_member]
    before = run_parallel(lambda name: start_times(hosts[name])["etcd"], remaining)
    run_without_name = run_playbook("maintain_etcd", inventory=inventory)
    assert run_without_name.code != 0, run_without_name.last_lines
    assert f"etcd_corrupt_member={corrupt_member}" in run_without_name.flat_output, run_without_name.last_lines
    for limit in ("all", remaining[0]):
        refused = run_playbook(
            "maintain_etcd", f"--extra-vars=etcd_corrupt_member={remaining[0]}", f"--limit={limit}", inventory=inventory
        )
        assert "etcd has no alarm CORRUPT" in refused.flat_output, refused.last_lines
    assert etcd.member_roles(etcdctl, HEALTHY_MEMBER) == etcd.all_voters(group_hosts("etcd"))

    assert_ok(run_playbook("maintain_etcd", f"--extra-vars=etcd_corrupt_member={corrupt_member}", inventory=inventory))
    assert etcd.member_roles(etcdctl, HEALTHY_MEMBER) == etcd.all_voters(remaining)
    assert etcdctl(HEALTHY_MEMBER, "alarm", "list") == ""
    assert "member.backup-" in run_command(hosts[corrupt_member], "ls /var/lib/etcd")

    assert_ok(run_playbook("site", inventory=inventory))
    assert etcd.member_roles(etcdctl, HEALTHY_MEMBER) == etcd.all_voters(group_hosts("etcd"))
    assert etcd.member_ids(etcdctl, HEALTHY_MEMBER)[corrupt_member] != old_member_id
    assert run_parallel(lambda name: start_times(hosts[name])["etcd"], remaining) == before
    kubectl("wait", "--for=condition=Ready", f"node/{WORKER}", "--timeout=30s")
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
