"""A cluster with a virtual address and backup storage moves to other addresses, and keeps them."""

from tests.cluster import virtual_address
from tests.cluster.moved_hosts import add_former_addresses, save_inventory
from tests.cluster.playbook import assert_ok, kill_playbook_at, run_playbook
from tests.manual.reader import read_playbook

NEW_VIRTUAL_ADDRESS = "192.168.77.110"
TAKE_OVER = "--extra-vars=cluster_remote_take_over=true"


def test_hosts_boot_with_new_addresses_and_a_killed_move_is_repeated(reader, moving_cluster, addresses, inventory):
    moving_cluster.shut_down_and_start({name: address.replace(".77.", ".77.1") for name, address in addresses.items()})
    moving_cluster.update_inventory(cluster_api_virtual_address=NEW_VIRTUAL_ADDRESS)
    moving_cluster.assert_restore_is_named()
    # Only with this option do the runs get past the backup storage, and observe the hosts.
    moving_cluster.assert_restore_is_named(TAKE_OVER)
    taking_over = reader.with_variables(cluster_remote_take_over=True)
    preview = taking_over.follow("move-preview", fails=True)
    assert "restore_confirmed=kubernetes" in preview.flat_output, preview.last_lines
    command = (*read_playbook("move-confirm"), TAKE_OVER)
    kill_playbook_at(*command, inventory=inventory, task="Restore the data from the snapshot", line="changed")
    taking_over.follow("move-confirm")
    assert moving_cluster.api.host == NEW_VIRTUAL_ADDRESS
    assert virtual_address.Holders().now() == ()
    moving_cluster.assert_is_back()
    assert_ok(run_playbook("backup", inventory=inventory))


def test_former_inventory_is_refused(moving_cluster, addresses, inventory, final_inventory):
    save_inventory(inventory, final_inventory)
    moving_cluster.revert_inventory()
    run = run_playbook("site", inventory=inventory)
    add_former_addresses(addresses)
    assert run.code != 0
    assert "outdated inventory" in run.flat_output, run.last_lines
