"""The whole cluster is shut down and moved. Each test continues from the state that the previous one left."""

import pytest

from tests.cluster.playbook import assert_ok, run_playbook
from tests.manual.reader import read_playbook

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("healthy_cluster")]


def test_cluster_starts_by_itself_after_a_shutdown(moving_cluster, addresses):
    moving_cluster.shut_down_and_start(addresses)
    moving_cluster.assert_is_back()


def test_running_hosts_get_new_and_swapped_addresses(moving_cluster, addresses, inventory):
    swapped = {"e1": addresses["e2"], "e2": addresses["e1"], "m2": addresses["w1"], "w1": addresses["m2"]}
    moving_cluster.change_addresses({**swapped, "e3": "192.168.77.133", "m1": "192.168.77.111"})
    moving_cluster.update_inventory()
    moving_cluster.assert_restore_is_named()
    assert_ok(run_playbook(*read_playbook("move-confirm"), inventory=inventory))
    moving_cluster.assert_is_back()


def test_hosts_boot_with_their_former_addresses(moving_cluster, addresses, inventory):
    moving_cluster.shut_down_and_start(addresses)
    moving_cluster.revert_inventory()
    assert_ok(run_playbook(*read_playbook("move-confirm"), inventory=inventory))
    moving_cluster.assert_is_back()
