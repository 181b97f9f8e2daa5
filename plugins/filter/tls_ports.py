# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: tls_ports
short_description: Internal. List the TLS ports of a host with the certificates that its components serve there
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - A component that was not installed yet has no certificate, and is left out.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
  host:
    description:
      - Name of the host in the inventory.
    type: str
    required: true
  certificates:
    description:
      - The paths of the certificates that the host has, as a list or as the keys of a dictionary.
    type: raw
    required: true
  components:
    description:
      - The names of the components that are installed on the host, as a list or as the keys of a dictionary.
      - The etcd for Events shares the certificates of the other etcd, so it is listed only if it is named here.
    type: raw
    default: []
  kubelet_config:
    description:
      - The value of C(workers_kubelet_config), which may move the port of kubelet.
    type: dict
    default: {}
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ..module_utils import _component_table
from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._settings._network import _ports


def tls_ports(
    _input: Topology,
    *,
    host: str,
    certificates: Collection[str],
    components: Collection[str] = (),
    kubelet_config: Mapping[str, Any] | None = None,
) -> dict[str, str]:
    entry = _input["hosts"][host]
    configured_ports = {"kube-apiserver": _input["api"]["port"], "kubelet": (kubelet_config or {}).get("port")}
    endpoints = {}
    for component in _component_table.iter_components():
        if not component.runs_on(entry["kinds"]):
            continue
        # renew_certificates may run before site has installed what the inventory asks for.
        if component.name == "etcd-events" and component.name not in components:
            continue
        for port in component.tls_ports:
            address = _ports.LOOPBACK if port.on_loopback else entry["address"]
            number = configured_ports.get(component.name) or port.number
            if port.certificate in certificates:
                endpoints[f"{address}:{number}"] = port.certificate
    return endpoints


class FilterModule:
    """The filter tls_ports."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"tls_ports": tls_ports}
