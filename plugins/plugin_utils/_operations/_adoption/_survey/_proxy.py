# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings of kube-proxy."""

from __future__ import annotations

from collections.abc import Iterator

from .....module_utils import _merge
from ...._settings._programs import _host_settings
from . import _flags, _values, _workloads
from ._model import ImportedSetting, KubeadmCluster, SurveyResult

CONFIG_FILE = "/var/lib/kube-proxy/config.conf"
ZERO_IS_EXPLICIT = (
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

UPSTREAM_DEFAULTS = {"healthzBindAddress": "0.0.0.0:10256", "clusterCIDR": ""}
"""The collection changes these. It binds the health port to localhost, but external load balancers may use it."""


def survey_kube_proxy(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    daemon_sets = cluster.api["proxy"]
    yield ImportedSetting("cluster_kube_proxy", bool(daemon_sets))
    if not daemon_sets:
        return

    daemon_set = daemon_sets[0]
    yield from _workloads.check_daemon_sets(cluster, daemon_sets)
    yield from _workloads.check_pod("kube-proxy", daemon_set, imported_paths=[CONFIG_FILE], ignored_names=["NODE_NAME"])
    yield from _flags.import_flags(
        "kube-proxy",
        daemon_set["flags"],
        variable=_host_settings.PROXY,
        required={"config": CONFIG_FILE},
        defaults={"hostname-override": "$(NODE_NAME)"},
    )

    removals = {"apiVersion": None, "kind": None, "hostnameOverride": None, "clientConnection": {"kubeconfig": None}}
    document = _merge.merge(daemon_set["files"]["config.conf"], removals)
    running_config = _values.without_zeros(document, zero_is_explicit=ZERO_IS_EXPLICIT)
    mode = "nftables" if running_config.get("mode") == "nftables" else "iptables"
    collection_defaults = {
        "bindAddress": "0.0.0.0",  # noqa: S104 - compared only
        "clusterCIDR": ",".join(cluster.pod_networks) or None,
        "mode": mode,
    }
    yield ImportedSetting("workers_kube_proxy_mode", mode)
    effective_config = {**UPSTREAM_DEFAULTS, **running_config}
    overrides = _values.without_defaults(effective_config, collection_defaults)
    yield ImportedSetting("workers_kube_proxy_config", overrides)
