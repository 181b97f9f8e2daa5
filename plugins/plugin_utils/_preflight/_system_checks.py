# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what the operating system and other software of a host would break in a cluster.

Most findings are errors on a new host, and warnings on a host that runs already: a refusal there would also prevent repairs.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, printable
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addresses, _identity, _ports
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network_plugin import Plugin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness

OLDEST_GLIBC = (2, 34)
"""The official containerd is linked against it."""

HIDDEN_FROM_ETCD = re.compile(r"/(home|root|run/user|tmp|var/tmp)(/|$)")

MODULE_REMEDIES = {
    "absent": "its kernel does not have it. Install kernel-modules-extra on RHEL and its relatives, or linux-modules-extra on Ubuntu, for the running kernel. "
    "After an update of the kernel, reboot",
    "forbidden": "a file in /etc/modprobe.d forbids it. Remove that line",
    "locked": "kernel.modules_disabled is 1. List it in /etc/modules-load.d, and reboot",
}

Host = Mapping[str, Any]
Observation = Mapping[str, Any]


@dataclasses.dataclass(frozen=True)
class Finding:
    """A sentence with its remedy, and whether it stops the run."""

    text: str
    stops: bool


def findings(host: Host, observation: Observation, *, api: Mapping[str, Any], plugin: Plugin) -> list[Finding]:
    """All findings about a host of the topology."""
    new_node = "kubelet" not in observation["components"]
    found = [
        *_address(host, observation),
        *(Finding(text, stops=True) for text in _taken_ports(host, observation, api=api)),
        *_firewall(host, observation),
        *_folders(host, observation),
        *(
            Finding(text, stops=new_node)
            for text in (_node_problems(host, observation["system"], plugin) if "node" in host["kinds"] else ())
        ),
        *(_glibc(host, observation["system"]) if "containerd" in host["kinds"] and "containerd" not in observation["components"] else ()),
    ]
    return [Finding(printable(one.text), one.stops) for one in found]


def obstacles(host: Host, observation: Observation, *, plugin: Plugin) -> list[str]:
    """What keeps the pods of a running node from working."""
    return [
        printable(text)
        for text in (*(one.text for one in _address(host, observation)), *_node_problems(host, observation["system"], plugin))
    ]


def member_problems(host: Host, observation: Observation) -> list[str]:
    """What keeps a spare from becoming a member of etcd."""
    member = {**host, "kinds": ["etcd"]}
    ports = _taken_ports(member, observation, api={"port": 0, "balanced": False})
    return [*(one.text for one in _address(member, observation)), *ports]


def _address(host: Host, observation: Observation) -> Iterator[Finding]:
    if host["address"] not in observation["system"]["addresses"]:
        yield Finding(
            f"None of its interfaces has its address {host['address']}, on which kubelet, the pod network and etcd have to listen. It has "
            f"{_addresses.listed(_addresses.candidates(observation))}. Set node_address to one of these. A public address belongs into ansible_host.",
            stops=_identity.of(observation).address != host["address"],
        )


def _taken_ports(host: Host, observation: Observation, *, api: Mapping[str, Any]) -> Iterator[str]:
    components = observation["components"]
    started = {name for name, one in components.items() if one["unit"]["active"] not in ("inactive", "failed")}
    ports = _ports.taken(
        _ports.of_host(host, api), observation["system"]["listeners"], started=started.union(observation["unmanaged_services"])
    )
    # The kernel keeps the port of a tunnel while its program is stopped.
    for port in {one.number: one for one in ports if one.protocol == "tcp" or one.component not in components}.values():
        yield (
            f"Its {'UDP ' * (port.protocol == 'udp')}port {port.number} is in use, but {port.component} needs it. "
            f"'ss -tulpn sport = {port.number}' shows the program. If that is a part of another cluster, do not stop it, and read "
            "docs/howto/other-installers.md."
        )


def _firewall(host: Host, observation: Observation) -> Iterator[Finding]:
    firewall = observation["system"]["firewall"]
    if not firewall or host["requirements"]["firewall_configured"] or _fitness.FIREWALLD in observation["unmanaged_services"]:
        return
    remedy = (
        "Set node_firewall_networks to the networks of your hosts, such as [192.0.2.0/24], or to [] if your own rules allow these connections."
        if firewall == "ufw"
        else "Accept all connections from your hosts and from cluster_pod_network there, and set node_firewall_networks: []."
    )
    yield Finding(
        f"Its firewall {one_line(firewall)} would block connections between the hosts. {remedy} See docs/howto/hosts.md.",
        stops=not observation["components"],
    )


def _folders(host: Host, observation: Observation) -> Iterator[Finding]:
    runs = {name for name, one in observation["components"].items() if one["unit"]["process"]}
    for path, folder in observation["system"]["folders"].items():
        programs = path == host["expects"]["programs_directory"]
        data = not programs and path != "/etc/kubernetes"
        if problem := _folder_problem(folder, programs=programs, data=data, users=_has_users(host, path)):
            variable = ", or choose another cluster_binaries_directory" if programs else ""
            yield Finding(f"Its folder {path} {problem}{variable}.", stops="etcd" not in runs if data else not runs)


def _has_users(host: Host, path: str) -> bool:
    """Whether a program that is not root reads the folder. A host that only runs etcd has nothing in /etc/kubernetes."""
    return path != "/etc/kubernetes" or "node" in host["kinds"]


def _folder_problem(folder: Mapping[str, Any], *, programs: bool, data: bool, users: bool) -> str:
    problems = [
        (folder["unmounted"], f"would be on the wrong disk, because {folder['unmounted']} of /etc/fstab is not mounted: mount it"),
        (folder["broken"], f"cannot be made, because {folder['broken']} is a file or a link to nothing: correct that"),
        ("ro" in folder["options"], "is on a file system that is read-only: make it writable"),
        (
            programs and "noexec" in folder["options"],
            "is on a file system with the option noexec, so no program would start: mount it with exec",
        ),
        (users and folder["closed"], f"cannot be reached by the users of the components: run chmod o+x {folder['closed']}"),
        (
            data and HIDDEN_FROM_ETCD.match(folder["real"]),
            f"leads to {folder['real']}, which the unit of etcd hides: move it, such as to /srv/etcd",
        ),
    ]
    return next((text for applies, text in problems if applies), "")


def _node_problems(host: Host, system: Mapping[str, Any], plugin: Plugin) -> Iterator[str]:
    resolver, cni = system["resolver"], system["cni"]
    if resolver["loopback"] and not host["expects"]["own_resolver"]:
        yield (
            f"Its {resolver['path']} has the name server {resolver['loopback']}, which pods such as CoreDNS cannot reach. Write a file in the format of "
            "resolv.conf with servers that they can reach, and set resolvConf in workers_kubelet_config to its path."
        )
    if cni:
        yield from plugin.cni_problems(cni)
    for name, reason in system["unloadable_modules"].items():
        yield f"It cannot load the kernel module {name} (node_modules): {MODULE_REMEDIES.get(reason, MODULE_REMEDIES['absent'])}."


def _glibc(host: Host, system: Mapping[str, Any]) -> Iterator[Finding]:
    version = tuple(int(number) for number in re.findall(r"\d{1,4}", system["glibc"])[:2])
    if version and version < OLDEST_GLIBC:
        yield Finding(
            f"It has glibc {'.'.join(map(str, version))}, but the official containerd needs {'.'.join(map(str, OLDEST_GLIBC))}. Use a newer release of "
            "the operating system, or set container_runtime_name: crio, whose programs need no library.",
            stops=not host["expects"]["own_programs"],
        )
