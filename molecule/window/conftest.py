"""The watcher, an application of two replicas, and the inventory without the worker that the tests remove."""

from __future__ import annotations

import contextlib
import json

import pytest

from tests.cluster import control_node
from tests.cluster.monitor import AvailabilityMonitor
from tests.cluster.wait import wait_until
from tests.cluster.workload import NAMESPACE, PODS, is_ready


class Watcher:
    """The timer of the playbook watch_etcd, on a control node of its own."""

    def log(self):
        return " ".join(control_node.run_command("journalctl --unit=quorate-watch --output=cat").split())

    def wait_for_healthy_check(self):
        """Wait until a further check finds all members healthy."""
        healthy = "nothing: All voters (m1, m2, m3) answer"
        count = self.log().count(healthy)
        wait_until("a check of the watcher", lambda: self.log().count(healthy) > count, within=300, every=2)


class Application:
    """Two replicas without a PodDisruptionBudget, on different nodes."""

    def __init__(self, api, workload):
        self._api = api
        self._workload = workload

    def deploy(self):
        labels = {"app": "shop"}
        container = {
            "name": "web",
            "image": "IMAGE",
            "imagePullPolicy": "Never",
            "args": ["netexec", "--http-port=8080", "--udp-port=-1"],
            "readinessProbe": {"tcpSocket": {"port": 8080}, "initialDelaySeconds": 5, "timeoutSeconds": 10},
        }
        apart = {"labelSelector": {"matchLabels": labels}, "topologyKey": "kubernetes.io/hostname"}
        preferences = {"preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 100, "podAffinityTerm": apart}]}
        pod = {"containers": [container], "affinity": {"podAntiAffinity": preferences}}
        template = {"metadata": {"labels": labels}, "spec": pod}
        deployment = {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "shop", "namespace": NAMESPACE},
            "spec": {"replicas": 2, "selector": {"matchLabels": labels}, "template": template},
        }
        self._workload.apply(json.dumps(deployment))
        self.wait_until_ready()

    def wait_until_ready(self):
        wait_until("two ready replicas", lambda: len(self.list_nodes()) == 2, within=300, every=1)

    def list_nodes(self, api=None):
        """The node of each ready pod."""
        pods = (api or self._api).get(PODS, query={"labelSelector": "app=shop"})["items"]
        return [pod["spec"]["nodeName"] for pod in pods if is_ready(pod) and "deletionTimestamp" not in pod["metadata"]]

    @contextlib.contextmanager
    def stays_ready(self, api=None, *, dead=()):
        """Assert that a pod is ready all the time. `api` has to work all the time. Pods on `dead` nodes do not count."""
        checks = {"shop": lambda: bool(set(self.list_nodes(api)).difference(dead))}
        with AvailabilityMonitor(checks, every=0.5) as monitor:
            yield
        assert monitor.samples["shop"]
        assert monitor.most_unavailable == [], monitor.outages


@pytest.fixture(scope="session")
def inventory(inventory, final_inventory):
    """In the directories after the upgrade, it lacks the removed worker."""
    return final_inventory if final_inventory.exists() else inventory


@pytest.fixture(scope="session")
def watcher(inventory, tmp_path_factory):
    folder = tmp_path_factory.mktemp("watcher")
    control_node.create(folder, inventory=inventory, programs=["etcd"])
    control_node.run_command(
        f"{control_node.VIRTUAL_ENVIRONMENT}/bin/ansible-playbook --inventory={control_node.INVENTORY} "
        "quorate.kubernetes.watch_etcd --become"
    )
    watcher = Watcher()
    watcher.wait_for_healthy_check()
    yield watcher
    control_node.remove(folder)


@pytest.fixture(scope="session")
def application(api, workload):
    application = Application(api, workload)
    application.deploy()
    return application
