# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds and restores the rules for the hostPorts of running pods.

The plugin portmap writes them once, when a pod starts. So they stay away after a flush of the firewall.
"""

from __future__ import annotations

import base64
import contextlib
import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.module_utils._node_network import _model, _pods, _rules

PLUGINS = "/opt/cni/bin"
CHAIN = "CNI-HOSTPORT-DNAT"


def lost(cni: _model.Cni) -> list[dict[str, Any]]:
    """The results of the plugins for each running sandbox that lacks its rules."""
    mapped = [one for one in _pods.results(cni.name) if _versions(one) and _input(one)]
    rules = {version: _dispatch(version) for version in {version for one in mapped for version in _versions(one)}}
    lacking = [
        one for one in mapped if any((text := rules[version]) is not None and one["containerId"] not in text for version in _versions(one))
    ]
    ready = (_pods.sandboxes() or {}) if lacking else {}
    return [one for one in lacking if ready.get(one["containerId"])]


def _dispatch(version: int) -> str | None:
    """The rules that lead to those of each sandbox, and name it; None if they cannot be read."""
    return "" if _rules.lacks_jump(version, "nat", "PREROUTING", CHAIN) else _rules.listed(version, "nat", CHAIN)


def _mappings(result: Mapping[str, Any]) -> list[dict[str, Any]]:
    return list((result.get("capabilityArgs") or {}).get("portMappings") or ())


def _versions(result: Mapping[str, Any]) -> set[int]:
    """The versions of IP for which a sandbox has both an address and a hostPort. Runtimes differ in the case of the keys."""
    hosts = [one.get("hostIP") or one.get("HostIP") or "" for one in _mappings(result)]
    own = {6 if ":" in one.get("address", "") else 4 for one in (result.get("result") or {}).get("ips") or ()}
    return {version for version in own for host in hosts if not host or (":" in host) == (version == 6)}


def _input(result: Mapping[str, Any]) -> dict[str, Any] | None:
    """What portmap got when the sandbox started; None if it has written no rules of iptables."""
    with contextlib.suppress(KeyError, TypeError, ValueError):
        config = _model.parse_object(base64.b64decode(result["config"]))
        [plugin] = [one for one in config["plugins"] if one["type"] == "portmap"]
        if (plugin.get("capabilities") or {}).get("portMappings") and plugin.get("backend", "iptables") == "iptables":
            given = {"runtimeConfig": {"portMappings": _mappings(result)}, "prevResult": result["result"]}
            return {**plugin, "name": config["name"], "cniVersion": config["cniVersion"], **given}
    return None


def restore(result: Mapping[str, Any]) -> None:
    _run("ADD", result)
    # If the pod has ended meanwhile, its rules would take the port from the next one.
    if not any(one["containerId"] == result["containerId"] for one in _pods.results(result["networkName"])):
        _run("DEL", result)


def _run(command: str, result: Mapping[str, Any]) -> None:
    environment = {
        "CNI_COMMAND": command,
        "CNI_CONTAINERID": result["containerId"],
        "CNI_IFNAME": result["ifName"],
        # portmap does not enter it.
        "CNI_NETNS": result.get("netns") or "none",
        "CNI_PATH": PLUGINS,
    }
    _host.run([f"{PLUGINS}/portmap"], stdin=json.dumps(_input(result)).encode(), environment=environment)
