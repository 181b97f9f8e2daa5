# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: carries over the settings of kube-proxy."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.module_utils import _settings
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _flags,
    _values,
    _workloads,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey._model import (
    Carry,
    Cluster,
    Finding,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
)

FILE = "/var/lib/kube-proxy/config.conf"
MEANT = (
    "featureGates",
    "localhostNodePorts",
    "masqueradeBit",
    "maxPerCore",
    "min",
    "oomScoreAdj",
    "tcpCloseWaitTimeout",
    "tcpEstablishedTimeout",
)
"""Settings in which zero or false is not the default."""


def settings(cluster: Cluster) -> Iterator[Finding]:
    yield Carry("cluster_kube_proxy", bool(cluster.api["proxy"]))
    if not cluster.api["proxy"]:
        return
    pod = cluster.api["proxy"][0]
    yield from _workloads.replaceable(cluster, cluster.api["proxy"])
    yield from _workloads.extras("kube-proxy", pod, copied=[FILE], known=["NODE_NAME"])
    usual_flags = {"hostname-override": "$(NODE_NAME)"}
    yield from _flags.carried("kube-proxy", pod["flags"], variable=_flag_checks.PROXY, required={"config": FILE}, usual=usual_flags)
    replaced = {"apiVersion": None, "kind": None, "hostnameOverride": None, "clientConnection": {"kubeconfig": None}}
    given = _values.without_zeros(_settings.merge(pod["files"]["config.conf"], replaced), meant=MEANT)
    mode = "nftables" if given.get("mode") == "nftables" else "iptables"
    usual = {"bindAddress": "0.0.0.0", "clusterCIDR": ",".join(cluster.pods) or None, "mode": mode}  # noqa: S104 - compared only
    yield Carry("workers_kube_proxy_mode", mode)
    # External load balancers may ask the health port, which the collection would bind to localhost.
    yield Carry("workers_kube_proxy_config", _values.beyond({"healthzBindAddress": "0.0.0.0:10256", "clusterCIDR": "", **given}, usual))
