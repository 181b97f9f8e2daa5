# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds flags, settings and folders that contradict what the collection sets for a component."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _duration, _go_flags
from ansible_collections.quorate.kubernetes.plugins.module_utils._names import network, node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show
from ansible_collections.quorate.kubernetes.plugins.module_utils._settings import merge
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._formats._unit_arguments import flag_value, scalar
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _label_checks, _network
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import KUBERNETES, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream._validation import Mistake

Findings = Iterator[tuple[str, str]]
"""What is wrong, and the remedy."""

API_SERVER, CONTROLLERS, SCHEDULER = (
    "masters_api_server_flags",
    "masters_controller_manager_flags",
    "masters_scheduler_flags",
)
KUBELET, PROXY = "workers_kubelet_flags", "workers_kube_proxy_flags"

# What the roles set. A test compares these with them.
ADMISSION_PLUGINS = ("NodeRestriction", "DenyServiceExternalIPs", "EventRateLimit")
LEASE, RENEWAL = "20s", "15s"
HEALTH_PORTS = {CONTROLLERS: "10257", SCHEDULER: "10259", KUBELET: "10248", PROXY: "10256"}

HIDDEN = re.compile(r"/(home|root|run/user|tmp|var/tmp)(?=/|$)")
"""ProtectHome and PrivateTmp of systemd hide these folders from a unit."""

# The variable of the unit template that needs each folder, or the files that these flags name.
SANDBOXED = {
    "cluster_binaries_directory": "masters_api_server_unit_template",
    "etcd_data_directory": "etcd_unit_template",
    "etcd_events_directory": "etcd_events_unit_template",
    "etcd_flags": "etcd_unit_template",
    "etcd_log_directory": "etcd_unit_template",
    "etcd_snapshot_directory": "etcd_snapshot_unit_template",
    "masters_audit_directory": "masters_api_server_unit_template",
    API_SERVER: "masters_api_server_unit_template",
    CONTROLLERS: "masters_controller_manager_unit_template",
    SCHEDULER: "masters_scheduler_unit_template",
}

# Flags that name a file which has to exist. A component can write into the private /tmp of its unit.
READS_FILE = re.compile(r"(?!log-).*(file|config)")

# With a configuration file, kube-proxy reads only these flags.
PROXY_READS = re.compile(r"config|hostname-override|v|vmodule|log.*|master|cleanup|init-only")
SCHEDULER_IGNORES = re.compile(r"kubeconfig|profiling|contention-profiling|kube-api-.*")

LOOPBACK_TOO = ("0.0.0.0", "::", "127.0.0.1")  # noqa: S104 - compared only


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Settings with which a component would not start, or would not be part of the cluster."""
    masters, members = set(inventory.masters), {*inventory.etcd, *inventory.etcd_spares}
    nodes, plugin = set(inventory.nodes), _network.plugin_of(inventory)
    for host in inventory.hosts:
        own = _Host(inventory, host)
        roles = ("cluster_", *(["masters_"] if host in masters else []), *(["etcd_"] if host in members else []))
        found = [*_hidden(own, roles)]
        if host in masters:
            found += [
                *_dashes(own, API_SERVER, CONTROLLERS, SCHEDULER),
                *_api_server(own),
                *_authentication(own),
                *_controllers(own),
            ]
        if host in nodes:
            found += [*_dashes(own, KUBELET, PROXY, *plugin.flags), *_node_name(own), *_node(own), *_domain(own)]
        yield from (Problem(hosts=(host,), what=what, remedy=remedy) for what, remedy in found)


def warnings(inventory: Inventory) -> list[str]:
    """Settings that a component accepts, but that are likely mistakes. It ignores some flags, because it has a configuration file."""
    found = []
    for host in inventory.hosts:
        found += [f"{what}. {remedy}." for what, remedy in _ignored_flags(_Host(inventory, host))]
    for host in inventory.masters:
        for place, flags in _elections(_Host(inventory, host)):
            if flags["leader-elect"] in _go_flags.FALSE and len(inventory.masters) > 1:
                found.append(f"{place} turns leader election off, so the masters work against each other. Keep it on.")
    return list(dict.fromkeys(found))


def check_pool(inventory: Inventory, variables: Mapping[str, Any]) -> Iterator[Mistake]:
    """The checks of a worker, for the machines of a pool with these variables."""
    name = "machine of a pool"
    machine = _Host(dataclasses.replace(inventory, variables={**inventory.variables, name: variables}), name)
    for what, remedy in (*_dashes(machine, KUBELET, PROXY, *_network.plugin_of(inventory).flags), *_node(machine)):
        yield Mistake(what, remedy, is_error=True)
    # Machines join with these, so pools that have them keep working.
    for what, remedy in (*_domain(machine), *_ignored_flags(machine)):
        yield Mistake(what, remedy)


class _Host:
    """The settings of one host."""

    def __init__(self, inventory: Inventory, name: str) -> None:
        self.inventory = inventory
        self.name = name

    def given(self, variable: str) -> Any:
        return self.inventory.of(self.name, variable, None)

    def value(self, variable: str) -> Any:
        return self.inventory.of(
            self.name, variable, self.inventory.defaults.get(variable, self.inventory.host_defaults.get(variable))
        )

    def flags(self, variable: str) -> dict[str, str]:
        """The flags that the inventory adds or changes, as the unit has them."""
        given = self.inventory.flags(self.name, variable)
        return {name: flag_value(value) for name, value in given.items() if value is not None and scalar(value)}

    def keeps(self, variable: str, flag: str) -> bool:
        """Whether the inventory leaves a flag of the collection in the unit."""
        return flag not in (self.given(variable) or {}) or flag in self.flags(variable)

    def config(self, variable: str, *path: str) -> Any:
        value = self.given(variable)
        for key in path:
            value = value.get(key) if isinstance(value, Mapping) else None
        return value


def _ignored_flags(host: _Host) -> Findings:
    ignored = {
        SCHEDULER: [name for name in host.flags(SCHEDULER) if SCHEDULER_IGNORES.fullmatch(name)],
        PROXY: [name for name in host.flags(PROXY) if not PROXY_READS.fullmatch(name)],
    }
    for variable, names in ignored.items():
        if not host.keeps(variable, "config"):
            continue
        for name in names:
            yield (
                f"{show(name)} in {variable} has no effect, because the component has a configuration file",
                f"Use {variable.removesuffix('flags')}config",
            )


def _hidden(host: _Host, roles: tuple[str, ...]) -> Findings:
    for variable, template in SANDBOXED.items():
        value = host.given(variable)
        if (
            not value
            or not variable.startswith(roles)
            or host.value(template) != host.inventory.host_defaults.get(template)
        ):
            continue
        if variable == "etcd_snapshot_directory" and not host.inventory.of(
            host.name, "etcd_snapshot_schedule", host.inventory.scale.snapshots
        ):
            continue
        paths = (
            {f"{name} in {variable}": path for name, path in host.flags(variable).items() if READS_FILE.fullmatch(name)}
            if isinstance(value, Mapping)
            else {variable: value}
        )
        for place, path in paths.items():
            if hidden := HIDDEN.match(path):
                yield (
                    f"{place} is {show(path)}, but the sandbox of the unit hides {hidden.group()} (ProtectHome, PrivateTmp)",
                    f"Use a path outside of {hidden.group()}, such as one below /srv or /var/lib. Or give {template} a unit of your own",
                )


def _dashes(host: _Host, *variables: str) -> Findings:
    for variable in variables:
        for name in host.flags(variable):
            if name.startswith("-"):
                yield (
                    f"{variable} has {show(name)}, but the collection adds the dashes",
                    "Write the name of the flag without its leading dashes",
                )


def _differs(host: _Host, variable: str, flag: str, *, setting: str) -> tuple[str, str]:
    value = host.flags(variable)[flag]
    return (
        f"{flag} in {variable} is {show(value)}, but the other components use {setting}, which is {show(host.value(setting))}",
        f"Remove the flag, and set {setting}",
    )


def _ipv4(networks: str) -> ipaddress.IPv4Network | None:
    return next((parsed for text in networks.split(",") if (parsed := network(text))), None)


def _unreachable(place: str, *, port: Any = None, usual: str = "", address: Any = None) -> Findings:
    if port is not None and str(port) != usual:
        yield (
            f"{place} sets the port {show(port)}, but a run asks port {usual} whether the component is ready",
            "Keep the port",
        )
    if address is not None and address not in LOOPBACK_TOO:
        yield (
            f"{place} sets the address {show(address)}, but a run asks 127.0.0.1 whether the component is ready",
            "Use 0.0.0.0, or remove it",
        )


def _authentication(host: _Host) -> Findings:
    flags = host.flags(API_SERVER)

    def conflict(pattern: str, ours: str, remedy: str) -> Findings:
        if (names := sorted(name for name in flags if re.fullmatch(pattern, name))) and host.keeps(API_SERVER, ours):
            yield (
                f"{API_SERVER} has {', '.join(names)}, but the API server does not start with this and {ours}, which the collection sets",
                remedy,
            )

    yield from conflict(
        r"oidc-.*",
        "authentication-config",
        "Move these settings to jwt in masters_authentication_config. See docs/access.md#log-in-with-oidc",
    )
    if (host.given("masters_authentication_config") or {}).get("anonymous", True) is not None:
        yield from conflict(
            r"anonymous-auth",
            "authentication-config",
            "Remove it. Only health checks are anonymous, see anonymous in masters_authentication_config",
        )
    yield from conflict(
        r"authorization-(mode|webhook-.*)",
        "authorization-config",
        "Remove it. The authorizers Node and RBAC are always on",
    )
    yield from conflict(
        r"admission-control", "enable-admission-plugins", "Name the plugins in masters_admission_plugins"
    )
    yield from conflict(r"service-account-signing-endpoint", "service-account-signing-key-file", "Remove it")


def _api_server(host: _Host) -> Findings:
    flags = host.flags(API_SERVER)
    if flags.get("secure-port") not in (None, str(host.value("cluster_api_port"))):
        yield _differs(host, API_SERVER, "secure-port", setting="cluster_api_port")
    # The Services of the API and of DNS have the first and the tenth address. The size of the network does not matter to them.
    given, services = _ipv4(flags.get("service-cluster-ip-range", "")), network(host.value("cluster_service_network"))
    if given and services and given.network_address != services.network_address:
        yield _differs(host, API_SERVER, "service-cluster-ip-range", setting="cluster_service_network")
    yield from _unreachable(f"bind-address in {API_SERVER}", address=flags.get("bind-address"))
    ours = (
        [*ADMISSION_PLUGINS, *(host.given("masters_admission_plugins") or ())]
        if host.keeps(API_SERVER, "enable-admission-plugins")
        else []
    )
    enabled = flags["enable-admission-plugins"].split(",") if "enable-admission-plugins" in flags else ours
    if both := sorted(set(enabled) & set(flags.get("disable-admission-plugins", "").split(","))):
        yield (
            f"disable-admission-plugins in {API_SERVER} has {', '.join(both)}, but the API server does not start with a plugin that is enabled too",
            "Take it out. Or set the flag enable-admission-plugins to the plugins that stay",
        )


def _controllers(host: _Host) -> Findings:
    flags = host.flags(CONTROLLERS)
    if _network.plugin_of(host.inventory).store(host.inventory) == KUBERNETES:
        given, pods = _ipv4(flags.get("cluster-cidr", "")), network(host.value("cluster_pod_network"))
        if given and pods and not given.subnet_of(pods):
            yield _differs(host, CONTROLLERS, "cluster-cidr", setting="cluster_pod_network")
        if flags.get("allocate-node-cidrs") in _go_flags.FALSE and "cloud-provider" not in flags:
            yield (
                f"allocate-node-cidrs in {CONTROLLERS} is false, but {host.value('cluster_network')} needs the subnet of each node",
                "Remove the flag",
            )
    for variable in (CONTROLLERS, SCHEDULER):
        flags = host.flags(variable)
        yield from _unreachable(
            variable, port=flags.get("secure-port"), usual=HEALTH_PORTS[variable], address=flags.get("bind-address")
        )
    for place, flags in _elections(host):
        lease, renewal = flags["leader-elect-lease-duration"], flags["leader-elect-renew-deadline"]
        # Another check finds a duration without a unit.
        are_durations = all(_duration.PATTERN.fullmatch(text.lstrip("+-")) for text in (lease, renewal))
        if (
            flags["leader-elect"] not in _go_flags.FALSE
            and are_durations
            and _duration.seconds(lease) <= _duration.seconds(renewal)
        ):
            yield (
                f"with {place}, the lease of the leader ({show(lease)}) is not longer than its renew deadline ({show(renewal)})",
                "Set both, and make the lease the longer one",
            )


def _elections(host: _Host) -> Iterator[tuple[str, dict[str, str]]]:
    """The leader election of the controller manager and of the scheduler as flags, each with the variables that set it."""
    keys = {
        "leaderElect": "leader-elect",
        "leaseDuration": "leader-elect-lease-duration",
        "renewDeadline": "leader-elect-renew-deadline",
    }
    ours, of_kubernetes = (
        dict(zip(keys.values(), ("true", LEASE, RENEWAL))),
        dict(zip(keys.values(), ("true", "15s", "10s"))),
    )
    election = host.config("masters_scheduler_config", "leaderElection")
    from_file = {flag: election[key] for key, flag in keys.items() if isinstance(election, Mapping) and key in election}
    for place, flags in (
        (CONTROLLERS, merge(ours, host.inventory.flags(host.name, CONTROLLERS))),
        (f"masters_scheduler_config or {SCHEDULER}", merge(ours, from_file, host.flags(SCHEDULER))),
    ):
        yield place, {flag: flag_value(flags.get(flag, "")) or default for flag, default in of_kubernetes.items()}


def _node_name(host: _Host) -> Findings:
    name = host.flags(KUBELET).get("hostname-override")
    if name and name.lower() != node_name(host.name):
        yield (
            f"hostname-override in {KUBELET} differs from the name in the certificate of the node",
            "Remove the flag. A node is named after its host in the inventory",
        )


def _node(host: _Host) -> Findings:
    flags = host.flags(KUBELET)
    for label in filter(None, flags.get("node-labels", "").split(",")):
        if not _label_checks.kubelet_may_set(key := label.partition("=")[0]):
            yield (
                f"node-labels in {KUBELET} has {show(key)}, but kubelet does not start with this label",
                "Move the label to node_labels",
            )
    config = "workers_kubelet_config"
    yield from _unreachable(
        f"{config} or {KUBELET}",
        port=flags.get("healthz-port", host.config(config, "healthzPort")),
        usual=HEALTH_PORTS[KUBELET],
        address=flags.get("healthz-bind-address", host.config(config, "healthzBindAddress")),
    )
    if listens := host.config("workers_kube_proxy_config", "healthzBindAddress"):
        address, colon, port = str(listens).rpartition(":")
        yield from _unreachable(
            "healthzBindAddress in workers_kube_proxy_config",
            port=port if colon else None,
            usual=HEALTH_PORTS[PROXY],
            address=(address.strip("[]") or None) if colon else port,
        )


def _domain(host: _Host) -> Findings:
    config = "workers_kubelet_config"
    domain = host.flags(KUBELET).get("cluster-domain", host.config(config, "clusterDomain"))
    inventory = host.inventory
    own_dns = any(
        inventory.option(master, "addons_coredns") is False or inventory.of(master, "addons_corefile_template", "")
        for master in inventory.masters
    )
    if domain and not own_dns and str(domain).rstrip(".") != host.value("cluster_domain"):
        yield (
            f"{config} or {KUBELET} sets the domain {show(domain)}, but DNS answers for cluster_domain",
            "Remove it, and set cluster_domain",
        )
