# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the Service for DNS, and asks each server for the newest Service, which one that has lost the API does not know."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import (
    OTHER_ADDRESS,
    SILENT,
    Symptom,
    Thing,
    called,
    field,
    seconds_of,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Listing, Look

NAMESPACE, SERVICE = "kube-system", "kube-dns"
SUBJECT = f"the Service {SERVICE}"
CACHE_SECONDS = 35
"""CoreDNS may keep an answer for 30 s."""
MOST_SERVERS = 50
POLICIES = Listing(
    "/apis/networking.k8s.io/v1", "networkpolicies", fields=f"metadata.namespace={NAMESPACE}", metadata_only=True
)


def dns(look: Look) -> Iterator[Symptom]:
    """The subject is the Service or a pod. A silent pod is not serious while another one answers, because resolvers try again."""
    if not look.domain:
        return
    service = look.get(_reader.SERVICES, name=SERVICE, namespace=NAMESPACE)
    if service is None:
        yield Symptom(SUBJECT, "does not exist", is_serious=True)
        return
    slices = look.objects(_reader.endpoint_slices([SERVICE]))
    slices = [
        entry for entry in slices if entry["metadata"]["namespace"] == NAMESPACE and entry["addressType"] == "IPv4"
    ]
    yield from _check_service(service["spec"], slices, address=look.dns_address)
    servers = _dns.servers(slices)
    if not servers:
        return
    known = [
        (created, called(one), one)
        for one in look.objects(_reader.SERVICES)
        if "." in (field(one, "spec", "clusterIP") or "") and not one["metadata"].get("deletionTimestamp")
        if look.now - (created := seconds_of(one["metadata"]["creationTimestamp"])) > CACHE_SECONDS
    ]
    if not known:
        return
    created, _name, newest = max(known, key=lambda one: one[:2])
    name = f"{newest['metadata']['name']}.{newest['metadata']['namespace']}.svc.{look.domain}"
    asked = look.first(MOST_SERVERS, servers, noun="DNS servers")
    queries = [
        _dns.Query(one.address, one.port, name, tcp=False, expected=newest["spec"]["clusterIP"], record=_dns.A)
        for one in asked
    ]
    with ThreadPoolExecutor(len(queries)) as pool:
        problems = list(pool.map(_dns.problem, queries))
    # A policy may keep hosts away from servers that pods reach.
    is_down = all(problems) and not look.objects(POLICIES)
    for server, problem in zip(asked, problems):
        if _dns.has_answered(problem):
            cause = f"lags behind the API: for {name} it gives {problem}"
            yield Symptom(server.pod, cause, True, "pod", NAMESPACE, server.pod, server.node, since=created)
        elif problem:
            cause = SILENT if problem == "no answer" else f"{SILENT} ({problem})"
            yield Symptom(server.pod, cause, is_down, "pod", NAMESPACE, server.pod, server.node)


def _check_service(spec: Thing, slices: Sequence[Thing], *, address: str) -> Iterator[Symptom]:
    """What is wrong between the address and the endpoints. A symptom without an object is repaired by the playbook site."""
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
    elif not any(port.get("protocol") == "UDP" for entry in slices for port in entry.get("ports") or []):
        yield Symptom(
            SUBJECT, f"has the targetPort {ports['UDP'].get('targetPort')}, which its pods lack", is_serious=True
        )
    elif not _dns.servers(slices):
        yield Symptom(SUBJECT, "has no ready endpoint", True, "service", NAMESPACE, SERVICE)
    elif "TCP" not in ports:
        yield Symptom(SUBJECT, f"has no TCP port {_dns.PORT}, which large answers need")
