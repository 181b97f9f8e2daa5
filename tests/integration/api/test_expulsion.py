"""Tests of expelled hosts with a real API server: it refuses the users of the host, and no others."""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _authority

from . import harness

NAMESPACE = "expelled"
PATHS = {
    "/api": "what every user may read",
    "/api/v1/nodes/x2": "the node itself",
    "/api/v1/services": "what kube-proxy reads",
    "/api/v1/nodes": "what flannel reads",
}


def client(cluster: harness.Cluster, user: str, group: str = "") -> _client.Client:
    pair = _authority.AuthorityStore(str(cluster.folder / "pki")).issue(
        authority="kubernetes", common_name=user, organizations=[group] if group else [], minutes=5
    )
    context = _client.build_tls_context(_client.ClientCredentials(**dataclasses.asdict(pair)))
    return _client.Client(cluster.server, context=context, retry_seconds=0)


def status(user: _client.Client, path: str = "/api") -> int:
    try:
        user.get_text(path)
    except _client.KubernetesError as error:
        return error.status
    return 200


@pytest.fixture
def expelled(cluster: harness.Cluster) -> Iterator[None]:
    """Expel the host x2 like the playbook remove, and accept it again afterwards.

    The API server must notice the new file by itself. If it only read the file once a minute, one of the two waits would fail.
    """
    host = client(cluster, "system:node:x2", "system:nodes")
    assert status(host) == 200
    harness.authorization_file(cluster.folder, expelled=("x2",))
    harness.wait_for(lambda: status(host) != 200, description="the API server refuses the host", timeout=40)
    yield
    harness.authorization_file(cluster.folder)
    harness.wait_for(lambda: status(host) == 200, description="the API server accepts the host again", timeout=40)


def reloads(cluster: harness.Cluster) -> dict[str, int]:
    text = cluster.client().get_text("/metrics")
    found = re.findall(
        r'^apiserver_authorization_config_controller_automatic_reloads_total\{.*status="(\w+)"\} (\d+)', text, re.M
    )
    return {word: int(count) for word, count in found}


@pytest.mark.usefixtures("expelled")
def test_only_the_expelled_host_is_refused(cluster: harness.Cluster) -> None:
    assert reloads(cluster).get("failure", 0) == 0
    assert reloads(cluster)["success"] >= 1
    refused = {**_authorization.get_node_users("x2"), _authorization.LEGACY_PROXY_USER: ""}
    for user, group in refused.items():
        refused_client = client(cluster, user, group)
        assert {path: status(refused_client, path) for path in PATHS} == dict.fromkeys(PATHS, 500), user
    for user, group in _authorization.get_node_users("x1").items():
        assert status(client(cluster, user, group)) == 200, user
    assert status(client(cluster, "x2")) == 200, "a user with the same name as the host was refused"
    metrics = cluster.client().get_text("/metrics")
    assert "apiserver_authorization_match_condition_evaluation_errors_total{" in metrics
    assert "apiserver_authorization_webhook_evaluations_total{" not in metrics, (
        "a request waited for the webhook, which is unreachable"
    )


def test_only_certificates_from_after_a_removal_are_accepted(cluster: harness.Cluster) -> None:
    """Among so many bans that one expression could not hold them."""

    def issued_after(year: int, host: str = "x3") -> _client.Client:
        return client(cluster, f"system:node:{host}", f"{_authorization.GROUP_PREFIX}{year}-01-01T00:00:00Z")

    users = [*(f"{number:064}" for number in range(2500)), "system:node:x3"]
    former = client(cluster, "system:node:x3", "system:nodes")
    harness.authorization_file(
        cluster.folder, expelled=("x4",), revocations=dict.fromkeys(users, "2027-01-01T00:00:00Z")
    )
    try:
        harness.wait_for(lambda: status(former) == 500, description="the API server refuses the host", timeout=40)
        assert [status(issued_after(year)) for year in (2026, 2027, 2028)] == [500, 200, 200]
        assert status(issued_after(2028, "x4")) == 500
    finally:
        harness.authorization_file(cluster.folder)
        harness.wait_for(lambda: status(former) == 200, description="the API server accepts it again", timeout=40)


def test_banned_client_and_the_log_get_no_other_name(cluster: harness.Cluster) -> None:
    others = {f"colleague-{number}": "2027-01-01T00:00:00Z" for number in range(4000)}
    dana = client(cluster, "dana")
    log = cluster.folder / "kube-apiserver.log"
    harness.authorization_file(cluster.folder, expelled=("x5",), revocations={**others, "dana": "2027-01-01T00:00:00Z"})
    try:
        harness.wait_for(lambda: status(dana) == 500, description="the API server refuses the user", timeout=90)
        logged_before = log.stat().st_size
        for _number in range(20):
            with pytest.raises(_client.KubernetesError, match="revoked") as refusal:
                dana.get_text("/api")
            assert not re.search("colleague|x5", str(refusal.value))
        logged = log.read_bytes()[logged_before:].decode()
        assert not re.search("colleague|x5", logged)
        lines = [line for line in logged.splitlines() if "dana" in line]
        assert len(lines) <= 20
        assert max(map(len, lines)) < 300
    finally:
        harness.authorization_file(cluster.folder)
        harness.wait_for(lambda: status(dana) == 200, description="the API server accepts the user again", timeout=40)


def test_second_removal_is_confirmed_only_when_the_newer_certificates_are_refused(cluster: harness.Cluster) -> None:
    first, second = "2027-01-01T00:00:00Z", "2027-02-01T00:00:00Z"
    users = _authorization.get_node_users("x6")
    planned = [f"x6 removed at {second}, its certificates end by 2999-01-01T00:00:00Z"]
    arguments: dict[str, Any] = {"names": [], "removed": ["x6"], "planned": planned, "servers": {"m1": cluster.server}}
    oldest = client(cluster, "system:node:x6", "system:nodes")
    cluster.create_node("x6")
    harness.authorization_file(cluster.folder, revocations=dict.fromkeys(users, first))
    try:
        harness.wait_for(lambda: status(oldest) == 500, description="the API server refuses the host", timeout=40)
        waiting = cluster.run_playbook("expelled_nodes", wait_timeout=1, **arguments)
        assert "still accepts system:node:x6" in waiting["msg"]

        harness.authorization_file(cluster.folder, revocations=dict.fromkeys(users, second))
        done = cluster.run_playbook("expelled_nodes", **arguments)
        assert (done.get("failed", False), done["changed"], done["report"]) == (False, False, [])
        assert cluster.get("node", "x6")
    finally:
        cluster.kubectl("delete", "node", "x6")
        harness.authorization_file(cluster.folder)
        harness.wait_for(lambda: status(oldest) == 200, description="the API server accepts it again", timeout=40)


def pod(name: str) -> dict[str, Any]:
    secret = {"name": "data", "secret": {"secretName": "database"}}
    spec = {
        "nodeName": "x2",
        "containers": [{"name": "c", "image": "c"}],
        "volumes": [secret],
        "terminationGracePeriodSeconds": 300,
    }
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": NAMESPACE}, "spec": spec}


def test_nodes_and_pods_are_deleted_only_after_the_host_is_refused(cluster: harness.Cluster) -> None:
    cluster.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}})
    cluster.create_node("x2")
    cluster.create(pod("a"), pod("b"))
    arguments: dict[str, Any] = {"names": ["x2"], "servers": {"m1": cluster.server}}
    failed = cluster.run_playbook("expelled_nodes", wait_timeout=1, **arguments)
    assert (
        "Nothing was deleted, because the API server of m1 still accepts system:kube-proxy, system:node:x2, "
        in failed["msg"]
    )
    assert cluster.get("node", "x2")

    harness.authorization_file(cluster.folder, expelled=("x2",))
    predicted = cluster.run_playbook("expelled_nodes", check_mode=True, **arguments)
    assert cluster.get("node", "x2")
    done = cluster.run_playbook("expelled_nodes", **arguments)
    assert (
        done["plan"]
        == predicted["plan"]
        == ["delete the Node x2", f"delete the pod {NAMESPACE}/a on x2", f"delete the pod {NAMESPACE}/b on x2"]
    )
    assert done["secrets"] == [f"{NAMESPACE}/database"]
    assert any(f"{NAMESPACE}/database" in line for line in done["report"])
    assert (cluster.get("node", "x2"), cluster.get("pods", "--namespace", NAMESPACE)) == (None, None)
    host, node = (
        client(cluster, "system:node:x2", "system:nodes"),
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "x2"}},
    )
    with pytest.raises(_client.KubernetesError, match="HTTP 500"):
        host.request("POST", "/api/v1/nodes", body=node)
    assert not cluster.run_playbook("expelled_nodes", **arguments)["changed"]
    harness.authorization_file(cluster.folder)
