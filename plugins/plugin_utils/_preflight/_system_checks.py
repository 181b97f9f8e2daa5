# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what the operating system and other software of a host would break in a cluster.

Most findings are errors on a new host, and warnings on a host that runs already: a refusal there would also prevent repairs.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
from collections.abc import Iterator, Sequence

from ansible_collections.quorate.kubernetes.plugins.module_utils import (
    _component_table,
    _firewall,
    _kernel_modules,
    _selinux,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._model import CRASH_LOOP
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Folder, Observation, System
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Host
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _addresses,
    _identity,
    _network,
    _ports,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._network_plugin import Plugin
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import ERROR, WARNING, Facts, Finding

SUPPORTED_GLIBC, OLDEST_GLIBC = (2, 35), (2, 34)
"""Upstream builds the usual containerd for the first. Its binaries have needed no symbol that is newer than the second."""

HIDDEN_FROM_ETCD = re.compile(r"/(home|root|run/user|tmp|var/tmp)(/|$)")


def check(facts: Facts, host: Host, observation: Observation) -> Iterator[Finding]:
    yield from _address(host, observation)
    yield from _taken_ports(_ports.of_host(host, facts.topology["api"]), observation)
    yield from _closed_firewall(host, observation)
    yield from _folders(host, observation)
    yield from _overrides(host, observation, is_error=facts.applies_inventory)
    if "node" in host["kinds"]:
        yield from _node(host, observation, _network.PLUGINS[facts.topology["network"]["plugin"]])
        yield from _route_to_services(facts, host, observation["system"]["widest_routes"])
    if "containerd" in host["kinds"] and "containerd" not in observation["components"]:
        yield from _glibc(host, observation["system"])


def obstacles(host: Host, observation: Observation, *, plugin: Plugin) -> Iterator[Finding]:
    """What keeps the pods of a running node from working."""
    yield from _address(host, observation)
    yield from _node(host, observation, plugin)


def of_spare(host: Host, observation: Observation) -> Iterator[Finding]:
    """What keeps a spare from becoming a member of etcd."""
    yield from _fitness.findings(observation, kinds=[*host["kinds"], "etcd"], requirements=host["requirements"])
    yield from _address(host, observation)
    yield from _taken_ports(_ports.of_host({**host, "kinds": ["etcd"]}), observation)


def _address(host: Host, observation: Observation) -> Iterator[Finding]:
    if host["address"] not in observation["system"]["addresses"]:
        yield Finding(
            f"None of its interfaces has its address {host['address']}, on which kubelet, the pod network and etcd have to listen. It has "
            f"{_addresses.listed(_addresses.candidates(observation))}. Set node_address to one of these. Put a public address in ansible_host.",
            WARNING if _identity.of(observation).address == host["address"] else ERROR,
        )


def _route_to_services(facts: Facts, host: Host, routes: Sequence[str]) -> Iterator[Finding]:
    """The kernel looks for a route before the rules of kube-proxy replace the address. Another routing table may have one, so this only warns."""
    if not routes or "own_proxy" in host["kinds"]:
        return
    services = ipaddress.IPv4Network(facts.topology["networks"]["services"])
    with contextlib.suppress(ValueError):  # of a host that returns no networks
        if not any(services.subnet_of(ipaddress.IPv4Network(one)) for one in routes):
            yield Finding(
                f"It has no default route, and none for the Service network {services}. So API servers and pods with hostNetwork would reach "
                "no Service, such as a webhook. Add one, see docs/downloads.md#route-the-service-network.",
                WARNING,
            )


def _overrides(host: Host, observation: Observation, *, is_error: bool) -> Iterator[Finding]:
    """Other playbooks go on, because they may be urgent. They stop only where they would write a file of such a component."""
    if overrides := observation.get("overrides"):
        unwanted = {one.name for one in _component_table.components()}.difference(
            _component_table.on_host(host["kinds"])
        )
        for name in sorted(overrides.keys() - unwanted):
            yield from (Finding(one_line(text), ERROR if is_error else WARNING) for text in overrides[name]["blocking"])


def _taken_ports(wanted: Sequence[_ports.Port], observation: Observation) -> Iterator[Finding]:
    components = observation["components"]
    started = {
        name for name, one in components.items() if one["unit"]["active"] not in ("inactive", "failed", CRASH_LOOP)
    }
    ports = _ports.taken(
        wanted, observation["system"]["listeners"], started=started.union(observation["unmanaged_services"])
    )
    # The kernel keeps the port of a tunnel while its program is stopped.
    for port in {one.number: one for one in ports if one.protocol == "tcp" or one.component not in components}.values():
        yield Finding(
            f"Its {'UDP ' * (port.protocol == 'udp')}port {port.number} is in use, but {port.component} needs it. "
            f"'ss -tulpn sport = {port.number}' shows the program. If that is a part of another cluster, do not stop it, and read "
            "docs/comparison.md#migrate-from-kubeadm-or-kubespray.",
            ERROR,
        )


def _closed_firewall(host: Host, observation: Observation) -> Iterator[Finding]:
    firewall = observation["system"]["firewall"]
    if (
        not firewall
        or host["requirements"]["firewall_configured"]
        or _firewall.FIREWALLD in observation["unmanaged_services"]
    ):
        return
    yield Finding(_firewall.refusal(one_line(firewall)), WARNING if observation["components"] else ERROR)


def _folders(host: Host, observation: Observation) -> Iterator[Finding]:
    runs = {name for name, one in observation["components"].items() if one["unit"]["process"]}
    for path, folder in observation["system"]["folders"].items():
        programs = path == host["expects"]["programs_directory"]
        data = not programs and path != "/etc/kubernetes"
        if problem := _folder_problem(folder, programs=programs, data=data, users=_has_users(host, path)):
            variable = ", or choose another cluster_binaries_directory" if programs else ""
            in_use = "etcd" in runs if data else bool(runs)
            yield Finding(f"Its directory {path} {problem}{variable}.", WARNING if in_use else ERROR)
        if programs and host["requirements"]["allows_selinux"]:
            found = _selinux.directory_problems(observation["contents"], directory=path, label=folder["label"])
            yield from (Finding(text, WARNING if runs else ERROR) for text in found)


def _has_users(host: Host, path: str) -> bool:
    """Whether a program that is not root reads the folder. A host that only runs etcd has nothing in /etc/kubernetes."""
    return path != "/etc/kubernetes" or "node" in host["kinds"]


def _folder_problem(folder: Folder, *, programs: bool, data: bool, users: bool) -> str:
    problems = [
        (
            folder["unmounted"],
            f"would be on the wrong disk, because {folder['unmounted']} of /etc/fstab is not mounted: mount it",
        ),
        (folder["broken"], f"cannot be made, because {folder['broken']} is a file or a link to nothing: correct that"),
        ("ro" in folder["options"], "is on a file system that is read-only: make it writable"),
        (
            programs and "noexec" in folder["options"],
            "is on a file system with the option noexec, so no binary would start: mount it with exec",
        ),
        (
            users and folder["closed"],
            f"cannot be reached by the users of the components: run chmod o+x {folder['closed']}",
        ),
        (
            data and HIDDEN_FROM_ETCD.match(folder["real"]),
            f"leads to {folder['real']}, which the etcd unit hides: move it, such as to /srv/etcd",
        ),
    ]
    return next((text for applies, text in problems if applies), "")


def _node(host: Host, observation: Observation, plugin: Plugin) -> Iterator[Finding]:
    severity = WARNING if "kubelet" in observation["components"] else ERROR
    return (Finding(text, severity) for text in _node_problems(host, observation["system"], plugin))


def _node_problems(host: Host, system: System, plugin: Plugin) -> Iterator[str]:
    resolver, cni = system["resolver"], system["cni"]
    if resolver["loopback"] and not host["expects"]["own_resolver"]:
        yield (
            f"Its {resolver['path']} has the name server {resolver['loopback']}, which pods such as CoreDNS cannot reach. Write a file in the format of "
            "resolv.conf with servers that they can reach, and set resolvConf in workers_kubelet_config to its path."
        )
    if cni:
        yield from plugin.cni_problems(cni)
    yield from _kernel_modules.problems(system["unloadable_modules"])


def _glibc(host: Host, system: System) -> Iterator[Finding]:
    version = tuple(int(number) for number in re.findall(r"\d{1,4}", system["glibc"])[:2])
    if version and version < SUPPORTED_GLIBC and _component_table.STATIC_CONTAINERD not in host["kinds"]:
        yield Finding(
            f"It has glibc {'.'.join(map(str, version))}, but the usual containerd is built for {'.'.join(map(str, SUPPORTED_GLIBC))}. "
            "Set container_runtime_static: true to install upstream's static build.",
            ERROR if version < OLDEST_GLIBC and not host["expects"]["own_programs"] else WARNING,
        )
