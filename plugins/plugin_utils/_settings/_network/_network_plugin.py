# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the interface that each value of cluster_network implements on the control node.

Each value but none also has these parts, here with the files of flannel:

- The role of its name, with its component and its RBAC rules (network-access.yml.j2). With a store in etcd, it also has
  the tasks files network and leave, for the hosts in C(__network_leaving).
- Its configuration format, and what a node observes of it: _flannel.py and _pod_network.py in module_utils/_kubernetes.
- Its drift and repairs, in module_utils/_node_network.

Only these other places have its name:

- the tables with rows for all components: packages, ports, certificates, and what reset removes
- the roles workers and cluster, which load its variables, because import_role cannot take a name from the inventory
- released names, such as etcd_flannel, and the annotation of flannel that the approver of pools sets and protects
"""

from __future__ import annotations

import dataclasses
import ipaddress
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any

from ....module_utils._host_observation import CniConfiguration
from ....module_utils._problem import Problem
from .._model import Inventory, ProblemTexts

VariableSelector = Callable[[Collection[str]], Iterable[tuple[str, Mapping[str, Any]]]]
"""Returns each host or pool that sets one of these variables, with the values of all of them."""


@dataclasses.dataclass(frozen=True)
class NodeSubnets:
    """For how many nodes the pod network has room, the prefix of each, and the setting that changes it."""

    room: int
    prefix: int
    setting: str


class NetworkPlugin:
    """The base class of pod networks. It also stands for a CNI of the user, of which the collection knows nothing.

    Attributes:
        packages: its packages with plugins of CNI.
        ready_path: the file that shows that it works on a node.
        contents: the files of a node that C(check_changes) reads.
        flags: its variables with flags.
        common: its variables that a pool cannot set for itself.
    """

    packages: tuple[str, ...] = ()
    ready_path = ""
    contents: tuple[str, ...] = ()
    flags: tuple[str, ...] = ()
    common: tuple[str, ...] = ()

    def get_store(self, inventory: Inventory) -> str:
        """Return who assigns the subnets of nodes: C(kubernetes), the plugin in C(etcd), or empty if unknown."""
        return ""

    def compute_subnets(self, inventory: Inventory, pods: ipaddress.IPv4Network) -> NodeSubnets | None:
        """Return the subnets with the store C(etcd). None if the settings do not tell."""
        return None

    def collect_fixed_settings(self, inventory: Inventory) -> dict[str, str]:
        """Return its settings that cannot change in an existing cluster."""
        return {}

    def list_kernel_requirements(self, inventory: Inventory, node: str, *, by_default: str) -> dict[str, bool]:
        """Return the kernel features to probe on a node, each with whether it is needed.

        C(by_default) is the mode that auto means.
        """
        return {}

    def has_vxlan(self, inventory: Inventory) -> bool:
        """Return whether it has flannel's tunnels of VXLAN, which pod-firewall protects."""
        return False

    def list_moved_ports(self, inventory: Inventory, host: str) -> set[int]:
        """Return its usual ports that a host does not need."""
        return set()

    def check_cluster(self, inventory: Inventory) -> ProblemTexts:
        """Report settings on which the nodes would have to agree."""
        return ()

    def check_dual_stack(self, inventory: Inventory, node: str) -> ProblemTexts:
        """Report settings of a node that do not work with IPv6."""
        return ()

    def check_pools(self, inventory: Inventory) -> ProblemTexts:
        """Report settings that do not work with pools."""
        return ()

    def check_values(self, select_variables: VariableSelector, *, pods: str) -> Iterable[Problem]:
        """Report values of its variables with which it would not start."""
        return ()

    def check_changes(self, wanted: Mapping[str, Any], contents: Mapping[str, str | None]) -> Iterable[str]:
        """Report changes of its configuration that the pods of a node would not survive."""
        return ()

    def check_cni(self, first: CniConfiguration) -> Iterable[str]:
        """Return why pods would not use it on a node where this is the first configuration of CNI."""
        return ()
