"""The only master fails: running pods keep working, and the cluster recovers when the master returns."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import Api
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.wait import wait_until, wait_until_empty
from tests.cluster.workload import Workload

pytestmark = pytest.mark.usefixtures("healthy_cluster")


def test_pods_reach_each_other_without_the_master(
    inventory: Path, api: Api, hosts: Mapping[str, Host], workload: Workload
) -> None:
    workload.wait_until_ready(within=60)
    address = next(pod.address for pod in workload.pods() if pod.node == "w2")
    name = run_command(hosts["w1"], "curl --silent --fail http://%s:8080/hostname", address)
    run_lab_command("kill", "m1")
    try:
        assert run_command(hosts["w1"], "curl --silent --fail http://%s:8080/hostname", address) == name
    finally:
        run_lab_command("start", "m1")
    wait_until("a ready API server", lambda: api.request("/readyz").status == 200, within=120)
    wait_until_empty("the connections between all pods", workload.connection_problems, within=120)
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
