# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the Service kube-dns and the DNS servers behind it.

Each server is asked for the newest Service, because a server that has lost the API still knows the older ones.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from .._host import _dns
from .._kubernetes._model import KubernetesObject
from . import _reader
from ._model import OTHER_ADDRESS, SILENT, Symptom, format_name, get_creation_time, get_field, is_terminating
from ._reader import Listing, ProbeContext

NAMESPACE = "kube-system"
SERVICE = "kube-dns"
SUBJECT = f"the Service {SERVICE}"
CACHE_SECONDS = 35
"""CoreDNS may keep an answer for 30 s."""
MAX_SERVERS = 50
POLICIES = Listing(
    "/apis/networking.k8s.io/v1", "networkpolicies", fields=f"metadata.namespace={NAMESPACE}", metadata_only=True
)


def probe_dns(context: ProbeContext) -> Iterator[Symptom]:
    """Check the DNS of the cluster. The subject of a symptom is the Service or a pod."""
    if not context.domain:
        return
    service = context.get(_reader.SERVICES, name=SERVICE, namespace=NAMESPACE)
    if service is None:
        yield Symptom(SUBJECT, "does not exist", is_serious=True)
        return
    slices = list_slices(context)
    yield from _check_service(service["spec"], slices, address=context.dns_address)
    servers = _dns.list_servers(slices)
    if not servers:
        return
    newest_service = _find_newest_service(context)
    if newest_service is not None:
        servers = context.take_first(MAX_SERVERS, servers, noun="DNS servers")
        yield from _query_servers(context, servers, newest_service)


def list_slices(context: ProbeContext) -> list[KubernetesObject]:
    """Return the IPv4 EndpointSlices of the Service."""
    slices = context.list_objects(_reader.select_endpoint_slices([SERVICE]))
    return [entry for entry in slices if entry["metadata"]["namespace"] == NAMESPACE and entry["addressType"] == "IPv4"]


def _find_newest_service(context: ProbeContext) -> KubernetesObject | None:
    """Return the newest Service with an IPv4 address that every DNS server has to know by now."""
    candidates = []
    for service in context.list_objects(_reader.SERVICES):
        cluster_ip = get_field(service, "spec", "clusterIP") or ""
        if "." not in cluster_ip or is_terminating(service):
            continue
        if context.now - get_creation_time(service) > CACHE_SECONDS:
            candidates.append(service)
    return max(candidates, key=lambda service: (get_creation_time(service), format_name(service)), default=None)


def _query_servers(
    context: ProbeContext, servers: Sequence[_dns.DnsServer], service: KubernetesObject
) -> Iterator[Symptom]:
    name = f"{service['metadata']['name']}.{service['metadata']['namespace']}.svc.{context.domain}"
    expected = service["spec"]["clusterIP"]
    queries = [
        _dns.DnsQuery(server.address, server.port, name, tcp=False, expected=expected, record=_dns.A)
        for server in servers
    ]
    with ThreadPoolExecutor(len(queries)) as pool:
        problems = list(pool.map(_dns.check_query, queries))
    # A silent server is not serious while another one answers, because resolvers try again.
    # And a NetworkPolicy may keep hosts away from servers that pods reach.
    is_down = all(problems) and not context.list_objects(POLICIES)
    for server, problem in zip(servers, problems):
        if _dns.has_answered(problem):
            cause = f"lags behind the API: for {name} it gives {problem}"
            yield build_server_symptom(server, cause, is_serious=True, since=get_creation_time(service))
        elif problem:
            cause = SILENT if problem == "no answer" else f"{SILENT} ({problem})"
            yield build_server_symptom(server, cause, is_serious=is_down)


def build_server_symptom(server: _dns.DnsServer, cause: str, *, is_serious: bool, since: float = 0.0) -> Symptom:
    return Symptom(
        server.pod, cause, is_serious, kind="pod", namespace=NAMESPACE, name=server.pod, node=server.node, since=since
    )


def _has_udp_port(endpoint_slice: KubernetesObject) -> bool:
    return any(port.get("protocol") == "UDP" for port in endpoint_slice.get("ports") or [])


def _check_service(spec: KubernetesObject, slices: Sequence[KubernetesObject], *, address: str) -> Iterator[Symptom]:
    """Check the address, ports and endpoints of the Service. The playbook site repairs symptoms without an object."""
    if address and spec.get("clusterIP") != address:
        cause = f"{OTHER_ADDRESS} {address}, which pods ask: its clusterIP is {spec.get('clusterIP') or 'not set'}"
        yield Symptom(SUBJECT, cause, is_serious=True)
    ports = {port["protocol"]: port for port in spec.get("ports") or [] if port["port"] == _dns.PORT}
    if "UDP" not in ports:
        yield Symptom(SUBJECT, f"has no UDP port {_dns.PORT}", is_serious=True)
    elif not any(entry.get("endpoints") for entry in slices):
        selector = ",".join(f"{key}={value}" for key, value in sorted((spec.get("selector") or {}).items()))
        reason = f"no running pod matches its selector {selector}" if selector else "it has no selector"
        yield Symptom(SUBJECT, f"has no ready endpoint: {reason}", is_serious=True)
    elif not any(_has_udp_port(entry) for entry in slices):
        yield Symptom(
            SUBJECT, f"has the targetPort {ports['UDP'].get('targetPort')}, which its pods lack", is_serious=True
        )
    elif not _dns.list_servers(slices):
        yield Symptom(
            SUBJECT, "has no ready endpoint", is_serious=True, kind="service", namespace=NAMESPACE, name=SERVICE
        )
    elif "TCP" not in ports:
        yield Symptom(SUBJECT, f"has no TCP port {_dns.PORT}, which large answers need")
