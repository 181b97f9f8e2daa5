"""The playbook reboot while clients read and write. Each test continues from the state that the previous one left."""

from __future__ import annotations

import pytest

from tests.cluster.availability import assert_available
from tests.cluster.etcd import find_leader, liveness_checks, member_ids
from tests.cluster.hooks import hook_calls, write_hooks
from tests.cluster.hosts import run_command, run_parallel
from tests.cluster.node_states import list_cordoned
from tests.cluster.playbook import assert_ok, assert_unchanged, kill_playbook_at, run_playbook
from tests.cluster.power import PowerSupply

pytestmark = [pytest.mark.release, pytest.mark.usefixtures("healthy_cluster")]

MASTERS = ["m1", "m2", "m3"]
WORKERS = ["w2", "w3"]
ALL = "--extra-vars=reboot_all=true"


def read_boots(hosts):
    """When each host has booted. All hosts of the lab have the same clock."""
    return run_parallel(lambda name: int(run_command(hosts[name], "cut -d' ' -f22 /proc/1/stat")), MASTERS + WORKERS)


def list_rebooted(before, after):
    """The hosts that have rebooted, in this order."""
    return sorted((name for name in before if before[name] != after[name]), key=after.get)


def test_masters_reboot_while_the_cluster_serves(inventory, api, hosts, addresses, etcd_client, etcdctl):
    """No request fails, and at most one API server and one member are down. The playbook heal does not replace a member that reboots."""
    leader, members, before = find_leader(etcdctl, MASTERS), member_ids(etcdctl, "m1"), read_boots(hosts)
    healings = []

    def heal(_name):
        # Once is enough, and takes a while.
        if not healings:
            healings.append(run_playbook("heal", inventory=inventory).flat_output)

    liveness = liveness_checks(addresses, MASTERS, client=etcd_client)
    with (
        assert_available(api, addresses, through="w3", servers=MASTERS, etcd=liveness),
        PowerSupply(MASTERS, while_off=heal),
    ):
        run = assert_ok(run_playbook("reboot", "--limit=masters", ALL, inventory=inventory))
    order = list_rebooted(before, read_boots(hosts))
    assert (sorted(order), order[-1]) == (MASTERS, leader), run.output
    assert "etcd: restarted on" in run.flat_output
    assert "Another run is at work" in healings[0]
    assert member_ids(etcdctl, "m1") == members
    assert not (inventory / "etcd_replaced.txt").exists()
    assert list_cordoned(api) == []


def test_same_command_continues_after_a_kill(inventory, api, hosts, addresses, tmp_path):
    """It finishes the host that has rebooted, and does not reboot it again."""
    arguments = ("--limit=workers", ALL, write_hooks(tmp_path))
    before = read_boots(hosts)
    with assert_available(api, addresses, through="m1", servers=MASTERS), PowerSupply(WORKERS):
        kill_playbook_at(
            "reboot",
            *arguments,
            inventory=inventory,
            task="Wait until the components are ready again",
            line=r"ok: \[w2\]",
        )
        between = read_boots(hosts)
        assert list_rebooted(before, between) == ["w2"]
        assert list_cordoned(api) == ["w2"]
        run = assert_ok(run_playbook("reboot", *arguments, inventory=inventory))
    assert list_rebooted(between, read_boots(hosts)) == ["w3"]
    assert "after_host reboot_hosts w2" in hook_calls(run.flat_output)
    assert list_cordoned(api) == []
    assert [name for name in WORKERS if hosts[name].file("/var/lib/quorate/reboot").exists] == []


def test_no_host_needs_a_reboot_afterwards(inventory):
    run = assert_ok(run_playbook("reboot", inventory=inventory))
    assert "No host has to reboot." in run.flat_output
    assert_unchanged(run)


def test_cluster_still_matches_the_inventory(inventory):
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
