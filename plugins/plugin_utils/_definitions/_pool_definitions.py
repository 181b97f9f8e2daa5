# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: renders what the machines of a pool get, from the variables and templates of the roles of every worker."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _component_definitions, _programs
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._pki import _authority, _host_files, _pool_secrets
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight import _fitness
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _pool_settings, _templates

HOST = "@POOL@"
"""The name in the inventory of the host that stands for all machines."""

ARTIFACTS = ("source", "mirror", "directory", "cache", "lock_file")


class Definition:
    """The definition of one pool."""

    def __init__(self, action: ActionBase, task_vars: Mapping[str, Any], *, store: _authority.AuthorityStore, pool: str) -> None:
        self._action = action
        self._task_vars = task_vars
        self._store = store
        self._topology = plain(task_vars["cluster_topology"])
        self._pool = self._topology["pools"][pool]

    def render(self, settings: Mapping[str, Any], *, certificate_days: int) -> dict[str, Any]:
        """Everything that an agent needs, as plain data."""
        variables = self._variables(settings)
        machine = _expressions.Evaluator(self._action._templar, variables)

        def value(expression: str) -> Any:
            return machine.evaluate(_ansible.trusted(f"{{{{ {expression} }}}}")).value

        kinds, api = variables["cluster_topology"]["hosts"][HOST]["kinds"], self._topology["api"]
        entries, _parsed = _component_definitions.parse(value("__workers_components"), _templates.Templates(self._action, variables))
        packages = {**value("node_packages | quorate.kubernetes.as_mapping"), **({"haproxy": "haproxy"} if api["balanced"] else {})}
        trust = value("__pki_trust.node")
        return {
            "network": self._pool["network"],
            "name_command": self._pool["name_command"],
            "servers": list(api["servers"].values()) if api["balanced"] else [api["local"]],
            "kinds": kinds,
            "trust": {one["path"]: (self._store.chain if one.get("chain") else self._store.trusted)("kubernetes") for one in trust},
            "issuer": _pool_secrets.signer(self._store),
            "certificate_seconds": certificate_days * 24 * 3600,
            "certificates": {one["path"]: one["usages"][0] for one in value("__pki_own_certificates")},
            "packages": {"apt-get": packages, "dnf": {name: _fitness.RED_HAT_NAMES.get(one, one) for name, one in packages.items()}},
            "programs": {architecture: self._programs(value, kinds, architecture) for architecture in self._pool["architectures"]},
            "components": plain(entries),
        }

    def _variables(self, settings: Mapping[str, Any]) -> dict[str, Any]:
        """The variables of a worker whose own values are marks."""
        own = {**settings, "inventory_hostname": HOST, "inventory_dir": self._topology["inventory_directory"]}
        given = _pool_settings.evaluator(self._action._templar, self._task_vars, own)
        runtime, logs = (given.for_roles(name) for name in ("container_runtime_name", "node_logs"))
        host = {
            "name": _model.NAME_MARK,
            "address": _model.ADDRESS_MARK,
            "address_ipv6": "",
            "zone": "",
            "region": "",
            "labels": {},
            "taints": [],
        }
        host["kinds"] = ["node", "worker", runtime, *(["node_logs"] if logs else []), *self._topology["network"]["node_kinds"]]
        observation = {
            "commands": {},
            "components": {},
            "files": {_host_files.KUBERNETES_CHAIN: {"digest": hashlib.sha256(self._store.chain("kubernetes").encode()).hexdigest()}},
            "kernel": {"modules": True},
            "probes": {"/etc/NetworkManager": "filled"},
            "system": {"resolver": {"path": _model.RESOLVER_MARK}},
        }
        facts = {
            "cluster_topology": {**self._topology, "hosts": {**self._topology["hosts"], HOST: host}},
            "ansible_facts": {"host_observation": observation},
            "ansible_search_path": self._task_vars.get("ansible_search_path") or [],
        }
        machine = _pool_settings.evaluator(self._action._templar, self._task_vars, {**own, **facts})
        return machine.as_in_roles(_pool_settings.given_names(machine))

    def _programs(self, value: Any, kinds: list[str], architecture: str) -> dict[str, Any]:
        """The options of the module artifacts, with a URL and a digest for each file."""
        destination = os.path.dirname(os.path.dirname(self._topology["binaries"]["kubernetes"]))
        settings = {name: os.path.expanduser(value(f"artifacts_{name}") or "") for name in ARTIFACTS}
        settings.update(
            delivery="push",
            digests=str(_templates.ROLES / "artifacts/files/digests.txt"),
            accept_unpinned=value("artifacts_accept_unpinned | quorate.kubernetes.as_list"),
        )
        packages = value("artifacts_extra | quorate.kubernetes.as_mapping | quorate.kubernetes.artifact_packages")
        target = _plan.Target(
            frozenset(kinds), self._topology["versions"], architecture, destination, value("artifacts_images") == "archives"
        )
        wanted = _plan.expand(packages, target)
        resolver = _programs.resolver(self._action, settings, host=HOST, check=bool(self._action._task.check_mode))
        files = []
        for pinned in resolver.resolve(wanted, everything=wanted, observed={}):
            one = pinned.artifact
            source = {"url": one.url, "member": one.member} if settings["source"] == "official" else {"url": resolver.url(one)}
            files.append({"path": one.path, "sha256": pinned.digest, "mode": one.mode, "size": pinned.size, **source})
        links = [{"path": link.path, "target": link.target} for link in _plan.links(wanted, "/usr/local/bin")]
        return {"files": files, "symlinks": links, "destination": destination, "bundle": None}
