# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the packages and firewall rules that a host lacks."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ...module_utils import _firewall
from ...module_utils._host_observation import Observation
from .._common._facts._cluster_topology import Topology
from .._settings import _system_packages
from ._preflight import _fitness


def find_missing(
    topology: Topology,
    *,
    host: str,
    observation: Observation,
    packages: Mapping[str, str],
    networks: Sequence[str] | None,
) -> dict[str, list[Any]]:
    """C(packages) has the Debian package of each binary of a node. Without C(networks), the firewall is left alone."""
    kinds = topology["hosts"][host]["kinds"]
    needed = _system_packages.list_needed(topology, kinds=kinds, of_node=packages)
    missing_packages = _find_missing_packages(needed, observation)
    if _fitness.needs_apparmor_parser(observation, kinds=kinds):
        missing_packages.append(_system_packages.APPARMOR)

    pod_networks = list(topology["network"]["pods"]) if "node" in kinds else []
    runs_firewalld = _firewall.FIREWALLD in observation["unmanaged_services"]
    firewall = _firewall.FIREWALLD if runs_firewalld else observation["system"]["firewall"]
    rules = []
    if networks:
        rules = _firewall.find_missing_rules(
            firewall, hosts=networks, pods=pod_networks, contents=observation["contents"]
        )
    blocked_networks = list(dict.fromkeys(network for network, _command in rules))

    plan = []
    if missing_packages:
        plan.append(f"Packages to install: {', '.join(missing_packages)}")
    if blocked_networks:
        plan.append(f"Networks for {firewall} to accept: {', '.join(blocked_networks)}")
    return {
        "packages": missing_packages,
        "networks": blocked_networks,
        "commands": [command for _network, command in rules],
        "plan": plan,
    }


def _find_missing_packages(needed: Mapping[str, str], observation: Observation) -> list[str]:
    """Return the packages whose commands the host lacks. C(needed) maps each command to its Debian package."""
    if observation["probes"]["/etc/redhat-release"] == "filled":
        needed = _system_packages.translate_to_red_hat(needed)
    missing_commands = {command for command, path in observation["commands"].items() if not path}
    packages = [package for command, package in needed.items() if command in missing_commands]
    return list(dict.fromkeys(packages))
