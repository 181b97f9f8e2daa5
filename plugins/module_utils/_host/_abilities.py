# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out which network features the kernel supports.

An "ability" is a mode of kube-proxy or flannel, the enforcement of NetworkPolicies, or a set of rules for pods.
"""

from __future__ import annotations

import dataclasses
import gzip
import os
import re
from collections.abc import Mapping

from .. import _kernel_modules
from . import _files, _host, _system

IPTABLES = "iptables"
IPVS = "ipvs"
NFTABLES = "nftables"
PROXY_MODES = (IPTABLES, IPVS, NFTABLES)
FLANNEL_IPTABLES = "flannel_iptables"
FLANNEL_NFTABLES = "flannel_nftables"
POD_FIREWALL = "pod_firewall"
SOURCE_CHECK = "source_check"
POLICIES = "policies"
ISOLATION = "isolation"

UNLOADABLE_PREFIX = "it cannot load "


@dataclasses.dataclass(frozen=True)
class KernelRequirements:
    """What a component requires of the kernel.

    Attributes:
        options: options of its configuration, each with its module, if it can be one.
        rules: rules of nftables that need the same. They are checked if the configuration cannot be read.
        version: the oldest version.
        family: the family of nftables that the rules are for.
        optional_modules: options that some kernels do without. They count only where they are modules.
    """

    options: Mapping[str, str]
    rules: str
    version: tuple[int, ...] = ()
    family: str = "ip"
    optional_modules: Mapping[str, str] = dataclasses.field(default_factory=dict)


def _map_options_to_modules(*names: str) -> dict[str, str]:
    return {name.upper(): name for name in names}


def _build_iptables_requirements(*matches: str, **options: str) -> KernelRequirements:
    required = {"NETFILTER_XT_MARK": "xt_mark", "NETFILTER_XT_NAT": "xt_nat"}
    for name in ("addrtype", "comment", *matches):
        required[f"NETFILTER_XT_MATCH_{name.upper()}"] = f"xt_{name}"
    required.update(options)
    optional = {"NFT_COMPAT": "nft_compat", "NETFILTER_XT_TARGET_MASQUERADE": "xt_MASQUERADE"}
    return KernelRequirements(options=required, rules="", optional_modules=optional)


REQUIREMENTS = {
    IPTABLES: _build_iptables_requirements("conntrack", "statistic"),
    IPVS: _build_iptables_requirements("conntrack", IP_VS="ip_vs", IP_SET="ip_set", NETFILTER_XT_SET="xt_set"),
    # The modes of flannel are also those of the plugin portmap.
    FLANNEL_IPTABLES: _build_iptables_requirements("multiport"),
    FLANNEL_NFTABLES: KernelRequirements(
        _map_options_to_modules("nf_tables", "nft_ct", "nft_fib_ipv4", "nft_masq", "nft_nat"),
        "ct state new fib daddr type local masquerade",
    ),
    NFTABLES: KernelRequirements(
        _map_options_to_modules(
            "nf_tables", "nft_ct", "nft_fib_ipv4", "nft_masq", "nft_nat", "nft_numgen", "nft_reject"
        ),
        "ct state new fib daddr type local numgen random mod 2 == 0 masquerade",
        version=(5, 13),
    ),
    POD_FIREWALL: KernelRequirements(
        {**_map_options_to_modules("nf_tables", "nft_ct"), "NF_TABLES_INET": ""}, "ct status dnat drop", version=(4, 16)
    ),
    SOURCE_CHECK: KernelRequirements(
        {"NF_TABLES_BRIDGE": "nf_tables"}, "ether type arp drop", version=(4, 16), family="bridge"
    ),
    POLICIES: KernelRequirements(
        {
            **_map_options_to_modules("nf_tables", "nft_ct", "nft_queue"),
            "NF_CT_NETLINK": "nf_conntrack_netlink",
            "NF_TABLES_INET": "",
            "NETFILTER_NETLINK_GLUE_CT": "",
            "NF_CONNTRACK_LABELS": "",
        },
        "ct state new queue num 100",
    ),
    # Tables with an owner came with this version.
    ISOLATION: KernelRequirements(
        {**_map_options_to_modules("nf_tables", "nft_ct", "nft_reject", "nft_reject_inet"), "NF_TABLES_INET": ""},
        "ct direction reply accept",
        version=(5, 12),
    ),
}

EXPLANATIONS = {
    IPTABLES: ("run kube-proxy with iptables", "Or set workers_kube_proxy_mode: nftables for it"),
    IPVS: ("run kube-proxy with ipvs", "Or choose another mode for it"),
    NFTABLES: ("run kube-proxy with nftables", "Or set workers_kube_proxy_mode: iptables for it"),
    FLANNEL_IPTABLES: ("run flannel with iptables", "Or set flannel_mode: nftables"),
    FLANNEL_NFTABLES: ("run flannel with nftables", "Or set flannel_mode: iptables"),
    POD_FIREWALL: (
        "protect the pod network with nftables",
        "To do without that, set flannel_peer_networks: [0.0.0.0/0] for it, and in a pool node_metadata_addresses: []",
    ),
    SOURCE_CHECK: (
        "keep pods to their own addresses",
        "To do without that, set flannel_exempt_namespaces: ['*'] for it",
    ),
    POLICIES: (
        "enforce NetworkPolicies",
        "To do without them, set node_ignores_network_policy: true for this host, or cluster_network_policy: none",
    ),
    ISOLATION: ("isolate its pods", "Or set cluster_isolation: none, and let a firewall isolate the hosts"),
}
"""What a kernel cannot do without each ability, and the way around it."""


def format_problem(name: str, reason: str) -> str:
    """Return the error message for a host whose kernel lacks an ability."""
    purpose, workaround = EXPLANATIONS[name]
    remedy = _kernel_modules.INSTALL_ADVICE if reason.startswith(UNLOADABLE_PREFIX) else "Use another kernel"
    return f"Its kernel cannot {purpose}, because {reason}. {remedy}. {workaround}."


def find_unmet_requirement(requirements: KernelRequirements, *, release: str, configuration: str) -> str:
    """Return what a kernel lacks, judged by its release and configuration. Empty if it lacks nothing."""
    version = tuple(int(number) for number in re.findall(r"\d+", release)[:2])
    if version < requirements.version:
        return f"it is older than {'.'.join(map(str, requirements.version))}"
    if not configuration:
        return ""
    missing = [f"CONFIG_{name}" for name in requirements.options if f"\nCONFIG_{name}=" not in configuration]
    return f"it lacks {', '.join(missing)}" if missing else ""


def observe(name: str) -> str | None:
    """Return why this kernel lacks an ability: empty if it has the ability, and None if that is unknown."""
    requirements = REQUIREMENTS[name]
    release = os.uname().release
    configuration = _read_kernel_configuration(release)
    reason = find_unmet_requirement(requirements, release=release, configuration=configuration)
    if reason:
        return reason

    # A container sees the configuration of the kernel at best, but not its modules.
    if not configuration or os.path.exists("/run/systemd/container"):
        return _check_nftables_rules(requirements.rules, family=requirements.family) if requirements.rules else None

    options = {**requirements.options, **requirements.optional_modules}
    modules = [module for option, module in options.items() if f"\nCONFIG_{option}=m" in configuration]
    unloadable = _system.find_unloadable_modules(modules)
    if unloadable:
        return UNLOADABLE_PREFIX + ", ".join(sorted(unloadable))
    return ""


def _read_kernel_configuration(release: str) -> str:
    compressed = _files.read_file("/proc/config.gz")
    if compressed:
        return gzip.decompress(compressed).decode("utf-8", "replace")
    for path in (f"/boot/config-{release}", f"/lib/modules/{release}/config"):
        content = _files.read_file(path)
        if content:
            return content.decode("utf-8", "replace")
    return ""


def _check_nftables_rules(rules: str, *, family: str) -> str | None:
    """Let the kernel check rules without adding them. The result is like that of L(observe)."""
    # Some kernels notice only at a hook that they lack a family.
    hook = "type filter hook prerouting priority 0; " if family == "bridge" else ""
    table = f"table {family} quorate {{ chain check {{ {hook}{rules}; }}; }}"
    try:
        result = _host.run(["nft", "--check", table], check=False, timeout=10)
    except _host.HostError:
        return None
    return f"it refuses the rule '{rules}' of nftables" if result.code else ""
