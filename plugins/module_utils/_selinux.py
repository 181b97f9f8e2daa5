# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: whether a host can be part of a cluster with its SELinux. Runs and the agents of pools decide by it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

ENFORCES = "/sys/fs/selinux/enforce"
BOOLEANS = {
    f"/sys/fs/selinux/booleans/{name}": name
    for name in ("haproxy_bind_all_tcp_ports", "haproxy_connect_all_tcp_ports", "haproxy_connect_any")
}
"""What lets haproxy use the ports of a cluster. Debian's policy has the first two, and Red Hat's the last."""

FILES = (ENFORCES, *BOOLEANS)

BINARY_TYPE = "bin_t"


def problems(contents: Mapping[str, str | None], *, is_allowed: bool, runs_haproxy: bool = True) -> Iterator[str]:
    """Reasons to refuse a host with these contents of C(FILES). C(is_allowed) is node_allow_selinux_enforcing."""
    if not _enforces(contents):
        return
    if not is_allowed:
        yield (
            "Its SELinux is enforcing, which has not been tested with Red Hat's policy. Set SELINUX=permissive in /etc/selinux/config, and run "
            "setenforce 0. Or try it with node_allow_selinux_enforcing: true. See docs/hosts.md#selinux."
        )
    elif runs_haproxy and (
        off := [name for path, name in BOOLEANS.items() if (contents.get(path) or "").startswith("0")]
    ):
        yield f"Its SELinux would keep haproxy from the ports of the cluster. Run setsebool -P {' '.join(f'{name}=on' for name in off)}."


def directory_problems(contents: Mapping[str, str | None], *, directory: str, label: str) -> Iterator[str]:
    """Why the binaries in a directory with this label would not work.

    With another type they stay in the domain of systemd, where kubelet cannot create cgroups.
    """
    if _enforces(contents) and label.split(":")[2:3] not in ([], [BINARY_TYPE]):
        yield (
            f"Its SELinux would deny the components what they need, because {directory} does not have the type {BINARY_TYPE}. "
            "Set cluster_binaries_directory: /usr/libexec/quorate. See docs/hosts.md#selinux."
        )


def _enforces(contents: Mapping[str, str | None]) -> bool:
    return (contents.get(ENFORCES) or "").strip() == "1"
