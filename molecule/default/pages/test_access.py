"""People and pipelines get the access that docs/access.md promises, and no more."""

from __future__ import annotations

import pytest

from tests.cluster.api import connect
from tests.cluster.hosts import run_command
from tests.cluster.ssh import free_port, ssh_command

pytestmark = pytest.mark.usefixtures("healthy_cluster")

SHOP = "/api/v1/namespaces/shop"
SYSTEM = "/api/v1/namespaces/kube-system"


@pytest.fixture(scope="module", autouse=True)
def clean_up(kubectl):
    yield
    kubectl("delete", "namespace", "shop", "--ignore-not-found")


def read_statuses(client, *paths):
    return [client.request(path).status for path in paths]


def test_context_of_another_master_works_while_the_first_is_down(reader, hosts, node_names):
    run_command(hosts["m1"], "systemctl kill --signal=STOP kube-apiserver")
    try:
        output = reader.follow("other-master").output
    finally:
        run_command(hosts["m1"], "systemctl kill --signal=CONT kube-apiserver")
    assert [line.split()[0] for line in output.splitlines()[1:]] == node_names


def test_user_works_in_one_namespace_until_the_access_is_revoked(editing_reader):
    editing_reader.follow("namespace-access")
    anna = connect(editing_reader.directory / "inventory/anna.kubeconfig")
    assert read_statuses(anna, f"{SHOP}/secrets", f"{SYSTEM}/secrets", "/api/v1/nodes") == [200, 403, 403]
    assert (
        editing_reader.type("kubectl --kubeconfig inventory/anna.kubeconfig auth can-i create pods").output == "yes\n"
    )
    editing_reader.follow("revoke-access")
    assert read_statuses(anna, f"{SHOP}/secrets", "/api") == [500, 500]


def test_pipeline_works_in_one_namespace(editing_reader):
    editing_reader.follow("pipeline-access")
    pipeline = connect(editing_reader.directory / "inventory/deployer.kubeconfig")
    assert read_statuses(pipeline, f"{SHOP}/secrets", f"{SYSTEM}/secrets") == [200, 403]


def test_kubectl_works_through_a_tunnel(reader, addresses, node_names):
    """A worker is the bastion."""
    port = free_port()
    *ssh, bastion = ssh_command(addresses["w1"])
    real = {
        "ssh ": f"{' '.join(ssh)} -o ControlMaster=yes -o ControlPath=tunnel >/dev/null 2>&1 ",
        "anna@bastion.example.com": bastion,
        "6443:192.0.2.11": f"{port}:{addresses['m1']}",
        "localhost:6443": f"localhost:{port}",
    }
    try:
        output = reader.replacing(real).follow("bastion-tunnel").output
    finally:
        reader.start_shell(f"ssh -o ControlPath=tunnel -O exit {bastion}")
    assert [line.split()[0] for line in output.splitlines()[1:]] == node_names


def test_fingerprint_is_that_of_the_ssh_server(reader, addresses, hosts):
    offered = reader.type(f"ssh-keyscan -t ed25519 {addresses['w1']} 2>/dev/null | ssh-keygen -l -f -").output
    assert reader.follow_on(hosts["w1"], "fingerprint").split()[1] == offered.split()[1]
