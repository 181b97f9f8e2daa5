# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: host_preparation
short_description: Find the packages and firewall rules that a host lacks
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

EXAMPLES = r"""
lacks: >-
  {{ cluster_topology | quorate.kubernetes.host_preparation(host=inventory_hostname, observation=observation, packages=node_packages, networks=[]) }}
"""

RETURN = r"""
_value:
  description: The C(packages) to install, the C(networks) that the firewall still blocks, the C(commands) that open it, and sentences in C(plan).
  type: dict
  sample: {packages: [ipset], networks: [], commands: [], plan: ["Packages to install: ipset"]}
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _firewall
from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _system_packages
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness


def host_preparation(
    _input: Topology,
    *,
    host: str,
    observation: Observation,
    packages: Mapping[str, str],
    networks: Sequence[str] | None,
) -> dict[str, list[Any]]:
    kinds = _input["hosts"][host]["kinds"]
    missing = _missing(_system_packages.needed(_input, kinds=kinds, of_node=packages), observation)
    missing += [_system_packages.APPARMOR] * _fitness.needs_apparmor_parser(observation, kinds=kinds)
    pods = list(_input["network"]["pods"]) if "node" in kinds else []
    firewall = (
        _firewall.FIREWALLD
        if _firewall.FIREWALLD in observation["unmanaged_services"]
        else observation["system"]["firewall"]
    )
    commands = (
        _firewall.missing_rules(firewall, hosts=networks, pods=pods, contents=observation["contents"])
        if networks
        else []
    )
    blocked = list(dict.fromkeys(network for network, _command in commands))
    steps = {"Packages to install": missing, f"Networks for {firewall} to accept": blocked}
    return {
        "packages": missing,
        "networks": blocked,
        "commands": [command for _network, command in commands],
        "plan": [f"{step}: {', '.join(names)}" for step, names in steps.items() if names],
    }


def _missing(needed: Mapping[str, str], observation: Observation) -> list[str]:
    named = _system_packages.for_red_hat(needed) if observation["probes"]["/etc/redhat-release"] == "filled" else needed
    absent = {command for command, path in observation["commands"].items() if not path}
    return list(dict.fromkeys(package for command, package in named.items() if command in absent))


class FilterModule:
    """The filter host_preparation."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"host_preparation": host_preparation}
