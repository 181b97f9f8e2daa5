# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders what the machines of a pool get, from the same roles as for every worker."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ....module_utils._artifacts import _plan
from ....module_utils._component_table import ADDONS
from ....module_utils._kubernetes import _network_observe
from ....module_utils._pools import _model
from ....module_utils._pools._definition import DefinitionContent
from ..._common import _ansible
from ..._common._facts import _cluster_topology, _observation
from ..._common._plain import to_plain
from ..._define import _binaries, _component_definitions, _stand_in
from ..._define._views import PartialMapping
from ..._settings import _system_packages
from ..._settings._variables import _pool_settings
from ..._state._pki import _authority, _host_files, _pool_secrets

SYSTEM = """{
    'allows_selinux': node_allow_selinux_enforcing | bool,
    'firewall_networks': node_firewall_networks and node_firewall_networks | quorate.kubernetes.as_list,
    'modules': node_modules | quorate.kubernetes.as_list,
}"""
"""The expression for the settings by which the agent checks and prepares its machine."""


def _list_needed_abilities(components: list[dict[str, Any]]) -> list[str]:
    """Return the network features that the kernel of a machine needs for these components."""
    contents = {}
    for component in components:
        for file in component.get("files") or ():
            contents[file["path"]] = str(file.get("content")).encode()
    names = [component["name"] for component in components]
    return list(_network_observe.list_needed_abilities(names, read=contents.get))


class PoolRenderer:
    """Renders the definition of one pool, which the agent on each of its machines applies."""

    def __init__(
        self, action: ActionBase, task_vars: Mapping[str, Any], *, store: _authority.AuthorityStore, pool: str
    ) -> None:
        self._action = action
        self._task_vars = task_vars
        self._store = store
        self._topology = _cluster_topology.copy_topology(task_vars)
        self._name = pool
        self._pool = self._topology["pools"][pool]

    def render(self, settings: Mapping[str, Any], *, certificate_days: int) -> DefinitionContent:
        """Return everything that an agent needs, as plain data."""
        extra = _ansible.get_extra_variable_names(self._task_vars["hostvars"])
        machine = _stand_in.StandIn(self._action, self._build_variables(settings), overriding=extra)
        api = self._topology["api"]
        try:
            components = machine.render_components()
            pki = machine.evaluate_certificate_arguments()
            artifacts = machine.evaluate_artifact_arguments()
            node_packages = machine.evaluate(
                "{} | quorate.kubernetes.merge_settings(node_packages, node_extra_packages)"
            )
            system = to_plain(machine.evaluate(SYSTEM))
            drops_wildcard_search = machine.evaluate("workers_drop_wildcard_search | bool")
            trusted_cas = to_plain(
                machine.evaluate("node_trusted_cas | quorate.kubernetes.call('_define/_trust.py:name_files')")
            )
        except _stand_in.UnknownValueError as error:
            raise _component_definitions.DefinitionError(
                f"The pool {self._name} reads {error} in a variable or a template. "
                "That is not known before a machine exists. "
                "Give the variable a fixed value in settings of the pool, or name another template there."
            ) from None
        packages = _system_packages.list_needed(self._topology, kinds=artifacts["kinds"], of_node=node_packages)
        content: DefinitionContent = {
            "network": self._pool["network"],
            "name_command": self._pool["name_command"],
            "servers": list(api["servers"].values()) if api["balanced"] else [api["local"]],
            # An add-on whose images come from a registry needs no new revision.
            "kinds": [kind for kind in artifacts["kinds"] if kind not in ADDONS],
            "trust": {bundle["path"]: self._read_trust_bundle(bundle) for bundle in pki["trust"]},
            "issuer": _pool_secrets.read_signing_certificate(self._store),
            "certificate_seconds": certificate_days * 24 * 3600,
            "certificates": {certificate["path"]: certificate["usages"][0] for certificate in pki["certificates"]},
            "packages": {"apt-get": packages, "dnf": _system_packages.translate_to_red_hat(packages)},
            "system": {
                "allows_selinux": system["allows_selinux"],
                "firewall_networks": system["firewall_networks"],
                "modules": system["modules"],
                "abilities": _list_needed_abilities(to_plain(components)),
                "pod_networks": list(self._topology["network"]["pods"]),
                "programs_directory": artifacts["destination"],
                "refuses": self._topology["scale"]["pool_checks"],
            },
            "programs": {
                architecture: self._resolve_binaries(artifacts, architecture)
                for architecture in self._pool["architectures"]
            },
            "components": to_plain(components),
        }
        # An empty entry would give every pool a new revision.
        if trusted_cas:
            content["trusted_cas"] = trusted_cas
        if drops_wildcard_search:
            content["drops_wildcard_search"] = True
        return content

    def _read_trust_bundle(self, bundle: Mapping[str, Any]) -> str:
        if bundle.get("chain"):
            return self._store.read_chain("kubernetes")
        return self._store.read_trusted("kubernetes")

    def _build_variables(self, settings: Mapping[str, Any]) -> dict[str, Any]:
        """Build the variables of a worker, with all that is known of a machine before it exists."""
        variables = {**settings, **_stand_in.build_magic_variables(self._task_vars)}
        evaluator = _pool_settings.make_evaluator(self._action._templar, self._task_vars, variables)
        host = {
            "name": _model.NAME_PLACEHOLDER,
            "address": _model.ADDRESS_PLACEHOLDER,
            "address_ipv6": "",
            "kinds": _pool_settings.list_machine_kinds(
                evaluator, _cluster_topology.list_common_pool_kinds(self._topology)
            ),
            "labels": self._pool["labels"],
            # The approver creates the Node with those of the pool. As flags of kubelet, each change of them would
            # restart it.
            "zone": "",
            "region": "",
            "taints": [],
        }
        chain = hashlib.sha256(self._store.read_chain("kubernetes").encode()).hexdigest()
        observation = {
            "commands": PartialMapping({"haproxy": None}),
            "components": {},
            "files": PartialMapping({_host_files.KUBERNETES_CHAIN: PartialMapping({"digest": chain})}),
            "kernel": PartialMapping({"modules": True, "cpus": None, "memory_class": None}),
            "probes": PartialMapping({"/etc/NetworkManager": "filled"}),
            "system": PartialMapping(
                {"resolver": PartialMapping({"path": _model.RESOLVER_PLACEHOLDER, "without_wildcards": ""})}
            ),
        }
        facts = {
            "cluster_topology": {
                **self._topology,
                "hosts": {**self._topology["hosts"], _stand_in.HOST: PartialMapping(host)},
            },
            "ansible_facts": {_observation.FACT: PartialMapping(observation)},
        }
        machine = _pool_settings.make_evaluator(self._action._templar, self._task_vars, {**variables, **facts})
        return machine.convert(
            {*_pool_settings.list_set_variables(machine), *_pool_settings.list_replaced_variables(evaluator)}
        )

    def _resolve_binaries(self, arguments: Mapping[str, Any], architecture: str) -> dict[str, Any]:
        """Return the options of the module artifacts, with a URL and a digest for each file."""
        settings = {**arguments, "architecture": architecture, "delivery": "push"}
        wanted, _everything = _binaries.expand(settings, {})
        # A machine does not join if one download fails, and the revision must not depend on whether a server answers.
        wanted = tuple(artifact for artifact in wanted if not artifact.optional)
        is_check = bool(self._action._task.check_mode)
        resolver = _binaries.build_resolver(settings, host=_stand_in.HOST, check=is_check)
        files = []
        for pinned in resolver.resolve(wanted, everything=wanted, observed={}):
            artifact = pinned.artifact
            file = {"path": artifact.path, "sha256": pinned.digest, "mode": artifact.mode, "size": pinned.size}
            if settings["source"] == "official":
                file.update(url=artifact.url, member=artifact.member)
            else:
                file.update(url=resolver.get_mirror_url(artifact))
            files.append(file)
        links = [{"path": link.path, "target": link.target} for link in _plan.list_links(wanted, settings["links"])]
        return {"files": files, "symlinks": links, "destination": settings["destination"], "bundle": None}
