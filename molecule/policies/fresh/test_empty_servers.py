"""Check mode on servers that have swap, and lack the packages of a node."""

from __future__ import annotations

from tests.cluster.hosts import run_command
from tests.cluster.machines import list_node_programs
from tests.cluster.playbook import assert_ok, run_playbook


def test_check_mode_installs_nothing_and_keeps_swap(inventory, hosts, group_hosts):
    run = assert_ok(run_playbook("site", "--check", "--diff", inventory=inventory))
    for name in group_hosts("workers"):
        assert run.changed[name]
        assert list_node_programs(hosts[name]) == []
        assert run_command(hosts[name], "swapon --show")
