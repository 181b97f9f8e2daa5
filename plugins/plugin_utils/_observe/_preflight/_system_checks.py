# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what the operating system and other software of a host would break in a cluster.

Most findings are errors on a new host, and warnings on a host that runs already: a refusal there would also prevent
repairs.
"""

from __future__ import annotations

import contextlib
import ipaddress
import re
from collections.abc import Iterator, Sequence

from ....module_utils import _component_table, _fapolicyd, _firewall, _kernel_modules, _selinux
from ....module_utils._components._model import CRASH_LOOP
from ....module_utils._host_observation import DirectoryAccess, Observation, System
from ....module_utils._problem import ERROR, WARNING, Finding, to_one_line
from ..._common._facts._cluster_topology import Host
from ..._settings._hosts import _addresses, _identity
from ..._settings._network import _network, _ports
from ..._settings._network._network_plugin import NetworkPlugin
from . import _fitness
from ._model import PreflightFacts

SUPPORTED_GLIBC = (2, 35)
MIN_GLIBC = (2, 34)
"""Upstream builds the usual containerd for the first.

Its binaries have needed no symbol that is newer than the second.
"""

HIDDEN_FROM_ETCD = re.compile(r"/(home|root|run/user|tmp|var/tmp)(/|$)")


def check(facts: PreflightFacts, host: Host, observation: Observation) -> Iterator[Finding]:
    """Run all checks of this file on one host."""
    # A restore would stop all masters and members, and then fail to start this one.
    is_required = facts.restores and not {"etcd", "master"}.isdisjoint(host["kinds"])
    yield from _check_address(host, observation, is_required=is_required)
    yield from _check_address_is_known(host, observation)
    yield from _check_ports(_ports.list_host_ports(host, facts.topology["api"]), observation)
    yield from _check_firewall(host, observation)
    yield from _check_exposure(host, observation)
    yield from _check_directories(host, observation)
    yield from _check_fapolicyd(host, observation)
    yield from _check_unit_overrides(host, observation, is_error=facts.applies_inventory)
    if "node" in host["kinds"]:
        yield from _check_node(host, observation, _network.PLUGINS[facts.topology["network"]["plugin"]])
        yield from _check_service_route(facts, host, observation["system"]["widest_routes"])
        yield from _check_cloud_setup(observation["system"])
    if "containerd" in host["kinds"] and "containerd" not in observation["components"]:
        yield from _check_glibc(host, observation["system"])


def check_running_node(host: Host, observation: Observation, *, plugin: NetworkPlugin) -> Iterator[Finding]:
    """Yield what keeps the pods of a running node from working."""
    yield from _check_address(host, observation)
    yield from _check_fapolicyd(host, observation)
    yield from _check_node(host, observation, plugin)


def check_spare(host: Host, observation: Observation) -> Iterator[Finding]:
    """Yield what keeps a spare from becoming a member of etcd."""
    yield from _fitness.check_requirements(
        observation, kinds=[*host["kinds"], "etcd"], requirements=host["requirements"]
    )
    yield from _check_address(host, observation)
    yield from _check_fapolicyd(host, observation)
    yield from _check_ports(_ports.list_host_ports({**host, "kinds": ["etcd"]}), observation)


def _check_address(host: Host, observation: Observation, *, is_required: bool = False) -> Iterator[Finding]:
    if host["address"] not in observation["system"]["addresses"]:
        had_address = _identity.read_identity(observation).address == host["address"]
        yield Finding(
            WARNING if had_address and not is_required else ERROR,
            f"None of its interfaces has its address {host['address']}, on which kubelet, the pod network and etcd have to listen. It has "
            f"{_addresses.format_addresses(_addresses.list_candidates(observation))}. Set node_address to one of these. Put a public address in ansible_host.",
        )


def _check_address_is_known(host: Host, observation: Observation) -> Iterator[Finding]:
    """Refuse to give a host the default address in place of a missing one. It may keep the address that it has."""
    if host["lacks_address"] and _identity.read_identity(observation).address != host["address"]:
        yield Finding(
            ERROR,
            "Its node_address is empty, as if a dynamic inventory had answered in part, and the run does not guess an "
            "address. Repeat it when the inventory has one, or leave this host out with --limit.",
        )


def _check_exposure(host: Host, observation: Observation) -> Iterator[Finding]:
    """Warn of a public address without a firewall. That of a cloud cannot be seen, so this is no error."""
    if host["expects"]["own_firewall"] or _firewall.FIREWALLD in observation["unmanaged_services"]:
        return
    if _addresses.list_candidates(observation).keys() & observation["system"]["exposed_addresses"]:
        yield Finding(
            WARNING,
            "It has a public address, and no firewall that the run can see. So the Internet may reach the ports of the "
            "cluster. Turn on ufw or firewalld, and set "
            "node_firewall_networks to the networks of your hosts. If the firewall of your cloud or your own rules "
            "protect it, set node_firewall_networks: []. See docs/hosts.md#hosts-with-a-public-address.",
        )


def _check_cloud_setup(system: System) -> Iterator[Finding]:
    """Warn of nm-cloud-setup. It does nothing outside the clouds that it is set up for, so this is no error."""
    if system["has_cloud_setup"]:
        yield Finding(
            WARNING,
            "It has nm-cloud-setup enabled, whose routing rules can break the pod network. "
            "Run 'systemctl disable --now nm-cloud-setup.service nm-cloud-setup.timer', and reboot it.",
        )


def _check_service_route(facts: PreflightFacts, host: Host, routes: Sequence[str]) -> Iterator[Finding]:
    """Check that the host has a route to the Service network.

    The kernel looks for a route before the rules of kube-proxy replace the address. Only a new host reports its routes.
    """
    if not routes or "own_proxy" in host["kinds"]:
        return
    services = ipaddress.IPv4Network(facts.topology["networks"]["services"])
    with contextlib.suppress(ValueError):  # of a host that returns no networks
        if not any(services.subnet_of(ipaddress.IPv4Network(route)) for route in routes):
            yield Finding(
                ERROR if facts.applies_inventory else WARNING,
                f"It has no default route, and none for the Service network {services}. So API servers and pods with hostNetwork would reach "
                "no Service, such as a webhook. Add one, see docs/downloads.md#route-the-service-network.",
            )


def _check_unit_overrides(host: Host, observation: Observation, *, is_error: bool) -> Iterator[Finding]:
    """Report systemd overrides that block a component.

    Playbooks other than site and upgrade go on, because they may be urgent. They stop only where they would write a
    file of such a component.
    """
    overrides = observation.get("overrides")
    if not overrides:
        return
    all_components = {component.name for component in _component_table.iter_components()}
    unwanted = all_components.difference(_component_table.list_host_components(host["kinds"]))
    for name in sorted(overrides.keys() - unwanted):
        for text in overrides[name]["blocking"]:
            yield Finding(ERROR if is_error else WARNING, to_one_line(text))


def _check_ports(wanted: Sequence[_ports.Port], observation: Observation) -> Iterator[Finding]:
    components = observation["components"]
    started = set(observation["unmanaged_services"])
    for name, component in components.items():
        if component["unit"]["active"] not in ("inactive", "failed", CRASH_LOOP):
            started.add(name)
    ports = _ports.find_taken(wanted, observation["system"]["listeners"], started=started)
    # The kernel keeps the port of a tunnel while its program is stopped.
    conflicts = {port.number: port for port in ports if port.protocol == "tcp" or port.component not in components}
    for port in conflicts.values():
        protocol = "UDP " if port.protocol == "udp" else ""
        yield Finding(
            ERROR,
            f"Its {protocol}port {port.number} is in use, but {port.component} needs it. "
            f"'ss -tulpn sport = {port.number}' shows the program. If that is a part of another cluster, do not stop it, and read "
            "docs/comparison.md#migrate-from-kubeadm-or-kubespray.",
        )


def _check_firewall(host: Host, observation: Observation) -> Iterator[Finding]:
    firewall = observation["system"]["firewall"]
    if (
        not firewall
        or host["requirements"]["firewall_configured"]
        or _firewall.FIREWALLD in observation["unmanaged_services"]
    ):
        return
    yield Finding(WARNING if observation["components"] else ERROR, _firewall.format_refusal(to_one_line(firewall)))


def _check_fapolicyd(host: Host, observation: Observation) -> Iterator[Finding]:
    rules = observation["system"]["fapolicyd_rules"]
    for text in _fapolicyd.find_problems(rules, programs_directory=host["expects"]["programs_directory"]):
        yield Finding(WARNING if observation["components"] else ERROR, text)


def _check_directories(host: Host, observation: Observation) -> Iterator[Finding]:
    running = {name for name, component in observation["components"].items() if component["unit"]["process"]}
    for path, directory in observation["system"]["folders"].items():
        has_binaries = path == host["expects"]["programs_directory"]
        has_etcd_data = not has_binaries and path != "/etc/kubernetes"
        # A host that only runs etcd has nothing in /etc/kubernetes.
        has_non_root_readers = path != "/etc/kubernetes" or "node" in host["kinds"]
        problem = _find_directory_problem(
            directory, has_binaries=has_binaries, has_etcd_data=has_etcd_data, has_non_root_readers=has_non_root_readers
        )
        if problem:
            alternative = ", or choose another cluster_binaries_directory" if has_binaries else ""
            in_use = "etcd" in running if has_etcd_data else bool(running)
            yield Finding(WARNING if in_use else ERROR, f"Its directory {path} {problem}{alternative}.")
        if has_binaries and host["requirements"]["allows_selinux"]:
            for text in _selinux.find_directory_problems(
                observation["contents"], directory=path, label=directory["label"]
            ):
                yield Finding(WARNING if running else ERROR, text)


def _find_directory_problem(
    directory: DirectoryAccess, *, has_binaries: bool, has_etcd_data: bool, has_non_root_readers: bool
) -> str:
    if directory["unmounted"]:
        return f"would be on the wrong disk, because {directory['unmounted']} of /etc/fstab is not mounted: mount it"
    if directory["broken"]:
        return f"cannot be made, because {directory['broken']} is a file or a link to nothing: correct that"
    if "ro" in directory["options"]:
        return "is on a file system that is read-only: make it writable"
    if has_binaries and "noexec" in directory["options"]:
        return "is on a file system with the option noexec, so no binary would start: mount it with exec"
    if has_non_root_readers and directory["closed"]:
        return f"cannot be reached by the users of the components: run chmod o+x {directory['closed']}"
    if has_etcd_data and HIDDEN_FROM_ETCD.match(directory["real"]):
        return f"leads to {directory['real']}, which the etcd unit hides: move it, such as to /srv/etcd"
    return ""


def _check_node(host: Host, observation: Observation, plugin: NetworkPlugin) -> Iterator[Finding]:
    severity = WARNING if "kubelet" in observation["components"] else ERROR
    for text in _find_node_problems(host, observation["system"], plugin):
        yield Finding(severity, text)
    # At boot, the file of the collection wins. So the node works until somebody runs one of these commands.
    if observation["system"]["sysctl_conf_stops_forwarding"]:
        yield Finding(
            WARNING,
            "Its /etc/sysctl.conf has net.ipv4.ip_forward = 0, so 'sysctl -p' or 'sysctl --system' would cut off its "
            "pods. Remove that line, and exempt nodes from the rule that writes it. See docs/hosts.md#run-on-hardened-hosts.",
        )


def _find_node_problems(host: Host, system: System, plugin: NetworkPlugin) -> Iterator[str]:
    resolver = system["resolver"]
    cni = system["cni"]
    if resolver["loopback"] and not host["expects"]["own_resolver"]:
        yield (
            f"Its {resolver['path']} has the name server {resolver['loopback']}, which pods such as CoreDNS cannot reach. Write a file in the format of "
            "resolv.conf with servers that they can reach, and set resolvConf in workers_kubelet_config to its path."
        )
    if cni:
        yield from plugin.check_cni(cni)
    yield from _kernel_modules.describe_problems(system["unloadable_modules"])


def _check_glibc(host: Host, system: System) -> Iterator[Finding]:
    version = tuple(int(number) for number in re.findall(r"\d{1,4}", system["glibc"])[:2])
    if version and version < SUPPORTED_GLIBC and _component_table.STATIC_CONTAINERD not in host["kinds"]:
        installed = ".".join(map(str, version))
        supported = ".".join(map(str, SUPPORTED_GLIBC))
        yield Finding(
            ERROR if version < MIN_GLIBC and not host["expects"]["own_programs"] else WARNING,
            f"It has glibc {installed}, but the usual containerd is built for {supported}. "
            "Set container_runtime_static: true to install upstream's static build.",
        )
