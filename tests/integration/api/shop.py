"""Applications for the tests of drains, with the real controllers and the real scheduler. Only the kubelets are simulated."""

from __future__ import annotations

import contextlib
import json
import threading
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from tests.cluster.workload import is_ready

from . import harness

START_SECONDS = 1.0
CONTROLLERS = (
    "statefulset-controller,job-controller,garbage-collector-controller,resourcequota-controller,"
    "persistentvolume-binder-controller,ephemeral-volume-controller"
)
WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
CONTAINERS = [{"name": "web", "image": "example.com/web:1"}]


@contextlib.contextmanager
def start_cluster(folder: Path) -> Iterator[harness.Cluster]:
    flags = [f"--controllers={harness.CONTROLLERS},{CONTROLLERS}"]
    with harness.start_cluster(folder, controller_flags=flags) as running, harness.run_scheduler(running):
        yield running


class Shop:
    """A namespace with nodes of its own. Its pods need a second to start, and never get ready while `starts` is false.

    Attributes:
        has_registry: if it is false, the pods that do not start report that their image cannot be pulled.
        uses_grace_period: the applications whose pods need all their grace period to terminate.
        volume_seconds: how long the provisioning of a volume takes. None if there is no provisioner.
    """

    def __init__(self, cluster: harness.Cluster) -> None:
        self.cluster = cluster
        self.name = f"shop-{uuid.uuid4().hex[:8]}"
        self.starts = True
        self.has_registry = True
        self.uses_grace_period: set[str] = set()
        self.volume_seconds: float | None = None
        self._pods = f"/api/v1/namespaces/{self.name}/pods"
        self._first_seen: dict[tuple[str, str], float] = {}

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

    def deploy(
        self, name: str, replicas: int, *, kind: str = "Deployment", pod: Any = (), annotations: Any = None, **spec: Any
    ) -> None:
        labels = {"app": name}
        pod_spec = {"nodeSelector": {"shop": self.name}, "containers": CONTAINERS, **dict(pod)}
        template = {"metadata": {"labels": labels, "annotations": annotations}, "spec": pod_spec}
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

    def add_pod(self, name: str, *, node: str, **metadata: Any) -> None:
        spec = {"nodeName": node, "containers": CONTAINERS}
        self.create(self._pods, {"metadata": {"name": name, "labels": {"app": name}, **metadata}, "spec": spec})
        self.await_ready(name)

    def await_ready(self, name: str) -> None:
        harness.wait_for(lambda: any(map(is_ready, self.pods(name))), description=f"a pod of {name}")

    def add_quota(self, *, pods: int) -> None:
        path = f"/api/v1/namespaces/{self.name}/resourcequotas"
        self.create(path, {"metadata": {"name": "pods"}, "spec": {"hard": {"pods": str(pods)}}})
        harness.wait_for(lambda: "used" in self.cluster.api.get(f"{path}/pods")["status"], description="the quota")

    def add_dead_webhook(self, operation: str, resource: str) -> None:
        """Add a webhook whose Service does not exist, and wait until the API server asks it."""
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": [resource]}
        probe_rule = {**rule, "operations": ["CREATE"], "resources": ["configmaps"]}
        webhook = {
            "name": "guard.example.com",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "clientConfig": {"service": {"namespace": self.name, "name": "absent"}},
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": self.name}},
            "rules": [rule, probe_rule],
        }
        self.create(WEBHOOKS, {"metadata": {"name": self.name}, "webhooks": [webhook]})
        path, probe = f"/api/v1/namespaces/{self.name}/configmaps", {"metadata": {"generateName": "probe-"}}
        harness.wait_for(
            lambda: self.cluster.api.request(path, method="POST", body=probe).status == 500, description="the webhook"
        )

    def remove_webhook(self) -> None:
        self.cluster.api.request(f"{WEBHOOKS}/{self.name}", method="DELETE")

    def add_local_volume(self, node: str, *, claim_name: str = "data") -> dict[str, Any]:
        """Create a volume and its claim, and return the part of a pod that uses it."""
        common = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
        term = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}]}
        source = {"local": {"path": "/data"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [term]}}}
        volume = {**common, **source, "capacity": {"storage": "1Gi"}}
        self.create("/api/v1/persistentvolumes", {"metadata": {"name": node}, "spec": volume})
        claim = {**common, "volumeName": node, "resources": {"requests": {"storage": "1Gi"}}}
        self.create(
            f"/api/v1/namespaces/{self.name}/persistentvolumeclaims", {"metadata": {"name": claim_name}, "spec": claim}
        )
        return {"volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim_name}}]}

    def pods(self, name: str = "") -> list[dict[str, Any]]:
        return list(self.cluster.api.get(self._pods, query={"labelSelector": name and f"app={name}"})["items"])

    def drain(self, node: str, **options: Any) -> dict[str, Any]:
        return self.cluster.run_module("node", name=node, state="drained", **{"wait_timeout": 120, **options})

    def predict(self, *nodes: str, **options: Any) -> dict[str, str]:
        batch = {node: {"drained": True, "last_replica": "wait", "surge": True, **options} for node in nodes}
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
                with contextlib.suppress(AssertionError):  # the pod may be gone
                    self._update_pod(pod)
            if self.volume_seconds is not None:
                self._provision_volumes(self.volume_seconds)

    def _update_pod(self, pod: dict[str, Any]) -> None:
        metadata = pod["metadata"]
        path = f"{self._pods}/{metadata['name']}"
        if metadata.get("deletionTimestamp"):
            is_slow = metadata["labels"]["app"] in self.uses_grace_period
            if self._has_lasted("end", pod, metadata["deletionGracePeriodSeconds"] if is_slow else 0):
                options = {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
                self.cluster.api.request(path, method="DELETE", body=options)
        elif pod["spec"].get("nodeName") and pod["status"]["phase"] == "Pending" and self.starts:
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            status = {
                "phase": "Running",
                "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": now}],
            }
            if self._has_lasted("start", pod, START_SECONDS):
                self.cluster.patch(f"{path}/status", {"status": status})
        elif pod["spec"].get("nodeName") and pod["status"]["phase"] == "Pending" and not self.has_registry:
            waiting = {"waiting": {"reason": "ImagePullBackOff"}}
            containers = [{"name": container["name"], "state": waiting} for container in pod["spec"]["containers"]]
            self.cluster.patch(f"{path}/status", {"status": {"containerStatuses": containers}})

    def _provision_volumes(self, seconds: float) -> None:
        for claim in self.cluster.api.get(f"/api/v1/namespaces/{self.name}/persistentvolumeclaims")["items"]:
            metadata = claim["metadata"]
            if claim["status"]["phase"] == "Pending" and self._has_lasted("provisioning", claim, seconds):
                spec = {
                    "accessModes": claim["spec"]["accessModes"],
                    "capacity": claim["spec"]["resources"]["requests"],
                    "claimRef": {key: metadata[key] for key in ("namespace", "name", "uid")},
                    "hostPath": {"path": "/data"},
                }
                volume = {"metadata": {"name": metadata["uid"]}, "spec": spec}
                self.cluster.api.request("/api/v1/persistentvolumes", method="POST", body=volume)

    def _has_lasted(self, state: str, api_object: dict[str, Any], seconds: float) -> bool:
        since = self._first_seen.setdefault((state, api_object["metadata"]["uid"]), time.monotonic())
        return time.monotonic() >= since + seconds


@contextlib.contextmanager
def open_shop(cluster: harness.Cluster) -> Iterator[Shop]:
    shop = Shop(cluster)
    shop.create("/api/v1/namespaces", {"metadata": {"name": shop.name}})
    stop = threading.Event()
    with ThreadPoolExecutor(1) as threads:
        kubelets = threads.submit(shop.run_kubelets, stop)
        try:
            yield shop
        finally:
            stop.set()
        kubelets.result()


def is_cordoned(shop: Shop, node: str) -> bool:
    return bool(shop.cluster.api.get(f"/api/v1/nodes/{node}")["spec"].get("unschedulable"))
