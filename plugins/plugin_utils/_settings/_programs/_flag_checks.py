# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds flags, settings and paths that contradict what the collection sets."""

from __future__ import annotations

import dataclasses
import ipaddress
import re
from collections.abc import Iterator, Mapping
from pathlib import PurePosixPath
from typing import Any

from ....module_utils import _duration, _go_flags
from ....module_utils._merge import merge
from ....module_utils._names import parse_ipv4_network, to_node_name
from ....module_utils._problem import Effect, Problem, show
from ..._common._formats._unit_arguments import format_flag_value
from .. import _cluster_checks
from .._hosts import _label_checks
from .._model import KUBERNETES, Inventory, ProblemTexts
from .._network import _network
from . import _ineffective_settings, _pasted_settings
from ._host_settings import API_SERVER, CONTROLLERS, KUBELET, PROXY, SCHEDULER, HostSettings

# What the roles set. A test compares these with them.
ADMISSION_PLUGINS = ("NodeRestriction", "DenyServiceExternalIPs", "EventRateLimit")
LEASE_DURATION = "20s"
RENEW_DEADLINE = "15s"
HEALTH_PORTS = {CONTROLLERS: "10257", SCHEDULER: "10259", KUBELET: "10248", PROXY: "10256"}

# The flag for each key of leaderElection in the configuration of the scheduler.
ELECTION_FLAGS = {
    "leaderElect": "leader-elect",
    "leaseDuration": "leader-elect-lease-duration",
    "renewDeadline": "leader-elect-renew-deadline",
}
ROLE_ELECTION = {
    "leader-elect": "true",
    "leader-elect-lease-duration": LEASE_DURATION,
    "leader-elect-renew-deadline": RENEW_DEADLINE,
}
UPSTREAM_ELECTION = {"leader-elect": "true", "leader-elect-lease-duration": "15s", "leader-elect-renew-deadline": "10s"}

HIDDEN_DIRECTORY = re.compile(r"/(home|root|run/user|tmp|var/tmp)(?=/|$)")
"""ProtectHome and PrivateTmp of systemd hide these directories from a unit."""

# The variable of the unit template that needs each directory, or the files that these flags name.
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

# Flags that name a file to write, and the variables with the directories that the sandbox leaves writable.
WRITES_FILE = {
    API_SERVER: (("audit-log-path", "debug-socket-path"), ("masters_audit_directory",)),
    "etcd_flags": (("log-outputs",), ("etcd_data_directory", "etcd_log_directory")),
}
ALWAYS_WRITABLE = ("/dev", "/tmp", "/var/tmp")  # noqa: S108 - compared only
ADDRESSES_WITH_LOOPBACK = ("0.0.0.0", "::", "127.0.0.1")  # noqa: S104 - compared only


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Report settings with which a component would not start, or would not be part of the cluster."""
    masters = set(inventory.masters)
    members = {*inventory.etcd, *inventory.etcd_spares}
    nodes = set(inventory.nodes)
    for name in inventory.hosts:
        host = HostSettings(inventory, name)
        role_prefixes = ["cluster_"]
        if name in masters:
            role_prefixes.append("masters_")
        if name in members:
            role_prefixes.append("etcd_")
        problems = list(_check_hidden_paths(host, tuple(role_prefixes)))
        problems += _check_written_paths(host, tuple(role_prefixes))
        if name in masters:
            problems += _check_api_server(host)
            problems += _check_authentication(host)
            problems += _check_controllers(host)
            problems += _check_lease_durations(host)
            problems += _pasted_settings.check_master(host)
        if name in members:
            problems += _pasted_settings.check_member(host)
        if name in nodes:
            problems += _check_node_name(host)
            problems += _check_node(host)
            problems += _check_domain(host)
        for what, remedy in problems:
            yield Problem(hosts=(name,), what=what, remedy=remedy, effect=Effect.NO_START)


def find_warnings(inventory: Inventory) -> list[str]:
    """Warn about settings that a component accepts, but that are likely mistakes."""
    messages = []
    for host in inventory.masters:
        for place, flags in _list_leader_elections(HostSettings(inventory, host)):
            if flags["leader-elect"] in _go_flags.FALSE and len(inventory.masters) > 1:
                messages.append(
                    f"{place} turns leader election off, so the masters work against each other. Keep it on."
                )
    return list(dict.fromkeys(messages))


def check_pool(inventory: Inventory, variables: Mapping[str, Any]) -> Iterator[Problem]:
    """Run the checks of a worker for the machines of a pool, which have these variables."""
    name = "machine of a pool"
    with_machine = dataclasses.replace(inventory, variables={**inventory.variables, name: variables})
    machine = HostSettings(with_machine, name)
    for what, remedy in _check_node(machine):
        yield Problem(what, remedy, effect=Effect.NO_START)
    ineffective = _ineffective_settings.check_node(machine, subnets=_cluster_checks.compute_subnets(inventory))
    for what, remedy in (*ineffective, *_check_domain(machine), *_check_pool_provider_id(machine)):
        yield Problem(what, remedy, effect=Effect.INEFFECTIVE)


def _check_pool_provider_id(machine: HostSettings) -> ProblemTexts:
    """Report a provider ID. kubelet sets it only in a Node that it creates, and the approver creates those of pools."""
    config = "workers_kubelet_config"
    provider_id = machine.get_flags(KUBELET).get("provider-id") or machine.get_config(config, "providerID")
    if provider_id:
        yield (
            f"{KUBELET} or {config} gives its machines the provider ID {show(provider_id)}, "
            "but only a cloud controller manager can set that of their Nodes",
            "Move it to the host_vars of the host that it identifies, or remove it",
        )


def _check_hidden_paths(host: HostSettings, role_prefixes: tuple[str, ...]) -> ProblemTexts:
    """Report paths that a component cannot see from the sandbox of its systemd unit."""
    for variable, template in SANDBOXED.items():
        value = host.get_given(variable)
        if not value or not variable.startswith(role_prefixes):
            continue
        if _has_custom_unit(host, variable):
            continue
        if variable == "etcd_snapshot_directory" and not host.get_value("etcd_snapshot_schedule"):
            continue
        if isinstance(value, Mapping):
            flags = host.get_flags(variable)
            files = {f"{name} in {variable}": text for name, text in flags.items() if READS_FILE.fullmatch(name)}
            paths = [(place, path) for place, text in files.items() for path in text.split(",")]
        else:
            paths = [(variable, value)]
        for place, path in paths:
            if hidden := HIDDEN_DIRECTORY.match(path):
                yield (
                    f"{place} is {show(path)}, but the sandbox of the unit hides {hidden.group()} (ProtectHome, PrivateTmp)",
                    f"Use a path outside of {hidden.group()}, such as one below /srv or /var/lib. Or give {template} a unit of your own",
                )


def _check_written_paths(host: HostSettings, role_prefixes: tuple[str, ...]) -> ProblemTexts:
    """Report files that a component cannot write from the sandbox of its systemd unit."""
    for variable, (names, directory_variables) in WRITES_FILE.items():
        if not variable.startswith(role_prefixes) or _has_custom_unit(host, variable):
            continue
        flags = host.get_flags(variable)
        writable = [*ALWAYS_WRITABLE, *filter(None, map(host.get_value, directory_variables))]
        for name in names:
            paths = [PurePosixPath(text) for text in flags.get(name, "").split(",") if text.startswith("/")]
            for path in paths:
                if not any(path.is_relative_to(directory) for directory in writable):
                    yield (
                        f"{name} in {variable} has {show(str(path))}, but the sandbox of the unit makes that directory read-only",
                        f"Use a path below {directory_variables[0]}. "
                        "To change that variable, give it a directory of its own, because the component will own it",
                    )


def _has_custom_unit(host: HostSettings, variable: str) -> bool:
    template = SANDBOXED[variable]
    return bool(host.get_value(template) != host.inventory.host_defaults.get(template))


def _describe_mismatch(host: HostSettings, variable: str, flag: str, *, setting: str) -> tuple[str, str]:
    value = host.get_flags(variable)[flag]
    return (
        f"{flag} in {variable} is {show(value)}, but the other components use {setting}, which is {show(host.get_value(setting))}",
        f"Remove the flag, and set {setting}",
    )


def _find_ipv4_network(networks: str) -> ipaddress.IPv4Network | None:
    for text in networks.split(","):
        if parsed := parse_ipv4_network(text):
            return parsed
    return None


def _check_health_endpoint(
    place: str, *, port: Any = None, expected_port: str = "", address: Any = None
) -> ProblemTexts:
    if port is not None and str(port) != expected_port:
        yield (
            f"{place} sets the port {show(port)}, but a run asks port {expected_port} whether the component is ready",
            "Keep the port",
        )
    if address is not None and address not in ADDRESSES_WITH_LOOPBACK:
        yield (
            f"{place} sets the address {show(address)}, but a run asks 127.0.0.1 whether the component is ready",
            "Use 0.0.0.0, or remove it",
        )


def _check_authentication(host: HostSettings) -> ProblemTexts:
    flags = host.get_flags(API_SERVER)

    def check_conflict(pattern: str, role_flag: str, remedy: str) -> ProblemTexts:
        names = sorted(name for name in flags if re.fullmatch(pattern, name))
        if names and host.keeps_flag(API_SERVER, role_flag):
            yield (
                f"{API_SERVER} has {', '.join(names)}, but the API server does not start with this and {role_flag}, which the collection sets",
                remedy,
            )

    yield from check_conflict(
        r"oidc-.*",
        "authentication-config",
        "Move these settings to jwt in masters_authentication_config. See docs/access.md#log-in-with-oidc",
    )
    authentication = host.get_given("masters_authentication_config") or {}
    anonymous = authentication.get("anonymous", True)
    if isinstance(anonymous, Mapping) and anonymous.get("enabled") is False and anonymous.get("conditions", True):
        yield (
            "masters_authentication_config turns anonymous off, but the API server does not start with this and "
            "the conditions that the collection sets",
            "Remove it. Only health checks are anonymous, and the load balancers need them",
        )
    if anonymous is not None:
        yield from check_conflict(
            r"anonymous-auth",
            "authentication-config",
            "Remove it. Only health checks are anonymous, see anonymous in masters_authentication_config",
        )
    yield from check_conflict(
        r"authorization-(mode|webhook-.*)",
        "authorization-config",
        "Remove it. The authorizers Node and RBAC are always on",
    )
    yield from check_conflict(
        r"admission-control", "enable-admission-plugins", "Name the plugins in masters_admission_plugins"
    )
    yield from check_conflict(r"service-account-signing-endpoint", "service-account-signing-key-file", "Remove it")


def _check_api_server(host: HostSettings) -> ProblemTexts:
    flags = host.get_flags(API_SERVER)
    if flags.get("secure-port") not in (None, str(host.get_value("cluster_api_port"))):
        yield _describe_mismatch(host, API_SERVER, "secure-port", setting="cluster_api_port")
    # The Services of the API and of DNS have the first and the tenth address. The size of the network does not matter
    # to them.
    given = _find_ipv4_network(flags.get("service-cluster-ip-range", ""))
    services = parse_ipv4_network(host.get_value("cluster_service_network"))
    if given and services and given.network_address != services.network_address:
        yield _describe_mismatch(host, API_SERVER, "service-cluster-ip-range", setting="cluster_service_network")
    yield from _check_health_endpoint(f"bind-address in {API_SERVER}", address=flags.get("bind-address"))
    if "enable-admission-plugins" in flags:
        enabled = flags["enable-admission-plugins"].split(",")
    elif host.keeps_flag(API_SERVER, "enable-admission-plugins"):
        enabled = list(ADMISSION_PLUGINS)
        enabled += host.get_given("masters_admission_plugins") or ()
    else:
        enabled = []
    disabled = flags.get("disable-admission-plugins", "").split(",")
    if both := sorted(set(enabled) & set(disabled)):
        yield (
            f"disable-admission-plugins in {API_SERVER} has {', '.join(both)}, but the API server does not start with a plugin that is enabled too",
            "Take it out. Or set the flag enable-admission-plugins to the plugins that stay",
        )


def _check_controllers(host: HostSettings) -> ProblemTexts:
    flags = host.get_flags(CONTROLLERS)
    if _network.get_plugin(host.inventory).get_store(host.inventory) == KUBERNETES:
        given = _find_ipv4_network(flags.get("cluster-cidr", ""))
        pods = parse_ipv4_network(host.get_value("cluster_pod_network"))
        if given and pods and not given.subnet_of(pods):
            yield _describe_mismatch(host, CONTROLLERS, "cluster-cidr", setting="cluster_pod_network")
        if flags.get("allocate-node-cidrs") in _go_flags.FALSE and "cloud-provider" not in flags:
            yield (
                f"allocate-node-cidrs in {CONTROLLERS} is false, but {host.get_value('cluster_network')} needs the subnet of each node",
                "Remove the flag",
            )
    for variable in (CONTROLLERS, SCHEDULER):
        flags = host.get_flags(variable)
        yield from _check_health_endpoint(
            variable,
            port=flags.get("secure-port"),
            expected_port=HEALTH_PORTS[variable],
            address=flags.get("bind-address"),
        )


def _check_lease_durations(host: HostSettings) -> ProblemTexts:
    for place, flags in _list_leader_elections(host):
        if flags["leader-elect"] in _go_flags.FALSE:
            continue
        lease = flags["leader-elect-lease-duration"]
        renewal = flags["leader-elect-renew-deadline"]
        # Another check finds a duration without a unit.
        are_durations = all(_duration.PATTERN.fullmatch(text.lstrip("+-")) for text in (lease, renewal))
        if are_durations and _duration.parse_seconds(lease) <= _duration.parse_seconds(renewal):
            yield (
                f"with {place}, the lease of the leader ({show(lease)}) is not longer than its renew deadline ({show(renewal)})",
                "Set both, and make the lease the longer one",
            )


def _list_leader_elections(host: HostSettings) -> Iterator[tuple[str, dict[str, str]]]:
    """Yield the leader election flags of the controller manager and the scheduler, each after its variables."""
    election = host.get_config("masters_scheduler_config", "leaderElection")
    from_file = {}
    if isinstance(election, Mapping):
        from_file = {flag: election[key] for key, flag in ELECTION_FLAGS.items() if key in election}
    flags_by_place = {
        CONTROLLERS: merge(ROLE_ELECTION, host.inventory.get_flags(host.name, CONTROLLERS)),
        f"masters_scheduler_config or {SCHEDULER}": merge(ROLE_ELECTION, from_file, host.get_flags(SCHEDULER)),
    }
    for place, flags in flags_by_place.items():
        yield (
            place,
            {flag: format_flag_value(flags.get(flag, "")) or default for flag, default in UPSTREAM_ELECTION.items()},
        )


def _check_node_name(host: HostSettings) -> ProblemTexts:
    name = host.get_flags(KUBELET).get("hostname-override")
    if name and name.lower() != to_node_name(host.name):
        yield (
            f"hostname-override in {KUBELET} differs from the name in the certificate of the node",
            "Remove the flag. A node is named after its host in the inventory",
        )


def _check_node(host: HostSettings) -> ProblemTexts:
    yield from _pasted_settings.check_node(host)
    flags = host.get_flags(KUBELET)
    for label in filter(None, flags.get("node-labels", "").split(",")):
        key = label.partition("=")[0]
        if not _label_checks.is_allowed_in_kubelet_flag(key):
            yield (
                f"node-labels in {KUBELET} has {show(key)}, but kubelet does not start with this label",
                "Move the label to node_labels",
            )
    config = "workers_kubelet_config"
    yield from _check_health_endpoint(
        f"{config} or {KUBELET}",
        port=flags.get("healthz-port", host.get_config(config, "healthzPort")),
        expected_port=HEALTH_PORTS[KUBELET],
        address=flags.get("healthz-bind-address", host.get_config(config, "healthzBindAddress")),
    )
    if bind_address := host.get_config("workers_kube_proxy_config", "healthzBindAddress"):
        address, port = _split_bind_address(str(bind_address))
        place = "healthzBindAddress in workers_kube_proxy_config"
        yield from _check_health_endpoint(place, port=port, expected_port=HEALTH_PORTS[PROXY], address=address)


def _split_bind_address(text: str) -> tuple[str | None, str | None]:
    """Split ADDRESS:PORT. A missing part is None."""
    if ":" not in text:
        return text, None
    address, port = text.rsplit(":", 1)
    return address.strip("[]") or None, port


def _check_domain(host: HostSettings) -> ProblemTexts:
    config = "workers_kubelet_config"
    domain = host.get_flags(KUBELET).get("cluster-domain", host.get_config(config, "clusterDomain"))
    inventory = host.inventory
    has_custom_dns = any(
        inventory.get_option(master, "addons_coredns") is False
        or inventory.get_variable(master, "addons_corefile_template", "")
        for master in inventory.masters
    )
    if domain and not has_custom_dns and str(domain).rstrip(".") != host.get_value("cluster_domain"):
        yield (
            f"{config} or {KUBELET} sets the domain {show(domain)}, but DNS answers for cluster_domain",
            "Remove it, and set cluster_domain",
        )
