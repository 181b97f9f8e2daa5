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
      - The Debian package of each program that a node needs.
    type: dict
    required: true
  networks:
    description:
      - The networks of the hosts, for firewalld. If there are none, firewalld is left alone.
    type: raw
    required: true
"""

EXAMPLES = r"""
lacks: >-
  {{ cluster_topology | quorate.kubernetes.host_preparation(host=inventory_hostname, observation=observation, packages=node_packages, networks=[]) }}
"""

RETURN = r"""
_value:
  description: The C(packages) to install, the C(networks) that firewalld still blocks, and both as sentences in C(plan).
  type: dict
  sample: {packages: [ipset], networks: [], plan: ["Packages to install: ipset"]}
"""

import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

RED_HAT_NAMES = {"conntrack": "conntrack-tools", "iptables": "iptables-nft", "mount": "util-linux"}
"""Packages that have another name than in Debian."""


def host_preparation(
    _input: Mapping[str, Any], *, host: str, observation: Mapping[str, Any], packages: Mapping[str, str], networks: Sequence[str] | None
) -> dict[str, list[str]]:
    kinds = _input["hosts"][host]["kinds"]
    # A host that is only a member of etcd needs openssl for its keys.
    needed = dict(packages) if "node" in kinds else {"openssl": "openssl"}
    if ("node" in kinds and _input["api"]["balanced"]) or "node_metrics" in kinds:
        needed["haproxy"] = "haproxy"
    missing = _missing(needed, observation)
    pods = [_input["networks"]["pods"]] if "node" in kinds else []
    blocked = _blocked([*pods, *networks], observation) if networks else []
    steps = {"Packages to install": missing, "Networks for firewalld to accept": blocked}
    return {"packages": missing, "networks": blocked, "plan": [f"{step}: {', '.join(names)}" for step, names in steps.items() if names]}


def _missing(needed: Mapping[str, str], observation: Mapping[str, Any]) -> list[str]:
    names = RED_HAT_NAMES if observation["probes"]["/etc/redhat-release"] == "filled" else {}
    absent = {command for command, path in observation["commands"].items() if not path}
    return list(dict.fromkeys(names.get(package, package) for command, package in needed.items() if command in absent))


def _blocked(networks: Sequence[str], observation: Mapping[str, Any]) -> list[str]:
    """Networks whose connections firewalld would block. Its zone trusted accepts all connections."""
    if "firewalld" not in observation["unmanaged_services"]:
        return []
    trusted = re.findall(r'address="([^"]+)"', observation["contents"]["/etc/firewalld/zones/trusted.xml"] or "")
    return [network for network in networks if network not in trusted]


class FilterModule:
    """The filter host_preparation."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"host_preparation": host_preparation}
