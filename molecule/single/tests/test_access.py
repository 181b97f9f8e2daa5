"""A person gets a kubeconfig, and loses it."""

from __future__ import annotations

import shutil

import pytest

from tests.cluster.api import connect
from tests.cluster.playbook import assert_ok, assert_unchanged, run_playbook

pytestmark = pytest.mark.long

PODS = "/api/v1/pods"


@pytest.fixture
def kubeconfig(inventory):
    yield lambda *words: run_playbook(
        "kubeconfig", "-e", " ".join(["pki_user=anna@example.com", *words]), inventory=inventory
    )
    (inventory / "anna@example.com.kubeconfig").unlink(missing_ok=True)


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ("pki_user_namespace=default pki_user_role=veiw", "Did you mean view"),
        ("pki_user_namespace=nowhere", "pki_user_namespace is nowhere"),
        ("pki_user_groups=system:masters", "cannot be revoked"),
        ("pki_user=kube-apiserver-kubelet-client pki_user_revoke=true", "a component of the cluster logs in as"),
    ],
)
def test_no_file_is_written_for_access_that_would_not_work(kubeconfig, inventory, options, message):
    run = kubeconfig(options)
    assert (run.code, message in run.flat_output) == (2, True), run.last_lines
    assert not list(inventory.glob("anna*"))


def test_revoked_file_stays_refused_and_a_new_one_works(kubeconfig, inventory, kubectl, tmp_path):
    file = inventory / "anna@example.com.kubeconfig"
    assert_ok(kubeconfig("pki_user_groups=quorate:admins pki_user_namespace=default pki_user_role=edit"))
    assert_ok(kubeconfig("pki_user_groups=quorate:admins pki_user_namespace=default pki_user_role=view"))
    assert "ClusterRole/view" in kubectl("get", "rolebinding", "quorate:anna@example.com")
    former = connect(shutil.copy(file, tmp_path / "former.kubeconfig"))
    assert former.request(PODS).status == 200

    assert_ok(kubeconfig("pki_user_revoke=true"))
    assert former.request(PODS).status == 500
    assert "anna" not in kubectl("get", "rolebindings", "--all-namespaces")

    # The masters keep the revocation, also for a checkout without its line.
    (inventory / "expelled_hosts.txt").unlink()
    assert_unchanged(assert_ok(run_playbook("site", inventory=inventory)))
    assert_ok(kubeconfig("pki_user_namespace=* pki_user_role=view"))
    assert [client.request(PODS).status for client in (former, connect(file))] == [500, 200]
    assert_ok(kubeconfig("pki_user_revoke=true"))
    assert connect(file).request(PODS).status == 500
