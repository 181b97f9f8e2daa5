"""etcd is downgraded, and members leave both of its clusters for good. Each test continues from the state that the previous one left."""

from __future__ import annotations

import shutil

import pytest

from lab.versions import PREVIOUS
from tests.cluster.availability import assert_available
from tests.cluster.etcd import all_voters, endpoint_status, member_roles
from tests.cluster.hosts import run_command, run_script
from tests.cluster.inventory import inventory_with_groups
from tests.cluster.objects import has_event, new_event
from tests.cluster.playbook import assert_ok, run_playbook
from tests.cluster.virtual_address import Holders
from tests.cluster.wait import wait_until

MASTERS = ["m1", "m2", "m3"]


@pytest.mark.release
def test_downgrade_of_etcd_keeps_the_events(play, variables, api, addresses, eventsctl, events_liveness):
    """Later runs keep this version, because the inventory names none."""
    event, version = new_event(api), PREVIOUS["etcd"]
    with assert_available(api, addresses, through="m1", servers=MASTERS, etcd=events_liveness):
        assert_ok(play("upgrade", cluster_versions={**variables["m1"]["cluster_versions"], "etcd": version}))
    assert {endpoint_status(eventsctl, name)["version"] for name in MASTERS} == {version}
    assert has_event(eventsctl, event)


def test_master_leaves_under_load(reader, api, hosts, addresses, kubectl, eventsctl):
    with assert_available(api, addresses, through="w1", servers=["m1", "m2"]), Holders() as holders:
        reader.follow("remove-master")
    assert max(map(len, holders.seen)) == 1, holders.seen
    wait_until("the API at the virtual address", lambda: api.request("/readyz", timeout=2).status == 200, within=120)
    assert member_roles(eventsctl, "m1") == all_voters(["m1", "m2"])
    assert kubectl("get", "nodes", "--output=name").split() == ["node/m1", "node/m2", "node/w1"]
    assert addresses["m3"] not in run_command(hosts["m1"], "cat /etc/kubernetes/load-balancer/haproxy.cfg")


def test_removed_master_has_no_leftovers(hosts):
    paths = ["/etc/kubernetes", "/opt/quorate", "/var/lib/kubelet", "/etc/systemd/system/kubelet.service"]
    assert [path for path in paths if hosts["m3"].file(path).exists] == []
    programs = {process["program"] for process in run_script(hosts["m3"], "processes")}
    assert programs.isdisjoint({"kubelet", "kube-apiserver", "containerd", "haproxy", "keepalived"})


def test_member_leaves_a_master_that_stays(inventory, tmp_path, api, hosts, eventsctl):
    two = inventory_with_groups(inventory, tmp_path / "two", {"masters": ["m1", "m2"]})
    assert_ok(run_playbook("remove", "--extra-vars=remove_members=m2 remove_force=true", inventory=two))
    assert member_roles(eventsctl, "m1") == all_voters(["m1"])
    assert not hosts["m2"].file("/etc/systemd/system/etcd-events.service").exists
    assert has_event(eventsctl, new_event(api))


def test_expelled_node_loses_its_user_of_etcd(inventory, final_inventory, tmp_path, etcdctl):
    two = inventory_with_groups(inventory, tmp_path / "two", {"masters": ["m1", "m2"], "etcd": ["m1"]})
    before = set(etcdctl("m1", "user", "list").split())
    assert_ok(run_playbook("remove", "--extra-vars=remove_hosts=m2 remove_compromised=true", inventory=two))
    assert before - set(etcdctl("m1", "user", "list").split()) == {"flannel-m2"}
    # Playbooks refuse an inventory with an expelled host, and the search for secrets still has to run diagnose.
    shutil.rmtree(final_inventory, ignore_errors=True)
    inventory_with_groups(inventory, final_inventory, {"masters": ["m1"]})
