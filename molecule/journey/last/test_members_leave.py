"""Members leave both clusters of etcd for good. Each test continues from the state that the previous one left."""

from __future__ import annotations

from tests.cluster.etcd import (
    all_voters,
    member_roles,
)
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.lab_command import run_lab_command
from tests.cluster.objects import has_event, new_event
from tests.cluster.playbook import assert_ok


def test_spare_replaces_a_dead_member(play, eventsctl):
    run_lab_command("kill", "m3")
    assert_ok(play("heal"))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2", "e4"])


def test_removed_member_leaves(play, api, hosts, eventsctl):
    assert_ok(play("remove", remove_hosts="m3", remove_members="m2"))
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "e4"])
    assert not hosts["m2"].file("/etc/systemd/system/etcd-events.service").exists
    assert has_event(eventsctl, new_event(api))


def test_expelled_node_loses_its_user_of_etcd(play, etcdctl, inventory, final_inventory):
    before = set(etcdctl("m1", "user", "list").split())
    assert_ok(play("remove", "--limit=!m3", remove_hosts="m2", remove_compromised=True))
    assert before - set(etcdctl("m1", "user", "list").split()) == {"flannel-m2"}
    # Playbooks refuse an inventory with an expelled host, and the search for secrets still has to run diagnose.
    inventory_with_groups(inventory, final_inventory, {"masters": ["m1"], "etcd": ["m1", "e4"], "etcd_spares": []})
