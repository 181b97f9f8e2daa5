"""The cluster is shut down. Then one member gets a new address, and then all hosts.

Each test continues from the state that the previous one left. The hosts keep their new addresses.
"""

import json

import pytest

from tests.cluster import etcd
from tests.cluster.availability import assert_available
from tests.cluster.hosts import run_command, run_parallel, start_times
from tests.cluster.inventory import link_inventory
from tests.cluster.move import run_etcdctl
from tests.cluster.moved_hosts import add_former_addresses, save_inventory
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.long

SECOND_ADDRESSES = {"e2": "192.168.77.62", "e3": "192.168.77.63"}
NEW_ADDRESSES = {"e3": "192.168.77.133", "m1": "192.168.77.111"}


@pytest.fixture
def moved_inventory(inventory, hosts, tmp_path):
    """A function that returns the inventory with new addresses for some members. The hosts have both addresses."""
    for name, address in SECOND_ADDRESSES.items():
        run_command(hosts[name], "ip address replace %s/24 dev eth0", address)

    def create(*names):
        folder = link_inventory(inventory, tmp_path / "moved")
        (folder / "host_vars").mkdir()
        for name in names:
            (folder / f"host_vars/{name}.yml").write_text(f"node_address: {SECOND_ADDRESSES[name]}\n", encoding="utf-8")
        return folder

    return create


def peer_urls(etcdctl):
    """The peer URLs of each member in the member list."""
    return {entry["name"]: ",".join(entry["peerURLs"]) for entry in etcd.member_list(etcdctl, "e1")["members"]}


def test_cluster_starts_by_itself_after_a_shutdown(moving_cluster, addresses):
    moving_cluster.shut_down_and_start(addresses)
    moving_cluster.assert_is_back()


def test_changing_two_addresses_at_once_is_refused(moved_inventory, hosts, etcdctl):
    def read_member(name):
        return start_times(hosts[name]), run_command(hosts[name], "cat /etc/etcd/pki/peer.crt")

    before = run_parallel(read_member, SECOND_ADDRESSES), peer_urls(etcdctl)
    run = run_playbook("site", inventory=moved_inventory("e2", "e3"))
    assert run.code != 0, run.last_lines
    message = "The addresses of 2 etcd members would change at once: e2 (192.168.77.32 to 192.168.77.62), e3"
    assert message in run.flat_output, run.last_lines
    assert (run_parallel(read_member, SECOND_ADDRESSES), peer_urls(etcdctl)) == before


def test_address_of_one_member_changes_under_load(moved_inventory, api, hosts, addresses, etcdctl, etcd_client):
    old_member_ids = etcd.member_ids(etcdctl, "e1")
    other_members = etcd.liveness_checks(addresses, ["e1", "e3"], client=etcd_client)
    inventory, address = moved_inventory("e2"), SECOND_ADDRESSES["e2"]
    with assert_available(api, addresses, through="w1", servers=["m1", "m2"], etcd=other_members):
        assert_ok(run_playbook("site", inventory=inventory))
    assert peer_urls(etcdctl)["e2"] == f"https://{address}:2380"
    assert f"https://{address}:2379" in etcd.configured_endpoints(hosts, "m1")
    assert json.loads(etcdctl("e2", "endpoint", "health", "--cluster", "--write-out=json"))[2]["health"]
    assert etcd.member_ids(etcdctl, "e1") == old_member_ids
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))


def test_running_hosts_get_new_and_swapped_addresses(moving_cluster, addresses, inventory, final_inventory):
    swapped = {"e1": addresses["e2"], "e2": addresses["e1"], "m2": addresses["w1"], "w1": addresses["m2"]}
    moving_cluster.change_addresses(swapped | NEW_ADDRESSES)
    moving_cluster.update_inventory()
    moving_cluster.assert_restore_is_named()
    assert_ok(run_playbook(*read_playbook("move-confirm"), inventory=inventory))
    moving_cluster.assert_is_back()
    save_inventory(inventory, final_inventory)
    # The swapped addresses still lead to the other four hosts.
    add_former_addresses({name: addresses[name] for name in NEW_ADDRESSES})


def test_flannel_has_its_permissions_and_its_network_after_the_restore():
    assert json.loads(run_etcdctl("e3", "auth", "status", "--write-out=json"))["enabled"]
    assert run_etcdctl("e1", "get", "--print-value-only", "/coreos.com/network/config").strip()
