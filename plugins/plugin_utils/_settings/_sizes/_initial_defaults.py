# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of a cluster's size, and of the defaults that it was built with.

Both decide the defaults of variables, and both have to outlast an update of the collection. Existing clusters have the
file scale.json, and templates of users read C(cluster_topology.scale), so the field keeps this name, although only two fields
are about the size. The record is in the directory of the CAs, because no run can change a cluster without that.

Every cluster gets a new default with its next run, even if that restarts a component. Only a default that could break
running workloads gets a field in L(InitialDefaults) and a line in NEW_CLUSTER_DEFAULTS. C(_state/_records/_defaults_record.py) turns
it on for new clusters.
"""

from __future__ import annotations

import dataclasses
import json
import re

from ....module_utils._names import parse_ipv4_network
from .._record import RecordError
from . import _size_table

FILE = "scale.json"

WIDE_POD_NETWORK = "10.244.0.0/14"
"""The default of new clusters. It has room for 1,024 nodes, and contains the default of the others."""

DNS_PORT = 53
FORMER_DNS_PORT = 1053
DNS_PORTS = (DNS_PORT, FORMER_DNS_PORT)

_LABEL = re.compile(r"[A-Za-z0-9-]{0,63}")

NEW_CLUSTER_DEFAULTS = {
    "merged_eviction": "evictionHard is merged with the default thresholds of kubelet",
    "nftables": "kube-proxy uses nftables by default",
    "flannel_nftables": "flannel uses nftables by default",
    "policies": "NetworkPolicies are enforced by default",
    "node_protection": "nodes reserve resources and shut down gracefully by default",
    "pool_checks": "machines of pools join only if they pass the checks of hosts",
    "drop_wildcard_search": "pods get no search domain that has a wildcard record",
}
"""Defaults that only new clusters get."""


@dataclasses.dataclass(frozen=True)
class InitialDefaults:
    """The content of scale.json. The defaults are those of a cluster without a record.

    Attributes:
        size: the largest size that the cluster has had. It does not shrink by itself, because the data of etcd may
            exceed a lower quota.
        without_pools: likewise, for the nodes of the inventory alone.
        pod_network: the default of cluster_pod_network that the cluster was built with; empty for that of the role.
        merged_eviction: whether a partial evictionHard keeps the other thresholds. Formats 1 to 4 could begin to evict.
        nftables: whether kube-proxy has this mode by default. It serves NodePorts on fewer addresses.
        flannel_nftables: likewise for flannel and hostPorts. Formats 1 to 3 may have rules of iptables that rely on
            theirs.
        policies: whether NetworkPolicies are enforced by default. A running cluster gets this while it has none.
        pool_checks: whether an unfit machine of a pool is refused. Those of formats 1 to 3 only warn, because their
            pods would have nowhere to go when a cloud replaces a machine.
        node_protection: whether nodes reserve resources and shut down gracefully by default. The pods of formats 1 to 4
            may not fit then.
        drop_wildcard_search: whether pods get no such domain by default. Those of formats 1 to 8 may rely on it.
        dns_port: the port of CoreDNS that the cluster was built with. Its NetworkPolicies may name it.
        label: what tells a cluster with the default cluster_name from others. It is empty for formats 1 to 5, because
            scripts and queries may use the names that these have.
        is_copy: whether it is a copy of another cluster, and so isolated by default. Formats 1 to 7 lack it.
    """

    size: int = _size_table.SIZES[0]
    without_pools: int = _size_table.SIZES[0]
    pod_network: str = ""
    merged_eviction: bool = False
    nftables: bool = False
    flannel_nftables: bool = False
    policies: bool = False
    pool_checks: bool = False
    node_protection: bool = False
    drop_wildcard_search: bool = False
    dns_port: int = FORMER_DNS_PORT
    label: str = ""
    is_copy: bool = False


def grow(former: InitialDefaults, *, nodes: int, in_pools: int, chosen: int) -> InitialDefaults:
    """Return the scale for these numbers of nodes. C(chosen) is cluster_size."""
    size = _size_table.round_up_size(chosen or max(former.size, nodes + in_pools))
    without_pools = _size_table.round_up_size(max(former.without_pools, nodes))
    return dataclasses.replace(former, size=size, without_pools=min(size, without_pools))


def parse(content: bytes | None) -> InitialDefaults:
    """Parse the record, and ignore the keys of former defaults. C(content) is None for a cluster without one."""
    if content is None:
        return InitialDefaults()
    try:
        values = json.loads(content)
        choices = {name: values.get(name) is True for name in NEW_CLUSTER_DEFAULTS}
        choices["is_copy"] = values.get("is_copy") is True
        port = values.get("dns_port", FORMER_DNS_PORT)
        label = values.get("label", "")
        scale = InitialDefaults(
            values["size"], values["without_pools"], values["pod_network"], dns_port=port, label=label, **choices
        )
        has_valid_sizes = scale.size in _size_table.SIZES and scale.without_pools in _size_table.SIZES
        has_valid_port = isinstance(port, int) and port in DNS_PORTS
        has_valid_network = scale.pod_network == "" or parse_ipv4_network(scale.pod_network)
        if has_valid_sizes and has_valid_port and has_valid_network and _LABEL.fullmatch(label):
            return scale
    except (AttributeError, KeyError, TypeError, ValueError):
        pass
    raise RecordError(f"{FILE} is damaged")


def render(scale: InitialDefaults) -> bytes:
    return f"{json.dumps(dataclasses.asdict(scale), indent=2)}\n".encode()


def describe_changes(former: InitialDefaults, now: InitialDefaults) -> list[str]:
    """Describe what a run adds to the record, as lines of its plan."""
    lines = []
    if now.pod_network != former.pod_network:
        lines.append(f"record the pod network {now.pod_network} in {FILE}")
    if now.size != former.size or now.without_pools != former.without_pools:
        lines.append(f"record in {FILE} that the settings are those for up to {now.size} nodes")
    if now.dns_port != former.dns_port:
        lines.append(f"record in {FILE} that CoreDNS listens on port {now.dns_port}")
    if now.label != former.label:
        lines.append(f"record in {FILE} that kubeconfigs, alerts and logs tell this cluster from others")
    if now.is_copy != former.is_copy:
        lines.append(f"record in {FILE} that this cluster is a copy, and isolated by default")
    for name, description in NEW_CLUSTER_DEFAULTS.items():
        if getattr(now, name) and not getattr(former, name):
            lines.append(f"record in {FILE} that {description}")
    return lines
