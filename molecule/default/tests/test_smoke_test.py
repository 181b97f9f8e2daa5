"""The playbook smoke_test names a node that does not forward, and leaves nothing. It passes in test_outage.py."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command
from tests.cluster.playbook import run_playbook

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def names(api: Api) -> set[str]:
    """Namespaces and PriorityClasses. Those that another test has just deleted may vanish at any time."""
    paths = ("/api/v1/namespaces", "/apis/scheduling.k8s.io/v1/priorityclasses")
    return {one["metadata"]["name"] for path in paths for one in api.get(path)["items"]}


@pytest.mark.long
def test_node_that_does_not_forward_is_named(
    inventory: Path, api: Api, hosts: Mapping[str, Host], group_hosts: Callable[[str], list[str]]
) -> None:
    before, broken = names(api), group_hosts("workers")[-1]
    # Not net.ipv4.ip_forward, because the CNI plugin bridge sets it for each new pod.
    run_command(hosts[broken], "iptables --wait --insert FORWARD --jump DROP")
    try:
        run = run_playbook("smoke_test", "--limit=workers", "--extra-vars=smoke_test_timeout=60", inventory=inventory)
    finally:
        run_command(hosts[broken], "iptables --wait --delete FORWARD --jump DROP")
    assert run.code == 2, run.last_lines
    assert f"  - {broken}: other nodes do not reach its pods\n" in run.output, run.last_lines
    assert set(re.findall(r"^  - (.*?): ", run.output, re.MULTILINE)) == {broken}, run.last_lines
    assert names(api) <= before
