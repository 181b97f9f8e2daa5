# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: lets the preflight judge a host as it will be without what an adoption replaces."""

from __future__ import annotations

import itertools

from ....module_utils._adoption import _model
from ....module_utils._host_observation import Observation
from ..._common._facts._cluster_topology import Api, Host
from ..._settings._network import _ports

_STATIC_PODS = tuple(itertools.chain.from_iterable(_model.STATIC_PODS.values()))
REPLACED_COMPONENTS = frozenset({*_model.SERVICES, *_STATIC_PODS, "flanneld", "kube-proxy"})


def without_kubeadm(observation: Observation, *, host: Host, api: Api) -> Observation:
    """Return the observation without kubeadm's ports, services and drop-ins, which would count as conflicts."""
    ports = _ports.list_host_ports(host, api)
    freed_ports = {(port.protocol, port.number) for port in ports if port.component in REPLACED_COMPONENTS}
    system = observation["system"]
    listeners = [
        listener for listener in system["listeners"] if (listener["protocol"], listener["port"]) not in freed_ports
    ]
    overrides = observation.get("overrides", {})
    return {
        **observation,
        "system": {**system, "listeners": listeners},
        "unmanaged_services": [name for name in observation["unmanaged_services"] if name not in _model.SERVICES],
        "overrides": {name: override for name, override in overrides.items() if name not in _model.SERVICES},
    }
