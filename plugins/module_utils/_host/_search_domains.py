# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the search domains of a resolv.conf that have an address for every name.

A host tries a name with a dot as it is. A pod tries its search domains first, so it would get that address for all
external names.
"""

from __future__ import annotations

import os
import re

from . import _dns, _files

POD_FILE = "/etc/kubernetes/kubelet/resolv.conf"
"""The copy that kubelet gets if a domain has to be left out."""

MAX_SERVERS = 3
MAX_DOMAINS = 32
TIMEOUT_SECONDS = 1.0

_SEARCH_LINE = re.compile(r"(?m)^[ \t]*search[ \t](.*)\n?")
_DOMAIN = re.compile(r"[\w-]{1,63}(\.[\w-]{1,63})*\.?", re.ASCII)


def find_wildcards(text: str) -> list[str] | None:
    """Return these domains of the text of a resolv.conf, or None if its name servers do not say."""
    wildcards = []
    for domain in list_domains(text):
        is_wildcard = _has_any_name(domain, servers=list_servers(text))
        if is_wildcard is None:
            return None
        if is_wildcard:
            wildcards.append(domain)
    return wildcards


def build_pod_file(text: str, *, former_path: str = POD_FILE) -> str:
    """Return the text without these domains, or an empty text if it has none.

    While the name servers do not answer, the former copy decides. Otherwise each outage would restart kubelet.
    """
    domains = list_domains(text)
    wildcards = find_wildcards(text)
    if wildcards is None:
        former = _files.read_file(former_path)
        kept = list_domains(former.decode("utf-8", "replace")) if former else domains
        wildcards = [domain for domain in domains if domain not in kept]
    if not wildcards:
        return ""
    settings = [line for line in text.splitlines() if line.split()[:1] in (["nameserver"], ["options"])]
    if others := [domain for domain in domains if domain not in wildcards]:
        settings.append(f"search {' '.join(others)}")
    return "\n".join([f"# The resolv.conf of this host, without {' '.join(wildcards)}.", *settings, ""])


def list_domains(text: str) -> list[str]:
    """As for kubelet, only the last line with search counts."""
    lines = _SEARCH_LINE.findall(text)
    return [word for word in lines[-1].split()[:MAX_DOMAINS] if _DOMAIN.fullmatch(word)] if lines else []


def list_servers(text: str) -> list[str]:
    return re.findall(r"(?m)^\s*nameserver\s+(\S+)", text)


def _has_any_name(domain: str, *, servers: list[str]) -> bool | None:
    name = f"{os.urandom(6).hex()}.invalid.{domain}"
    for server in servers[:MAX_SERVERS]:
        query = _dns.DnsQuery(server, _dns.PORT, name, tcp=False, expected="", record=_dns.A, timeout=TIMEOUT_SECONDS)
        result = _dns.check_query(query)
        if _dns.has_other_answer(result):
            return True
        if result in ("", "NXDOMAIN"):
            return False
    return None
