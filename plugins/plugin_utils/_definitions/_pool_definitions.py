# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders what the machines of a pool get, from the variables and templates of the roles of every worker."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._component_table import ADDONS
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _network_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _component_definitions, _programs, _stand_in
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions._views import Partial
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _system_packages
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._observed import _observation
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _host_files, _pool_secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _pool_settings, _templates

SYSTEM = """{
    'allows_selinux': node_allow_selinux_enforcing | bool,
    'firewall_networks': node_firewall_networks and node_firewall_networks | quorate.kubernetes.as_list,
    'modules': node_modules | quorate.kubernetes.as_list,
}"""
"""The expression for the settings by which the agent checks and prepares its machine."""


def _abilities_of(components: list[dict[str, Any]]) -> list[str]:
    files = {file["path"]: str(file.get("content")).encode() for one in components for file in one.get("files") or ()}
    return list(_network_observe.modes([one["name"] for one in components], read=files.get))


class Definition:
    """The definition of one pool."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any], *, store: _authority.AuthorityStore, pool: str) -> None:
        self._action = action
        self._task_vars = task_vars
        self._store = store
        self._topology = _cluster_topology.copy_of(task_vars)
        self._name = pool
        self._pool = self._topology["pools"][pool]

    def render(self, settings: Mapping[str, Any], *, certificate_days: int) -> dict[str, Any]:
        """Everything that an agent needs, as plain data."""
        machine, api = _stand_in.StandIn(self._action, self._variables(settings), templates=_templates.Templates), self._topology["api"]
        try:
            components, pki, programs = machine.components(), machine.certificates(), machine.programs()
            of_node = machine.value("node_packages | quorate.kubernetes.as_mapping")
            system = machine.value(SYSTEM)
        except _stand_in.Unknown as error:
            raise _component_definitions.DefinitionError(
                f"The pool {self._name} reads {error} in a variable or a template. That is not known before a machine exists. "
                "Give the variable a fixed value in settings of the pool, or name another template there."
            ) from None
        packages = _system_packages.needed(self._topology, kinds=programs["kinds"], of_node=of_node)
        return {
            "network": self._pool["network"],
            "name_command": self._pool["name_command"],
            "servers": list(api["servers"].values()) if api["balanced"] else [api["local"]],
            # An add-on whose images come from a registry needs no new revision.
            "kinds": [kind for kind in programs["kinds"] if kind not in ADDONS],
            "trust": {one["path"]: (self._store.chain if one.get("chain") else self._store.trusted)("kubernetes") for one in pki["trust"]},
            "issuer": _pool_secrets.signer(self._store),
            "certificate_seconds": certificate_days * 24 * 3600,
            "certificates": {one["path"]: one["usages"][0] for one in pki["certificates"]},
            "packages": {"apt-get": packages, "dnf": _system_packages.for_red_hat(packages)},
            "system": {
                **plain(system),
                "abilities": _abilities_of(plain(components)),
                "pod_networks": list(self._topology["network"]["pods"]),
                "programs_directory": programs["destination"],
                "refuses": self._topology["scale"]["pool_checks"],
            },
            "programs": {architecture: self._programs(programs, architecture) for architecture in self._pool["architectures"]},
            "components": plain(components),
        }

    def _variables(self, settings: Mapping[str, Any]) -> dict[str, Any]:
        """The variables of a worker, with all that is known of a machine before it exists."""
        own = {**settings, **_stand_in.identity(self._task_vars)}
        host = {
            "name": _model.NAME_MARK,
            "address": _model.ADDRESS_MARK,
            "address_ipv6": "",
            "kinds": _pool_settings.kinds(
                _pool_settings.evaluator(self._action._templar, self._task_vars, own), _cluster_topology.kinds_of_pools(self._topology)
            ),
            "labels": self._pool["labels"],
            # The approver creates the Node with those of the pool. As flags of kubelet, each change of them would restart it.
            "zone": "",
            "region": "",
            "taints": [],
        }
        chain = hashlib.sha256(self._store.chain("kubernetes").encode()).hexdigest()
        observation = {
            "commands": Partial({"haproxy": None}),
            "components": {},
            "files": Partial({_host_files.KUBERNETES_CHAIN: Partial({"digest": chain})}),
            "kernel": Partial({"modules": True, "cpus": None, "memory_class": None}),
            "probes": Partial({"/etc/NetworkManager": "filled"}),
            "system": Partial({"resolver": Partial({"path": _model.RESOLVER_MARK})}),
        }
        facts = {
            "cluster_topology": {**self._topology, "hosts": {**self._topology["hosts"], _stand_in.HOST: Partial(host)}},
            "ansible_facts": {_observation.FACT: Partial(observation)},
        }
        machine = _pool_settings.evaluator(self._action._templar, self._task_vars, {**own, **facts})
        return machine.as_in_roles(_pool_settings.given_names(machine))

    def _programs(self, arguments: Mapping[str, Any], architecture: str) -> dict[str, Any]:
        """The options of the module artifacts, with a URL and a digest for each file."""
        settings = {**arguments, "architecture": architecture, "delivery": "push"}
        wanted, _everything = _programs.expand(settings, {})
        # A machine does not join if one download fails, and the revision must not depend on whether a server answers.
        wanted = tuple(artifact for artifact in wanted if not artifact.optional)
        resolver = _programs.resolver(self._action, settings, host=_stand_in.HOST, check=bool(self._action._task.check_mode))
        files = []
        for pinned in resolver.resolve(wanted, everything=wanted, observed={}):
            one = pinned.artifact
            source = {"url": one.url, "member": one.member} if settings["source"] == "official" else {"url": resolver.url(one)}
            files.append({"path": one.path, "sha256": pinned.digest, "mode": one.mode, "size": pinned.size, **source})
        links = [{"path": link.path, "target": link.target} for link in _plan.links(wanted, settings["links"])]
        return {"files": files, "symlinks": links, "destination": settings["destination"], "bundle": None}
