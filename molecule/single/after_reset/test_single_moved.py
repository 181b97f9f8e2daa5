"""The only host gets another address, and then its former one.

This comes after the tests of the reset, which would find the data that a restore keeps.
"""

import pytest

from tests.cluster.playbook import assert_ok, kill_playbook_at, run_playbook
from tests.manual.reader import read_playbook

pytestmark = pytest.mark.long


def test_cluster_is_built_again(inventory):
    assert_ok(run_playbook("site", inventory=inventory))


def test_cluster_starts_by_itself_after_a_shutdown(moving_cluster, addresses):
    moving_cluster.shut_down_and_start(addresses)
    moving_cluster.assert_is_back()


def test_site_moves_the_only_member_and_continues_after_a_kill(moving_cluster, inventory):
    moving_cluster.shut_down_and_start({"m1": "192.168.77.111"})
    moving_cluster.update_inventory()
    status = run_playbook("status", inventory=inventory)
    assert "the address has changed on m1" in status.flat_output, status.last_lines
    assert "quorate.kubernetes.site" in status.flat_output, status.last_lines
    kill_playbook_at("site", inventory=inventory, task="Start the member at its new address", line="changed")
    assert_ok(run_playbook("site", inventory=inventory))
    moving_cluster.assert_is_back()


def test_restore_moves_it_too(moving_cluster, addresses, inventory):
    moving_cluster.change_addresses(addresses)
    moving_cluster.revert_inventory()
    assert_ok(run_playbook(*read_playbook("move-confirm"), inventory=inventory))
    moving_cluster.assert_is_back()
