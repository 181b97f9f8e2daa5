"""Two control nodes compete for the run lock. Each test continues from the state that the previous one left.

This is the last file of the scenario, because it leaves a flag on the API servers that the inventory lacks.
"""

from __future__ import annotations

import re

import pytest

from tests.cluster.availability import assert_available
from tests.cluster.hosts import run_command, start_times
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_process_tree
from tests.cluster.wait import wait_until

pytestmark = pytest.mark.usefixtures("healthy_cluster")

MASTERS = ["m1", "m2", "m3"]
CLAIMS = "/run/quorate-lock"
FLAGS = {"masters_api_server_flags": {"event-ttl": "2h0m7s"}}


def claimed(hosts):
    return [name for name in MASTERS if hosts[name].file(CLAIMS).exists]


def test_preview_names_the_flag(anna):
    assert (
        "m3: restart kube-apiserver (changed: flag --event-ttl)"
        in assert_ok(anna.run("site", "--check", **FLAGS)).output
    )


def test_one_of_two_racing_runs_changes_the_cluster(anna, bert, api, addresses, hosts):
    with assert_available(api, addresses, through="m1", servers=MASTERS):
        runs = {one.folder.name: one.result() for one in [anna.start("site", **FLAGS), bert.start("site", **FLAGS)]}
    winner, loser = sorted(runs, key=lambda name: runs[name].code)
    assert_ok(runs[winner])
    assert f"Another run is at work on this cluster: site.yml of {winner} on " in runs[loser].flat_output, runs[
        loser
    ].last_lines
    assert claimed(hosts) == []
    report = assert_ok(bert.run("history", cluster_history_length=1)).output
    assert re.findall(r"site.yml, by (\w+)", report) == [winner]
    assert "restarted kube-apiserver on m1, m2, m3 (changed: flag --event-ttl)" in report
    assert "finished at" in report
    assert "(changed: flag --event-ttl)" in run_command(
        hosts["m2"], "journalctl --unit kube-apiserver --no-pager | grep quorate"
    )
    assert "2h0m7s" not in run_command(hosts["m2"], "cat /var/lib/quorate/history/*")


def test_lock_works_without_etcd_and_the_api_and_ends_with_a_killed_run(anna, bert, hosts):
    anna.pause_at("before_run", **FLAGS)
    for name in MASTERS:
        run_command(hosts[name], "systemctl kill --signal=STOP etcd kube-apiserver")
    try:
        assert "site.yml of anna" in bert.run("renew_certificates", cluster_lock_timeout=0).flat_output
        kill_process_tree(anna.process.pid)
        # A claim that nobody releases would stay for at least 50 s.
        wait_until("the release", lambda: claimed(hosts) == [], within=40)
    finally:
        for name in MASTERS:
            run_command(hosts[name], "systemctl kill --signal=CONT etcd kube-apiserver")
    assert_ok(bert.run("status", status_wait=120))


def test_lock_of_a_lost_control_node_ends_by_itself(anna, bert, hosts):
    anna.pause_at("before_run", **FLAGS)
    anna.crash()
    assert claimed(hosts) == MASTERS
    assert "m1 has a lock of site.yml of anna" in assert_unchanged(assert_ok(bert.run("site", **FLAGS))).output


def test_run_that_is_cut_off_from_the_majority_restarts_nothing(anna, bert, hosts, addresses):
    before = {name: start_times(hosts[name]) for name in MASTERS}
    anna.pause_at("before_host")
    anna.cut_off(addresses["m2"], addresses["m3"])
    bert.cut_off(addresses["m1"])
    bert.pause_at("before_run", **FLAGS)
    run = anna.result()
    assert "holds the run lock on only 1 of 3" in run.flat_output, run.last_lines
    assert {name: start_times(hosts[name]) for name in MASTERS} == before
    kill_process_tree(bert.process.pid)
