# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: creates, reads and removes the objects of the smoke test."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any

from .._host import _dns, _host
from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from .._kubernetes._volumes import VOLUMES
from . import _objects

MANAGER = "quorate-smoke-test"
POLL_SECONDS = 0.5
ADMISSION_SECONDS = 10

PRIORITY_CLASSES = _client.Resource("/apis/scheduling.k8s.io/v1", "priorityclasses", namespaced=False)
RESOURCES = {
    "Deployment": _client.DEPLOYMENTS,
    "Event": _client.EVENTS,
    "HTTPRoute": _client.Resource("/apis/gateway.networking.k8s.io/v1", "httproutes", namespaced=True),
    "Ingress": _client.Resource("/apis/networking.k8s.io/v1", "ingresses", namespaced=True),
    "Namespace": _client.NAMESPACES,
    "PersistentVolumeClaim": _client.Resource("/api/v1", "persistentvolumeclaims", namespaced=True),
    "Pod": _client.PODS,
    "PriorityClass": PRIORITY_CLASSES,
    "Service": _client.SERVICES,
    "ServiceAccount": _client.Resource("/api/v1", "serviceaccounts", namespaced=True),
}
ADDRESS_POOLS = _client.Resource("/apis/metallb.io/v1beta1", "ipaddresspools", namespaced=True)
DNS_ENDPOINTS = _client.ENDPOINT_SLICES.path(namespace="kube-system")


def wait(done: Callable[[], bool], *, seconds: float) -> bool:
    """Poll a condition, and return whether it has become true in time."""
    return _host.wait_until(done, timeout=seconds, poll=POLL_SECONDS)


class SmokeTestClient:
    """The API, as one run of the smoke test uses it."""

    def __init__(self, client: _client.Client, namespace: str) -> None:
        self._client = client
        self._namespace = namespace

    def build_path(self, kind: str, name: str = "") -> _client.ApiPath:
        return RESOURCES[kind].path(name=name, namespace=self._namespace)

    def apply(self, manifest: Mapping[str, Any]) -> KubernetesObject:
        """Create or change an object.

        Admission forbids a pod until its caches have the new PriorityClass and ServiceAccount.
        """
        deadline = time.monotonic() + ADMISSION_SECONDS
        while True:
            try:
                return self._client.apply(
                    self.build_path(manifest["kind"], manifest["metadata"]["name"]), manifest, manager=MANAGER
                )
            except _client.KubernetesError as error:
                if error.status != 403 or time.monotonic() >= deadline:
                    raise
            time.sleep(POLL_SECONDS)

    def label(self, pod: str, label: str) -> None:
        self._client.merge(self.build_path("Pod", pod), {"metadata": {"labels": {label: "true"}}}, manager=MANAGER)

    def delete(self, kind: str, name: str) -> None:
        self._client.delete(self.build_path(kind, name))

    def read(self, kind: str, name: str) -> KubernetesObject:
        return self._client.request("GET", self.build_path(kind, name))

    def list_nodes(self) -> Sequence[KubernetesObject]:
        return self._client.list_objects(_client.NODES.path())

    def list_pods(self, role: str, *, names: Iterable[str] = ()) -> Mapping[str, KubernetesObject]:
        """Return the pods with a role in the test, by name. Those in C(names) have to exist."""
        listed = self._client.list_objects(self.build_path("Pod"), query={"labelSelector": f"{_objects.LABEL}={role}"})
        by_name = {pod["metadata"]["name"]: pod for pod in listed}
        missing = sorted(set(names).difference(by_name))
        if missing:
            raise _client.KubernetesError(
                f"The pod {missing[0]} of the test is gone. "
                "Another smoke test or a drain has deleted it, or a pod needed its room."
            )
        return by_name

    def list_warnings(self) -> Sequence[KubernetesObject]:
        return self._client.list_objects(self.build_path("Event"), query=_client.select_by_field("type", "Warning"))

    def read_events(self, name: str) -> dict[str, str]:
        """Return the last message for each reason in the Events of an object."""
        listed = self._client.list_objects(
            self.build_path("Event"), query=_client.select_by_field("involvedObject.name", name)
        )
        return {event.get("reason", ""): event.get("message", "") for event in listed}

    def has_address_pool(self) -> bool:
        pools = self._client.get(ADDRESS_POOLS.path()) or {}
        return bool(pools.get("items"))

    def read_traefik_address(self) -> str:
        service = self._client.request("GET", RESOURCES["Service"].path(**_objects.TRAEFIK))
        return str(service["spec"]["clusterIP"])

    def discard_volumes(self) -> dict[str, str]:
        """Have the provisioner delete the volumes of all smoke tests once their claims are gone.

        Returns the namespace of each.
        """
        namespaces = {}
        for volume in _client.iterate_objects(self._client, VOLUMES.path()):
            name = volume["metadata"]["name"]
            claim = volume["spec"].get("claimRef") or {}
            if not _objects.is_own_claim(claim):
                continue
            namespaces[name] = claim["namespace"]
            if volume["spec"]["persistentVolumeReclaimPolicy"] != "Delete":
                self._client.merge(
                    VOLUMES.path(name=name), {"spec": {"persistentVolumeReclaimPolicy": "Delete"}}, manager=MANAGER
                )
        return namespaces

    def list_dns_servers(self) -> list[tuple[str, str, int]]:
        """Return the node, address and UDP port of each ready endpoint of the cluster's DNS."""
        slices = self._client.list_objects(
            DNS_ENDPOINTS, query={"labelSelector": "kubernetes.io/service-name=kube-dns"}
        )
        return [(server.node, server.address, server.port) for server in _dns.list_servers(slices)]

    def list_tests(self, resource: _client.Resource) -> dict[str, KubernetesObject]:
        """Return the namespaces or PriorityClasses of all smoke tests.

        An object needs both the label and the name, because it will be deleted.
        """
        listed = self._client.list_objects(resource.path(), query={"labelSelector": f"{_objects.LABEL}=true"})
        return {
            item["metadata"]["name"]: item for item in listed if item["metadata"]["name"].startswith(_objects.PREFIX)
        }

    def remove(self, name: str, *, force: bool = False) -> None:
        """Begin to remove the objects of a test.

        With C(force), the API does not wait for kubelets, which may be down.
        """
        self._client.delete(PRIORITY_CLASSES.path(name=name))
        if name not in self.list_tests(_client.NAMESPACES):
            return
        try:
            self._client.delete(_client.NAMESPACES.path(name=name))
        except _client.KubernetesError as error:
            # A conflict means that it is already terminating.
            if error.status != 409:
                raise
        # The controller manager would begin only after some seconds.
        self._client.delete(_client.PODS.path(namespace=name), grace_period=0 if force else 1)
