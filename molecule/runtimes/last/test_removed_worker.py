"""A worker leaves the dual-stack cluster for good."""

from __future__ import annotations

import re

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_ok, run_playbook


@pytest.mark.usefixtures("workload")  # pods leave addresses and rules
def test_removed_worker_keeps_nothing_of_ipv6(inventory, hosts):
    assert_ok(run_playbook("remove", "-eremove_hosts=w2", inventory=inventory))
    assert not re.findall(
        r"fd00:10:.*", run_command(hosts["w2"], "ip -6 route; ip -6 address; ip6tables-save; nft list ruleset")
    )
