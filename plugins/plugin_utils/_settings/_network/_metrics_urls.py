# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says where components serve their metrics, also if the inventory has moved them."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any
from urllib.parse import urlsplit

from ....module_utils import _component_table

ADDRESS = "ADDRESS"
"""Stands for the address of the host, as in the table of components."""

_HOSTS = {"": ADDRESS, "0.0.0.0": ADDRESS, "::": ADDRESS, "localhost": "127.0.0.1"}  # noqa: S104 - nothing is bound


def parse_setting(component: str, value: Any, *, default_port: int) -> str:
    """Return the URL of the metrics of a component, from the setting that moves them.

    It is empty if the setting has no address that the proxy or Prometheus can use.
    """
    if not value:
        return ""
    if component == "kubelet":
        return f"https://{ADDRESS}:{value}/metrics"
    if component == "kube-proxy":
        # It also takes an address without a port.
        is_bare_ipv6 = str(value).count(":") > 1 and "[" not in str(value)
        return _parse_listener(f"http://[{value}]" if is_bare_ipv6 else f"http://{value}", default_port)
    listeners = value if isinstance(value, (list, tuple)) else str(value).split(",")
    parsed = [_parse_listener(str(listener).strip(), default_port) for listener in listeners]
    return _choose([url for url in parsed if url])


def _parse_listener(listener: str, default_port: int) -> str:
    try:
        url = urlsplit(listener)
        port = url.port or default_port
    except ValueError:
        return ""
    if url.scheme not in ("http", "https"):
        return ""
    host = url.hostname or ""
    host = _HOSTS.get(host, host)
    endpoint = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    return f"{url.scheme}://{endpoint}/metrics"


def _choose(urls: list[str]) -> str:
    """Prefer the proxy, which adds TLS. It cannot take a port that the component has on the address of the host."""
    exposed = [url for url in urls if not is_local(url)]
    taken_ports = {urlsplit(url).port for url in exposed}
    local = [url for url in urls if urlsplit(url).port not in taken_ports]
    # With HTTPS, etcd wants a client certificate of its own CA. Such a target is down, but the proxy leaves its port alone.
    readable = [url for url in local + exposed if url.startswith("http:")]
    return next(iter(readable + exposed), "")


def is_local(url: str) -> bool:
    host = urlsplit(url).hostname or ""
    return host.startswith("127.") or host == "::1"


def get_local(kinds: Collection[str], *, balanced: bool, moved: Mapping[str, str]) -> dict[str, str]:
    """Return the URL of each component of a host that serves its metrics on the loopback address."""
    defaults = _component_table.get_local_metrics_urls(kinds, balanced=balanced)
    urls = {component: moved.get(component, url) for component, url in defaults.items()}
    return {component: url for component, url in urls.items() if is_local(url)}
