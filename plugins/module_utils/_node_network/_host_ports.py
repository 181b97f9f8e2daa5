# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks and repairs the firewall rules for the hostPorts of running pods.

The CNI plugin portmap writes them once, when a pod starts, so they stay missing after a flush of the firewall. When a
pod ends, portmap deletes them only in its current backend. So a change of the backend has to move them.
"""

from __future__ import annotations

import base64
import functools
import ipaddress
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from .. import _effects
from .._host import _host
from . import _model, _pods, _rules
from ._bridge import Repair

PLUGIN_DIRECTORY = "/opt/cni/bin"
CHAIN = "CNI-HOSTPORT-DNAT"
TABLE = "cni_hostport"
IPTABLES = "iptables"
NFTABLES = "nftables"


class _Sandbox(NamedTuple):
    """A pod sandbox that has hostPorts, with its cached CNI result and the settings of portmap for it."""

    id: str
    result: Mapping[str, Any]
    portmap: Mapping[str, Any]


class _RuleReader:
    """Finds out which sandboxes have rules. It reads the rules of each backend and IP version at most once."""

    def __init__(self, network: str, subnets: _model.NodeSubnets) -> None:
        self._network = network
        self._subnets = subnets
        self._owners: dict[tuple[str, int], set[str] | None] = {}

    def list_owners(self, backend: str) -> set[str]:
        """Return the IDs of the sandboxes that have rules for any IP version."""
        owners: set[str] = set()
        for version in self._subnets.networks:
            owners.update(self._read_owners(backend, version) or ())
        return owners

    def lacks_rules(self, sandbox: _Sandbox) -> bool:
        """Whether a rule is known to be missing. If the rules cannot be read, neither this nor has_rules() is true."""
        return any(owners is not None and sandbox.id not in owners for owners in self._read_for(sandbox))

    def has_rules(self, sandbox: _Sandbox) -> bool:
        return all(owners is not None and sandbox.id in owners for owners in self._read_for(sandbox))

    def _read_for(self, sandbox: _Sandbox) -> Iterator[set[str] | None]:
        for version in _find_ip_versions(sandbox.result):
            yield self._read_owners(_get_backend(sandbox.portmap), version)

    def _read_owners(self, backend: str, version: int) -> set[str] | None:
        """Return the sandboxes of this network whose rules are in effect; None if the rules cannot be read."""
        key = (backend, version)
        if key not in self._owners:
            if backend == IPTABLES:
                self._owners[key] = _read_iptables_owners(version, self._network)
            else:
                self._owners[key] = _read_nftables_owners(version, self._subnets)
        return self._owners[key]


def plan_repairs(cni: _model.CniConfig, subnets: _model.NodeSubnets) -> Iterator[Repair]:
    """Yield repairs that restore missing rules, and delete those in the former backend."""
    sandboxes = list(_find_sandboxes(cni))
    reader = _RuleReader(cni.name, subnets)
    without_rules = {sandbox.id: sandbox for sandbox in sandboxes if reader.lacks_rules(sandbox)}
    former_backend = NFTABLES if _get_backend(cni.portmap) == IPTABLES else IPTABLES
    left_over = reader.list_owners(former_backend) if cni.portmap else set()
    if not without_rules and not left_over:
        return
    is_ready = _pods.list_sandboxes()
    if is_ready is None:
        return

    for sandbox in without_rules.values():
        if is_ready.get(sandbox.id):
            if sandbox.id in left_over:
                state, effect = f"still in {former_backend}", _effects.HARMLESS
            else:
                state, effect = "missing", _effects.NO_HOST_PORTS
            restore = functools.partial(_restore_rules, sandbox)
            yield Repair(f"the rules for the hostPorts of running pods are {state}", restore, sandbox.id, effect=effect)

    # The rules of a running pod leave the former backend only when the current one has them.
    moved = {sandbox.id for sandbox in sandboxes if reader.has_rules(sandbox)}
    for sandbox_id in sorted(left_over):
        if sandbox_id in moved or not is_ready.get(sandbox_id):
            delete = functools.partial(_delete_rules, sandbox_id, cni.name, former_backend)
            text = f"a rule for hostPorts is left over in {former_backend}"
            yield Repair(text, delete, sandbox_id, effect=_effects.HARMLESS)


def _find_sandboxes(cni: _model.CniConfig) -> Iterator[_Sandbox]:
    for result in _pods.read_cni_results(cni.name):
        if not _find_ip_versions(result):
            continue
        portmap = _choose_portmap_settings(result, cni.portmap)
        if portmap:
            yield _Sandbox(result["containerId"], result, portmap)


def _read_iptables_owners(version: int, network: str) -> set[str] | None:
    if _rules.lacks_jump(version, "nat", "PREROUTING", CHAIN):
        return set()
    rules = _rules.list_iptables_chain(version, "nat", CHAIN)
    if rules is None:
        return None
    return set(re.findall(rf'name: \\?"{re.escape(network)}\\?" id: \\?"([^"\\]+)', rules))


def _read_nftables_owners(version: int, subnets: _model.NodeSubnets) -> set[str] | None:
    rules = _rules.list_nftables_table(f"{_rules.FAMILIES[version]} {TABLE}")
    if rules is None:
        return None
    for chain in ("prerouting", "output"):
        if not re.search(rf"chain {chain} {{[^}}]*jump hostports", rules):
            return set()
    # These rules do not name their network, so the address of the pod decides.
    targets = re.findall(r'dnat to \[?([0-9a-f.:]+?)\]?:\d+ comment "([^"]+)"', rules)
    return {sandbox_id for address, sandbox_id in targets if subnets.contains(ipaddress.ip_address(address))}


def _get_backend(plugin: Mapping[str, Any]) -> str:
    return NFTABLES if plugin.get("backend") == NFTABLES else IPTABLES


def _get_port_mappings(result: Mapping[str, Any]) -> list[dict[str, Any]]:
    capability_arguments = result.get("capabilityArgs") or {}
    return list(capability_arguments.get("portMappings") or ())


def _find_ip_versions(result: Mapping[str, Any]) -> set[int]:
    """Return the IP versions for which a sandbox has both an address and a hostPort."""
    # Runtimes differ in the case of the keys.
    host_ips = [mapping.get("hostIP") or mapping.get("HostIP") or "" for mapping in _get_port_mappings(result)]
    pod_ips = (result.get("result") or {}).get("ips") or ()
    pod_versions = {_model.get_ip_version(entry.get("address", "")) for entry in pod_ips}
    if "" in host_ips:
        return pod_versions
    return pod_versions & {_model.get_ip_version(host_ip) for host_ip in host_ips}


def _choose_portmap_settings(result: Mapping[str, Any], current: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the settings that the sandbox started with, or the current ones if their backend differs.

    Return None if portmap has written no rules for the sandbox.
    """
    try:
        config = _model.parse_object(base64.b64decode(result["config"]))
        [settings] = [plugin for plugin in config["plugins"] if plugin["type"] == "portmap"]
        capabilities = settings.get("capabilities") or {}
        if not capabilities.get("portMappings"):
            return None
        if current and _get_backend(current) != _get_backend(settings):
            settings = current
        return {**settings, "name": config["name"], "cniVersion": config["cniVersion"]}
    except (KeyError, TypeError, ValueError):
        return None


def _restore_rules(sandbox: _Sandbox) -> None:
    network = sandbox.result["networkName"]
    backend = _get_backend(sandbox.portmap)
    # With nftables, portmap would repeat the rules that the sandbox still has.
    _delete_rules(sandbox.id, network, backend)
    config = {
        **sandbox.portmap,
        "runtimeConfig": {"portMappings": _get_port_mappings(sandbox.result)},
        "prevResult": sandbox.result["result"],
    }
    _run_portmap("ADD", sandbox.id, config, interface=sandbox.result["ifName"])
    # If the pod has ended meanwhile, its rules would take the port from the next one.
    if not any(result["containerId"] == sandbox.id for result in _pods.read_cni_results(network)):
        _delete_rules(sandbox.id, network, backend)


def _delete_rules(sandbox_id: str, network: str, backend: str) -> None:
    # portmap deletes all rules of the sandbox, but only if it gets any port.
    ports = {"portMappings": [{"hostPort": 1, "containerPort": 1, "protocol": "tcp"}]}
    _run_portmap(
        "DEL",
        sandbox_id,
        {"type": "portmap", "name": network, "cniVersion": "0.3.1", "backend": backend, "runtimeConfig": ports},
    )


def _run_portmap(command: str, sandbox_id: str, config: Mapping[str, Any], *, interface: str = "eth0") -> None:
    # portmap does not enter the namespace.
    environment = {
        "CNI_COMMAND": command,
        "CNI_CONTAINERID": sandbox_id,
        "CNI_IFNAME": interface,
        "CNI_NETNS": "none",
        "CNI_PATH": PLUGIN_DIRECTORY,
    }
    _host.run([f"{PLUGIN_DIRECTORY}/portmap"], stdin=json.dumps(config).encode(), environment=environment)
