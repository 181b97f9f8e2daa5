# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets the preflight judge a host as it will be without what an adoption replaces."""

from __future__ import annotations

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Api, Host
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _ports

REPLACED = frozenset({*_model.SERVICES, *(name for names in _model.STATIC_PODS.values() for name in names), "flanneld", "kube-proxy"})


def without_kubeadm(observation: Observation, *, host: Host, api: Api) -> Observation:
    ports = {(port.protocol, port.number) for port in _ports.of_host(host, api) if port.component in REPLACED}
    system = observation["system"]
    return {
        **observation,
        "system": {**system, "listeners": [one for one in system["listeners"] if (one["protocol"], one["port"]) not in ports]},
        "unmanaged_services": [name for name in observation["unmanaged_services"] if name not in _model.SERVICES],
        "overrides": {name: one for name, one in observation.get("overrides", {}).items() if name not in _model.SERVICES},
    }
