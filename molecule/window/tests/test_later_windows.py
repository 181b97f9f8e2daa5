"""Two more windows finish the upgrade, with the commands of docs/maintenance.md#upgrade-or-reboot-in-a-maintenance-window.

A hook ends each window as soon as a certain host is begun. Each test continues from the one before.
"""

from __future__ import annotations

import json

import pytest

from lab.versions import CURRENT, PREVIOUS
from tests.cluster.etcd import member_ids
from tests.cluster.hosts import run_parallel, start_times
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import run_lab_command
from tests.cluster.node_states import list_cordoned, list_not_ready, read_kubelet_versions, read_pod_capacities
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.wait import wait_until
from tests.cluster.window import WINDOW_ENDED

MASTERS = ["m1", "m2", "m3"]
WORKERS = ["w2", "w3"]
STAYING = [*MASTERS, *WORKERS]
OLD, NEW = PREVIOUS["kubernetes"], CURRENT["kubernetes"]

pytestmark = pytest.mark.usefixtures("watcher", "members")


def read_start_times(hosts):
    return run_parallel(lambda name: start_times(hosts[name]), STAYING)


def test_second_window_upgrades_one_worker(api, application, available, in_window):
    application.wait_until_ready()
    reader = in_window("w2")
    with available():
        reader.follow("window-script")
    result = json.loads((reader.directory / "window.json").read_text(encoding="utf-8"))
    assert (result["left"], list(result["seconds"])) == (["w3"], ["w2"])
    assert read_kubelet_versions(api) == {**dict.fromkeys([*MASTERS, "w1", "w2"], NEW), "w3": OLD}
    assert list_cordoned(api) == []


def test_backup_and_status_work_between_the_windows(inventory):
    snapshots = set(inventory.glob("snapshots/*.db"))
    assert_ok(
        run_playbook("backup", "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test", inventory=inventory)
    )
    assert set(inventory.glob("snapshots/*.db")) > snapshots
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
    findings = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))["findings"]
    outdated = {host for finding in findings if finding["category"] == "versions" for host in finding["hosts"]}
    assert outdated == {"w3"}


def test_dead_worker_is_removed_between_the_windows(api, hosts, inventory, final_inventory, application, available):
    application.wait_until_ready()
    before = read_start_times(hosts)
    with available(dead=["w1"]):
        run_lab_command("kill", "w1")
        # remove drains a node that is still Ready.
        wait_until("a NotReady node", lambda: list_not_ready(api) == ["w1"], within=120, every=1)
        assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=w1", inventory=inventory))
    inventory_with_groups(inventory, final_inventory, {"workers": WORKERS})
    assert read_kubelet_versions(api) == {**dict.fromkeys([*MASTERS, "w2"], NEW), "w3": OLD}
    assert list_cordoned(api) == []
    assert read_start_times(hosts) == before


def test_third_window_finishes_the_upgrade(api, final_inventory, available, in_window):
    reader = in_window("w3").with_inventory(final_inventory)
    with available(dead=["w1"]):
        reader.follow("window-script")
    assert not (reader.directory / "window.json").exists()
    assert read_kubelet_versions(api) == dict.fromkeys(STAYING, NEW)
    assert list_cordoned(api) == []


def test_workers_have_the_settings_of_the_inventory_again(api):
    """The test of batches has given them another number of pods."""
    capacities = read_pod_capacities(api)
    assert capacities == dict.fromkeys(STAYING, capacities["m1"])


def test_fourth_window_changes_nothing(hosts, final_inventory, in_window):
    before = read_start_times(hosts)
    assert_unchanged(in_window("").with_inventory(final_inventory).follow("upgrade-in-window"))
    assert read_start_times(hosts) == before


def test_second_window_of_a_reboot_takes_only_the_other_worker(hosts, final_inventory, application, in_window):
    rebooted = []
    for code in (WINDOW_ENDED, 0):
        reader = in_window("").with_inventory(final_inventory)
        reader = reader.replacing({"reboot_all=true": "reboot_all=true --limit workers"})
        with PowerSupply(WORKERS, while_off=rebooted.append), application.stays_ready():
            assert reader.follow("reboot-in-window", fails=bool(code)).code == code
    assert rebooted == WORKERS
    assert [name for name in WORKERS if hosts[name].file("/var/lib/quorate/reboot").exists] == []


def test_watcher_has_replaced_no_member(watcher, members, etcdctl):
    watcher.wait_for_healthy_check()
    assert member_ids(etcdctl, "m1") == members
