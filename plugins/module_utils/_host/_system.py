# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes what other software and the operating system have set up on a host. The preflight judges it."""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import re
import shutil
import socket
import stat
import sys
from collections.abc import Iterable, Mapping
from typing import TYPE_CHECKING

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _network

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import (
        Cni,
        Folder,
        Resolver,
        System,
    )

RESOLVER = "/etc/resolv.conf"
SYSTEMD_RESOLVER = "/run/systemd/resolve/resolv.conf"
UPSTREAM_RESOLVERS = ("/run/NetworkManager/no-stub-resolv.conf", "/run/dnsmasq/resolv.conf")
"""Files in which local resolvers list the servers that they ask."""

CNI_DIRECTORY = "/etc/cni/net.d"
UFW_SETTINGS = "/etc/ufw/ufw.conf"
FSTAB = "/etc/fstab"
MOST_ROUTES = 32

SERVICE_INTERFACE = "kube-ipvs0"
"""kube-proxy puts the address of each Service on it."""


def observe(*, modules: Iterable[str], folders: Mapping[str, str], new: bool) -> System:
    """The section C(system) of an observation.

    Args:
        modules: kernel modules that the host has to load.
        folders: folders that the collection uses, each with the user that needs it; empty for several users.
        new: whether the host has no components yet. Only then is its packet filter read, which takes seconds on a large cluster.
    """
    return {
        "addresses": {str(one.ip): name for name, one in _network.addresses() if name != SERVICE_INTERFACE},
        "login_address": _network.login_address(),
        "listeners": [
            {"protocol": protocol, "address": address, "port": port}
            for protocol in ("tcp", "udp")
            for address, port in _network.listeners(protocol)
        ],
        "resolver": resolver(),
        "cni": first_cni_configuration(),
        "unloadable_modules": unloadable(modules),
        "firewall": firewall(new=new),
        "widest_routes": widest_routes(_text("/proc/net/route")) if new else [],
        "lacks_apparmor_parser": _lacks_apparmor_parser(),
        "glibc": _glibc(),
        "folders": {path: folder(path, user=user) for path, user in folders.items()},
    }


def _text(path: str) -> str:
    return (_files.read_file(path, 1 << 20) or b"").decode("utf-8", "replace")


def widest_routes(table: str) -> list[str]:
    """The largest networks in the text of /proc/net/route. A route without an interface rejects or drops its packets."""
    rows = [row for row in map(str.split, table.splitlines()[1:]) if len(row) > 7 and row[0] != "*"]
    found = {
        (bin(int(row[7], 16)).count("1"), socket.inet_ntoa(int(row[1], 16).to_bytes(4, sys.byteorder))) for row in rows
    }
    return [f"{address}/{length}" for length, address in sorted(found)[:MOST_ROUTES]]


def resolver(candidates: Iterable[str] = (RESOLVER, *UPSTREAM_RESOLVERS), systemd: str = SYSTEMD_RESOLVER) -> Resolver:
    """The file with the name servers for pods, and its first server on the loopback address, which pods cannot reach."""
    paths = [systemd, *candidates] if os.path.exists(systemd) else [*candidates]
    servers = {path: re.findall(r"(?m)^\s*nameserver\s+(\S+)", _text(path)) for path in paths}
    local = {
        path: next((one for one in found if one.startswith("127.") or one == "::1"), "")
        for path, found in servers.items()
    }
    path = (
        next((path for path in paths if servers[path] and not local[path]), paths[0]) if local[paths[0]] else paths[0]
    )
    return {"path": path, "loopback": local[path]}


def first_cni_configuration(directory: str = CNI_DIRECTORY) -> Cni | None:
    """The file that container runtimes use for new pods, which is the first by name, and the types of its plugins."""
    names = sorted(os.listdir(directory)) if os.path.isdir(directory) else []
    name = next(
        (
            name
            for name in names
            if name.endswith((".conf", ".conflist", ".json")) and os.path.isfile(f"{directory}/{name}")
        ),
        None,
    )
    if name is None:
        return None
    try:
        content = json.loads(_text(f"{directory}/{name}"))
        types = [str(plugin["type"]) for plugin in content.get("plugins") or [content]]
    except (ValueError, AttributeError, KeyError, TypeError):
        types = []
    return {"path": f"{directory}/{name}", "types": types}


def unloaded(modules: Iterable[str]) -> list[str]:
    """Those of the modules that are neither loaded nor a part of the kernel."""
    absent = [name for name in modules if not os.path.exists(f"/sys/module/{name.replace('-', '_')}")]
    built_in = _text(f"/lib/modules/{os.uname().release}/modules.builtin").replace("-", "_") if absent else ""
    return [name for name in absent if f"/{name.replace('-', '_')}.ko" not in built_in]


def unloadable(modules: Iterable[str]) -> dict[str, str]:
    """Why each module that is not loaded cannot be: it is C(absent), C(forbidden) by modprobe.d, or the kernel is C(locked)."""
    if not os.path.exists("/proc/modules") or not shutil.which("modprobe", path=_host.SEARCH_PATH):
        return {}
    locked = _text("/proc/sys/kernel/modules_disabled").strip() == "1"
    found = {}
    for name in unloaded(modules):
        done = _host.run(["modprobe", "--dry-run", "--verbose", "--", name], check=False)
        if done.code:
            found[name] = "absent"
        elif re.search(r"(?m)^install\s+\S*\b(true|false)\b", done.out):
            found[name] = "forbidden"
        elif locked and done.out.strip():
            found[name] = "locked"
    return found


def firewall(*, new: bool) -> str:
    """The firewall that blocks connections by default, other than firewalld; empty if there is none. See C(observe) for C(new)."""
    return "ufw" if _runs_ufw() else _blocking_filter() if new else ""


def _runs_ufw() -> bool:
    # The file stays when the package is removed.
    return bool(re.search(r"(?mi)^ENABLED=.?yes", _text(UFW_SETTINGS)) and shutil.which("ufw", path=_host.SEARCH_PATH))


def _blocking_filter() -> str:
    """The packet filter that refuses incoming connections by default; empty if none does."""
    if re.search(r"(?m)^-P INPUT DROP|^-A INPUT -j (DROP|REJECT)", _output("iptables", "--list-rules", "INPUT")):
        return "iptables"
    return (
        "nftables"
        if re.search(r"hook (input|forward) .*policy drop", _own_chains(_output("nft", "list", "chains")))
        else ""
    )


def _own_chains(chains: str) -> str:
    """Chains of nftables without those that iptables has made. flannel adds its rules to these."""
    return re.sub(r"chain (INPUT|FORWARD) \{[^}]*\}", "", chains)


def _output(*arguments: str) -> str:
    try:
        return _host.run(arguments, check=False, timeout=10).out
    except _host.HostError:
        return ""


def _lacks_apparmor_parser() -> bool:
    # Runtimes do not use AppArmor inside a container.
    enabled = _text("/sys/module/apparmor/parameters/enabled").startswith("Y") and not os.path.exists(
        "/run/systemd/container"
    )
    return enabled and not shutil.which("apparmor_parser", path=_host.SEARCH_PATH)


def _glibc() -> str:
    with contextlib.suppress(ValueError, OSError):
        return (os.confstr("CS_GNU_LIBC_VERSION") or "").rpartition(" ")[2]
    return ""


def folder(path: str, *, user: str, fstab: str = FSTAB) -> Folder:
    """What could keep a user from using a folder, which need not exist yet.

    Returns:
        C(real): its path without links. C(options): C(noexec) and C(ro) of its file system. C(broken): a part of the path that is no folder, such as
        a link to nothing. C(closed): a folder on the way that the user cannot enter. C(unmounted): a mount point on the way that is not mounted.
        C(label): that of SELinux, which it has or would inherit.
    """
    real = os.path.realpath(path)
    way = list(dict.fromkeys([*_way_to(path), *_way_to(real)]))
    nearest = next(part for part in reversed(_way_to(real)) if os.path.exists(part))
    flags = os.statvfs(nearest).f_flag
    rows = [row for line in _text(fstab).splitlines() if len(row := line.partition("#")[0].split()) > 3]
    mounted = {row[4] for line in _text("/proc/self/mountinfo").splitlines() if len(row := line.split(" ")) > 4}
    unmounted = {row[1].rstrip("/") for row in rows if "noauto" not in row[3].split(",")} - mounted
    # A folder of one user gets its owner from the collection.
    passed = [part for part in way if os.path.isdir(part) and not (user and os.path.realpath(part) == real)]
    return {
        "real": real,
        "options": [name for name, flag in (("noexec", os.ST_NOEXEC), ("ro", os.ST_RDONLY)) if flags & flag],
        "label": _label(nearest),
        "broken": next((part for part in way if os.path.lexists(part) and not os.path.isdir(part)), ""),
        "closed": next((part for part in passed if not _may_enter(part, user)), ""),
        "unmounted": next((part for part in way if part in unmounted and not os.path.islink(part)), ""),
    }


def _label(path: str) -> str:
    with contextlib.suppress(OSError):
        return os.getxattr(path, "security.selinux").decode("utf-8", "replace").rstrip("\0")
    return ""


def _way_to(path: str) -> list[str]:
    parts = path.strip("/").split("/")
    return ["/" + "/".join(parts[:number]) for number in range(len(parts) + 1)]


def _may_enter(path: str, user: str) -> bool:
    status = os.stat(path)
    with contextlib.suppress(KeyError):
        account = pwd.getpwnam(user)
        if status.st_uid == account.pw_uid:
            return bool(status.st_mode & stat.S_IXUSR)
        if status.st_gid in os.getgrouplist(user, account.pw_gid):
            return bool(status.st_mode & stat.S_IXGRP)
    with contextlib.suppress(OSError):
        if "system.posix_acl_access" in os.listxattr(path):
            return True  # its list of users may allow more than its mode
    return bool(status.st_mode & stat.S_IXOTH)
