# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what pods and the pod network leave on a node, in the output of tools such as ip and iptables."""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Collection, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table

_OUR_CHAIN = re.compile(r"(KUBE|CNI|FLANNEL)-")
_OUR_JUMP = re.compile(r" (-j|-g) (KUBE|CNI|FLANNEL)-")
_OUR_COMMENT = re.compile(r' --comment "flanneld ')
_OUR_TABLE = re.compile(r"table (\S+ (?:kube-proxy|flannel-ipv[46]|cni_hostport))$", re.MULTILINE)
_OUR_LINK = re.compile(r"cni0|flannel(-v6)?\.\d+|flannel-wg(-v6)?|kube-ipvs0")
_POD_CGROUP = re.compile(r"[:/]kubepods(\.slice|[/-]|$)", re.MULTILINE)


@dataclasses.dataclass(frozen=True)
class Mount:
    """A mount point, and whether it is a bind mount of the directory on itself. kubelet makes those to share mounts with containers."""

    point: str
    on_itself: bool = False


def mounts(mountinfo: str) -> list[Mount]:
    """Mounts in C(/proc/self/mountinfo), in the order in which they were made."""
    by_id = {row[0]: row for row in _rows(mountinfo)}
    found = []
    for row in by_id.values():
        parent = by_id.get(row[1])
        on_itself = (
            parent is not None
            and parent[2] == row[2]
            and posixpath.join(parent[3], posixpath.relpath(row[4], parent[4])) == row[3]
        )
        found.append(Mount(row[4], on_itself))
    return found


def _rows(mountinfo: str) -> list[list[str]]:
    """ID, parent, device, root and mount point of each mount."""
    # Not splitlines: it also splits at characters that the kernel does not escape, and a subPath may have them.
    rows = [line.split(" ")[:5] for line in mountinfo.split("\n")]
    return [
        [re.sub(r"\\([0-7]{3})", lambda match: chr(int(match[1], 8)), field) for field in row]
        for row in rows
        if len(row) == 5
    ]


def sources(mountinfo: str, points: Collection[str]) -> dict[str, str]:
    """The directory that is bind-mounted at each of these points, by its path in the first other mount that contains it."""
    rows, found = _rows(mountinfo), {}
    for _id, _parent, device, root, point in (row for row in rows if row[4] in points):
        others = (
            row
            for row in rows
            if row[2] == device and row[4] not in points and f"{root}/".startswith(f"{row[3].rstrip('/')}/")
        )
        if other := next(others, None):
            found[point] = posixpath.normpath(posixpath.join(other[4], posixpath.relpath(root, other[3])))
    return found


def to_unmount(mounted: Sequence[Mount], roots: Collection[str]) -> list[str]:
    """Mount points inside the roots, the last one first. A root that is itself a mounted disk stays."""
    prefixes = tuple(f"{root}/" for root in roots)
    return [
        mount.point
        for mount in reversed(mounted)
        if mount.point.startswith(prefixes) or (mount.on_itself and mount.point in roots)
    ]


def is_of_pod(cgroup: str) -> bool:
    """Whether a process belongs to a pod, from its C(/proc/PID/cgroup)."""
    return bool(_POD_CGROUP.search(cgroup))


def is_our_link(name: str) -> bool:
    return bool(_OUR_LINK.fullmatch(name))


def pod_network(subnet_file: str, *, ipv6: bool = False) -> str:
    """The pod network in flannel's C(subnet.env); empty if it is not in there."""
    found = re.search(rf"^FLANNEL_{'IPV6_' * ipv6}NETWORK=([0-9a-f:./]+)$", subnet_file, re.MULTILINE)
    return found[1] if found else ""


def pod_routes(routes: str) -> list[str]:
    """Routes to the pods of other nodes, from C(ip route show root NETWORK). Routes of our interfaces are left out: they go with the interface."""
    found = (re.match(r"(\S+ via \S+ dev (\S+))", line) for line in routes.splitlines())
    return [route[1] for route in found if route and not is_our_link(route[2])]


def our_tables(tables: str) -> list[str]:
    """Tables of our components and of CNI from C(nft list tables), each as family and name."""
    return [
        *_OUR_TABLE.findall(tables),
        *(one for one in _component_table.tables().values() if f"table {one}" in tables.splitlines()),
    ]


def without_our_rules(saved: str) -> tuple[str, int]:
    """Input for C(iptables-restore --noflush) that removes our chains and the rules that jump to them, and the number of chains.

    It contains no rules of other programs, so their changes in the meantime are not lost.
    """
    parts, count = [], 0
    for table in re.split(r"^(?=\*)", saved, flags=re.MULTILINE):
        lines = table.splitlines()
        chains = [line[1:].split(" ")[0] for line in lines if line.startswith(":") and _OUR_CHAIN.match(line[1:])]
        rules = [line for line in lines if line.startswith("-A ") and not _OUR_CHAIN.match(line[3:]) and _is_ours(line)]
        if chains or rules:
            flushed = [f":{chain} - [0:0]" for chain in chains]
            removed = [f"-D {rule[3:]}" for rule in rules] + [f"-X {chain}" for chain in chains]
            parts.append("\n".join([lines[0], *flushed, *removed, "COMMIT\n"]))
            count += len(chains)
    return "".join(parts), count


def _is_ours(rule: str) -> bool:
    # Ignore quoted comments, which may contain the text of a jump.
    return bool(_OUR_JUMP.search(re.sub(r'"[^"]*"', '""', rule)) or _OUR_COMMENT.search(rule))
