"""What a drain does to applications, with the real controllers and the real scheduler. Only the kubelets are simulated."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from tests.cluster.wait import wait_until

from . import drain_cases, harness
from .shop import Shop, is_cordoned, open_shop, start_cluster


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[harness.Cluster]:
    """A cluster of its own, because the scheduler would bind the pods of other tests."""
    with start_cluster(tmp_path_factory.mktemp("drain")) as running:
        yield running


@pytest.fixture
def shop(cluster: harness.Cluster) -> Iterator[Shop]:
    with open_shop(cluster) as opened:
        yield opened


@pytest.mark.parametrize("case", drain_cases.CASES)
def test_drain_does_at_least_as_well_as_kubectl(cluster: harness.Cluster, case: drain_cases.Case) -> None:
    """Each of them drains its own copy of the case."""
    with ThreadPoolExecutor(2) as threads:
        own_run = threads.submit(drain_cases.run, cluster, case, drain=drain_cases.drain_with_module)
        kubectl_run = threads.submit(drain_cases.run, cluster, case, drain=drain_cases.drain_with_kubectl)
    own, kubectl = own_run.result(), kubectl_run.result()
    assert (not own.error, not kubectl.error) == (case.succeeds, case.kubectl_succeeds), (own.error, kubectl.error)
    assert own.down == case.down
    if not kubectl.error:
        assert own.down <= kubectl.down
        assert own.evictions <= kubectl.evictions
        assert own.left == kubectl.left


def test_preview_names_exactly_the_applications_that_the_drain_takes_down(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("two", 2)
    shop.deploy("three", 3, kind="StatefulSet")
    shop.deploy("bare", 2, kind="ReplicaSet")
    shop.deploy("one", 1)
    shop.deploy("alone", 1, kind="StatefulSet")
    shop.deploy("recreated", 1, strategy={"type": "Recreate"})
    shop.deploy("stored", 1, pod=shop.add_local_volume(node))
    shop.deploy("pinned", 2, pod={"nodeSelector": {"kubernetes.io/hostname": node}})
    shop.deploy("lenient", 2)
    shop.add_budget("lenient", maxUnavailable=2)
    shop.deploy("strict", 1)
    shop.add_budget("strict", minAvailable=1)
    shop.add_node("b")
    generation = shop.cluster.api.get(shop.path("one"))["metadata"]["generation"]

    predicted = shop.predict(node, surge=True)
    with shop.outages() as down:
        reported = shop.by_name(shop.drain(node, surge=True))
    assert down == set(predicted) == set(reported) == {"alone", "recreated", "stored", "pinned", "lenient"}
    assert "no other node has the volume of its PVC data" in predicted["stored"]
    assert "only one node can use its PVC data" in reported["stored"]
    assert "no node takes its pod" in reported["pinned"]
    assert [pod for pod in shop.pods() if pod["spec"].get("nodeName") == node] == []
    assert len(shop.pods("one")) == 1
    assert shop.cluster.api.get(shop.path("one"))["metadata"]["generation"] == generation


@pytest.mark.long
def test_parallel_drains_do_not_count_on_each_other(shop: Shop) -> None:
    nodes = [shop.add_node("a"), shop.add_node("b")]
    for number in range(8):
        spread = {"maxSkew": 1, "topologyKey": "kubernetes.io/hostname", "whenUnsatisfiable": "ScheduleAnyway"}
        spread["labelSelector"] = {"matchLabels": {"app": f"web{number}"}}
        shop.deploy(f"web{number}", 2, pod={"topologySpreadConstraints": [spread]})
    assert len(shop.predict(*nodes)) == 8
    shop.add_node("c")
    assert shop.predict(*nodes) == {}
    with shop.outages() as down, ThreadPoolExecutor(2) as threads:
        results = list(threads.map(shop.drain, nodes))
    assert (down, [shop.by_name(result) for result in results]) == (set(), [{}, {}])


@pytest.mark.long
def test_replica_that_waits_for_the_node_before_is_awaited(shop: Shop) -> None:
    """Its status still says that no node takes it."""
    nodes = [shop.add_node("a"), shop.add_node("b")]
    term = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}
    shop.deploy(
        "web", 2, pod={"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}}
    )
    with shop.outages() as down:
        for node in nodes:
            assert shop.by_name(shop.drain(node)) == {}
            shop.cluster.run_module("node", name=node, state="uncordoned")
    assert down == set()


@pytest.mark.parametrize("replicas", [1, 2])
def test_last_replica_stays_if_its_replacement_does_not_become_ready(shop: Shop, replicas: int) -> None:
    node = shop.add_node("a")
    shop.deploy("web", replicas)
    shop.add_node("b")
    shop.starts = shop.has_registry = False
    with shop.outages() as down:
        result = shop.drain(node, wait_timeout=6, uncordon_on_failure=True)
    assert (result["failed"], result["kept"]) == (True, [f"Deployment {shop.name}/web"])
    assert "ImagePullBackOff" in result["msg"]
    assert (down, is_cordoned(shop, node)) == (set(), False)
    assert shop.drain(node, accept_downtime=[f"{shop.name}/other"], wait_timeout=1)["failed"]
    assert set(shop.by_name(shop.drain(node, accept_downtime=[f"{shop.name}/web"]))) == {"web"}


def test_single_node_starts_no_second_pod(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    result = shop.drain(node, wait_timeout=3600, wait_part={"seconds": 0, "last": False})
    assert shop.by_name(result) == {"web": "no other node takes its pods"}
    assert f"Deployment {shop.name}/web" not in result["pending"]


@pytest.mark.parametrize("kind", ["Deployment", "StatefulSet"])
def test_node_that_leaves_keeps_a_pod_that_no_other_node_takes(shop: Shop, kind: str) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1, kind=kind, pod=drain_cases.pin(node))
    shop.add_node("b")
    assert "would stop" in shop.predict(node, leaving=True)["web"]
    with shop.outages() as down:
        result = shop.cluster.run_module("node", nodes=[{"name": node, "leaving": True}], state="drained")
    assert (result["failed"], result["kept"], down) == (True, [f"{kind} {shop.name}/web"], set())


def test_node_that_returns_has_to_run_the_pods_that_no_other_node_can(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("database", 1, kind="StatefulSet", pod=shop.add_local_volume(node))
    shop.deploy("pinned", 1, pod=drain_cases.pin(node))
    shop.deploy("moved", 1)
    shop.add_node("b")

    def read_expected() -> dict[str, Any]:
        return shop.cluster.run_module("applications_info", returning_node=node)["ready"]

    assert read_expected() == {}
    shop.drain(node)
    expected = {f"StatefulSet {shop.name}/database": [1, 1], f"Deployment {shop.name}/pinned": [1, 1]}
    wait_until("the pods that wait for the node", lambda: read_expected() == expected, within=60)


def test_application_is_given_up_with_its_volume(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("database", 1, kind="StatefulSet", pod=shop.add_local_volume(node))
    shop.deploy("pinned", 1, pod=drain_cases.pin(node))
    shop.add_node("b")
    assert shop.cluster.run_module("applications_info", abandoned_nodes=[node])["abandoned"] == [
        f"{shop.name}/database"
    ]


def test_full_cluster_is_drained_and_reported(shop: Shop) -> None:
    node = shop.add_node("a")
    drain_cases.fill_the_other_node(shop, node)
    shop.add_node("b")
    result = shop.drain(node, wait_timeout=6)
    assert set(shop.by_name(result)) == {"web"}
    assert result["moved"] == [f"Deployment {shop.name}/web"]
    assert result["moved"][0] in result["pending"]


def test_surge_is_undone_or_finished_after_a_kill(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    [old] = shop.pods()
    shop.add_node("b")

    def begin() -> None:
        """A control node that is killed does not send the next part of the wait."""
        result = shop.drain(node, surge=True, wait_part={"seconds": 1, "last": False})
        assert "it is the last ready replica" in result["waiting"][0]
        harness.wait_for(lambda: len(shop.pods()) == 2, description="a second pod")

    def assert_as_before() -> None:
        harness.wait_for(lambda: len(shop.pods()) == 1, description="the end of the second pod")
        [pod] = shop.pods()
        for field in ("uid", "labels", "annotations", "ownerReferences"):
            assert pod["metadata"].get(field) == old["metadata"].get(field)

    with shop.outages() as down:
        shop.starts = False
        begin()
        assert shop.cluster.run_module("node", name=node, state="uncordoned")["changed"]
        assert_as_before()

        assert shop.drain(node, surge=True, last_replica="stop", wait_timeout=2)["failed"]
        assert_as_before()

        begin()
        shop.starts = True
        assert shop.by_name(shop.drain(node)) == {}
    assert down == set()
    assert [pod["spec"]["nodeName"] for pod in shop.pods()] == [f"{shop.name}-b"]


@pytest.mark.long
def test_released_pod_ends_with_its_deployment(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    shop.add_node("b")
    shop.starts = False
    assert shop.drain(node, surge=True, wait_part={"seconds": 0, "last": False})["waiting"]
    shop.cluster.api.request(shop.path("web"), method="DELETE")
    harness.wait_for(lambda: not shop.pods(), description="the end of all pods")


@pytest.mark.long
def test_identity_that_may_only_evict_drains_as_kubectl_does(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 2, kind="StatefulSet")
    verbs, resources = "--verb=get,list,patch,create", "--resource=nodes,pods,pods/eviction,daemonsets,pdb"
    shop.cluster.kubectl("create", "clusterrole", shop.name, verbs, resources)
    shop.cluster.kubectl("create", "clusterrolebinding", shop.name, f"--clusterrole={shop.name}", "--group=evictors")
    access = shop.cluster.access(user="someone", group="evictors")
    assert "statefulsets" in shop.drain(node, last_replica="stop", **access)["msg"]
    assert len(shop.drain(node, **access)["evicted"]) == 2


def test_applications_that_do_not_return_are_named(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("pinned", 1, pod={"nodeSelector": {"kubernetes.io/hostname": node}})
    shop.deploy("moved", 1)
    shop.deploy("deleted", 1)
    shop.add_node("b")
    owner = {"apiVersion": "example.com/v1", "kind": "Database", "name": "db", "uid": "1", "controller": True}
    shop.add_pod("db", node=f"{shop.name}-b", ownerReferences=[owner])
    running = shop.cluster.run_module("applications_info")["ready"]
    ready = {name: count for name, count in running.items() if shop.name in name}
    assert len(ready) == 4
    assert set(shop.by_name(shop.drain(node))) == {"pinned"}
    shop.cluster.api.request(shop.path("deleted"), method="DELETE")
    unready = {"status": {"conditions": [{"type": "Ready", "status": "False"}]}}
    shop.cluster.patch(f"/api/v1/namespaces/{shop.name}/pods/db/status", unready)

    def wait(**options: Any) -> dict[str, Any]:
        return shop.cluster.run_module("applications_info", moment="after", wait_ready=ready, wait_timeout=3, **options)

    pinned, database = f"Deployment {shop.name}/pinned", f"Database.example.com {shop.name}/db"
    missing = wait()["missing"]
    assert missing.keys() == {pinned, database}
    assert "Unschedulable" in missing[pinned]
    excused = wait(absent_nodes=[node], accept_downtime=["*/db"])
    assert (excused["waiting"], excused["tolerated"].keys()) == ([], {pinned, database})


@pytest.mark.long
def test_wait_is_bounded_across_the_executions_of_a_task(shop: Shop) -> None:
    node = shop.add_node("a")
    drain_cases.fill_the_other_node(shop, node)
    shop.add_node("b")
    result = shop.cluster.run_playbook("node", name=node, state="drained", wait_timeout=26)
    assert (result["executions"], len(result["evicted"])) == (2, 2)
    assert result["pending"] == [f"Deployment {shop.name}/web"]
    assert f"The last ready pod of Deployment {shop.name}/web was evicted" in " ".join(result["output"].split())


@pytest.mark.long
def test_pod_that_comes_back_stays_across_the_executions_of_a_task(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("operator", 1, pod=drain_cases.TOLERANT)
    shop.deploy("slow", 1, pod={"terminationGracePeriodSeconds": 14})
    shop.uses_grace_period = {"slow"}
    result = shop.cluster.run_playbook("node", name=node, state="drained", wait_timeout=120)
    assert (result["executions"] > 1, len(result["evicted"]), "listed_pods" in result) == (True, 2, False)
    [operator] = shop.pods("operator")
    assert result["left"] == [f"pod {shop.name}/{operator['metadata']['name']}: it came to the node despite the cordon"]


@pytest.mark.long
def test_replica_that_comes_back_is_no_replacement(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 2, pod=drain_cases.TOLERANT)
    assert "ignores the cordon" in shop.drain(node, last_replica="stop")["msg"]


@pytest.mark.long
def test_replacement_has_to_be_ready_for_min_ready_seconds(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 2, minReadySeconds=500)
    shop.add_node("b")
    held = shop.drain(node, wait_timeout=3600, wait_part={"seconds": 0, "last": False})
    assert (held["evicted"], len(held["waiting"])) == ([], 2)
    assert "minReadySeconds" in held["waiting"][0]
    with shop.outages() as down:
        shop.cluster.patch(shop.path("web"), {"spec": {"minReadySeconds": 2}})
        assert shop.by_name(shop.drain(node)) == {}
    assert down == set()


@pytest.mark.parametrize(
    "budget",
    [
        pytest.param({"maxUnavailable": 0}, id="none unavailable"),
        pytest.param({"minAvailable": "100%"}, id="all available", marks=pytest.mark.long),
    ],
)
def test_surge_does_not_get_around_a_budget(shop: Shop, budget: dict[str, Any]) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    shop.add_budget("web", **budget)
    shop.add_node("b")
    [old] = shop.pods()
    assert shop.predict(node) == shop.predict(node, surge=False) == {}
    result = shop.drain(node, surge=True, wait_part={"seconds": 1, "last": False})
    assert "allows no disruption" in result["waiting"][0]
    assert [pod["metadata"]["labels"] for pod in shop.pods()] == [old["metadata"]["labels"]]


@pytest.mark.long
def test_budget_decides_if_a_quota_forbids_the_second_pod(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    shop.add_budget("web", maxUnavailable=1)
    shop.add_quota(pods=1)
    shop.add_node("b")
    assert set(shop.by_name(shop.drain(node, surge=True, last_replica="stop", wait_timeout=20))) == {"web"}


@pytest.mark.long
def test_pod_that_cannot_be_put_back_keeps_no_node_cordoned(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 1)
    shop.add_node("b")
    shop.starts = False
    assert shop.drain(node, surge=True, wait_part={"seconds": 0, "last": False})["waiting"]
    shop.add_dead_webhook("UPDATE", "pods")
    result = shop.cluster.run_module("node", name=node, state="uncordoned", wait_timeout=5)
    assert (result.get("failed"), is_cordoned(shop, node)) == (None, False)
    assert "cannot be put back" in str(result["warnings"])


@pytest.mark.long
def test_each_node_of_a_drain_has_its_own_settings(shop: Shop) -> None:
    careful = shop.add_node("a")
    shop.deploy("surged", 1)
    other = shop.add_node("b")
    shop.cluster.patch(f"/api/v1/nodes/{careful}", {"spec": {"taints": [{"key": "full", "effect": "NoSchedule"}]}})
    shop.deploy("evicted", 1)
    shop.add_node("c")
    with shop.outages() as down:
        result = shop.cluster.run_module(
            "node", nodes=[{"name": careful}, {"name": other, "surge": False}], state="drained"
        )
    assert down == set(shop.by_name(result)) == {"evicted"}
