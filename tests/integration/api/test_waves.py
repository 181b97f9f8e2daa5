"""Which nodes share a wave, with the real controllers and the real scheduler. Only the kubelets are simulated."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._rollout import _waves

from . import harness
from .shop import CONTAINERS, Shop, open_shop, start_cluster

HOSTNAME = "kubernetes.io/hostname"
OPERATOR = {"apiVersion": "example.com/v1", "kind": "Database", "name": "main", "uid": "1", "controller": True}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[harness.Cluster]:
    """A cluster of its own, because the scheduler would bind the pods of other tests."""
    with start_cluster(tmp_path_factory.mktemp("waves")) as running:
        yield running


def spread(name: str, *, is_required: bool = False, cpu: str = "0") -> dict[str, Any]:
    """Return the part of a pod with which each replica gets a node of its own."""
    term = {"topologyKey": HOSTNAME, "labelSelector": {"matchLabels": {"app": name}}}
    if is_required:
        rule: dict[str, Any] = {"requiredDuringSchedulingIgnoredDuringExecution": [term]}
    else:
        rule = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": term}]}
    containers = [{**CONTAINERS[0], "resources": {"requests": {"cpu": cpu}}}]
    return {"affinity": {"podAntiAffinity": rule}, "containers": containers}


def add_budget(shop: Shop, name: str, *, allowed: int) -> None:
    shop.add_budget(name, maxUnavailable=allowed)
    path = f"/apis/policy/v1/namespaces/{shop.name}/poddisruptionbudgets/{name}"
    harness.wait_for(
        lambda: shop.cluster.api.get(path)["status"]["disruptionsAllowed"] == allowed, description="the budget"
    )


def run_deployment(shop: Shop, _nodes: Sequence[str]) -> None:
    shop.deploy("web", 4, pod=spread("web"))


def run_stateful_set(shop: Shop, _nodes: Sequence[str]) -> None:
    shop.deploy("database", 4, kind="StatefulSet", pod=spread("database"), podManagementPolicy="Parallel")


def run_stateful_set_with_budget(shop: Shop, nodes: Sequence[str]) -> None:
    run_stateful_set(shop, nodes)
    add_budget(shop, "database", allowed=1)


def run_pods_that_avoid_each_other(shop: Shop, _nodes: Sequence[str]) -> None:
    shop.deploy("web", 4, pod=spread("web", is_required=True))


def run_them_with_budget(shop: Shop, nodes: Sequence[str]) -> None:
    run_pods_that_avoid_each_other(shop, nodes)
    add_budget(shop, "web", allowed=2)


def run_pods_of_an_operator(shop: Shop, nodes: Sequence[str]) -> None:
    for number, node in enumerate(nodes[:2]):
        shop.add_pod(f"member-{number}", node=node, ownerReferences=[OPERATOR])


def run_deployments_of_an_operator(shop: Shop, nodes: Sequence[str]) -> None:
    for number, node in enumerate(nodes[:2]):
        shop.deploy(f"member-{number}", 1, pod={"nodeName": node})
        shop.cluster.patch(shop.path(f"member-{number}"), {"metadata": {"ownerReferences": [OPERATOR]}})


def run_pods_with_local_volumes(shop: Shop, nodes: Sequence[str]) -> None:
    for number, node in enumerate(nodes[:2]):
        shop.deploy(f"store-{number}", 1, pod=shop.add_local_volume(node, claim_name=f"data-{number}"))


def run_daemon_set(shop: Shop, nodes: Sequence[str]) -> None:
    labels = {"app": "ingress"}
    template = {"metadata": {"labels": labels}, "spec": {"nodeSelector": {"shop": shop.name}, "containers": CONTAINERS}}
    spec = {"selector": {"matchLabels": labels}, "template": template}
    shop.create(shop.path(kind="DaemonSet"), {"metadata": {"name": "ingress"}, "spec": spec})
    harness.wait_for(
        lambda: sum("nodeName" in pod["spec"] for pod in shop.pods()) == len(nodes), description="the DaemonSet"
    )


def fill_nodes(cpu: str) -> Callable[[Shop, Sequence[str]], None]:
    """Each node has 2 processors."""
    return lambda shop, _nodes: shop.deploy("web", 4, pod=spread("web", cpu=cpu))


@pytest.mark.parametrize(
    ("prepare", "waves", "limit"),
    [
        pytest.param(run_deployment, "abc d", "free pods", id="one node stays for a Deployment"),
        pytest.param(run_stateful_set, "a b c d", "StatefulSet", id="StatefulSet"),
        pytest.param(run_stateful_set_with_budget, "abc d", "free pods", id="the drain waits for a budget"),
        pytest.param(run_pods_that_avoid_each_other, "a b c d", "Deployment", id="anti-affinity"),
        pytest.param(run_them_with_budget, "ab cd", "PodDisruptionBudget", id="anti-affinity with a budget"),
        pytest.param(run_pods_of_an_operator, "acd b", "Database", id="pods of an operator"),
        pytest.param(run_deployments_of_an_operator, "acd b", "Database", id="Deployments of an operator"),
        pytest.param(run_pods_with_local_volumes, "acd b", "local volumes", id="local volumes"),
        pytest.param(run_daemon_set, "a b c d", "DaemonSet", id="DaemonSet"),
        pytest.param(fill_nodes("1"), "ab cd", "free cpu", id="half full"),
        pytest.param(fill_nodes("1900m"), "a b c d", "free cpu", id="full"),
    ],
)
def test_waves(
    cluster: harness.Cluster, prepare: Callable[[Shop, Sequence[str]], None], waves: str, limit: str
) -> None:
    with open_shop(cluster) as shop:
        nodes = {suffix: shop.add_node(suffix) for suffix in "abcd"}
        prepare(shop, list(nodes.values()))
        limits = cluster.run_module("nodes_info", wave_limits=True)["wave_limits"]
    chosen, reasons = _waves.split(list(nodes), _waves.build_rules(len(nodes), limits=limits, drained=nodes))
    assert " ".join(map("".join, chosen)) == waves, limits
    assert any(reason.startswith(limit) for reason in reasons), reasons
