"""Drains and dead nodes with the attach controller of Kubernetes, its external-attacher and its mock CSI driver.

There is no kubelet. The tests report what it would: that a pod has ended, and that a volume is mounted.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import json
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from lab import paths, platform, versions
from lab.binaries import Builder
from tests.manual.reader import Reader, blocks

from . import harness

pytestmark = pytest.mark.long

DRIVER = "io.kubernetes.storage.mock"
IMAGE = "example.com/app:1"
CONTROLLERS = (
    "daemonset-controller",
    "persistentvolume-attach-detach-controller",
    "persistentvolume-binder-controller",
    "pod-garbage-collector-controller",
    "taint-eviction-controller",
)
# With a grace period of 0, pods go without a kubelet.
DRAIN = {"state": "drained", "force": True, "grace_period": 0, "uncordon_on_failure": True}
# The driver has the volumes 1 to 3. It does not mind that several PersistentVolumes have the same one.
HANDLES = itertools.cycle("123")


@dataclasses.dataclass
class Storage:
    """A cluster with the driver."""

    cluster: harness.Cluster
    driver: subprocess.Popen[bytes]

    def count_detaches(self) -> int:
        return (self.cluster.folder / "csi-mock-driver.log").read_text().count("/ControllerUnpublishVolume ")

    def add_node(self, name: str) -> None:
        self.cluster.create_node(name)
        managed = {"volumes.kubernetes.io/controller-managed-attach-detach": "true"}
        self.cluster.patch(f"/api/v1/nodes/{name}", {"metadata": {"annotations": managed}})
        drivers = [{"name": DRIVER, "nodeID": DRIVER}]
        self.cluster.create(build("storage.k8s.io/v1", "CSINode", name, {"drivers": drivers}))

    def add_volume(self, name: str) -> str:
        """Create a PersistentVolume and its claim. Return the name that the status of a Node has for it."""
        handle = next(HANDLES)
        common = {"accessModes": ["ReadWriteOnce"], "storageClassName": ""}
        volume = {**common, "capacity": {"storage": "1Gi"}, "csi": {"driver": DRIVER, "volumeHandle": handle}}
        claim = {**common, "resources": {"requests": {"storage": "1Gi"}}, "volumeName": name}
        self.cluster.create(
            build("v1", "PersistentVolume", name, volume), build("v1", "PersistentVolumeClaim", name, claim)
        )
        return f"kubernetes.io/csi/{DRIVER}^{handle}"

    def start_pod(self, name: str, *, node: str, claim: str) -> None:
        self.cluster.create(build("v1", "Pod", name, {**build_pod_spec(claim), "nodeName": node}))
        self.await_attached(claim, node)
        # The controller takes a deleted pod without a running container for gone.
        container = {"name": "app", "image": IMAGE, "state": {"running": {}}}
        status = {"phase": "Running", "containerStatuses": [container]}
        self.cluster.patch(f"/api/v1/namespaces/default/pods/{name}/status", {"status": status})

    def list_attached(self, volume: str) -> list[str]:
        """The nodes that the driver has attached a volume to."""
        return [
            attachment["spec"]["nodeName"]
            for attachment in self.cluster.api.get("/apis/storage.k8s.io/v1/volumeattachments")["items"]
            if attachment["spec"]["source"]["persistentVolumeName"] == volume and attachment["status"]["attached"]
        ]

    def await_attached(self, volume: str, *nodes: str, timeout: float = 60) -> None:
        description = f"{volume} on {nodes}"
        harness.wait_for(lambda: self.list_attached(volume) == list(nodes), description=description, timeout=timeout)

    def report_mounted(self, node: str, *volumes: str) -> None:
        self.cluster.patch(f"/api/v1/nodes/{node}/status", {"status": {"volumesInUse": list(volumes)}})

    def drain(self, node: str, *, group: str = "system:masters", **options: Any) -> dict[str, Any]:
        return self.cluster.run_module("node", name=node, **self.cluster.access(group=group), **(DRAIN | options))


def build(api_version: str, kind: str, name: str, spec: dict[str, Any]) -> dict[str, Any]:
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def build_pod_spec(claim: str) -> dict[str, Any]:
    container = {"name": "app", "image": IMAGE, "volumeMounts": [{"name": "data", "mountPath": "/data"}]}
    return {"containers": [container], "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": claim}}]}


def get_warnings(result: dict[str, Any]) -> str:
    assert not result.get("failed"), result
    return json.dumps(result["warnings"]) if result.get("warnings") else ""


@contextlib.contextmanager
def start_program(package: str, name: str, *arguments: str, folder: Path) -> Iterator[subprocess.Popen[bytes]]:
    cache, version, architecture = paths.cache(), versions.DEFAULT[package], platform.architecture()
    Builder(cache, find_downloads=lambda _missing: {}).ensure([(package, version)], architectures=[architecture])
    program = cache.artifact(package=package, version=version, architecture=architecture) / name
    with (
        (folder / f"{name}.log").open("wb") as log,
        subprocess.Popen([program, *arguments], stdout=log, stderr=log) as process,
    ):
        try:
            yield process
        finally:
            process.kill()


@pytest.fixture(scope="module")
def storage(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Storage]:
    folder = tmp_path_factory.mktemp("csi")
    with contextlib.ExitStack() as stack:
        # The path of a socket has to be short.
        socket = f"{stack.enter_context(tempfile.TemporaryDirectory())}/csi.sock"
        driver = stack.enter_context(start_program("csi_mock_driver", "csi-mock-driver", socket, folder=folder))
        controllers = f"--controllers={','.join(CONTROLLERS)}"
        cluster = stack.enter_context(harness.start_cluster(folder, controller_flags=[controllers]))
        cluster.create(build("storage.k8s.io/v1", "CSIDriver", DRIVER, {}))
        flags = [f"--csi-address={socket}", f"--kubeconfig={cluster.kubeconfig}", "--timeout=3s"]
        stack.enter_context(start_program("csi_attacher", "csi-attacher", *flags, folder=folder))
        yield Storage(cluster, driver)


def start_application(storage: Storage, name: str) -> None:
    """Create a node, a volume and a pod with this name. The volume is mounted."""
    storage.add_node(name)
    volume = storage.add_volume(name)
    storage.start_pod(name, node=name, claim=name)
    storage.report_mounted(name, volume)


def test_drain_ends_when_the_driver_has_detached_the_volume(storage: Storage) -> None:
    start_application(storage, "slow")
    detaches = storage.count_detaches()

    first_part = storage.drain("slow", wait_part={"seconds": 3, "last": False})
    assert first_part["evicted"] == ["default/slow"]
    assert first_part["waiting"] == ["volume slow is attached to slow: kubelet has not reported that it is unmounted"]

    with ThreadPoolExecutor() as pool:
        storage.driver.send_signal(signal.SIGSTOP)
        try:
            drain = pool.submit(storage.drain, "slow", wait_timeout=120)
            storage.report_mounted("slow")
            harness.wait_for(
                lambda: "detachError" in storage.cluster.kubectl("get", "volumeattachments", "--output=json"),
                description="a call of the driver that times out",
            )
            assert not drain.done()
        finally:
            storage.driver.send_signal(signal.SIGCONT)
        assert get_warnings(drain.result()) == ""
    assert storage.list_attached("slow") == []
    assert storage.count_detaches() > detaches


def test_drain_goes_on_with_a_warning_if_the_driver_hangs(storage: Storage) -> None:
    start_application(storage, "stuck")
    storage.report_mounted("stuck")
    storage.driver.send_signal(signal.SIGSTOP)
    try:
        result = storage.cluster.run_playbook("node", name="stuck", wait_timeout=16, **DRAIN)
    finally:
        storage.driver.send_signal(signal.SIGCONT)
    assert not result.get("failed"), result
    output = " ".join(result["output"].split())
    assert "[WARNING]: The run goes on although volumes are not detached" in output
    assert f"volume stuck is attached to stuck: the driver {DRIVER} reports: " in output
    assert storage.cluster.get("node", "stuck")["spec"]["unschedulable"]
    storage.await_attached("stuck")


def test_drain_does_not_wait_for_the_volume_of_a_daemon_set(storage: Storage) -> None:
    storage.add_node("agent")
    storage.add_volume("agent")
    labels = {"app": "agent"}
    template = {"metadata": {"labels": labels}, "spec": {**build_pod_spec("agent"), "nodeName": "agent"}}
    spec = {"selector": {"matchLabels": labels}, "template": template}
    storage.cluster.create(build("apps/v1", "DaemonSet", "agent", spec))
    storage.await_attached("agent", "agent")

    result = storage.drain("agent", wait_part={"seconds": 5, "last": False})
    assert (result["waiting"], get_warnings(result)) == ([], "")
    assert storage.list_attached("agent") == ["agent"]
    storage.cluster.kubectl("delete", "daemonset", "agent")
    storage.cluster.kubectl("delete", "pods", "--selector=app=agent", "--force")
    storage.await_attached("agent")


def test_identity_that_may_not_read_attachments_is_warned_only_of_nodes_with_volumes(storage: Storage) -> None:
    rights = ["--verb=get,list,patch,create", "--resource=nodes,pods,pods/eviction,daemonsets,poddisruptionbudgets"]
    storage.cluster.kubectl("create", "clusterrole", "drainers", *rights)
    storage.cluster.kubectl("create", "clusterrolebinding", "drainers", "--clusterrole=drainers", "--group=drainers")
    start_application(storage, "limited")

    assert "volumeattachments" in get_warnings(storage.drain("limited", group="drainers"))
    storage.report_mounted("limited")
    storage.await_attached("limited")
    assert get_warnings(storage.drain("limited", group="drainers")) == ""


def test_volume_of_a_dead_host_moves_after_the_step_of_the_manual(storage: Storage, tmp_path: Path) -> None:
    start_application(storage, "w2")
    storage.add_node("w3")
    storage.cluster.set_node_status("w2", ready=False)

    # An unreachable host may still write, so a drain leaves its volume alone.
    result = storage.drain("w2", grace_period=None, wait_part={"seconds": 5, "last": False})
    assert result["waiting"] == []
    assert "volume w2 is attached to w2: the node is NotReady" in get_warnings(result)
    storage.cluster.create(build("v1", "Pod", "replacement", {**build_pod_spec("w2"), "nodeName": "w3"}))
    harness.wait_for(
        lambda: "FailedAttachVolume" in storage.cluster.kubectl("get", "events"), description="a refused attach"
    )
    assert storage.list_attached("w2") == ["w2"]

    shell = {
        "PATH": f"{harness.program('kubernetes', 'kubectl').parent}:/usr/bin:/bin",
        "KUBECONFIG": str(storage.cluster.kubeconfig),
    }
    (tmp_path / "reader").mkdir()
    reader = Reader(tmp_path / "reader", {}, shell)
    reader.do(*blocks("out-of-service"))
    # Without the taint it takes six minutes.
    storage.await_attached("w2", "w3", timeout=120)
    assert storage.cluster.get("pod", "w2") is None

    reader.do(*blocks("back-in-service"))
    assert "out-of-service" not in json.dumps(storage.cluster.get("node", "w2")["spec"])
