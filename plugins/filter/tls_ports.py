# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: tls_ports
short_description: List the TLS ports of a host with the certificates that its components serve there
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

EXAMPLES = r"""
ports: "{{ cluster_topology | quorate.kubernetes.tls_ports(host='w1', certificates=ansible_facts.host_observation.certificates) }}"
"""

RETURN = r"""
_value:
  description: The path of the certificate, by address and port.
  type: dict
  sample: {"192.0.2.21:10250": /etc/kubernetes/kubelet/serving.crt}
"""

from collections.abc import Callable, Collection, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _ports

ETCD_SERVER_CERTIFICATE = "/etc/etcd/pki/server.crt"
ETCD_PEER_CERTIFICATE = "/etc/etcd/pki/peer.crt"


def tls_ports(
    _input: Topology,
    *,
    host: str,
    certificates: Collection[str],
    components: Collection[str] = (),
    kubelet_config: Mapping[str, Any] | None = None,
) -> dict[str, str]:
    kubelet_port = (kubelet_config or {}).get("port") or 10250
    address = _input["hosts"][host]["address"]
    by_kind = {
        "etcd": {
            f"{address}:{_ports.ETCD_CLIENT}": ETCD_SERVER_CERTIFICATE,
            f"{address}:{_ports.ETCD_PEER}": ETCD_PEER_CERTIFICATE,
        },
        "master": {
            f"{_ports.LOOPBACK}:{_input['api']['port']}": "/etc/kubernetes/kube-apiserver/serving.crt",
            f"{_ports.LOOPBACK}:10257": "/etc/kubernetes/kube-controller-manager/serving.crt",
            f"{_ports.LOOPBACK}:10259": "/etc/kubernetes/kube-scheduler/serving.crt",
        },
        "node": {f"{address}:{kubelet_port}": "/etc/kubernetes/kubelet/serving.crt"},
        "node_metrics": {f"{address}:9100": "/etc/kubernetes/metrics-proxy/serving.crt"},
    }
    # renew_certificates may run before site has installed what the inventory asks for.
    if "etcd-events" in components:
        by_kind["etcd_events"] = {
            f"{address}:{_ports.EVENTS_CLIENT}": ETCD_SERVER_CERTIFICATE,
            f"{address}:{_ports.EVENTS_PEER}": ETCD_PEER_CERTIFICATE,
        }

    ports: dict[str, str] = {}
    for kind in _input["hosts"][host]["kinds"]:
        ports.update(by_kind.get(kind, {}))
    return {port: path for port, path in ports.items() if path in certificates}


class FilterModule:
    """The filter tls_ports."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"tls_ports": tls_ports}
