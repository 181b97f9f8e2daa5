# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the settings that follow the size of a cluster. docs/reference/sizes.md is generated from this table."""

from __future__ import annotations

import dataclasses
from typing import Any

SIZES = (100, 200, 600, 1000, 2000, 5000)
"""The size of a cluster is the first of these that has room for its nodes.

There are few, because a step restarts the control plane.
"""

GIBIBYTE = 2**30
KOPS = "scalability tests of kOps"


@dataclasses.dataclass(frozen=True)
class SizedSetting:
    """A setting whose default depends on the size of the cluster.

    Attributes:
        variable: the variable that overrides it.
        key: its key in this variable; empty if it is the whole value.
        values: its value from each size on. Below the first, the program has its own default.
        source: where the values come from.
        counts_pools: whether the maximum of pools counts. Their machines may not exist, so they could not run what is
            planned for them.
    """

    variable: str
    key: str
    values: dict[int, Any]
    source: str
    counts_pools: bool = True


SIZED_SETTINGS = (
    SizedSetting(
        "masters_api_server_flags", "max-requests-inflight", {200: 440}, f"{KOPS}: 640 with the 200 mutating ones"
    ),
    SizedSetting(
        "masters_api_server_flags", "goaway-chance", {200: 0.001}, "help of this flag; only with several masters"
    ),
    SizedSetting("masters_controller_manager_flags", "kube-api-qps", {200: 500}, KOPS),
    SizedSetting("masters_controller_manager_flags", "kube-api-burst", {200: 500}, KOPS),
    SizedSetting("masters_controller_manager_flags", "endpointslice-updates-batch-period", {200: "500ms"}, KOPS),
    SizedSetting("masters_scheduler_config", "clientConnection", {200: {"qps": 100, "burst": 100}}, KOPS),
    SizedSetting("etcd_quota_bytes", "", {100: 2 * GIBIBYTE, 200: 8 * GIBIBYTE}, f"{KOPS}; etcd recommends no more"),
    SizedSetting(
        "cluster_events_store",
        "",
        {100: "shared", 600: "separate"},
        "guide of Kubernetes for large clusters",
    ),
    SizedSetting(
        "node_sysctls", "net.ipv4.neigh.default.gc_thresh1", {200: 80000}, "flannel has an entry for each node"
    ),
    SizedSetting("node_sysctls", "net.ipv4.neigh.default.gc_thresh2", {200: 90000}, "likewise"),
    SizedSetting("node_sysctls", "net.ipv4.neigh.default.gc_thresh3", {200: 100000}, "likewise"),
    SizedSetting(
        "load_balancer_check_interval", "", {100: 1000, 600: 2000, 1000: 5000}, "each node checks each API server"
    ),
    SizedSetting(
        "masters_shutdown_delay", "", {100: "3s", 600: "5s", 1000: "10s"}, "longer than the interval of these checks"
    ),
    SizedSetting(
        "addons_coredns_replicas",
        "",
        {100: 2, 200: 7, 600: 13, 1000: 38, 2000: 63, 5000: 125},
        "DNS autoscaler of Kubernetes: one for 16 nodes. Pools do not count",
        counts_pools=False,
    ),
)


def round_up_size(nodes: int) -> int:
    """Return the smallest size that has room for this number of nodes, or else the largest one."""
    return next((size for size in SIZES if nodes <= size), SIZES[-1])


def compute_settings(*, size: int, without_pools: int, masters: int) -> dict[str, Any]:
    """Return what each variable of the table defaults to, or is merged over."""
    defaults: dict[str, Any] = {row.variable: {} for row in SIZED_SETTINGS}
    for row in SIZED_SETTINGS:
        # A client that is sent away from the only API server gains nothing.
        if row.key == "goaway-chance" and masters <= 1:
            continue
        effective_size = size if row.counts_pools else without_pools
        reached = [value for threshold, value in row.values.items() if threshold <= effective_size]
        if not reached:
            continue
        if row.key:
            defaults[row.variable][row.key] = reached[-1]
        else:
            defaults[row.variable] = reached[-1]
    return defaults
