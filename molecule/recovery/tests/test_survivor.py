"""Two of three masters lose their power. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json

import pytest

from tests.cluster.etcd import all_voters, find_leader, member_roles
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import run_lab_command
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok, kill_playbook_at, run_playbook
from tests.cluster.probe import Probe
from tests.cluster.virtual_address import MASTERS, Holders
from tests.cluster.wait import wait_until
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")


@pytest.fixture(scope="module")
def survivor(etcdctl):
    """A follower, because only a follower can lag."""
    return max(set(MASTERS) - {find_leader(etcdctl, MASTERS)})


@pytest.fixture(scope="module")
def lost(survivor):
    return [name for name in MASTERS if name != survivor]


@pytest.fixture(scope="module")
def probe(api):
    return Probe(api=api, name="outage", reads=1, writes=20)


@pytest.fixture(scope="module")
def reduced(inventory, survivor, tmp_path_factory):
    """The inventory without the lost masters."""
    groups = {"masters": [survivor], "workers": [survivor]}
    return inventory_with_groups(inventory, tmp_path_factory.mktemp("reduced") / "inventory", groups)


def test_status_names_the_recovery_after_the_power_cut(reader, inventory, lost, probe, history):
    assert_ok(run_playbook("backup", inventory=inventory))
    history.start()
    with probe:
        wait_until("writes after the backup", lambda: len(probe.result.acknowledged_writes) >= 200, within=120)
        run_parallel(lambda name: run_lab_command("kill", name), lost)
    reader.follow("recover-status", fails=True)
    findings = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))["findings"]
    commands = [finding["command"] for finding in findings if ".restore" in finding["command"]]
    assert [command.split()[-1] for command in commands] == ["restore_from=members"], findings


def test_restore_of_the_backup_says_that_newer_data_exists(reduced, survivor):
    run = run_playbook("restore", "-e", "restore_snapshot=latest", inventory=reduced)
    assert (run.code, f"Newer data than this snapshot is on {survivor}" in run.flat_output) == (2, True), run.last_lines


def test_preview_compares_and_changes_nothing(reader, reduced, hosts, survivor):
    snapshots = sorted(reduced.glob("snapshots/*.db"))
    before = start_times(hosts[survivor])["etcd"]
    run = reader.with_inventory(reduced).follow("survivors-preview", fails=True)
    assert run.code == 2
    confirmation = "-e restore_confirmed=kubernetes"
    for words in (f"{survivor}: revision", f"{snapshots[-1].name}: revision", "can lag", confirmation):
        assert words in run.flat_output, run.last_lines
    assert start_times(hosts[survivor])["etcd"] == before
    assert run_command(hosts[survivor], "ls -A /var/lib/etcd").split() == ["member"]
    assert sorted(reduced.glob("snapshots/*.db")) == snapshots


def test_killed_recovery_is_repeated_and_loses_no_write(
    reader, reduced, survivor, probe, hosts, etcdctl, report, history
):
    command = read_playbook("survivors-confirm")
    kill_playbook_at(*command, inventory=reduced, task="Restore the data from the snapshot", line="changed")
    with history.expect_restore():
        reader.with_inventory(reduced).follow("survivors-confirm")
    probe.find_lost_writes()
    report(f"{len(probe.result.lost)} of {len(probe.result.acknowledged_writes)} acknowledged writes were lost")
    assert probe.result.lost == []
    assert member_roles(etcdctl, survivor) == all_voters([survivor])
    assert len(run_command(hosts[survivor], "ls -d /var/lib/etcd/member.backup-*/wal").split()) == 2


def test_lost_masters_return_together_and_serve_no_old_data(api, addresses, hosts, lost):
    create_config_map(api, "after-the-recovery")
    run_lab_command("start", *lost)
    with Holders() as holders:
        for name in lost:
            server = api.at_server(f"https://{addresses[name]}:{api.port}")
            wait_until(f"the API of {name}", lambda server=server: server.request("/readyz").status == 200, within=240)
            assert server.request(f"{CONFIG_MAPS}/after-the-recovery").status == 200
            assert hosts[name].file("/var/lib/etcd/member/replaced").exists
            assert run_command(hosts[name], "systemctl show --value --property=MainPID etcd").strip() == "0"
    assert max(map(len, holders.seen)) == 1
    assert api.request(f"{CONFIG_MAPS}/after-the-recovery", method="DELETE").status == 200


def test_clients_of_all_masters_see_one_new_history(history):
    """It ends here, because the next test lets the old quorum serve its data."""
    assert history.finish() == []


def test_lost_masters_that_have_started_unseen_are_fenced_later(hosts, addresses, survivor, lost):
    """They cannot ask the survivor at their start, and form the old quorum."""
    route = f"unreachable {addresses[survivor]}/32"
    fence = "/var/lib/etcd/member/replaced"
    run_parallel(lambda name: run_command(hosts[name], f"ip route add {route} && rm {fence}"), lost)

    def count_running():
        return sum(hosts[name].run("systemctl is-active etcd").rc == 0 for name in lost)

    try:
        wait_until("the old quorum", lambda: count_running() == 2, within=120, every=2)
    finally:
        run_parallel(lambda name: run_command(hosts[name], f"ip route delete {route}"), lost)
    wait_until("the end of the old members", lambda: count_running() == 0, within=180, every=2)
    assert all(hosts[name].file(fence).exists for name in lost)


def test_lost_masters_join_after_a_reset(reader, inventory, lost, probe):
    refused = run_playbook("site", inventory=inventory)
    assert (refused.code, "data of different clusters" in refused.flat_output) == (2, True), refused.last_lines
    reader.replacing({"m1,m2": ",".join(lost)}).follow("lost-hosts-return")
    probe.find_lost_writes()
    assert probe.result.lost == []
