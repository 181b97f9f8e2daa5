"""What a drain does to applications, with the real controllers and the real scheduler. Only the kubelets are simulated."""

from __future__ import annotations

import contextlib
import json
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from tests.cluster.workload import is_ready

from . import harness

START_SECONDS = 1.0
CONTROLLERS = "statefulset-controller,garbage-collector-controller,persistentvolume-binder-controller"


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[harness.Cluster]:
    """A cluster of its own, because the scheduler would bind the pods of other tests."""
    flags = [f"--controllers={harness.CONTROLLERS},{CONTROLLERS}"]
    with (
        harness.start_cluster(tmp_path_factory.mktemp("drain"), controller_flags=flags) as running,
        harness.run_scheduler(running),
    ):
        yield running


class Shop:
    """A namespace with nodes of its own. Its pods need a second to start, and never get ready while `starts` is false."""

    def __init__(self, cluster: harness.Cluster) -> None:
        self.cluster = cluster
        self.name = f"shop-{uuid.uuid4().hex[:8]}"
        self.starts = True
        self._pods = f"/api/v1/namespaces/{self.name}/pods"
        self._first_seen: dict[str, float] = {}

    def create(self, path: str, body: dict[str, Any]) -> None:
        response = self.cluster.api.request(path, method="POST", body=body)
        assert response.status == 201, response.text

    def add_node(self, suffix: str) -> str:
        name = f"{self.name}-{suffix}"
        path = f"/api/v1/nodes/{name}"
        self.cluster.create_node(name)
        self.cluster.patch(path, {"metadata": {"labels": {"shop": self.name, "kubernetes.io/hostname": name}}})
        self.cluster.patch(f"{path}/status", {"status": {"allocatable": {"cpu": "2", "memory": "1Gi", "pods": "110"}}})
        return name

    def path(self, name: str = "", *, kind: str = "Deployment") -> str:
        return f"/apis/apps/v1/namespaces/{self.name}/{kind.lower()}s/{name}".rstrip("/")

    def deploy(self, name: str, replicas: int, *, kind: str = "Deployment", pod: Any = (), **spec: Any) -> None:
        labels = {"app": name}
        containers = [{"name": "web", "image": "example.com/web:1"}]
        pod_spec = {"nodeSelector": {"shop": self.name}, "containers": containers, **dict(pod)}
        template = {"metadata": {"labels": labels}, "spec": pod_spec}
        spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template, **spec}
        self.create(self.path(kind=kind), {"metadata": {"name": name}, "spec": spec})
        harness.wait_for(
            lambda: self.cluster.api.get(self.path(name, kind=kind))["status"].get("readyReplicas") == replicas,
            description=f"the pods of {name}",
        )

    def add_budget(self, name: str, **spec: Any) -> None:
        path = f"/apis/policy/v1/namespaces/{self.name}/poddisruptionbudgets"
        self.create(path, {"metadata": {"name": name}, "spec": {"selector": {"matchLabels": {"app": name}}, **spec}})
        harness.wait_for(
            lambda: self.cluster.api.get(f"{path}/{name}")["status"]["currentHealthy"] > 0, description="the budget"
        )

    def add_local_volume(self, node: str) -> dict[str, Any]:
        """Create a volume and its claim, and return the part of a pod that uses it."""
        common = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
        term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
        source = {"local": {"path": "/data"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
        volume = {**common, **source, "capacity": {"storage": "1Gi"}}
        self.create("/api/v1/persistentvolumes", {"metadata": {"name": node}, "spec": volume})
        claim = {**common, "volumeName": node, "resources": {"requests": {"storage": "1Gi"}}}
        self.create(
            f"/api/v1/namespaces/{self.name}/persistentvolumeclaims", {"metadata": {"name": "data"}, "spec": claim}
        )
        return {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}]}

    def pods(self, name: str = "") -> list[dict[str, Any]]:
        return list(self.cluster.api.get(self._pods, query={"labelSelector": name and f"app={name}"})["items"])

    def drain(self, node: str, **options: Any) -> dict[str, Any]:
        return self.cluster.run_module("node", name=node, state="drained", **{"wait_timeout": 120, **options})

    def predict(self, *nodes: str, **options: Any) -> dict[str, str]:
        batch = {node: {"drained": True, "last_replica": "wait", "surge": False, **options} for node in nodes}
        return self.by_name(self.cluster.run_module("applications_info", batches=[batch]))

    def by_name(self, result: dict[str, Any]) -> dict[str, str]:
        assert not result.get("failed"), result["msg"]
        return {name.rpartition("/")[2]: reason for name, reason in result["downtime"].items()}

    @contextlib.contextmanager
    def outages(self) -> Iterator[set[str]]:
        """Afterwards, the set has the applications that had no ready pod at some revision of the API."""
        listed = self.cluster.api.get(self._pods)
        down: set[str] = set()
        yield down
        query = {"watch": "true", "resourceVersion": listed["metadata"]["resourceVersion"], "timeoutSeconds": "1"}
        ready = {pod["metadata"]["uid"]: pod["metadata"]["labels"]["app"] for pod in listed["items"] if is_ready(pod)}
        applications = set(ready.values())
        for line in self.cluster.api.request(self._pods, query=query).text.splitlines():
            pod = json.loads(line)["object"]
            ready.pop(pod["metadata"]["uid"], None)
            if is_ready(pod) and not pod["metadata"].get("deletionTimestamp"):
                ready[pod["metadata"]["uid"]] = pod["metadata"]["labels"]["app"]
            down |= applications.difference(ready.values())

    def run_kubelets(self, stop: threading.Event) -> None:
        while not stop.wait(0.2):
            for pod in self.pods():
                metadata = pod["metadata"]
                if metadata.get("deletionTimestamp"):
                    options = {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
                    self.cluster.api.request(f"{self._pods}/{metadata['name']}", method="DELETE", body=options)
                elif pod["spec"].get("nodeName") and not is_ready(pod) and self.starts:
                    since = self._first_seen.setdefault(metadata["uid"], time.monotonic())
                    if time.monotonic() > since + START_SECONDS:
                        with contextlib.suppress(AssertionError):  # the pod may be gone
                            self.cluster.set_pod_running(metadata["name"], self.name)


@pytest.fixture
def shop(cluster: harness.Cluster) -> Iterator[Shop]:
    created = Shop(cluster)
    created.create("/api/v1/namespaces", {"metadata": {"name": created.name}})
    stop = threading.Event()
    with ThreadPoolExecutor(1) as threads:
        kubelets = threads.submit(created.run_kubelets, stop)
        yield created
        stop.set()
        kubelets.result()


def is_cordoned(shop: Shop, node: str) -> bool:
    return bool(shop.cluster.api.get(f"/api/v1/nodes/{node}")["spec"].get("unschedulable"))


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


@pytest.mark.parametrize("last_replica", ["wait", "stop", "evict"])
def test_replacement_that_does_not_start(shop: Shop, last_replica: str) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 2)
    shop.add_node("b")
    shop.starts = False
    with shop.outages() as down:
        result = shop.drain(node, last_replica=last_replica, wait_timeout=6, uncordon_on_failure=True)
    if last_replica == "stop":
        assert f"stopped before the last ready replica of Deployment {shop.name}/web" in result["msg"]
        assert (down, is_cordoned(shop, node)) == (set(), False)
    else:
        assert ("within 3 s" in shop.by_name(result)["web"]) == (last_replica == "wait")
        assert down == {"web"}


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
    ready = [name for name in shop.cluster.run_module("applications_info")["ready"] if shop.name in name]
    assert len(ready) == 3
    assert set(shop.by_name(shop.drain(node))) == {"pinned", "moved", "deleted"}
    shop.cluster.api.request(shop.path("deleted"), method="DELETE")
    harness.wait_for(lambda: any(map(is_ready, shop.pods("moved"))), description="the new pod")
    after = shop.cluster.run_module("applications_info", moment="after", wait_ready=ready, wait_timeout=3)
    assert after["waiting"] == [f"Deployment {shop.name}/pinned: 0 of 1 pods are ready"]


@pytest.mark.long
def test_wait_is_bounded_across_the_executions_of_a_task(shop: Shop) -> None:
    node = shop.add_node("a")
    shop.deploy("web", 2)
    shop.add_node("b")
    shop.starts = False
    result = shop.cluster.run_playbook("node", name=node, state="drained", wait_timeout=26)
    assert (result["executions"], len(result["evicted"])) == (2, 2)
    assert "within 13 s" in shop.by_name(result)["web"]
    assert f"The last ready pod of Deployment {shop.name}/web was evicted" in " ".join(result["output"].split())
