"""A minor upgrade in three windows, with the commands of docs/maintenance.md#upgrade-or-reboot-in-a-maintenance-window.

Each test continues from the one before.

A hook ends each window as soon as a certain host is begun.
"""

from __future__ import annotations

import contextlib
import json

import pytest

from lab.versions import CURRENT, PREVIOUS
from tests.cluster.availability import assert_available
from tests.cluster.etcd import liveness_checks
from tests.cluster.hosts import run_parallel, start_times
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.power import PowerSupply
from tests.cluster.window import WINDOW_ENDED, write_window

MASTERS = ["m1", "m2", "m3"]
STAYING = [*MASTERS, "w1", "w3"]
OLD, NEW = (f"v{versions['kubernetes']}" for versions in (PREVIOUS, CURRENT))

pytestmark = pytest.mark.usefixtures("watcher", "members")


def list_members(etcdctl):
    members = json.loads(etcdctl("m1", "member", "list", "--write-out=json"))["members"]
    return {member["name"]: member["ID"] for member in members}


def read_kubelets(api):
    """The version of each node that takes pods."""
    nodes = [node for node in api.get("/api/v1/nodes")["items"] if not node["spec"].get("unschedulable")]
    return {node["metadata"]["name"]: node["status"]["nodeInfo"]["kubeletVersion"] for node in nodes}


def read_start_times(hosts):
    return run_parallel(lambda name: start_times(hosts[name]), STAYING)


@pytest.fixture(scope="module")
def members(etcdctl):
    """The ID of each etcd member before the upgrade."""
    return list_members(etcdctl)


@pytest.fixture
def available(api, addresses, etcd_client, application):
    """A function that asserts during a `with` block that the API and the application stay available."""

    @contextlib.contextmanager
    def check(*, dead=()):
        etcd = liveness_checks(addresses, MASTERS, client=etcd_client)
        with (
            assert_available(api, addresses, through="w3", servers=MASTERS, etcd=etcd) as probe,
            application.stays_ready(probe.api, dead=dead),
        ):
            yield

    return check


@pytest.fixture
def in_window(reader, tmp_path):
    """A function that returns a reader whose window ends when a host is begun."""

    def build(ends_at):
        return reader.replacing({"cluster_window_end=04:00": f"@{write_window(tmp_path, ends_at=ends_at)}"})

    return build


def test_first_window_finishes_the_masters_that_it_has_begun(api, available, in_window, report):
    reader = in_window("")
    with available():
        run = reader.follow("upgrade-in-window", fails=True)
    assert run.code == WINDOW_ENDED, run.last_lines
    assert read_kubelets(api) == {**dict.fromkeys(MASTERS, NEW), "w1": OLD, "w2": OLD, "w3": OLD}
    reader.sees("upgrade-in-window", run, first="The window has ended. Left")
    assert reader.problems == []
    report(run.output[run.output.index("The window has ended. Left") :].partition("Next:")[0])


def test_second_window_upgrades_one_worker(api, available, in_window):
    reader = in_window("w1")
    with available():
        reader.follow("window-script")
    result = json.loads((reader.directory / "window.json").read_text(encoding="utf-8"))
    assert (result["left"], list(result["seconds"])) == (["w2", "w3"], ["w1"])
    assert read_kubelets(api) == {**dict.fromkeys([*MASTERS, "w1"], NEW), "w2": OLD, "w3": OLD}


def test_backup_and_status_work_between_the_windows(inventory):
    snapshots = set(inventory.glob("snapshots/*.db"))
    assert_ok(
        run_playbook("backup", "--extra-vars=pki_archive_passphrase=a-passphrase-of-the-test", inventory=inventory)
    )
    assert set(inventory.glob("snapshots/*.db")) > snapshots
    assert_ok(run_playbook("status", "--extra-vars=status_wait=120", inventory=inventory))
    findings = json.loads((inventory / "status/status.json").read_text(encoding="utf-8"))["findings"]
    outdated = {host for finding in findings if finding["category"] == "versions" for host in finding["hosts"]}
    assert outdated == {"w2", "w3"}


def test_dead_worker_is_removed_between_the_windows(api, hosts, inventory, final_inventory, application, available):
    application.wait_until_ready()
    before = read_start_times(hosts)
    with available(dead=["w2"]):
        run_lab_command("kill", "w2")
        assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=w2", inventory=inventory))
    inventory_with_groups(inventory, final_inventory, {"workers": ["w1", "w3"]})
    assert read_kubelets(api) == {**dict.fromkeys([*MASTERS, "w1"], NEW), "w3": OLD}
    assert read_start_times(hosts) == before


def test_third_window_finishes_the_upgrade(api, final_inventory, available, in_window):
    reader = in_window("w3").with_inventory(final_inventory)
    with available(dead=["w2"]):
        reader.follow("window-script")
    assert not (reader.directory / "window.json").exists()
    assert read_kubelets(api) == dict.fromkeys(STAYING, NEW)


def test_fourth_window_changes_nothing(hosts, final_inventory, in_window):
    before = read_start_times(hosts)
    assert_unchanged(in_window("").with_inventory(final_inventory).follow("upgrade-in-window"))
    assert read_start_times(hosts) == before


def test_second_window_of_a_reboot_takes_only_the_other_worker(hosts, final_inventory, application, in_window):
    workers = ["w1", "w3"]
    rebooted = []
    for code in (WINDOW_ENDED, 0):
        reader = in_window("").with_inventory(final_inventory)
        reader = reader.replacing({"reboot_all=true": "reboot_all=true --limit workers"})
        with PowerSupply(workers, while_off=rebooted.append), application.stays_ready():
            assert reader.follow("reboot-in-window", fails=bool(code)).code == code
    assert rebooted == workers
    assert [name for name in workers if hosts[name].file("/var/lib/quorate/reboot").exists] == []


def test_watcher_has_replaced_no_member(watcher, members, etcdctl):
    watcher.wait_for_healthy_check()
    assert list_members(etcdctl) == members
