"""Both hosts go from Debian 12 to 13 by the steps of docs/maintenance.md."""

from __future__ import annotations

import pytest

from tests.cluster.hosts import run_command
from tests.cluster.lab_command import run_lab_command
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook, smoke_test_results
from tests.cluster.power import shut_down

pytestmark = pytest.mark.usefixtures("healthy_cluster")

# The answers of a user who accepts each default.
ANSWERS = 'APT::Get::Assume-Yes "true"; DPkg::Options { "--force-confdef"; "--force-confold"; };'


@pytest.mark.parametrize("name", ["w1", "m1"])
def test_host_keeps_its_node_and_the_volume_its_data(name, hosts, api, reader, notebook):
    reader = reader.replacing({"w2": name, "apt-get ": "DEBIAN_FRONTEND=noninteractive apt-get "})
    before = api.get(f"/api/v1/nodes/{name}")
    assert before["status"]["nodeInfo"]["osImage"].startswith("Debian GNU/Linux 12")
    notebook.write(f"before-{name}")
    lines = notebook.read()

    reader.follow("debian-take-out")
    run_command(hosts[name], "echo %s > /etc/apt/apt.conf.d/answers", ANSWERS)
    reader.follow_on(hosts[name], "debian-packages")
    shut_down(hosts[name], name)
    run_lab_command("start", name)
    reader.follow("debian-bring-back")

    after = api.get(f"/api/v1/nodes/{name}")
    assert after["status"]["nodeInfo"]["osImage"].startswith("Debian GNU/Linux 13")
    assert after["metadata"]["uid"] == before["metadata"]["uid"]
    assert notebook.read() == lines


def test_cluster_works_and_matches_the_inventory(inventory):
    results = smoke_test_results(assert_ok(run_playbook("smoke_test", inventory=inventory)))
    assert set(results) - {"skipped"} == {"passed"}
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
