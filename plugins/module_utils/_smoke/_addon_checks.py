# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the checks of the smoke test for volumes, LoadBalancer addresses and Traefik."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Collection, Sequence

from .._host import _dns
from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from .._problem import ERROR, Finding, to_one_line
from . import _cluster, _node_findings, _objects, _web
from ._model import CheckOutcome
from ._objects import BALANCED, READER, WRITER

PROVISIONER_CAUSE = (
    "The provisioner is down, or its helper pod fails. "
    "Read kubectl logs -n kube-system -l k8s-app=local-path-provisioner."
)
DISK_CAUSE = "The disk of addons_storage_directory is full or read-only, or SELinux denies the access."
CONTROLLER_CAUSE = (
    "MetalLB's controller is down, or has no IPAddressPool. "
    "Read kubectl logs -n metallb-system -l k8s-app=metallb-controller."
)
SPEAKER_CAUSE = (
    "No speaker of MetalLB runs, or there is no L2Advertisement. "
    "Read kubectl logs -n metallb-system -l k8s-app=metallb-speaker."
)
ADDRESS_CAUSE = (
    "The master has no route to this address, or its kube-proxy is down. "
    "Compare addons_load_balancer_addresses with its network."
)
TRAEFIK_CAUSE = (
    "Traefik is down, has not accepted the route, or does not reach the pods. "
    "Read kubectl logs -n kube-system -l k8s-app=traefik."
)


@dataclasses.dataclass(frozen=True)
class AddonChecks:
    """The checks of the add-ons. They leave out no node, because one add-on does not need the other.

    Attributes:
        cluster: the API.
        objects: the objects of this run.
        nodes: the nodes that have passed the earlier checks.
        seconds: how long to wait for a pod. A controller gets half of this time.
    """

    cluster: _cluster.SmokeTestClient
    objects: _objects.SmokeTestObjects
    nodes: Sequence[str]
    seconds: float

    def check_storage(self, *, image: str, masters: Collection[str]) -> CheckOutcome:
        """Write to a new volume with one pod, and read it with another. Workers are preferred."""
        workers = [node for node in self.nodes if node not in masters]
        nodes = workers or self.nodes
        self.cluster.apply(self.objects.build_claim())
        for role in (WRITER, READER):
            pod = self._run_pod(self.objects.build_volume_pod(role, image=image, nodes=nodes))
            # At once, so that deleting the namespace of a killed run is enough.
            self.cluster.discard_volumes()
            if pod["status"]["phase"] != "Succeeded":
                return CheckOutcome(
                    self.nodes, f"a PVC of the class {_objects.STORAGE_CLASS}", [self._explain_storage_failure(pod)]
                )
        return CheckOutcome(self.nodes, f"a PVC is bound, written and read on {pod['spec']['nodeName']}")

    def _run_pod(self, pod: KubernetesObject) -> KubernetesObject:
        name = self.cluster.apply(pod)["metadata"]["name"]
        _cluster.wait(lambda: _node_findings.has_ended(self.cluster.read("Pod", name)), seconds=self.seconds)
        return self.cluster.read("Pod", name)

    def _explain_storage_failure(self, pod: KubernetesObject) -> Finding:
        name = pod["metadata"]["name"]
        claim = self.objects.namespace
        if self.cluster.read("PersistentVolumeClaim", claim)["status"].get("phase") != "Bound":
            reason = self.cluster.read_events(claim).get("ProvisioningFailed")
            if not reason:
                reason = self.cluster.read_events(name).get("FailedScheduling")
            return Finding(
                ERROR, f"a PVC is not bound: {to_one_line(reason or 'no volume was created')}", PROVISIONER_CAUSE
            )
        for container in pod["status"].get("containerStatuses") or ():
            ended = container["state"].get("terminated")
            if ended:
                reason = to_one_line(ended.get("message") or f"exit code {ended['exitCode']}")
                verb = "write to a volume" if name == WRITER else "read what another pod has written"
                return Finding(ERROR, f"a pod cannot {verb}: {reason}", DISK_CAUSE, (pod["spec"]["nodeName"],))
        return _node_findings.explain_pod_failure(pod, events=self.cluster.list_warnings())

    def await_volume_deletion(self) -> list[Finding]:
        """Wait until the provisioner has deleted the volumes of ended tests. It deletes the directory first."""

        def list_remaining() -> list[str]:
            volumes = self.cluster.discard_volumes()
            running = self.cluster.list_tests(_client.NAMESPACES)
            return [name for name, namespace in volumes.items() if namespace not in running]

        _cluster.wait(lambda: not list_remaining(), seconds=self.seconds)
        return [
            Finding(ERROR, f"the PersistentVolume {name} of a test is not deleted", PROVISIONER_CAUSE)
            for name in list_remaining()
        ]

    def check_load_balancer(self, ask: Callable[[_dns.DnsQuery], str]) -> CheckOutcome:
        """Check that a Service of the type LoadBalancer gets an address, and answers there."""
        self.cluster.apply(self.objects.build_load_balancer())
        _cluster.wait(lambda: bool(self._read_address()) or self._is_exhausted(), seconds=self.seconds / 2)
        address = self._read_address()
        if address:
            outcome = CheckOutcome(self.nodes, f"a Service at {address}", self._check_address(address, ask))
        elif self._is_exhausted():
            outcome = CheckOutcome(self.nodes, "addons_load_balancer_addresses has no free IPv4 address", skipped=True)
        else:
            what = f"a Service gets no address: {to_one_line(self._read_allocation_error() or 'no controller has answered')}"
            outcome = CheckOutcome(self.nodes, "a Service of this type", [Finding(ERROR, what, CONTROLLER_CAUSE)])
        # A Service of the user may wait for the address.
        self.cluster.delete("Service", BALANCED)
        return outcome

    def _read_address(self) -> str:
        status = self.cluster.read("Service", BALANCED)["status"]
        entries = status.get("loadBalancer", {}).get("ingress")
        return str(entries[0].get("ip", "")) if entries else ""

    def _read_allocation_error(self) -> str:
        return self.cluster.read_events(BALANCED).get("AllocationFailed", "")

    def _is_exhausted(self) -> bool:
        """Return whether all addresses are in use. MetalLB gives the same reason if it has no pool at all."""
        return "no available IPs" in self._read_allocation_error() and self.cluster.has_address_pool()

    def _check_address(self, address: str, ask: Callable[[_dns.DnsQuery], str]) -> list[Finding]:
        # On a node, kube-proxy serves the address even if nobody announces it to other machines.
        if not _cluster.wait(lambda: "nodeAssigned" in self.cluster.read_events(BALANCED), seconds=self.seconds / 2):
            return [Finding(ERROR, f"no node announces {address}", SPEAKER_CAUSE)]
        query = _dns.DnsQuery(
            address, _objects.SERVICE_PORT, _objects.build_query_name(), tcp=True, expected=_objects.SERVER
        )
        error = self._retry(lambda: ask(query))
        return [Finding(ERROR, f"a request to {address} fails: {error}", ADDRESS_CAUSE)] if error else []

    def check_ingress(self) -> CheckOutcome:
        """Check that Traefik serves an Ingress and an HTTPRoute."""
        address = self.cluster.read_traefik_address()
        routes = self.objects.build_routes()
        for manifest in (self.objects.build_web_service(), *routes):
            self.cluster.apply(manifest)
        findings = []
        for route in routes:
            findings += self._check_route(route["kind"], address)
        return CheckOutcome(self.nodes, "an Ingress and an HTTPRoute, through Traefik", findings)

    def _check_route(self, kind: str, address: str) -> list[Finding]:
        error = self._retry(lambda: _web.check_request(address, self.objects.build_host_name(kind)))
        return [Finding(ERROR, f"a request to an {kind} fails: {to_one_line(error)}", TRAEFIK_CAUSE)] if error else []

    def _retry(self, send: Callable[[], str]) -> str:
        """Repeat a request until it succeeds. Return its error if it still fails when the time is over."""
        if _cluster.wait(lambda: not send(), seconds=self.seconds / 2):
            return ""
        return send()
