"""Replace CAs after they have expired."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

import pytest
from testinfra.host import Host

from tests.cluster.api import connect
from tests.cluster.expiry import expire_cas
from tests.cluster.hosts import run_parallel
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook
from tests.cluster.workload import is_ready

pytestmark = [pytest.mark.usefixtures("healthy_cluster"), pytest.mark.release]


def test_expired_cas_are_replaced(inventory: Path, hosts: Mapping[str, Host]) -> None:
    expire_cas(hosts, inventory)
    run_parallel(lambda name: run_lab_command("restart", name), hosts)
    assert "Replace it with the playbook rotate_ca" in run_playbook("site", inventory=inventory).flat_output
    assert_ok(run_playbook("rotate_ca", "--extra-vars=rotate_ignore_outdated_clients=true", inventory=inventory))
    nodes = connect(inventory / "admin.kubeconfig").get("/api/v1/nodes")["items"]
    assert [is_ready(node) for node in nodes] == [True] * len(hosts)
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
