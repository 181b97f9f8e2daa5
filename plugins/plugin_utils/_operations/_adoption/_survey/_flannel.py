# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: imports the settings of flannel. Any other pod network stays as it is."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from .....module_utils._problem import Problem, show
from . import _flags, _values, _workloads
from ._model import Difference, ImportedSetting, KubeadmCluster, KubeadmHost, SurveyResult

CNI_FILE = "/etc/cni/net.d/10-flannel.conflist"
POD_ONLY_NAMES = (
    "POD_NAME",
    "POD_NAMESPACE",
    "EVENT_QUEUE_DEPTH",
    "CONT_WHEN_CACHE_NOT_READY",
    "install-cni",
    "install-cni-plugin",
)
"""The environment variables and init containers of flannel's DaemonSet that its unit does not need."""

_POLICY_ENGINE = re.compile(
    r"calico-node|canal|cilium|antrea-agent|kube-router|kube-network-policies|kube-ovn-cni|weave-net"
)


def is_replaced(cluster: KubeadmCluster) -> bool:
    """Tell whether a unit replaces flannel. It does not if flannel is part of another network, such as Canal."""
    return bool(cluster.api["flannel"]) and any(_is_primary_cni(host) for host in cluster.masters)


def _is_primary_cni(host: KubeadmHost) -> bool:
    return _values.get_nested(host.answer, "system", "cni", "path") == CNI_FILE


def survey_network(cluster: KubeadmCluster) -> Iterator[SurveyResult]:
    uses_flannel = is_replaced(cluster)
    yield ImportedSetting("cluster_network", "flannel" if uses_flannel else "none")
    has_policy_engine = any(_POLICY_ENGINE.fullmatch(name) for name in cluster.api["daemon_sets"])
    yield ImportedSetting("cluster_network_policy", "external" if has_policy_engine else "none")
    if not uses_flannel:
        return

    daemon_set = cluster.api["flannel"][0]
    yield from _workloads.check_daemon_sets(cluster, cluster.api["flannel"])
    yield from _workloads.check_pod(
        "flannel", daemon_set, imported_paths=["/etc/kube-flannel/net-conf.json"], ignored_names=POD_ONLY_NAMES
    )
    yield from _flags.import_flags(
        "flannel",
        {"ip-masq": ["false"], **daemon_set["flags"]},
        variable="flannel_flags",
        required={"kube-subnet-mgr": "true", "kube-annotation-prefix": "", "public-ip": ""},
        defaults={"ip-masq": "true"},
        handled=r"healthz-(ip|port)|iface(-regex|-can-reach)?|kube-api-url",
    )
    yield from _survey_config_map(cluster, daemon_set["files"])
    yield Difference(
        f"flannel has the image {show(daemon_set['image'])}. "
        "Its unit gets the version of the collection, unless cluster_versions names one."
    )


def _survey_config_map(cluster: KubeadmCluster, files: Mapping[str, Any]) -> Iterator[SurveyResult]:
    """Import the settings that have their own variables, and the rest of net-conf.json as flannel_network."""
    config = dict(files["net-conf.json"])
    networks = [config.pop("Network", "")]
    ipv6_network = config.pop("IPv6Network", "")
    if config.pop("EnableIPv6", False):
        networks.append(ipv6_network)
    if networks != cluster.pod_networks:
        yield Problem(
            "The networks of flannel are not those in --cluster-cidr of the controller manager",
            "Give both the same networks",
        )

    uses_nftables = config.pop("EnableNFTables", False)
    yield ImportedSetting("flannel_mode", "nftables" if uses_nftables else "iptables")
    yield ImportedSetting("flannel_backend", config.pop("Backend"))
    yield ImportedSetting("flannel_cni_config", files["cni-conf.json"])
    if config:
        yield ImportedSetting("flannel_network", config)


def survey_interface(cluster: KubeadmCluster, host: KubeadmHost) -> Iterator[SurveyResult]:
    """Keep the address of the host's tunnels, however flannel has chosen it."""
    if not is_replaced(cluster):
        return
    address = host.node["flannel_address"]
    if not _is_primary_cni(host):
        yield Problem(
            f"The first CNI configuration is not {CNI_FILE}, as it is on a master",
            "Give all nodes the same pod network",
        )
    if address not in host.answer["system"]["addresses"]:
        yield Problem(
            f"The public address {show(address)} of flannel is not an address of the host",
            "Let flannel use an address of the host",
        )
    elif address != host.address:
        yield ImportedSetting("flannel_flags", {"iface": address})
