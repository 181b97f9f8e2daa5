# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds out whether the kernel can run each mode of kube-proxy and flannel, and the engine of NetworkPolicies."""

from __future__ import annotations

import dataclasses
import gzip
import os
import re
from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _kernel_modules
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _system

IPTABLES, IPVS, NFTABLES = PROXY_MODES = ("iptables", "ipvs", "nftables")
FLANNEL_IPTABLES, FLANNEL_NFTABLES = "flannel_iptables", "flannel_nftables"
POLICIES = "policies"

UNLOADABLE = "it cannot load "


@dataclasses.dataclass(frozen=True)
class Needs:
    """What a program needs of the kernel.

    Attributes:
        options: options of its configuration, each with its module, if it can be one.
        rules: rules of nftables that need the same. They are checked if the configuration cannot be read.
        version: the oldest version.
        further: options that some kernels do without. They count only where they are modules.
    """

    options: Mapping[str, str]
    rules: str
    version: tuple[int, ...] = ()
    further: Mapping[str, str] = dataclasses.field(default_factory=dict)


def _modules(*names: str) -> dict[str, str]:
    return {name.upper(): name for name in names}


def _iptables(*matches: str, **options: str) -> Needs:
    common = {"NETFILTER_XT_MARK": "xt_mark", "NETFILTER_XT_NAT": "xt_nat"}
    named = {f"NETFILTER_XT_MATCH_{name.upper()}": f"xt_{name}" for name in ("addrtype", "comment", *matches)}
    return Needs(
        {**common, **named, **options},
        "",
        further={"NFT_COMPAT": "nft_compat", "NETFILTER_XT_TARGET_MASQUERADE": "xt_MASQUERADE"},
    )


NEEDS = {
    IPTABLES: _iptables("conntrack", "statistic"),
    IPVS: _iptables("conntrack", IP_VS="ip_vs", IP_SET="ip_set", NETFILTER_XT_SET="xt_set"),
    # The modes of flannel are also those of the plugin portmap.
    FLANNEL_IPTABLES: _iptables("multiport"),
    FLANNEL_NFTABLES: Needs(
        _modules("nf_tables", "nft_ct", "nft_fib_ipv4", "nft_masq", "nft_nat"),
        "ct state new fib daddr type local masquerade",
    ),
    NFTABLES: Needs(
        _modules("nf_tables", "nft_ct", "nft_fib_ipv4", "nft_masq", "nft_nat", "nft_numgen", "nft_reject"),
        "ct state new fib daddr type local numgen random mod 2 == 0 masquerade",
        (5, 13),
    ),
    POLICIES: Needs(
        {
            **_modules("nf_tables", "nft_ct", "nft_queue"),
            "NF_CT_NETLINK": "nf_conntrack_netlink",
            "NF_TABLES_INET": "",
            "NETFILTER_NETLINK_GLUE_CT": "",
            "NF_CONNTRACK_LABELS": "",
        },
        "ct state new queue num 100",
    ),
}

LACKS = {
    IPTABLES: ("run kube-proxy with iptables", "Or set workers_kube_proxy_mode: nftables for it"),
    IPVS: ("run kube-proxy with ipvs", "Or choose another mode for it"),
    NFTABLES: ("run kube-proxy with nftables", "Or set workers_kube_proxy_mode: iptables for it"),
    FLANNEL_IPTABLES: ("run flannel with iptables", "Or set flannel_mode: nftables"),
    FLANNEL_NFTABLES: ("run flannel with nftables", "Or set flannel_mode: iptables"),
    POLICIES: (
        "enforce NetworkPolicies",
        "To do without them, set node_ignores_network_policy: true for this host, or cluster_network_policy: none",
    ),
}
"""What a kernel cannot do without each ability, and the way around it."""


def problem(name: str, reason: str) -> str:
    """The refusal of a host whose kernel lacks an ability for this reason."""
    what, otherwise = LACKS[name]
    remedy = _kernel_modules.INSTALL if reason.startswith(UNLOADABLE) else "Use another kernel"
    return f"Its kernel cannot {what}, because {reason}. {remedy}. {otherwise}."


def lack(needs: Needs, *, release: str, configuration: str) -> str:
    """What a kernel lacks by its release and configuration; empty if nothing."""
    if tuple(int(number) for number in re.findall(r"\d+", release)[:2]) < needs.version:
        return f"it is older than {'.'.join(map(str, needs.version))}"
    missing = [f"CONFIG_{name}" for name in needs.options if configuration and f"\nCONFIG_{name}=" not in configuration]
    return f"it lacks {', '.join(missing)}" if missing else ""


def observe(name: str) -> str | None:
    """Why this kernel lacks an ability. Empty if it has it, None if nothing tells."""
    needs, release = NEEDS[name], os.uname().release
    configuration = _configuration(release)
    if reason := lack(needs, release=release, configuration=configuration):
        return reason
    # A container sees the configuration of the kernel at best, but not its modules.
    if not configuration or os.path.exists("/run/systemd/container"):
        return _checked(needs.rules) if needs.rules else None
    options = {**needs.options, **needs.further}
    modules = _system.unloadable(
        module for option, module in options.items() if f"\nCONFIG_{option}=m" in configuration
    )
    return UNLOADABLE + ", ".join(sorted(modules)) if modules else ""


def _configuration(release: str) -> str:
    packed = _files.read_file("/proc/config.gz")
    content = (
        gzip.decompress(packed)
        if packed
        else _files.read_file(f"/boot/config-{release}") or _files.read_file(f"/lib/modules/{release}/config")
    )
    return (content or b"").decode("utf-8", "replace")


def _checked(rules: str) -> str | None:
    try:
        done = _host.run(
            ["nft", "--check", f"table ip quorate {{ chain check {{ {rules}; }}; }}"], check=False, timeout=10
        )
    except _host.HostError:
        return None
    return f"it refuses the rule '{rules}' of nftables" if done.code else ""
