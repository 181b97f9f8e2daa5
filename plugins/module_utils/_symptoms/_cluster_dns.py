# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: asks each DNS server of the cluster for the newest Service, which one that has lost the API does not know."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _dns
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms import _reader
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._model import SILENT, Symptom, called, field, seconds_of
from ansible_collections.quorate.kubernetes.plugins.module_utils._symptoms._reader import Listing, Look

NAMESPACE, SERVICE = "kube-system", "kube-dns"
CACHE_SECONDS = 35
"""CoreDNS may keep an answer for 30 s."""
MOST_SERVERS = 50
POLICIES = Listing("/apis/networking.k8s.io/v1", "networkpolicies", fields=f"metadata.namespace={NAMESPACE}", metadata_only=True)


def dns(look: Look) -> Iterator[Symptom]:
    """The subject is the Service or a pod. A silent pod is not serious while another one answers, because resolvers try again."""
    if not look.domain:
        return
    if look.get(_reader.SERVICES, name=SERVICE, namespace=NAMESPACE) is None:
        yield Symptom(f"the Service {SERVICE}", "does not exist", is_serious=True)
        return
    slices = look.objects(_reader.endpoint_slices([SERVICE]))
    servers = _dns.servers(one for one in slices if one["metadata"]["namespace"] == NAMESPACE and one["addressType"] == "IPv4")
    if not servers:
        yield Symptom(f"the Service {SERVICE}", "has no ready endpoint", True, "service", NAMESPACE, SERVICE)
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
    queries = [_dns.Query(one.address, one.port, name, tcp=False, expected=newest["spec"]["clusterIP"], record=_dns.A) for one in asked]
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
