"""Pods on all nodes that send requests to each other, to test the network of a cluster."""

from __future__ import annotations

import copy
import datetime
import json
import tarfile
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from testinfra.host import Host

from .api import Api
from .hosts import run_parallel
from .ssh import pipe_file
from .wait import wait_until, wait_until_empty

NAMESPACE = "quorate-test"
MANIFEST = Path(__file__).with_name("workload.yml")
PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
POD_SELECTOR = {"labelSelector": "app=agnhost"}
PORTS = {"http": 8080, "udp": 8081}
SERVICE_PORTS = {"http": 80, "udp": 81}

# The socket of each container runtime, and its commands to list images and to import one.
SOCKETS = {
    "crio": "/run/crio/crio.sock",
    "docker": "/run/cri-dockerd.sock",
    "containerd": "/run/containerd/containerd.sock",
}
IMAGE_COMMANDS = {
    "containerd": ("ctr --namespace=k8s.io images list --quiet", "ctr --namespace=k8s.io images import --local -"),
    "docker": ("docker image list --format={{.Repository}}:{{.Tag}}", "docker image load"),
}


@dataclass(frozen=True)
class Pod:
    """A ready pod of the workload."""

    name: str
    node: str
    address: str
    started: datetime.datetime


def image_name(archive: Path) -> str:
    """The name of the image in an archive."""
    with tarfile.open(archive) as opened:
        manifest = opened.extractfile("manifest.json")
        assert manifest
        return str(json.load(manifest)[0]["RepoTags"][0])


def is_ready(pod: Mapping[str, Any]) -> bool:
    return any(
        condition["type"] == "Ready" and condition["status"] == "True"
        for condition in pod["status"].get("conditions", [])
    )


def parse_pod(pod: Mapping[str, Any]) -> Pod:
    started = pod["status"]["containerStatuses"][0]["state"]["running"]["startedAt"]
    return Pod(
        name=pod["metadata"]["name"],
        node=pod["spec"]["nodeName"],
        address=pod["status"]["podIP"],
        started=datetime.datetime.fromisoformat(started.replace("Z", "+00:00")),
    )


class Workload:
    """A pod on every node, and Services in front of them; see workload.yml.

    Args:
        archives: an archive with the image for each host.
    """

    def __init__(
        self,
        *,
        api: Api,
        kubectl: Callable[..., str],
        hosts: Mapping[str, Host],
        addresses: Mapping[str, str],
        archives: Mapping[str, Path],
    ) -> None:
        self._api = api
        self._kubectl = kubectl
        self._hosts = hosts
        self._addresses = addresses
        self._archives = archives

    @property
    def image(self) -> str:
        """The image of the pods."""
        return image_name(next(iter(self._archives.values())))

    def through(self, api: Api) -> Workload:
        """The same workload, seen through another client."""
        other = copy.copy(self)
        other._api = api
        return other

    def deploy(self) -> None:
        run_parallel(self._import_image, self._hosts)
        wait_until(
            "the end of an earlier workload",
            lambda: self._api.request(f"/api/v1/namespaces/{NAMESPACE}").status == 404,
            within=120,
        )
        self.apply(MANIFEST.read_text(encoding="utf-8"))
        self.wait_until_ready(within=120)

    def apply(self, manifest: str) -> None:
        """Apply objects whose pods use the image of the workload."""
        # To validate them, kubectl would download the schemas of all objects. An emulated API server needs too long for that.
        self._kubectl("apply", "--validate=false", "--filename=-", stdin=manifest.replace("IMAGE", self.image))

    def remove(self) -> None:
        self._kubectl("delete", "namespace", NAMESPACE, "--wait=false")

    def wait_until_ready(self, *, within: float) -> None:
        """Wait until each node has a ready pod."""
        wait_until_empty(
            "a ready pod on every node",
            lambda: sorted(set(self._hosts) - {pod.node for pod in self.pods()}),
            within=within,
        )

    def pods(self) -> list[Pod]:
        """The ready pods of the DaemonSet."""
        return [parse_pod(pod) for pod in self._api.get(PODS, query=POD_SELECTOR)["items"] if is_ready(pod)]

    def dial(self, pod: Pod, *, to: str, port: int, protocol: str, tries: int = 1) -> list[str]:
        """Let a pod send requests to an address. Returns the names of the pods that responded. Any error fails the test."""
        query = {"host": to, "port": str(port), "request": "hostname", "protocol": protocol, "tries": str(tries)}
        response = self._api.get(f"{PODS}/{pod.name}:8080/proxy/dial", query=query)
        assert not response.get("errors"), f"{pod.node} to {to}:{port} by {protocol}: {response['errors']}"
        # If a connection ends too early, agnhost returns an empty response and no error.
        assert all(response["responses"]), f"{pod.node} to {to}:{port} by {protocol}: incomplete response: {response}"
        return list(response["responses"])

    def connection_problems(
        self, *, nodes: Iterable[str] | None = None, since: datetime.datetime | None = None
    ) -> list[str]:
        """Pods that cannot reach each other by TCP or UDP.

        With `nodes`, only connections from or to these nodes are tested. With `since`, their pods must have started after this time.
        """
        chosen = set(nodes if nodes is not None else self._hosts)
        pods = [pod for pod in self.pods() if since is None or pod.node not in chosen or pod.started >= since]
        pairs = [
            (source, target, protocol)
            for source in pods
            for target in pods
            for protocol in PORTS
            if source.node in chosen or target.node in chosen
        ]

        def problem(pair: tuple[Pod, Pod, str]) -> str:
            source, target, protocol = pair
            try:
                names = self.dial(source, to=target.address, port=PORTS[protocol], protocol=protocol)
            except (AssertionError, OSError) as error:
                return f"{source.node} to {target.node} by {protocol}: {error}"
            return "" if names == [target.name] else f"{source.node} to {target.node} by {protocol}: {names}"

        missing = [f"{node}: no ready pod" for node in sorted(set(self._hosts) - {pod.node for pod in pods})]
        return missing + [text for text in run_parallel(problem, pairs).values() if text]

    def _import_image(self, name: str) -> None:
        """Import the image on a node, unless it is there. No registry is used, except by CRI-O, which cannot import archives."""
        host = self._hosts[name]
        runtime = next(runtime for runtime, socket in SOCKETS.items() if host.file(socket).exists)
        if runtime == "crio":
            host.check_output(f"crictl --runtime-endpoint=unix://{SOCKETS[runtime]} pull {self.image}")
            return
        list_images, import_image = IMAGE_COMMANDS[runtime]
        if self.image not in host.check_output(list_images).split():
            pipe_file(self._addresses[name], file=self._archives[name], command=import_image)
