# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks whether SELinux lets a host join a cluster, for playbooks and pools."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

ENFORCE_FILE = "/sys/fs/selinux/enforce"
BOOLEANS = {
    f"/sys/fs/selinux/booleans/{name}": name
    for name in ("haproxy_bind_all_tcp_ports", "haproxy_connect_all_tcp_ports", "haproxy_connect_any")
}
"""What lets haproxy use the ports of a cluster. Debian's policy has the first two, and Red Hat's the last."""

FILES = (ENFORCE_FILE, *BOOLEANS)

BINARY_TYPE = "bin_t"


def find_problems(contents: Mapping[str, str | None], *, is_allowed: bool, runs_haproxy: bool = True) -> Iterator[str]:
    """Yield the reasons to refuse a host with these contents of C(FILES).

    C(is_allowed) is node_allow_selinux_enforcing.
    """
    if not _is_enforcing(contents):
        return
    if not is_allowed:
        yield (
            "Its SELinux is enforcing, which has not been tested with Red Hat's policy. "
            "Set SELINUX=permissive in /etc/selinux/config, and run setenforce 0. "
            "Or try it with node_allow_selinux_enforcing: true. See docs/hosts.md#selinux."
        )
        return
    disabled = [name for path, name in BOOLEANS.items() if (contents.get(path) or "").startswith("0")]
    if runs_haproxy and disabled:
        assignments = " ".join(f"{name}=on" for name in disabled)
        yield f"Its SELinux would keep haproxy from the ports of the cluster. Run setsebool -P {assignments}."


def find_directory_problems(contents: Mapping[str, str | None], *, directory: str, label: str) -> Iterator[str]:
    """Yield why the binaries in a directory with this label would not work.

    With another type they stay in the domain of systemd, where kubelet cannot create cgroups.
    """
    if not _is_enforcing(contents):
        return
    fields = label.split(":")  # user, role, type and level
    if len(fields) > 2 and fields[2] != BINARY_TYPE:
        yield (
            f"Its SELinux would deny the components what they need, because {directory} does not have the type "
            f"{BINARY_TYPE}. Set cluster_binaries_directory: /usr/libexec/quorate. See docs/hosts.md#selinux."
        )


def _is_enforcing(contents: Mapping[str, str | None]) -> bool:
    return (contents.get(ENFORCE_FILE) or "").strip() == "1"
