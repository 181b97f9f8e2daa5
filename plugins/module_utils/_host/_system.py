# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes what other software and the operating system have set up on a host.

The preflight judges it.
"""

from __future__ import annotations

import contextlib
import glob
import ipaddress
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

from .. import _fapolicyd
from . import _files, _host, _network, _search_domains, _temporary_listeners, _units

if TYPE_CHECKING:
    from .._host_observation import CniConfiguration, DirectoryAccess, Listener, Resolver, System

RESOLVER = "/etc/resolv.conf"
SYSTEMD_RESOLVER = "/run/systemd/resolve/resolv.conf"
UPSTREAM_RESOLVERS = ("/run/NetworkManager/no-stub-resolv.conf", "/run/dnsmasq/resolv.conf")
"""Files in which local resolvers list the servers that they ask."""

CNI_DIRECTORY = "/etc/cni/net.d"
UFW_SETTINGS = "/etc/ufw/ufw.conf"
FSTAB = "/etc/fstab"
SYSCTL_CONF = "/etc/sysctl.conf"
MAX_ROUTES = 32

CLOUD_SETUP = "/etc/systemd/system/*.wants/nm-cloud-setup.*"

NOT_PUBLIC = (
    "10.0.0.0/8",
    "100.64.0.0/10",
    "127.0.0.0/8",
    "169.254.0.0/16",
    "172.16.0.0/12",
    "192.0.0.0/24",
    "192.168.0.0/16",
    "198.18.0.0/15",
    "224.0.0.0/3",
)
"""The property C(is_global) of Python differs between its versions."""

SERVICE_INTERFACE = "kube-ipvs0"
"""kube-proxy puts the address of each Service on it."""


def observe(*, modules: Iterable[str], folders: Mapping[str, str], new: bool) -> System:
    """Return the section C(system) of an observation.

    Args:
        modules: kernel modules that the host has to load.
        folders: directories that the collection uses, each with the user that needs it; empty for several users.
        new: whether the host has no components yet. Only then, or with a public address, is its packet filter read.
            That takes seconds on a large cluster.
    """
    addresses = {str(address.ip): name for name, address in _network.list_ipv4_addresses() if name != SERVICE_INTERFACE}
    firewall = detect_firewall(new=new)
    public = [address for address in addresses if is_public(address)]
    is_exposed = public and not firewall and (new or not _detect_blocking_filter())
    system: System = {
        "addresses": addresses,
        "login_address": _network.find_login_address(),
        "listeners": _list_listeners("tcp") + _list_listeners("udp"),
        "resolver": find_resolver(),
        "cni": find_cni_configuration(),
        "unloadable_modules": find_unloadable_modules(modules),
        "firewall": firewall,
        "exposed_addresses": public if is_exposed else [],
        "has_cloud_setup": has_cloud_setup(),
        "fapolicyd_rules": read_fapolicyd_rules(),
        "sysctl_conf_stops_forwarding": stops_forwarding(_read_text(SYSCTL_CONF)),
        "widest_routes": parse_widest_routes(_read_text("/proc/net/route")) if new else [],
        "lacks_apparmor_parser": _lacks_apparmor_parser(),
        "glibc": _read_glibc_version(),
        "folders": {path: inspect_directory(path, user=user) for path, user in folders.items()},
    }
    exceptions = parse_proxy_exceptions(_read_command_output("systemctl", "show-environment"))
    if exceptions is not None:
        system["proxy_exceptions"] = exceptions
    return system


def parse_proxy_exceptions(environment: str) -> list[str] | None:
    """Return the items of NO_PROXY in the environment of systemd, as Go reads it; None without a proxy for HTTPS.

    The URL of the proxy may have a password, so it stays on the host.
    """
    # systemctl writes a value with special characters as $'VALUE'.
    variables = dict(re.findall(r"(?m)^(\w+)=(?:\$')?(.*?)'?$", environment))
    if not variables.get("HTTPS_PROXY") and not variables.get("https_proxy"):
        return None
    exceptions = variables.get("NO_PROXY") or variables.get("no_proxy") or ""
    return [item.strip() for item in exceptions.split(",") if item.strip()]


def is_public(address: str) -> bool:
    return not any(ipaddress.IPv4Address(address) in ipaddress.IPv4Network(network) for network in NOT_PUBLIC)


def has_cloud_setup(links: str = CLOUD_SETUP) -> bool:
    """Return whether the service or the timer of nm-cloud-setup is enabled, and the service is not masked."""
    enabled = [link for link in glob.glob(links) if os.path.exists(link)]
    masks = [os.path.join(os.path.dirname(link), os.pardir, "nm-cloud-setup.service") for link in enabled]
    return any(os.path.realpath(mask) != os.devnull for mask in masks)


def read_fapolicyd_rules() -> list[str]:
    """Return the rules that fapolicyd enforces; none if it does not run, or is permissive."""
    settings = _read_text(_fapolicyd.SETTINGS_FILE)
    if not settings or _fapolicyd.is_permissive(settings) or not _units.find_running_services([_fapolicyd.SERVICE]):
        return []
    texts = (_read_text(path) for path in _fapolicyd.RULES_FILES)
    return _fapolicyd.parse_rules(next(filter(None, texts), ""))


def stops_forwarding(settings: str) -> bool:
    """Return whether a text in the format of sysctl.conf leaves IP forwarding off."""
    values = re.findall(r"(?m)^\s*-?net[./]ipv4[./]ip_forward\s*=\s*(\d+)", settings)
    return values[-1:] == ["0"]


def _list_listeners(protocol: str) -> list[Listener]:
    # Those that a killed run has left are not in the way, because the next run ends them.
    own_ports = _temporary_listeners.read_ports() if protocol == "tcp" else []
    return [
        {"protocol": protocol, "address": address, "port": port}
        for address, port in _network.list_listeners(protocol)
        if port not in own_ports
    ]


def _read_text(path: str) -> str:
    return _files.read_text(path, 1 << 20)


def parse_widest_routes(table: str) -> list[str]:
    """Return the largest networks in the text of /proc/net/route."""
    networks = set()
    for line in table.splitlines()[1:]:
        fields = line.split()
        # A route without an interface rejects or drops its packets.
        if len(fields) < 8 or fields[0] == "*":
            continue
        destination = int(fields[1], 16).to_bytes(4, sys.byteorder)
        netmask = int(fields[7], 16)
        prefix_length = bin(netmask).count("1")
        networks.add((prefix_length, socket.inet_ntoa(destination)))
    return [f"{address}/{length}" for length, address in sorted(networks)[:MAX_ROUTES]]


def find_resolver(
    candidates: Iterable[str] = (RESOLVER, *UPSTREAM_RESOLVERS), systemd: str = SYSTEMD_RESOLVER
) -> Resolver:
    """Choose the resolv.conf for pods, which cannot reach a name server on a loopback address of the host.

    If no file is usable, the result is the first one, with its first such server.
    """
    paths = list(candidates)
    if os.path.exists(systemd):
        paths.insert(0, systemd)
    servers = {path: read_name_servers(path) for path in paths}

    loopback = _find_loopback_address(servers[paths[0]])
    if loopback:
        for path in paths:
            if servers[path] and not _find_loopback_address(servers[path]):
                return _describe_resolver(path, loopback="")
    return _describe_resolver(paths[0], loopback=loopback)


def _describe_resolver(path: str, *, loopback: str) -> Resolver:
    return {"path": path, "loopback": loopback, "without_wildcards": _search_domains.build_pod_file(_read_text(path))}


def read_name_servers(path: str) -> list[str]:
    """Return the name servers of a file in the format of resolv.conf."""
    return _search_domains.list_servers(_read_text(path))


def find_wildcard_domains(path: str) -> list[str]:
    """Return the search domains of a resolv.conf that have an address for every name."""
    return _search_domains.find_wildcards(_read_text(path)) or []


def _find_loopback_address(addresses: Iterable[str]) -> str:
    for address in addresses:
        if address.startswith("127.") or address == "::1":
            return address
    return ""


def find_cni_configuration(directory: str = CNI_DIRECTORY) -> CniConfiguration | None:
    """Return the file that container runtimes use for new pods, which is the first by name, with its plugins."""
    if not os.path.isdir(directory):
        return None
    for name in sorted(os.listdir(directory)):
        path = f"{directory}/{name}"
        if name.endswith((".conf", ".conflist", ".json")) and os.path.isfile(path):
            return {"path": path, "types": _read_cni_plugin_types(path)}
    return None


def _read_cni_plugin_types(path: str) -> list[str]:
    try:
        configuration = json.loads(_read_text(path))
        plugins = configuration.get("plugins") or [configuration]
        return [str(plugin["type"]) for plugin in plugins]
    except (ValueError, AttributeError, KeyError, TypeError):
        return []


def find_unloaded_modules(modules: Iterable[str]) -> list[str]:
    """Return those of the modules that are neither loaded nor a part of the kernel."""
    absent = [name for name in modules if not os.path.exists(f"/sys/module/{name.replace('-', '_')}")]
    if not absent:
        return []
    built_in = _read_text(f"/lib/modules/{os.uname().release}/modules.builtin").replace("-", "_")
    return [name for name in absent if f"/{name.replace('-', '_')}.ko" not in built_in]


def find_unloadable_modules(modules: Iterable[str]) -> dict[str, str]:
    """Return the reason for each kernel module that cannot be loaded.

    The module is C(absent), it is C(forbidden) by modprobe.d, or the kernel is C(locked).
    """
    if not os.path.exists("/proc/modules") or not shutil.which("modprobe", path=_host.SEARCH_PATH):
        return {}
    is_locked = _read_text("/proc/sys/kernel/modules_disabled").strip() == "1"
    reasons = {}
    for name in find_unloaded_modules(modules):
        result = _try_module(name)
        if result.code:
            reasons[name] = "absent"
        elif _is_forbidden(name, steps=result.out):
            reasons[name] = "forbidden"
        elif is_locked and result.out.strip():
            reasons[name] = "locked"
    return reasons


def _is_forbidden(name: str, *, steps: str) -> bool:
    """Return whether modprobe.d keeps a module from being loaded at boot. C(steps) are those that modprobe would take."""
    if re.search(r"(?m)^install\s+\S*\b(true|false)\b", steps):
        return True
    # Unlike modprobe, systemd-modules-load skips a module that is on the blacklist.
    return bool(steps.strip()) and not _try_module(name, "--use-blacklist").out.strip()


def _try_module(name: str, *options: str) -> _host.CommandResult:
    return _host.run(["modprobe", "--dry-run", "--verbose", *options, "--", name], check=False)


def detect_firewall(*, new: bool) -> str:
    """Return the firewall that blocks connections by default, other than firewalld; empty if there is none.

    See C(observe) for C(new).
    """
    if _is_ufw_enabled():
        return "ufw"
    if new:
        return _detect_blocking_filter()
    return ""


def _is_ufw_enabled() -> bool:
    # The file stays when the package is removed.
    return bool(
        re.search(r"(?mi)^ENABLED=.?yes", _read_text(UFW_SETTINGS)) and shutil.which("ufw", path=_host.SEARCH_PATH)
    )


def _detect_blocking_filter() -> str:
    """Return the packet filter that refuses incoming connections by default; empty if none does."""
    rules = _read_command_output("iptables", "--list-rules", "INPUT")
    if re.search(r"(?m)^-P INPUT DROP|^-A INPUT -j (DROP|REJECT)", rules):
        return "iptables"

    chains = _read_command_output("nft", "list", "chains")
    # Ignore the chains that iptables has made, because flannel adds its rules to these.
    native_chains = re.sub(r"chain (INPUT|FORWARD) \{[^}]*\}", "", chains)
    if re.search(r"hook (input|forward) .*policy drop", native_chains):
        return "nftables"
    return ""


def _read_command_output(*arguments: str) -> str:
    try:
        return _host.run(arguments, check=False, timeout=10).out
    except _host.HostError:
        return ""


def _lacks_apparmor_parser() -> bool:
    if not _read_text("/sys/module/apparmor/parameters/enabled").startswith("Y"):
        return False
    # Runtimes do not use AppArmor inside a container.
    if os.path.exists("/run/systemd/container"):
        return False
    return not shutil.which("apparmor_parser", path=_host.SEARCH_PATH)


def _read_glibc_version() -> str:
    with contextlib.suppress(ValueError, OSError):
        return (os.confstr("CS_GNU_LIBC_VERSION") or "").rpartition(" ")[2]
    return ""


def inspect_directory(path: str, *, user: str, fstab: str = FSTAB) -> DirectoryAccess:
    """Find what could keep a user from using a directory, which need not exist yet. The type explains each key."""
    real_path = os.path.realpath(path)
    real_prefixes = _list_path_prefixes(real_path)
    prefixes = list(dict.fromkeys(_list_path_prefixes(path) + real_prefixes))
    nearest_existing = next(prefix for prefix in reversed(real_prefixes) if os.path.exists(prefix))
    unmounted = _read_fstab_mount_points(fstab) - _read_active_mount_points()

    to_enter = [prefix for prefix in prefixes if os.path.isdir(prefix)]
    if user:
        # The collection makes the user the owner of the directory itself.
        to_enter = [prefix for prefix in to_enter if os.path.realpath(prefix) != real_path]

    broken_paths = (prefix for prefix in prefixes if os.path.lexists(prefix) and not os.path.isdir(prefix))
    closed_paths = (prefix for prefix in to_enter if not _may_enter(prefix, user))
    unmounted_paths = (prefix for prefix in prefixes if prefix in unmounted and not os.path.islink(prefix))
    return {
        "real": real_path,
        "options": _read_mount_restrictions(nearest_existing),
        "label": _read_selinux_label(nearest_existing),
        "broken": next(broken_paths, ""),
        "closed": next(closed_paths, ""),
        "unmounted": next(unmounted_paths, ""),
    }


def _read_fstab_mount_points(fstab: str) -> set[str]:
    """Return the paths that should be mounted at boot."""
    mount_points = set()
    for line in _read_text(fstab).splitlines():
        fields = line.partition("#")[0].split()
        if len(fields) < 4:
            continue
        _device, mount_point, _type, options = fields[:4]
        if "noauto" not in options.split(","):
            mount_points.add(mount_point.rstrip("/"))
    return mount_points


def _read_active_mount_points() -> set[str]:
    rows = [line.split(" ") for line in _read_text("/proc/self/mountinfo").splitlines()]
    return {row[4] for row in rows if len(row) > 4}


def _read_mount_restrictions(path: str) -> list[str]:
    flags = os.statvfs(path).f_flag
    restrictions = {"noexec": os.ST_NOEXEC, "ro": os.ST_RDONLY}
    return [name for name, flag in restrictions.items() if flags & flag]


def _read_selinux_label(path: str) -> str:
    with contextlib.suppress(OSError):
        return os.getxattr(path, "security.selinux").decode("utf-8", "replace").rstrip("\0")
    return ""


def _list_path_prefixes(path: str) -> list[str]:
    """Return C(/), C(/var) and C(/var/lib) for the path C(/var/lib)."""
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
            return True  # its ACL may allow more than its mode
    return bool(status.st_mode & stat.S_IXOTH)
