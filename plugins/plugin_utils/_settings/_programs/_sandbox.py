# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the lines that the strict sandbox adds to units.

The templates of units have the basic sandbox, and take these lines from the topology. With an include, a copy of a
template would hide which variables it reads, and so be rendered again for each host and task.
"""

from __future__ import annotations

from ..._common._facts._cluster_topology import Sandbox
from .._model import Inventory

SETTING = "cluster_unit_sandbox"

# What is left out, and why:
#
# ProcSubset                     Go reads the length of its listen queues from /proc/sys, and would fall back to 128.
# SystemCallFilter=~@privileged  The API server calls chown when it rotates its audit log.
# SystemCallFilter=~@resources   Go and haproxy raise their limit of open files.
# MemoryDenyWriteExecute         haproxy compiles the regular expressions of its configuration to machine code.
# PrivateUsers                   It needs user namespaces, which hardened hosts turn off.
# IPAddressDeny                  Clients, webhooks and OIDC providers can have any address.
COMMON = (
    "LockPersonality=yes",
    "ProtectClock=yes",
    "ProtectHostname=yes",
    "ProtectKernelLogs=yes",
    "ProtectProc=invisible",
    "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX",
    "RestrictNamespaces=yes",
    "RestrictRealtime=yes",
    "SystemCallArchitectures=native",
    "SystemCallFilter=@system-service",
    # A new version may try another call. That call fails, and the process lives.
    "SystemCallErrorNumber=EPERM",
)

# What is left out of the basic sandbox of other units, and why:
#
# ProtectKernelTunables  Both programs write to /proc/sys/net, and kube-proxy to /sys/module/nf_conntrack.
# ProtectKernelModules   It hides /lib/modules. kube-proxy removes what IPVS has left only if modprobe finds ip_vs there.
# NoNewPrivileges        SELinux might not let iptables and nft enter their domain. The bounding set limits them anyway.
# PrivateTmp             Flags of users may name files there.
NETWORK = (
    # The legacy variant of iptables loads its kernel modules itself, which it cannot do in the sandbox.
    'ExecStartPre=-+/bin/sh -c "{ iptables -w 5 -S INPUT; ip6tables -w 5 -S INPUT; } >/dev/null 2>&1"',
    # For files of other owners that flags name, rules and routes, NodePorts below 1024, and the sockets of iptables.
    "CapabilityBoundingSet=CAP_DAC_READ_SEARCH CAP_NET_ADMIN CAP_NET_BIND_SERVICE CAP_NET_RAW",
    "ProtectSystem=strict",
    # For the lock of iptables, and the subnet and the WireGuard key of flanneld.
    "ReadWritePaths=/run",
    "ProtectHome=read-only",
    "PrivateDevices=yes",
    "ProtectControlGroups=yes",
    "RestrictSUIDSGID=yes",
)


def build_sandbox(inventory: Inventory) -> Sandbox:
    if inventory.get_setting(SETTING) == "basic":
        return Sandbox(is_strict=False, lines=[], network_lines=[])
    return Sandbox(is_strict=True, lines=list(COMMON), network_lines=[*NETWORK, *COMMON])
