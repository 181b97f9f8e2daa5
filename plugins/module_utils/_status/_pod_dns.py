# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: looks up a name as the pods of this node do, from the host and from the networks of a few pods."""

from __future__ import annotations

import errno
import functools
import itertools
import os
import re
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING

from .._components import _kubelet_settings
from .._host import _dns, _network, _system
from .._node_network import _pods

if TYPE_CHECKING:
    from .._host_observation import Dns, DnsLookup

MAX_SERVERS = 3
"""A resolver ignores further ones."""
MAX_PODS = 3
RETRY_SECONDS = 1.0


def observe(*, expected: str) -> Dns | None:
    """Return the section C(dns) of an observation, or None if kubelet does not run.

    C(expected) is the address of the Service kubernetes.
    """
    # Not at the top, because a run without changes does not get here.
    import concurrent.futures

    arguments = _kubelet_settings.read_arguments()
    if not arguments:
        return None
    servers, domain, resolver = read_settings(arguments)
    name = f"kubernetes.default.svc.{domain}".rstrip(".")
    resolve = functools.partial(look_up, servers, name=name, expected=expected)
    namespaces = itertools.islice(filter(_is_pod_namespace, _pods.list_namespace_paths()), MAX_PODS)
    with concurrent.futures.ThreadPoolExecutor(MAX_PODS) as threads:
        futures = [threads.submit(_network.call_in_namespace, namespace, resolve) for namespace in namespaces]
        host_lookup = resolve()
    # A pod may end at any time.
    pod_lookups = [future.result() for future in futures if not isinstance(future.exception(), OSError)]
    best_pod_lookup = min(pod_lookups, key=lambda lookup: (bool(lookup["udp"]), bool(lookup["tcp"])), default=None)
    host_has_route = host_lookup["udp"] != os.strerror(errno.ENETUNREACH)
    return {
        "servers": servers,
        "name_servers": _system.read_name_servers(resolver)[:MAX_SERVERS] if resolver else [],
        "wildcards": _system.find_wildcard_domains(resolver) if resolver else [],
        "name": name,
        "host": host_lookup if host_has_route else None,
        "pods": best_pod_lookup,
    }


def read_settings(arguments: Sequence[str]) -> tuple[list[str], str, str]:
    """Return the DNS servers, the domain and the resolv.conf that a kubelet with these arguments gives its pods."""
    flags, settings = _kubelet_settings.read(arguments)
    servers = flags.get("cluster-dns", settings.get("clusterDNS", ""))
    domain = flags.get("cluster-domain", settings.get("clusterDomain", ""))
    resolver = flags.get("resolv-conf", settings.get("resolvConf", _system.RESOLVER))
    return [server for server in servers.split(",") if server][:MAX_SERVERS], domain, resolver


def look_up(servers: Sequence[str], *, name: str, expected: str) -> DnsLookup:
    """Resolve a name, and return the problem for UDP and TCP. Like a resolver, take the first server that answers."""
    result: DnsLookup = {"udp": "no server", "tcp": ""}
    for server in servers:
        query = functools.partial(_dns.DnsQuery, server, _dns.PORT, name, expected=expected, record=_dns.A)
        result["udp"] = _ask_twice(query(tcp=False))
        if not result["udp"]:
            return {"udp": "", "tcp": _ask_twice(query(tcp=True))}
        if _dns.has_answered(result["udp"]):
            break
    return result


def _ask_twice(query: _dns.DnsQuery) -> str:
    """Return the problem of a query that fails twice. Empty if it succeeds."""
    if not _dns.check_query(query):
        return ""
    time.sleep(RETRY_SECONDS)
    return _dns.check_query(query)


def _is_pod_namespace(namespace: str) -> bool:
    """Runtimes name the namespace of a pod by a random ID.

    Users and other software have theirs in the same directory.
    """
    if not re.fullmatch(r"(cni-)?[0-9a-f-]{12,}", os.path.basename(namespace)):
        return False
    try:
        addresses = _network.call_in_namespace(namespace, _network.list_ipv4_addresses)
        return any(not address.ip.is_loopback for _interface, address in addresses)
    except (OSError, ImportError):
        return False
