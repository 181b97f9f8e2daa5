# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what pods have left on a node, in the output of tools such as ip and iptables."""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Collection, Sequence
from typing import NamedTuple

from .. import _component_table

_OUR_CHAIN = re.compile(r"(KUBE|CNI|FLANNEL)-")
_OUR_JUMP = re.compile(r" (-j|-g) (KUBE|CNI|FLANNEL)-")
_OUR_COMMENT = re.compile(r' --comment "flanneld ')
_OUR_TABLE = re.compile(r"table (\S+ (?:kube-proxy|flannel-ipv[46]|cni_hostport))$", re.MULTILINE)
_OUR_LINK = re.compile(r"cni0|flannel(-v6)?\.\d+|flannel-wg(-v6)?|kube-ipvs0")
_POD_CGROUP = re.compile(r"[:/]kubepods(\.slice|[/-]|$)", re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Mount:
    """A mount point, and whether it is a bind mount of the directory on itself.

    kubelet makes those to share mounts with containers.
    """

    point: str
    on_itself: bool = False


class _MountInfo(NamedTuple):
    """The first fields of a line in C(/proc/self/mountinfo)."""

    mount_id: str
    parent_id: str
    device: str
    root: str  # the mounted directory, by its path in its file system
    point: str


def parse_mounts(mountinfo: str) -> list[Mount]:
    """Return the mounts in C(/proc/self/mountinfo), in the order in which they were made."""
    by_id = {mount.mount_id: mount for mount in _parse_mountinfo(mountinfo)}
    result = []
    for mount in by_id.values():
        parent = by_id.get(mount.parent_id)
        on_itself = False
        if parent is not None and parent.device == mount.device:
            relative_point = posixpath.relpath(mount.point, parent.point)
            on_itself = posixpath.join(parent.root, relative_point) == mount.root
        result.append(Mount(mount.point, on_itself))
    return result


def _parse_mountinfo(mountinfo: str) -> list[_MountInfo]:
    entries = []
    # Not splitlines: it also splits at characters that the kernel does not escape, and a subPath may have them.
    for line in mountinfo.split("\n"):
        fields = [_unescape_octal(field) for field in line.split(" ")[:5]]
        if len(fields) == 5:
            entries.append(_MountInfo(*fields))
    return entries


def _unescape_octal(field: str) -> str:
    return re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), field)


def find_bind_sources(mountinfo: str, points: Collection[str]) -> dict[str, str]:
    """Return the source directory of each of these bind mounts, by its path in the first other mount that has it."""
    entries = _parse_mountinfo(mountinfo)
    bind_mounts = [mount for mount in entries if mount.point in points]
    other_mounts = [mount for mount in entries if mount.point not in points]
    source_by_point = {}
    for mount in bind_mounts:
        for other in other_mounts:
            prefix = other.root.rstrip("/") + "/"
            if other.device == mount.device and f"{mount.root}/".startswith(prefix):
                relative_root = posixpath.relpath(mount.root, other.root)
                source_by_point[mount.point] = posixpath.normpath(posixpath.join(other.point, relative_root))
                break
    return source_by_point


def select_mount_points(mounted: Sequence[Mount], roots: Collection[str]) -> list[str]:
    """Return the mount points inside the roots, the last one first. A root that is itself a mounted disk stays."""
    prefixes = tuple(f"{root}/" for root in roots)
    return [
        mount.point
        for mount in reversed(mounted)
        if mount.point.startswith(prefixes) or (mount.on_itself and mount.point in roots)
    ]


def is_pod_cgroup(cgroup: str) -> bool:
    """Return whether a process belongs to a pod, from its C(/proc/PID/cgroup)."""
    return bool(_POD_CGROUP.search(cgroup))


def is_our_link(name: str) -> bool:
    return bool(_OUR_LINK.fullmatch(name))


def parse_pod_network(subnet_file: str, *, ipv6: bool = False) -> str:
    """Return the pod network in flannel's C(subnet.env). The result is empty if it is not in there."""
    variable = "FLANNEL_IPV6_NETWORK" if ipv6 else "FLANNEL_NETWORK"
    match = re.search(rf"^{variable}=([0-9a-f:./]+)$", subnet_file, re.MULTILINE)
    return match[1] if match else ""


def parse_pod_routes(routes: str) -> list[str]:
    """Return the routes to the pods of other nodes, from C(ip route show root NETWORK).

    Routes of our interfaces are left out: they go with the interface.
    """
    result = []
    for line in routes.splitlines():
        match = re.match(r"\S+ via \S+ dev (?P<interface>\S+)", line)
        if match and not is_our_link(match["interface"]):
            result.append(match[0])
    return result


def parse_our_tables(tables: str) -> list[str]:
    """Return the tables of our components and of CNI from C(nft list tables), each as family and name."""
    lines = tables.splitlines()
    component_tables = [table for table in _component_table.get_nftables_tables().values() if f"table {table}" in lines]
    return [*_OUR_TABLE.findall(tables), *component_tables]


def build_rule_removal(saved: str) -> tuple[str, int]:
    """Return input for C(iptables-restore --noflush), and the number of chains that it removes.

    It removes our chains and the rules that jump to them. It contains no rules of other software, so their changes
    in the meantime are not lost.
    """
    parts = []
    count = 0
    for table in re.split(r"^(?=\*)", saved, flags=re.MULTILINE):
        lines = table.splitlines()
        chains = [line[1:].split(" ")[0] for line in lines if line.startswith(":") and _OUR_CHAIN.match(line[1:])]
        rules = [
            line for line in lines if line.startswith("-A ") and not _OUR_CHAIN.match(line[3:]) and _is_our_rule(line)
        ]
        if chains or rules:
            flushed = [f":{chain} - [0:0]" for chain in chains]
            removed = [f"-D {rule[3:]}" for rule in rules] + [f"-X {chain}" for chain in chains]
            parts.append("\n".join([lines[0], *flushed, *removed, "COMMIT\n"]))
            count += len(chains)
    return "".join(parts), count


def _is_our_rule(rule: str) -> bool:
    # Ignore quoted comments, which may contain the text of a jump.
    without_comments = re.sub(r'"[^"]*"', '""', rule)
    return bool(_OUR_JUMP.search(without_comments) or _OUR_COMMENT.search(rule))
