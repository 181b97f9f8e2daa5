"""What previews and summaries say about the applications of a played cluster. tests/integration/api/test_drain.py has real pods."""

from __future__ import annotations

import json
import re
import shlex

import pytest

pytestmark = pytest.mark.long

APPLICATIONS = {"Deployment shop/web": {"node": "w0001"}, "Deployment shop/fragile": {"node": "w0002", "breaks": True}}
REBOOT = ("reboot", "--extra-vars=reboot_all=true")


@pytest.fixture(scope="module")
def cluster(build_cluster):
    found = build_cluster(masters=1, workers=3)
    found.host("m1").path("/applications.json").write_text(json.dumps(APPLICATIONS))
    return found


@pytest.mark.parametrize(
    ("arguments", "is_down"),
    [
        pytest.param(REBOOT, False, id="reboot"),
        pytest.param((*REBOOT, "--extra-vars=workers_drain_surge=false"), True, id="no surge"),
        pytest.param(
            ("remove", "--extra-vars=remove_hosts=w0001", "-e", "workers_drain_surge=false"), True, id="remove"
        ),
    ],
)
def test_preview_names_what_would_be_down(cluster, arguments, is_down):
    output = cluster.playbook(*arguments, "--check").ok().output
    assert ("\n  Deployment shop/web: " in output) == is_down, output


def test_run_fails_after_its_summary_if_an_application_has_not_returned(cluster):
    run = cluster.playbook(*REBOOT, "--limit=w0001")
    assert run.code == 2, run.output
    assert "and are not now:\n  Deployment shop/fragile: 0 of 1 pods are ready\n" in run.output, run.output
    assert "shop/web" not in run.output


def list_drained(run):
    return [given["name"] for _host, module, given in run.calls if module == "node" and given["state"] == "drained"]


def test_next_node_waits_for_the_applications_that_have_moved_until_their_downtime_is_accepted(cluster):
    cluster.host("m1").path("/applications.json").write_text(
        json.dumps({"Deployment shop/fragile": {"node": "w0001", "breaks": True}})
    )
    run = cluster.playbook(*REBOOT, "--limit=w0001,w0002", "-e", "upgrade_batch=1")
    assert (run.code, list_drained(run)) == (2, ["w0001"]), run.output

    command = shlex.split(re.findall(r"^ +(ansible-playbook .*cluster_accept_downtime=\S+)$", run.output, re.M)[-1])
    options = command[command.index("quorate.kubernetes.reboot") + 1 :]
    again = cluster.playbook("reboot", *options).ok()
    assert "w0002" in list_drained(again)
    assert "and are not now:\n  Deployment shop/fragile" in again.output


def test_end_of_a_maintenance_fails_if_an_application_does_not_return(cluster):
    cluster.host("m1").path("/applications.json").write_text(
        json.dumps({"Deployment shop/fragile": {"node": "w0001", "breaks": True}})
    )
    cluster.playbook("maintenance", "-e", "maintenance_take_out=w0001", "-e", "cluster_accept_downtime=*/*").ok()
    run = cluster.playbook("maintenance", "-e", "maintenance_bring_back=w0001")
    assert run.code == 2, run.output
    assert "and are not now:\n  Deployment shop/fragile" in run.output
