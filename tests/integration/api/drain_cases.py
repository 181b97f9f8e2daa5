"""Workloads on which the module node, with the defaults of the roles, is compared with kubectl drain."""

from __future__ import annotations

import dataclasses
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._replicas import RELEASED
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._variables._expressions import (
    load_role_defaults,
)

from . import harness
from .shop import CONTAINERS, Shop, is_cordoned, open_shop

TOLERANT = {"tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]}
MOMENT_SECONDS = 6
"""How long a cause lasts that passes. It is longer than a drain needs to be sure of one that stays."""
PATIENCE_SECONDS = 90
"""A drain that waits for half of the default timeout does not end within this time."""


@dataclasses.dataclass(frozen=True)
class Case:
    """Workloads on one node, and what its drain does to them. A second node is added before the drain.

    Attributes:
        prepare: creates them.
        down: the applications that have no ready pod at some time, with the module.
        recover: ends the cause, a moment after the cordon.
        timeout: for both drains, if the case is about it.
    """

    prepare: Callable[[Shop, str], None]
    down: frozenset[str] = frozenset()
    recover: Callable[[Shop], None] | None = None
    timeout: int | None = None
    succeeds: bool = True
    kubectl_succeeds: bool = True


@dataclasses.dataclass(frozen=True)
class Outcome:
    """What a drain has done.

    Attributes:
        error: why it has failed; empty if it has not.
        down: the applications that had no ready pod at some time.
        evictions: the number of evicted pods.
        left: the applications of the running pods that the node had before, and still has.
    """

    error: str
    down: set[str]
    evictions: int
    left: list[str]


Drain = Callable[[Shop, str, Case], tuple[str, int]]


def drain_with_module(shop: Shop, node: str, case: Case) -> tuple[str, int]:
    defaults = load_role_defaults()
    result = shop.drain(
        node,
        delete_emptydir_data=defaults["workers_drain_emptydir"],
        force=defaults["workers_drain_unmanaged"],
        last_replica=defaults["workers_drain_last_replica"],
        surge=defaults["workers_drain_surge"],
        uncordon_on_failure=True,
        wait_timeout=case.timeout or defaults["workers_drain_timeout"],
        wait_part={"seconds": case.timeout or PATIENCE_SECONDS, "last": True},
    )
    if result.get("failed"):
        assert not is_cordoned(shop, node), result["msg"]
        return result["msg"], len(result.get("evicted", ()))
    return "", len(result["evicted"])


def drain_with_kubectl(shop: Shop, node: str, case: Case) -> tuple[str, int]:
    flags = ["--ignore-daemonsets", "--delete-emptydir-data", f"--timeout={case.timeout or PATIENCE_SECONDS}s"]
    command = [harness.program("kubernetes", "kubectl"), f"--kubeconfig={shop.cluster.kubeconfig}", "drain", node]
    done = subprocess.run([*command, *flags], capture_output=True, text=True, check=False, timeout=300)
    evicted = [line for line in done.stdout.splitlines() if line.startswith("pod/") and line.endswith(" evicted")]
    return done.stderr if done.returncode else "", len(evicted)


def run(cluster: harness.Cluster, case: Case, *, drain: Drain) -> Outcome:
    with open_shop(cluster) as shop:
        node = shop.add_node("a")
        case.prepare(shop, node)
        shop.add_node("b")
        before = {pod["metadata"]["uid"] for pod in shop.pods() if pod["status"]["phase"] == "Running"}
        with shop.outages() as down, ThreadPoolExecutor(1) as threads:
            draining = threads.submit(drain, shop, node, case)
            if case.recover:
                harness.wait_for(lambda: is_cordoned(shop, node), description="the cordon")
                time.sleep(MOMENT_SECONDS)
                case.recover(shop)
            error, evictions = draining.result()
        left = [pod["metadata"]["labels"]["app"] for pod in shop.pods() if pod["metadata"]["uid"] in before]
        uncordoned = cluster.run_module("node", name=node, state="uncordoned", force=True, wait_timeout=5)
        assert not is_cordoned(shop, node), uncordoned
        return Outcome(error, down, evictions, sorted(left))


# --- the workloads -----------------------------------------------------------------------------------------------------


def pin(node: str) -> dict[str, Any]:
    return {"nodeSelector": {"kubernetes.io/hostname": node}}


def ignore_the_cordon(shop: Shop, node: str) -> None:
    shop.deploy("operator", 1, pod={**TOLERANT, **pin(node)})
    shop.deploy("pair", 2, pod={**TOLERANT, **pin(node)})
    shop.deploy("named", 1, kind="StatefulSet", pod={"nodeName": node})


def lose_the_webhook_of_pods(shop: Shop, _node: str) -> None:
    shop.deploy("web", 2)
    shop.deploy("database", 2, kind="StatefulSet")
    shop.add_dead_webhook("CREATE", "pods")


def lose_the_webhook_of_evictions(shop: Shop, _node: str) -> None:
    shop.deploy("web", 2)
    shop.add_dead_webhook("CREATE", "pods/eviction")


def provision_slowly(shop: Shop, _node: str) -> None:
    claim = {"accessModes": ["ReadWriteOnce"], "storageClassName": "", "resources": {"requests": {"storage": "1Gi"}}}
    shop.volume_seconds = 0
    shop.deploy("web", 2, pod={"volumes": [{"name": "cache", "ephemeral": {"volumeClaimTemplate": {"spec": claim}}}]})
    shop.volume_seconds = MOMENT_SECONDS


def add_odd_pods(shop: Shop, node: str) -> None:
    """The garbage collector would delete a pod with an odd owner of the group apps, so unit tests have those."""

    def own(api_version: str, kind: str, name: str) -> list[dict[str, Any]]:
        return [{"apiVersion": api_version, "kind": kind, "name": name, "uid": "1", "controller": True}]

    annotations = {RELEASED: "not a label"}
    template = {
        "metadata": {"labels": {"app": "job"}},
        "spec": {"containers": CONTAINERS, "restartPolicy": "Never", **pin(node)},
    }
    job = {"metadata": {"name": "job"}, "spec": {"template": template}}
    shop.create(f"/apis/batch/v1/namespaces/{shop.name}/jobs", job)
    shop.add_pod("done", node=node, annotations=annotations)
    shop.cluster.patch(
        f"/api/v1/namespaces/{shop.name}/pods/done/status", {"status": {"phase": "Succeeded", "conditions": []}}
    )
    shop.add_pod("slash", node=node, ownerReferences=own("apps.example.com/v1", "StatefulSet", "a/b"))
    shop.add_pod("daemon", node=node, ownerReferences=own("apps.example.com/v1", "DaemonSet", "daemon"))
    shop.deploy("web", 2, annotations=annotations, pod={"volumes": [{"name": "cache", "emptyDir": {}}]})
    shop.await_ready("job")


def add_pod_without_controller(shop: Shop, node: str) -> None:
    shop.add_pod("bare", node=node, annotations={RELEASED: "5d8"})


def forbid_evictions(shop: Shop, _node: str) -> None:
    shop.deploy("web", 1)
    shop.add_budget("web", maxUnavailable=0)


def allow_evictions(shop: Shop, _node: str) -> None:
    shop.deploy("strict", 2)
    shop.add_budget("strict", minAvailable=1)
    shop.deploy("lenient", 2)
    shop.add_budget("lenient", maxUnavailable=2)


def fill_the_quota(shop: Shop, _node: str) -> None:
    shop.deploy("web", 2, pod={"terminationGracePeriodSeconds": MOMENT_SECONDS})
    shop.uses_grace_period = {"web"}
    shop.add_quota(pods=2)


def exceed_the_quota(shop: Shop, _node: str) -> None:
    shop.deploy("web", 2)
    shop.add_quota(pods=1)


def fill_the_other_node(shop: Shop, _node: str) -> None:
    """A request for more than the node has stands for the pods that fill it."""
    shop.cluster.patch(f"/api/v1/nodes/{shop.name}-a/status", {"status": {"allocatable": {"cpu": "8"}}})
    shop.deploy("web", 2, pod={"containers": [{**CONTAINERS[0], "resources": {"requests": {"cpu": "3"}}}]})


def make_room(shop: Shop) -> None:
    shop.cluster.patch(f"/api/v1/nodes/{shop.name}-b/status", {"status": {"allocatable": {"cpu": "8"}}})


def bind_to_the_node(shop: Shop, node: str) -> None:
    shop.deploy("pinned", 2, pod=pin(node))
    shop.deploy("stored", 3, kind="StatefulSet", pod=shop.add_local_volume(node))


def terminate_slowly(shop: Shop, _node: str) -> None:
    """The second pod is evicted after more than half of the timeout, and needs more than the rest."""
    shop.deploy("database", 2, kind="StatefulSet", pod={"terminationGracePeriodSeconds": 18})
    shop.uses_grace_period = {"database"}


def quick(name: str, prepare: Callable[[Shop, str], None], *down: str, **case: Any) -> Any:
    return pytest.param(Case(prepare, frozenset(down), **case), id=name)


def long(name: str, prepare: Callable[[Shop, str], None], *down: str, **case: Any) -> Any:
    return pytest.param(Case(prepare, frozenset(down), **case), id=name, marks=pytest.mark.long)


CASES = [
    quick("pods that come back", ignore_the_cordon, "operator", "named"),
    quick("webhook of pods is away", lose_the_webhook_of_pods, recover=Shop.remove_webhook),
    quick("Job, odd owners and our annotation", add_odd_pods, "job", "slash", "daemon"),
    quick("budget forbids", forbid_evictions, timeout=2, succeeds=False, kubectl_succeeds=False),
    long("budgets allow", allow_evictions, "lenient"),
    long("slow volume", provision_slowly),
    long(
        "webhook of evictions is away",
        lose_the_webhook_of_evictions,
        recover=Shop.remove_webhook,
        kubectl_succeeds=False,
    ),
    long("quota is full", fill_the_quota),
    long("quota is exceeded", exceed_the_quota, "web", timeout=12),
    long("no room for a moment", fill_the_other_node, recover=make_room),
    long("no other node suits", bind_to_the_node, "pinned", "stored"),
    long("slow termination", terminate_slowly, timeout=28),
    long("no controller", add_pod_without_controller, succeeds=False, kubectl_succeeds=False),
]
