"""The master that leads etcd is off for longer than the watcher would wait, by the steps of docs/maintenance.md.

The watcher runs on another control node, so it learns from the cluster that the master is out.
"""

from __future__ import annotations

import json
import time

import pytest

from tests.cluster.availability import assert_available
from tests.cluster.etcd import find_leader, liveness_checks, member_ids
from tests.cluster.hosts import run_parallel, start_times
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_no_warning, assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import shut_down
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
SPARE = "e4"


def wait_for_check_of_watcher(watcher, master):
    """Wait until a further check of the watcher has left the master alone."""
    words = f"{master} is out for maintenance since"
    count = watcher.log().count(words)
    wait_until("a check of the watcher", lambda: watcher.log().count(words) > count, within=300, every=2)


def read_findings(inventory):
    assert_ok(run_playbook("status", "-e", "status_wait=120", inventory=inventory))
    return json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))["findings"]


def test_leader_is_taken_out_and_brought_back(
    inventory, reader, api, addresses, hosts, variables, etcdctl, etcd_client, watcher, application
):
    leader = find_leader(etcdctl, MASTERS)
    others = [name for name in MASTERS if name != leader]
    reader = reader.replacing({"=m2": f"={leader}"})
    members = member_ids(etcdctl, others[0])
    started = run_parallel(lambda name: start_times(hosts[name]), others)
    etcd = liveness_checks(addresses, MASTERS, client=etcd_client)

    with (
        assert_available(api, addresses, through="w2", servers=MASTERS, etcd=etcd) as probe,
        application.stays_ready(probe.api),
    ):
        run = assert_no_warning(reader.follow("take-out"))
        assert f"{leader} is out for maintenance. You may shut it down now." in run.flat_output
        assert find_leader(etcdctl, others) in others

        shut_down(hosts[leader], leader)
        wait_for_check_of_watcher(watcher, leader)
        seen_off = time.monotonic()
        assert_unchanged(assert_no_warning(assert_ok(run_playbook("site", inventory=inventory))))
        [finding] = [finding for finding in read_findings(inventory) if finding["category"] != "backups"]
        assert (finding["check"], finding["hosts"], bool(finding["since"])) == ("maintenance", [leader], True)
        time.sleep(max(0, seen_off + variables[leader]["heal_after"] - time.monotonic()))
        wait_for_check_of_watcher(watcher, leader)

        run_lab_command("start", leader)
        assert_no_warning(reader.follow("bring-back"))

    assert member_ids(etcdctl, leader) == members
    assert not hosts[SPARE].file("/etc/etcd").exists
    assert run_parallel(lambda name: start_times(hosts[name]), others) == started
    watcher.wait_for_healthy_check()
