# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds CoreDNS pods that resolve no external name, although this master does.

CoreDNS keeps the name servers that its node had when the pod started. Both sides are asked for the servers of the root
zone, which reveals no name and needs no domain that somebody owns.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor

from .._host import _dns
from . import _cluster_dns, _reader
from ._model import Symptom, get_field
from ._reader import Listing, ProbeContext

ROOT_ZONE = "."
RESOLVED = ("", "NXDOMAIN")
"""A name server in an air gap may say that the root zone does not exist."""
CONFIG_MAPS = Listing("/api/v1", "configmaps")
FORWARDS_TO_NODE = re.compile(r"(?m)^\s*forward\s+\.\s+/etc/resolv\.conf\b")


def probe_external_dns(context: ProbeContext) -> Iterator[Symptom]:
    """Find the pods. The cause of a symptom is what the pod answers. A NetworkPolicy may be meant to cause it."""
    if not context.domain or not context.name_servers:
        return
    all_servers = _dns.list_servers(_cluster_dns.list_slices(context))
    servers = context.take_first(_cluster_dns.MAX_SERVERS, all_servers, noun="DNS servers")
    if not servers:
        return
    host_answers = _ask_name_servers(context.name_servers)
    # Without an answer the cluster is in an air gap. And SERVFAIL is also what CoreDNS says if it reaches no server.
    if not host_answers or "SERVFAIL" in host_answers:
        return
    with ThreadPoolExecutor(len(servers)) as pool:
        problems = pool.map(lambda server: _find_problem(server, host_answers, domain=context.domain), servers)
        failures = {server: problem for server, problem in zip(servers, problems) if problem}
    if not failures or not _forwards_to_node(context):
        return
    has_policies = bool(context.list_objects(_cluster_dns.POLICIES))
    for server, problem in failures.items():
        yield _cluster_dns.build_server_symptom(server, problem, is_serious=not has_policies)


def _ask(address: str, port: int, name: str = ROOT_ZONE) -> str:
    return _dns.check_query(_dns.DnsQuery(address, port, name, tcp=False, expected=None, record=_dns.NS))


def _ask_name_servers(addresses: Sequence[str]) -> set[str]:
    """Return the results of the name servers that answer."""
    addresses = [address for address in addresses if _is_address(address)]
    with ThreadPoolExecutor() as pool:
        results = pool.map(lambda address: _ask(address, _dns.PORT), addresses)
        return {result for result in results if not result or _dns.has_answered(result)}


def _is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _find_problem(server: _dns.DnsServer, host_answers: Collection[str], *, domain: str) -> str:
    """Return the answer of a pod if it is worse than those that the host gets."""
    result = _ask(server.address, server.port)
    if result in RESOLVED or result in host_answers:
        return ""
    # CoreDNS waits longer for a silent name server than this query does. Another probe reports a silent pod.
    if not _dns.has_answered(result) and _ask(server.address, server.port, domain):
        return ""
    return result


def _forwards_to_node(context: ProbeContext) -> bool:
    """Whether CoreDNS uses the name servers of its node. A Corefile of the user may have others, or none."""
    deployment = context.get(_reader.DEPLOYMENTS, name="coredns", namespace=_cluster_dns.NAMESPACE) or {}
    pod = get_field(deployment, "spec", "template", "spec") or {}
    if pod.get("dnsPolicy") != "Default":
        return False
    for volume in pod.get("volumes") or []:
        if name := get_field(volume, "configMap", "name"):
            config_map = context.get(CONFIG_MAPS, name=name, namespace=_cluster_dns.NAMESPACE) or {}
            if FORWARDS_TO_NODE.search(get_field(config_map, "data", "Corefile") or ""):
                return True
    return False
