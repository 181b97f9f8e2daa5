"""What previews and summaries say about the applications of a played cluster. tests/integration/api/test_drain.py has real pods."""

from __future__ import annotations

import json

import pytest

from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

APPLICATIONS = {"Deployment shop/web": {"node": "w0001"}, "Deployment shop/fragile": {"breaks": True}}
REBOOT = ("reboot", "--extra-vars=reboot_all=true")


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.add_workers(2)
    found.playbook("site").ok()
    found.host("m1").path("/applications.json").write_text(json.dumps(APPLICATIONS))
    return found


@pytest.mark.parametrize(
    ("arguments", "is_down"),
    [
        pytest.param(REBOOT, True, id="reboot"),
        pytest.param((*REBOOT, "--extra-vars=workers_drain_surge=true"), False, id="surge"),
        pytest.param(("remove", "--extra-vars=remove_hosts=w0001"), True, id="remove"),
    ],
)
def test_preview_names_what_would_be_down(cluster, arguments, is_down):
    output = cluster.playbook(*arguments, "--check").ok().output
    assert ("would be down:\n  Deployment shop/web: " in output) == is_down, output


def test_summary_of_a_run_with_a_limit_names_what_has_not_returned(cluster):
    output = cluster.playbook(*REBOOT, "--limit=w0001").ok().output
    assert "and are not now:\n  Deployment shop/fragile: 0 of 1 pods are ready\n" in output, output
    assert "shop/web" not in output
