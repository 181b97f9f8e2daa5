# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: host_preparation
short_description: Internal. Find the packages and firewall rules that a host lacks
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Compares what a host of its kinds needs with its observation.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
  host:
    description:
      - Name of the host in the inventory.
    type: str
    required: true
  observation:
    description:
      - The fact C(host_observation).
    type: dict
    required: true
  packages:
    description:
      - The Debian package of each binary that a node needs.
    type: dict
    required: true
  networks:
    description:
      - The networks of the hosts, for firewalld and ufw. If there are none, the firewall is left alone.
    type: raw
    required: true
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ..module_utils import _firewall
from ..module_utils._host_observation import Observation
from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._observe._preflight import _fitness
from ..plugin_utils._settings import _system_packages


def host_preparation(
    _input: Topology,
    *,
    host: str,
    observation: Observation,
    packages: Mapping[str, str],
    networks: Sequence[str] | None,
) -> dict[str, list[Any]]:
    kinds = _input["hosts"][host]["kinds"]
    needed = _system_packages.list_needed(_input, kinds=kinds, of_node=packages)
    missing_packages = _find_missing_packages(needed, observation)
    if _fitness.needs_apparmor_parser(observation, kinds=kinds):
        missing_packages.append(_system_packages.APPARMOR)

    pod_networks = list(_input["network"]["pods"]) if "node" in kinds else []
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


class FilterModule:
    """The filter host_preparation."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"host_preparation": host_preparation}
