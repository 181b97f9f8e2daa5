# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds a proxy that systemd gives to all units, and that would get the cluster's traffic."""

from __future__ import annotations

import contextlib
import ipaddress
from collections.abc import Iterable, Iterator

from ....module_utils._host_observation import Observation
from ....module_utils._problem import ERROR, WARNING, Finding
from ..._common._facts._cluster_topology import Host, Topology
from ._model import PreflightFacts

MAX_SHOWN = 5


def check(facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Check the NO_PROXY of a master or member. The components of a worker only connect to its loopback address."""
    exceptions = observation["system"].get("proxy_exceptions")
    if exceptions is None or "*" in exceptions:
        return
    direct = list(_parse_networks(exceptions))
    proxied = [
        destination
        for destination in _list_destinations(facts.topology, host)
        if not any(network.subnet_of(other) for network in _parse_networks([destination]) for other in direct)
    ]
    if not proxied:
        return
    shown = ", ".join(proxied[:MAX_SHOWN]) + (" and more" if len(proxied) > MAX_SHOWN else "")
    yield Finding(
        ERROR if facts.applies_inventory else WARNING,
        f"systemd gives HTTPS_PROXY to all its units, and NO_PROXY lacks {shown}. So etcd, 'kubectl logs' and webhooks "
        "would depend on the proxy. Add the networks of the hosts, pods and Services to NO_PROXY in "
        "DefaultEnvironment, and reboot the host. See docs/downloads.md#use-a-proxy.",
    )


def _list_destinations(topology: Topology, host: Host) -> list[str]:
    """Return the addresses and networks to which etcd and the API server of a host connect."""
    if "master" in host["kinds"]:
        destinations = [topology["networks"]["services"], topology["networks"]["pods"]]
        destinations += [pool["network"] for pool in topology["pools"].values()]
        return destinations + [other["address"] for other in topology["hosts"].values()]
    if "etcd" in host["kinds"]:
        return [topology["hosts"][member]["address"] for member in topology["etcd"]]
    return []


def _parse_networks(texts: Iterable[str]) -> Iterator[ipaddress.IPv4Network]:
    """Yield the IPv4 addresses and networks among these texts. Go ignores a pattern such as 10.* in NO_PROXY."""
    for text in texts:
        with contextlib.suppress(ValueError):
            yield ipaddress.IPv4Network(text, strict=False)
