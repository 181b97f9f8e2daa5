# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the drain settings of each node, for the tasks that drain it from a master.

A host of the inventory has its own variables. Any other node has those of the group all, and the settings of its pool.
"""

from __future__ import annotations

import functools
import operator
from collections.abc import Callable, Iterable, Mapping
from typing import Any, TypedDict

from ....module_utils._names import index_by_node_name
from ....module_utils._pools._model import POOL
from ..._common import _ansible
from ..._common._facts import _cluster_topology
from . import _expressions, _pool_settings

CAUTION: Mapping[str, Callable[[Any], int]] = {
    "upgrade_drain": (False, None, True).index,
    "workers_drain": (False, None, True).index,
    "workers_drain_timeout": int,
    "workers_drain_emptydir": operator.not_,
    "workers_drain_unmanaged": operator.not_,
    "workers_drain_last_replica": ("evict", "wait", "stop").index,
    "workers_drain_surge": bool,
}
"""For each variable, a function that is greater for the value that protects pods better."""

FOR_REMOVAL = {
    "workers_drain_timeout": "remove_drain_timeout",
    "workers_drain_emptydir": "remove_drain_emptydir",
    "workers_drain_unmanaged": "remove_drain_unmanaged",
}
"""The variables that replace others in the playbook remove, if they are set."""

PLAY_VARIABLES = "play-variables"
"""In the folder of the run, the names of the variables that the user's playbook sets. Only an action can find them."""

NO_POOL = ""


class NodeDrain(TypedDict):
    """An entry of the option C(nodes) of the module node."""

    name: str
    delete_emptydir_data: bool
    force: bool
    last_replica: str
    surge: bool
    leaving: bool


class DrainSettings:
    """Reads the drain settings of nodes.

    Attributes:
        warnings: about the settings of workers that were not applied to a pool.
    """

    def __init__(
        self,
        templar: Any,
        task_vars: Mapping[str, Any],
        *,
        play_variables: Iterable[str],
        nodes: Iterable[Mapping[str, Any]] = (),
        removes: bool = False,
    ) -> None:
        """Prepare the reader.

        Args:
            templar: that of the task.
            task_vars: the variables of the task.
            play_variables: the names of those that the user's playbook sets. They win over the inventory.
            nodes: nodes as C(nodes_info) lists them. Their labels name their pools.
            removes: whether the nodes leave the cluster.
        """
        self._templar = templar
        self._task_vars = task_vars
        self._play_values = {name: task_vars[name] for name in play_variables if name in task_vars}
        self._pool_by_node = {node["name"]: node["labels"].get(POOL, NO_POOL) for node in nodes}
        self._removes = removes
        self._hosts: dict[str, _expressions.Evaluator] = {}
        self._pools: dict[str, _expressions.Evaluator] = {}
        self._pool_values: dict[tuple[str, str], Any] = {}
        self.warnings: list[str] = []

    def describe(self, node: str) -> NodeDrain:
        return NodeDrain(
            name=node,
            delete_emptydir_data=self.read(node, "workers_drain_emptydir"),
            force=self.read(node, "workers_drain_unmanaged"),
            last_replica=self.read(node, "workers_drain_last_replica"),
            surge=self.read(node, "workers_drain_surge"),
            leaving=self._removes,
        )

    def read(self, node: str, name: str) -> Any:
        """Return the value of a variable for a node."""
        host = self._host_by_node.get(node)
        pool = self._pool_by_node.get(node, NO_POOL)
        own = self._get_host(host) if host else self._get_pool(pool)
        if self._removes and (replacement := FOR_REMOVAL.get(name)):
            if replacement in own.given():
                return own.evaluate_for_roles(replacement)
            # It describes the run, so it may also be set for the master that drains. Also an empty value counts.
            master = self._task_vars["inventory_hostname"]
            if replacement in self._read_variables(master):
                return self._get_host(master).evaluate_for_roles(replacement)
        return own.evaluate_for_roles(name) if host else self._read_for_pool(pool, name)

    def read_for_all_pools(self) -> dict[str, Any]:
        """Return the variables that say whether the nodes of pools are drained before their update."""
        return {name: self._read_for_pool(NO_POOL, name) for name in ("upgrade_drain", "workers_drain")}

    def _read_for_pool(self, pool: str, name: str) -> Any:
        if (pool, name) not in self._pool_values:
            self._pool_values[pool, name] = self._choose_for_pool(pool, name)
        return self._pool_values[pool, name]

    def _choose_for_pool(self, pool: str, name: str) -> Any:
        """Return the pool's own value, or else that of the group all, unless all workers have a more careful one.

        Ansible does not tell a variable of the group workers from one of its hosts. So a value that loses more is not
        taken over: it may be meant for one host.
        """
        machine = self._get_pool(pool)
        value = machine.evaluate_for_roles(name)
        workers = _cluster_topology.get_topology(self._task_vars)["workers"]
        if name in self._pool_settings.get(pool, {}) or not workers:
            return value
        of_workers = [self._get_host(worker).evaluate_for_roles(name) for worker in workers]
        caution = CAUTION[name]
        value = max(value, min(of_workers, key=caution), key=caution)
        if max(of_workers, key=caution) != value and name not in machine.given():
            self.warnings.append(
                f"{name} is {value} for nodes outside the inventory, such as those of pools, although workers have "
                f"another value. To choose its value there, set {name} in group_vars/all.yml."
            )
        return value

    def _get_host(self, host: str) -> _expressions.Evaluator:
        if host not in self._hosts:
            self._hosts[host] = _expressions.Evaluator(self._templar, self._read_variables(host))
        return self._hosts[host]

    def _read_variables(self, host: str) -> dict[str, Any]:
        hostvars = self._task_vars["hostvars"]
        return {**_ansible.get_raw_variables(hostvars, host), "hostvars": hostvars, **self._play_values}

    def _get_pool(self, pool: str) -> _expressions.Evaluator:
        if pool not in self._pools:
            own = {**self._pool_settings.get(pool, {}), "inventory_hostname": pool, **self._play_values}
            self._pools[pool] = _pool_settings.make_evaluator(self._templar, self._task_vars, own)
        return self._pools[pool]

    @functools.cached_property
    def _host_by_node(self) -> Mapping[str, str]:
        topology = _cluster_topology.get_topology(self._task_vars)
        return index_by_node_name([*topology["hosts"], *topology["leaving"]])

    @functools.cached_property
    def _pool_settings(self) -> Mapping[str, Mapping[str, Any]]:
        return _pool_settings.read_settings(self._templar, self._task_vars)
