# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: holds the rules for hostPorts against the running pods.

The plugin portmap writes them once, when a pod starts. So they stay away after a flush of the firewall. When a pod ends, it deletes them only
in the backend that it has then. So a change of the backend has to move them.
"""

from __future__ import annotations

import base64
import contextlib
import functools
import ipaddress
import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _pods, _rules
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network._bridge import Repair

PLUGINS = "/opt/cni/bin"
CHAIN = "CNI-HOSTPORT-DNAT"
TABLE = "cni_hostport"
IPTABLES, NFTABLES = "iptables", "nftables"


def repairs(cni: _model.Cni, subnets: _model.Subnets) -> Iterator[Repair]:
    """The rules of a sandbox leave the former backend only when the present one has them."""
    mapped = [
        (one, plugin) for one in _pods.results(cni.name) if _versions(one) and (plugin := _plugin(one, cni.portmap))
    ]
    owners = functools.lru_cache(maxsize=None)(functools.partial(_owners, network=cni.name, subnets=subnets))

    def lacks_rules(one: Mapping[str, Any], plugin: Mapping[str, Any]) -> bool:
        found = (owners(_backend(plugin), version) for version in _versions(one))
        return any(names is not None and one["containerId"] not in names for names in found)

    lacking = {one["containerId"]: (one, plugin) for one, plugin in mapped if lacks_rules(one, plugin)}
    former = NFTABLES if _backend(cni.portmap) == IPTABLES else IPTABLES
    left = {name for version in subnets.networks for name in owners(former, version) or ()} if cni.portmap else set()
    ready = _pods.sandboxes() if lacking or left else None
    if ready is None:
        return
    for name, (one, plugin) in lacking.items():
        if ready.get(name):
            state = f"still in {former}" if name in left else "missing"
            yield Repair(
                f"the rules for the hostPorts of running pods are {state}",
                functools.partial(_restore, one, plugin),
                name,
            )
    moved = {
        one["containerId"]
        for one, plugin in mapped
        if all(one["containerId"] in (owners(_backend(plugin), version) or ()) for version in _versions(one))
    }
    for name in sorted(left):
        if name in moved or not ready.get(name):
            yield Repair(
                f"a rule for hostPorts is left over in {former}",
                functools.partial(_delete, name, cni.name, former),
                name,
            )


def _backend(plugin: Mapping[str, Any]) -> str:
    return NFTABLES if plugin.get("backend") == NFTABLES else IPTABLES


def _owners(backend: str, version: int, *, network: str, subnets: _model.Subnets) -> set[str] | None:
    """The sandboxes of this network that have rules in effect; None if they cannot be read."""
    if backend == IPTABLES:
        rules = "" if _rules.lacks_jump(version, "nat", "PREROUTING", CHAIN) else _rules.listed(version, "nat", CHAIN)
        return (
            None if rules is None else set(re.findall(rf'name: \\?"{re.escape(network)}\\?" id: \\?"([^"\\]+)', rules))
        )
    rules = _rules.listed_table(f"{_rules.FAMILIES[version]} {TABLE}")
    if rules is None:
        return None
    is_reached = all(re.search(rf"chain {chain} {{[^}}]*jump hostports", rules) for chain in ("prerouting", "output"))
    # These rules do not name their network.
    found = re.findall(r'dnat to \[?([0-9a-f.:]+?)\]?:\d+ comment "([^"]+)"', rules) if is_reached else []
    return {
        name for address, name in found if any(ipaddress.ip_address(address) in one.network for one in subnets.gateways)
    }


def _mappings(result: Mapping[str, Any]) -> list[dict[str, Any]]:
    return list((result.get("capabilityArgs") or {}).get("portMappings") or ())


def _versions(result: Mapping[str, Any]) -> set[int]:
    """The versions of IP for which a sandbox has both an address and a hostPort. Runtimes differ in the case of the keys."""
    hosts = [one.get("hostIP") or one.get("HostIP") or "" for one in _mappings(result)]
    own = {6 if ":" in one.get("address", "") else 4 for one in (result.get("result") or {}).get("ips") or ()}
    return {version for version in own for host in hosts if not host or (":" in host) == (version == 6)}


def _plugin(result: Mapping[str, Any], present: Mapping[str, Any]) -> dict[str, Any] | None:
    """The settings of portmap when the sandbox started, or the present ones if their backend differs. None if it has written no rules."""
    with contextlib.suppress(KeyError, TypeError, ValueError):
        config = _model.parse_object(base64.b64decode(result["config"]))
        [plugin] = [one for one in config["plugins"] if one["type"] == "portmap"]
        if (plugin.get("capabilities") or {}).get("portMappings"):
            chosen = present if present and _backend(present) != _backend(plugin) else plugin
            return {**chosen, "name": config["name"], "cniVersion": config["cniVersion"]}
    return None


def _restore(result: Mapping[str, Any], plugin: Mapping[str, Any]) -> None:
    name, network = result["containerId"], result["networkName"]
    # With nftables, portmap would repeat the rules that the sandbox still has.
    _delete(name, network, _backend(plugin))
    given = {**plugin, "runtimeConfig": {"portMappings": _mappings(result)}, "prevResult": result["result"]}
    _run("ADD", name, given, interface=result["ifName"])
    # If the pod has ended meanwhile, its rules would take the port from the next one.
    if not any(one["containerId"] == name for one in _pods.results(network)):
        _delete(name, network, _backend(plugin))


def _delete(name: str, network: str, backend: str) -> None:
    # portmap deletes all rules of the sandbox, but only if it gets any port.
    ports = {"portMappings": [{"hostPort": 1, "containerPort": 1, "protocol": "tcp"}]}
    _run(
        "DEL",
        name,
        {"type": "portmap", "name": network, "cniVersion": "0.3.1", "backend": backend, "runtimeConfig": ports},
    )


def _run(command: str, name: str, given: Mapping[str, Any], *, interface: str = "eth0") -> None:
    # portmap does not enter the namespace.
    environment = {
        "CNI_COMMAND": command,
        "CNI_CONTAINERID": name,
        "CNI_IFNAME": interface,
        "CNI_NETNS": "none",
        "CNI_PATH": PLUGINS,
    }
    _host.run([f"{PLUGINS}/portmap"], stdin=json.dumps(given).encode(), environment=environment)
