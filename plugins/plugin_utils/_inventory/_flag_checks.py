# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds flags, settings and folders that contradict what the collection sets for a component."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import node_name
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _label_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._unit_arguments import scalar

Findings = Iterator[tuple[str, str]]
"""What is wrong, and the remedy."""

API_SERVER, CONTROLLERS, SCHEDULER = "masters_api_server_flags", "masters_controller_manager_flags", "masters_scheduler_flags"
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
    "etcd_flags": "etcd_unit_template",
    "etcd_log_directory": "etcd_unit_template",
    "etcd_snapshot_directory": "etcd_snapshot_unit_template",
    "masters_audit_directory": "masters_api_server_unit_template",
    API_SERVER: "masters_api_server_unit_template",
    CONTROLLERS: "masters_controller_manager_unit_template",
    SCHEDULER: "masters_scheduler_unit_template",
}

# With a configuration file, kube-proxy reads only these flags.
PROXY_READS = re.compile(r"config|hostname-override|v|vmodule|log.*|master|cleanup|init-only|feature-gates")
SCHEDULER_IGNORES = re.compile(r"kubeconfig|profiling|contention-profiling|kube-api-.*")

LOOPBACK_TOO = ("0.0.0.0", "::", "127.0.0.1")  # noqa: S104 - compared only
SECONDS = {"h": 3600, "m": 60, "s": 1, "ms": 0.001}


def problems(inventory: Inventory) -> Iterator[Problem]:
    """Settings with which a component would not start, or would not be part of the cluster."""
    masters, members = set(inventory.masters), {*inventory.etcd, *inventory.etcd_spares}
    nodes = {*masters, *inventory.workers}
    for host in inventory.hosts:
        own = _Host(inventory, host)
        roles = ("cluster_", *(["masters_"] if host in masters else []), *(["etcd_"] if host in members else []))
        found = [*_hidden(own, roles)]
        if host in masters:
            found += [*_dashes(own, API_SERVER, CONTROLLERS, SCHEDULER), *_api_server(own), *_authentication(own), *_controllers(own)]
        if host in nodes:
            found += [*_dashes(own, KUBELET, PROXY, "flannel_flags"), *_node(own)]
        yield from (Problem(hosts=(host,), what=what, remedy=remedy) for what, remedy in found)


def warnings(inventory: Inventory) -> list[str]:
    """Flags that a component accepts and ignores, because the collection gives it a configuration file."""
    found = set()
    for host in inventory.hosts:
        own = _Host(inventory, host)
        if own.keeps(PROXY, "config"):
            found |= {(PROXY, name) for name in own.flags(PROXY) if not PROXY_READS.fullmatch(name)}
        if own.keeps(SCHEDULER, "config"):
            found |= {(SCHEDULER, name) for name in own.flags(SCHEDULER) if SCHEDULER_IGNORES.fullmatch(name)}
    return [
        f"{show(name)} in {variable} has no effect, because the component has a configuration file. Use {variable.removesuffix('flags')}config."
        for variable, name in sorted(found)
    ]


class _Host:
    """The settings of one host."""

    def __init__(self, inventory: Inventory, name: str) -> None:
        self.inventory = inventory
        self.name = name

    def given(self, variable: str) -> Any:
        return self.inventory.of(self.name, variable, None)

    def value(self, variable: str) -> Any:
        return self.inventory.of(self.name, variable, self.inventory.defaults.get(variable, self.inventory.host_defaults.get(variable)))

    def flags(self, variable: str) -> dict[str, str]:
        """The flags that the inventory adds or changes, as the unit has them."""
        return {name: scalar(value) for name, value in (self.given(variable) or {}).items() if value is not None and scalar(value)}

    def keeps(self, variable: str, flag: str) -> bool:
        """Whether the inventory leaves a flag of the collection in the unit."""
        return flag not in (self.given(variable) or {}) or flag in self.flags(variable)

    def config(self, variable: str, *path: str) -> Any:
        value = self.given(variable)
        for key in path:
            value = value.get(key) if isinstance(value, Mapping) else None
        return value


def _hidden(host: _Host, roles: tuple[str, ...]) -> Findings:
    for variable, template in SANDBOXED.items():
        value = host.given(variable)
        if not value or not variable.startswith(roles) or host.value(template) != host.inventory.host_defaults.get(template):
            continue
        if variable == "etcd_snapshot_directory" and not host.given("etcd_snapshot_schedule"):
            continue
        paths = (
            {f"{name} in {variable}": path for name, path in host.flags(variable).items()}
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


def _differs(host: _Host, variable: str, flag: str, *, setting: str) -> Findings:
    value = host.flags(variable).get(flag)
    if value and str(host.value(setting)) not in value.split(","):
        yield (
            f"{flag} in {variable} is {show(value)}, but the other components use {setting}, which is {show(host.value(setting))}",
            f"Remove the flag, and set {setting}",
        )


def _unreachable(place: str, *, port: Any = None, usual: str = "", address: Any = None) -> Findings:
    if port is not None and str(port) != usual:
        yield f"{place} sets the port {show(port)}, but a run asks port {usual} whether the component is ready", "Keep the port"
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
        r"oidc-.*", "authentication-config", "Move these settings to jwt in masters_authentication_config. See docs/howto/access.md"
    )
    if (host.given("masters_authentication_config") or {}).get("anonymous", True) is not None:
        yield from conflict(
            r"anonymous-auth",
            "authentication-config",
            "Remove it. Only health checks are anonymous, see anonymous in masters_authentication_config",
        )
    yield from conflict(
        r"authorization-(mode|webhook-.*)", "authorization-config", "Remove it. The authorizers Node and RBAC are always on"
    )
    yield from conflict(r"admission-control", "enable-admission-plugins", "Name the plugins in masters_admission_plugins")
    yield from conflict(r"service-account-signing-endpoint", "service-account-signing-key-file", "Remove it")


def _api_server(host: _Host) -> Findings:
    flags = host.flags(API_SERVER)
    yield from _differs(host, API_SERVER, "secure-port", setting="cluster_api_port")
    yield from _differs(host, API_SERVER, "service-cluster-ip-range", setting="cluster_service_network")
    yield from _unreachable(f"bind-address in {API_SERVER}", address=flags.get("bind-address"))
    ours = (
        [*ADMISSION_PLUGINS, *(host.given("masters_admission_plugins") or ())] if host.keeps(API_SERVER, "enable-admission-plugins") else []
    )
    enabled = flags["enable-admission-plugins"].split(",") if "enable-admission-plugins" in flags else ours
    if both := sorted(set(enabled) & set(flags.get("disable-admission-plugins", "").split(","))):
        yield (
            f"disable-admission-plugins in {API_SERVER} has {', '.join(both)}, but the API server does not start with a plugin that is enabled too",
            "Take it out. Or set the flag enable-admission-plugins to the plugins that stay",
        )


def _controllers(host: _Host) -> Findings:
    yield from _differs(host, CONTROLLERS, "cluster-cidr", setting="cluster_pod_network")
    yield from _differs(host, CONTROLLERS, "service-cluster-ip-range", setting="cluster_service_network")
    controllers = host.flags(CONTROLLERS)
    if controllers.get("allocate-node-cidrs") == "false" and host.value("flannel_store") != "etcd" and "cloud-provider" not in controllers:
        yield f"allocate-node-cidrs in {CONTROLLERS} is false, but flannel needs the subnet of each node", "Remove the flag"
    election = host.config("masters_scheduler_config", "leaderElection")
    keys = {"leaderElect": "leader-elect", "leaseDuration": "leader-elect-lease-duration", "renewDeadline": "leader-elect-renew-deadline"}
    from_file = {
        flag: scalar(election[key]) for key, flag in keys.items() if isinstance(election, Mapping) and election.get(key) is not None
    }
    for variable, place, flags in (
        (CONTROLLERS, CONTROLLERS, controllers),
        (SCHEDULER, f"masters_scheduler_config or {SCHEDULER}", {**from_file, **host.flags(SCHEDULER)}),
    ):
        yield from _unreachable(variable, port=flags.get("secure-port"), usual=HEALTH_PORTS[variable], address=flags.get("bind-address"))
        lease = flags.get("leader-elect-lease-duration", LEASE)
        renewal = flags.get("leader-elect-renew-deadline", RENEWAL if host.keeps(variable, "leader-elect-renew-deadline") else "10s")
        removed = isinstance(election, Mapping) and variable == SCHEDULER and election.get("renewDeadline", RENEWAL) is None
        if flags.get("leader-elect") == "false":
            if len(host.inventory.masters) > 1:
                yield f"{place} turns leader election off, so the masters would work against each other", "Keep leader election on"
        elif not removed and _seconds(lease) <= _seconds(renewal):
            yield (
                f"with {place}, the lease of the leader ({show(lease)}) is not longer than its renew deadline ({show(renewal)})",
                "Set both, and make the lease the longer one",
            )


def _seconds(duration: str) -> float:
    return sum(float(number) * SECONDS[unit] for number, unit in re.findall(r"(\d+(?:\.\d+)?)(ms|h|m|s)", duration))


def _node(host: _Host) -> Findings:
    flags = host.flags(KUBELET)
    name = flags.get("hostname-override")
    if name and name.lower() != node_name(host.name):
        yield (
            f"hostname-override in {KUBELET} differs from the name in the certificate of the node",
            "Remove the flag. A node is named after its host in the inventory",
        )
    for label in filter(None, flags.get("node-labels", "").split(",")):
        if not _label_checks.kubelet_may_set(key := label.partition("=")[0]):
            yield f"node-labels in {KUBELET} has {show(key)}, but kubelet does not start with this label", "Move the label to node_labels"
    config = "workers_kubelet_config"
    yield from _unreachable(
        f"{config} or {KUBELET}",
        port=flags.get("healthz-port", host.config(config, "healthzPort")),
        usual=HEALTH_PORTS[KUBELET],
        address=flags.get("healthz-bind-address", host.config(config, "healthzBindAddress")),
    )
    domain = flags.get("cluster-domain", host.config(config, "clusterDomain"))
    if domain and str(domain).rstrip(".") != host.value("cluster_domain"):
        yield (
            f"{config} or {KUBELET} sets the domain {show(domain)}, but DNS answers for cluster_domain",
            "Remove it, and set cluster_domain",
        )
    if listens := host.config("workers_kube_proxy_config", "healthzBindAddress"):
        address, colon, port = str(listens).rpartition(":")
        yield from _unreachable(
            "healthzBindAddress in workers_kube_proxy_config",
            port=port if colon else None,
            usual=HEALTH_PORTS[PROXY],
            address=(address.strip("[]") or None) if colon else port,
        )
