# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: derives scale.json from the files of masters that have no copy of it.

A default that no file shows stays off, as in a cluster without a record, because that breaks no workload.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Sequence

from ....module_utils._host import _search_domains
from ..._settings._network._network import SETTINGS_FILE
from ..._settings._sizes import _initial_defaults, _size_table
from . import _master_files
from ._master_files import MasterFiles


def derive_defaults(masters: Sequence[MasterFiles]) -> _initial_defaults.InitialDefaults:
    """Return the defaults that most masters run with."""

    def have(path: str, pattern: str = ".") -> bool:
        matches = [master for master in masters if re.search(pattern, master.read(path), re.MULTILINE)]
        return 2 * len(matches) > len(masters)

    is_wide = have(SETTINGS_FILE, f'"cluster_pod_network": "{re.escape(_initial_defaults.WIDE_POD_NETWORK)}"')
    reserves = have(_master_files.KUBELET_CONFIG, "^(kube|system)Reserved:")
    scale = _initial_defaults.InitialDefaults(
        size=_derive_size(masters[0]),
        pod_network=_initial_defaults.WIDE_POD_NETWORK if is_wide else "",
        merged_eviction=have(_master_files.KUBELET_CONFIG, "^mergeDefaultEvictionSettings: true$"),
        nftables=have(_master_files.KUBE_PROXY_CONFIG, "^mode: nftables$"),
        flannel_nftables=have(_master_files.FLANNEL_NFTABLES),
        policies=have(_master_files.POLICY_UNIT),
        node_protection=reserves and have(_master_files.KUBELET_CONFIG, "^shutdownGracePeriod:"),
        drop_wildcard_search=have(_master_files.KUBELET_CONFIG, f"^resolvConf: {_search_domains.POD_FILE}$"),
        label=_derive_label(masters[0]),
    )
    # Clusters that were built with this protection also have the usual port.
    likely_port = _initial_defaults.DNS_PORT if scale.node_protection else _initial_defaults.FORMER_DNS_PORT
    return dataclasses.replace(scale, dns_port=_find_dns_port(masters) or likely_port)


def _derive_size(master: MasterFiles) -> int:
    """Return the smallest size whose settings the API server has."""
    unit = master.read(_master_files.API_SERVER_UNIT)
    for size in _size_table.SIZES[1:]:
        settings = _size_table.compute_settings(size=size, without_pools=size, masters=1)
        flags = {**settings["masters_api_server_flags"], "shutdown-delay-duration": settings["masters_shutdown_delay"]}
        if all(re.search(rf"--{name}={value}\b", unit) for name, value in flags.items()):
            return size
    return _size_table.SIZES[0]


def _derive_label(master: MasterFiles) -> str:
    """Only logs have the label, which ends with the digest of the former cluster directory."""
    config = master.read(_master_files.LOG_SHIPPER_CONFIG)
    match = re.search(r"k8s\.cluster\.name\W+(?:value\W+)?([A-Za-z0-9-]{1,50}-[0-9a-f]{6})\b", config)
    return match[1] if match else ""


def _find_dns_port(masters: Sequence[MasterFiles]) -> int:
    """Return the recorded port, which is that of the ConfigMap without a port in its name. 0 if none tells."""
    corefiles = next((master.corefiles for master in masters if master.corefiles), {})
    for port, other in (_initial_defaults.DNS_PORTS, _initial_defaults.DNS_PORTS[::-1]):
        if f"coredns-{other}" in corefiles or re.search(rf"\.:{port}\b", corefiles.get("coredns", "")):
            return port
    return 0
