"""A restore and the bans that came after its backup, with played hosts. tests/integration has a real API server."""

from __future__ import annotations

import re
import shutil

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._formats import _x509
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _kubeconfig

pytestmark = pytest.mark.long

LATEST = "--extra-vars=restore_snapshot=latest"
CONFIRMED = "--extra-vars=restore_confirmed=kubernetes"
REFUSAL = "REFUSE ALL EARLIER KUBECONFIGS"


@pytest.fixture(scope="module")
def built(build_cluster):
    """Anna has got a file after the backup, which the checkout `old` does not know."""
    found = build_cluster(masters=1, workers=1, backups=True)
    found.playbook("backup").ok()
    shutil.copytree(found.inventory, found.folder / "old")
    found.playbook("kubeconfig", "-e", "pki_user=anna pki_user_groups=ops").ok()
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def read_condition(cluster):
    """The expression of the revocation for everyone on the master. Empty if there is none."""
    config = yaml.safe_load(cluster.host("m1").state["contents"][_authorization.PATH])
    webhooks = [one["webhook"] for one in config["authorizers"] if one["name"] == "expelled-hosts-everyone"]
    return webhooks[0]["matchConditions"][0]["expression"] if webhooks else ""


def read_required_group(cluster):
    return "".join(re.findall(r">= '(.*?)'", read_condition(cluster)))


def read_groups(kubeconfig):
    return _kubeconfig.read(kubeconfig.read_bytes(), ())[0].organizations


def list_refused_certificates(cluster):
    group = read_required_group(cluster)
    refused = []
    for name in ("m1", "w0001"):
        for path, entry in cluster.host(name).state["certificates"].items():
            content = _x509.read_content(entry["pem"], ())
            if entry["authority"] == "kubernetes" and "client" in content.usages and group not in content.organizations:
                refused.append((name, path))
    return refused


def flatten(run):
    return " ".join(run.output.split())


def test_restore_without_a_master_refuses_all_earlier_files_for_good(cluster):
    first = cluster.inventory
    cluster.host("m1").empty()
    cluster.inventory = shutil.copytree(cluster.folder / "old", cluster.folder / "new")
    preview = cluster.playbook("restore", LATEST)
    assert (preview.code, REFUSAL in flatten(preview), preview.changed) == (2, True, []), preview.output
    assert not (cluster.inventory / "expelled_hosts.txt").exists()

    # The master has its certificates by now, and the control node is lost once more.
    cluster.playbook("restore", LATEST, CONFIRMED, kill_after=("m1", 4))
    assert cluster.host("m1").state["certificates"]
    cluster.inventory = cluster.folder / "old"
    run = cluster.playbook("restore", LATEST, CONFIRMED).ok()
    assert "quorate.kubernetes.kubeconfig -e pki_user=NAME" in flatten(run)
    group = read_required_group(cluster)
    assert group in read_groups(cluster.inventory / "admin.kubeconfig")
    assert group not in read_groups(first / "anna.kubeconfig")
    assert list_refused_certificates(cluster) == []

    cluster.inventory = first
    cluster.playbook("kubeconfig", "-e", "pki_user=anna").ok()
    assert group in read_groups(first / "anna.kubeconfig")
    (first / "expelled_hosts.txt").unlink()
    again = cluster.playbook("restore", LATEST, CONFIRMED).ok()
    assert (REFUSAL in flatten(again), read_required_group(cluster)) == (False, group)
    assert group in read_groups(first / "admin.kubeconfig")
    assert "anna has a kubeconfig" in cluster.playbook("history").ok().output


def test_survivor_that_lacks_a_ban_does_not_count(cluster):
    ban = "user/bert revoked at 2026-01-01T00:00:00Z, its certificates end by 2999-01-01T00:00:00Z\n"
    (cluster.inventory / "expelled_hosts.txt").write_text(ban)
    check = cluster.playbook("restore", LATEST, CONFIRMED, "--check").ok()
    for words in (REFUSAL, f"write file {cluster.inventory}/expelled_hosts.txt", "its certificate is banned"):
        assert words in flatten(check), check.output
    assert (cluster.inventory / "expelled_hosts.txt").read_text() == ban

    cluster.change("w0001", dead=True)
    run = cluster.playbook("restore", LATEST, CONFIRMED)
    for words in ("kubeconfig -e pki_user=anna -e pki_user_groups=ops", "give w0001 new certificates"):
        assert words in flatten(run), run.output
    assert {host for host, _path in list_refused_certificates(cluster)} == {"w0001"}
    assert "anna has" not in cluster.playbook("history").ok().output
    cluster.change("w0001", dead=False)
    cluster.playbook("site").ok()
    assert list_refused_certificates(cluster) == []


def test_variable_keeps_the_earlier_files(cluster):
    cluster.host("m1").empty()
    run = cluster.playbook("restore", LATEST, CONFIRMED, "--extra-vars=restore_keep_kubeconfigs=true").ok()
    assert ("WORK AGAIN" in flatten(run), read_required_group(cluster)) == (True, "")


def test_empty_cluster_with_the_former_cas_refuses_the_earlier_files(cluster):
    for name in ("m1", "w0001"):
        cluster.host(name).empty()
    cluster.playbook("site", "--extra-vars=cluster_start_empty=true").ok()
    assert read_required_group(cluster) in read_groups(cluster.inventory / "admin.kubeconfig")
    assert list_refused_certificates(cluster) == []


def test_history_drops_the_files_of_a_former_ca(cluster):
    cluster.playbook("rotate_ca").ok()
    assert "anna has" not in cluster.playbook("history").ok().output


def test_running_machines_of_a_pool_stay_exempt_when_it_gets_other_names(cluster):
    pool = {"network": "10.9.0.0/24", "maximum": 3}
    cluster.variables.update(cluster_pools={"web": pool}, artifacts_mirror="https://mirror.example.com")
    ban = "user/* revoked at 2026-01-01T00:00:00Z, its certificates end by 2999-01-01T00:00:00Z\n"
    (cluster.inventory / "expelled_hosts.txt").write_text(ban)
    cluster.playbook("site").ok()
    pool["names"] = "www-*"
    cluster.playbook("site").ok()
    assert re.findall(r"system:node:(.*?)\$", read_condition(cluster)) == ["web-.*", "www-.*"]
