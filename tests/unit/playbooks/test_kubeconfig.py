"""The playbook kubeconfig, with played hosts. The scenario single has a real one."""

from __future__ import annotations

import pytest

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def built(build_cluster):
    return build_cluster(masters=3, workers=1)


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def test_any_reachable_master_gives_the_user_rights(cluster):
    cluster.change("m1", dead=True)
    run = cluster.playbook("kubeconfig", "-e", "pki_user=anna pki_user_namespace=shop").ok()
    calls = [(host, arguments["server"]) for host, module, arguments in run.calls if module == "user_binding"]
    assert calls == [("m2", "https://127.0.0.1:7443")]
    assert "anna.kubeconfig is valid until 20" in run.output
    history = cluster.playbook("history").output
    assert ("with -e pki_user=anna" in history, "anna has a kubeconfig until 20" in history) == (True, True)


def test_file_is_written_while_no_master_answers(cluster):
    for name in cluster.groups["masters"]:
        cluster.change(name, dead=True)
    run = cluster.playbook("kubeconfig", "-e", "pki_user=anna").ok()
    assert "No master has recorded this kubeconfig" in " ".join(run.output.split())
    assert (cluster.inventory / "anna.kubeconfig").exists()


@pytest.mark.parametrize(
    "options", ["pki_user=admin", "pki_user=break-glass", "pki_user=ops pki_admin_kubeconfig=/srv/ops.kubeconfig"]
)
def test_reserved_name_is_refused(cluster, options):
    before = {path: path.read_bytes() for path in cluster.inventory.glob("*.kubeconfig")}
    run = cluster.playbook("kubeconfig", "-e", options)
    assert (run.code, "is reserved" in " ".join(run.output.split())) == (2, True), run.output
    assert {path: path.read_bytes() for path in cluster.inventory.glob("*.kubeconfig")} == before
