# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds nodes whose shortened names the cloud controller manager of AWS cannot use.

It looks for the whole private DNS name, or for the instance ID. The name of a running node cannot change.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ....module_utils._names import MAX_NODE_NAME_LENGTH, to_node_name
from ....module_utils._problem import Problem, show_hosts
from .._model import Inventory

PRIVATE_DNS_NAME = re.compile(r"ip(-\d+){4}\.[a-z0-9-]+\.compute\.internal")

WHAT = f"a node name has at most {MAX_NODE_NAME_LENGTH} characters, and the cloud controller manager of AWS cannot find a shortened private DNS name"
REMEDY = "Name the host after its instance ID, such as i-0123456789abcdef0, and keep the DNS name as ansible_host"


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Refuse such nodes in a new cluster."""
    if inventory.is_new and (hosts := _find_affected_nodes(inventory)):
        yield Problem(hosts=hosts, what=WHAT, remedy=REMEDY)


def find_warnings(inventory: Inventory) -> Iterator[str]:
    """Warn about such nodes in an existing cluster, which still needs its playbooks."""
    if not inventory.is_new and (hosts := _find_affected_nodes(inventory)):
        yield f"{show_hosts(hosts)}: {WHAT}. {REMEDY}. If it is built already, take it out with the playbook remove first."


def _find_affected_nodes(inventory: Inventory) -> tuple[str, ...]:
    shortened = [host for host in inventory.nodes if PRIVATE_DNS_NAME.fullmatch(host) and to_node_name(host) != host]
    if not shortened or inventory.get_setting("cluster_cloud_provider") != "external":
        return ()
    return tuple(host for host in shortened if not _has_provider_id(inventory, host))


def _has_provider_id(inventory: Inventory, host: str) -> bool:
    """Return whether kubelet gets a provider ID. The cloud controller manager then needs no name."""
    flags = inventory.get_flags(host, "workers_kubelet_flags")
    config = inventory.get_variable(host, "workers_kubelet_config", {})
    return "provider-id" in flags or "providerID" in config
