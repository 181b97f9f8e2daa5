# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Action plugin of the module topology. It does all the work on the control node. No host is contacted."""

from __future__ import annotations

import dataclasses
import functools
import os
import uuid
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import (
    NOT_CONTACTED,
    SHOWN_PROBLEMS,
    Problem,
    merge,
    render,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _awx
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._action import _base
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._addons import _checks as _addon_checks
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._deprecated import _variables as _deprecated_variables
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _application_checks,
    _cloud_names,
    _dns_port,
    _flag_checks,
    _group_checks,
    _host_checks,
    _network_checks,
    _other_tools,
    _pool_checks,
    _schema_checks,
    _version_checks,
    _versions,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import GROUPS, Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._topology import problems, topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._lock import _run_lock
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _inventory_check
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import (
    _inventory_records,
    _memory,
    _scale_record,
    _version_record,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote import _remote_state
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._rollout import _runtime_rebuild
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._run import _decide, _model, _run_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import (
    _authority_check,
    _expressions,
    _pool_settings,
    _reader,
    _shadowing_facts,
    _state_folder,
    _templates,
    _unread_files,
    _unread_sources,
    _value_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._witness import _pki_summary

_expressions.read_roles()

ARGUMENT_SPEC: dict[str, Any] = {
    "abilities": {"type": "list", "elements": "str", "default": []},
    "addresses": {"type": "dict", "default": {}},
    "expelled": {"type": "list", "elements": "str", "default": []},
    "installs": {"type": "bool", "default": False},
    "lock": {"type": "bool", "default": True},
    "manifests": {"type": "bool", "default": True},
    "needs_addresses": {"type": "bool", "default": False},
    "playbook": {
        "type": "dict",
        "default": {},
        "options": {
            field.name: {"type": field.type, "default": field.default} for field in dataclasses.fields(_model.Playbook)
        },
    },
    "provisional": {"type": "bool", "default": False},
    "replaced": {"type": "dict", "default": {}},
    "run": {"type": "str", "default": ""},
    "saves_keys": {"type": "bool", "default": False},
}

SECOND_PLAYBOOK = (
    "Another playbook of the collection has run in this call of ansible-playbook. This one would use its outdated facts. Nothing was changed. Call "
    "ansible-playbook once for each playbook."
)
EMPTY_LIMIT = Problem(
    place="--limit",
    what="it is empty, as from an environment variable that is not set. Ansible would take all hosts",
    remedy="Name the hosts, or leave the option out",
)


def _has_empty_limit() -> bool:
    limit = _ansible.command_line().get("subset")
    return limit is not None and not limit.strip(", ")


def _refusal(found: list[Problem], *, hosts: list[str], arguments: Mapping[str, Any]) -> dict[str, Any]:
    entries = merge(found, all_hosts=hosts)
    later = (
        "The hosts have only been read, nothing has been changed." if arguments["addresses"] else "The run stops here."
    )
    message = render(entries, so_far=later if arguments["run"] else NOT_CONTACTED)
    return {"failed": True, "msg": message, "failure": {"problems": entries[:SHOWN_PROBLEMS]}}


def _is_second(variables: Iterable[Mapping[str, Any]], *, run: str) -> bool:
    """Whether another playbook of the collection has already run in this process."""
    topologies = (own.get("cluster_topology") for own in variables)
    return any(isinstance(topology, Mapping) and topology.get("run") != run for topology in topologies)


class ActionModule(_base.LocalAction):
    """Check the inventory and all variables, return the topology of the cluster, and begin the plan of the run."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        groups = {name: list(hosts) for name, hosts in task_vars["groups"].items()}
        hosts = sorted({host for name in GROUPS for host in groups.get(name, ())})
        refusal = functools.partial(_refusal, hosts=hosts, arguments=arguments)
        if too_many := _group_checks.size_problems(hosts):
            return refusal(too_many)
        if arguments["lock"] and _has_empty_limit():
            return refusal([EMPTY_LIMIT])
        # First, because all other checks would read the facts in place of the variables.
        if shadowing := _shadowing_facts.problems(task_vars["hostvars"], dict.fromkeys([*hosts, "localhost"])):
            return refusal(shadowing)
        variables = {host: _ansible.raw_variables(task_vars["hostvars"], host) for host in hosts}
        if _is_second(variables.values(), run=arguments["run"]):
            return {"failed": True, "msg": SECOND_PLAYBOOK}
        read, beside, found = self._read(groups, variables=variables, task_vars=task_vars, arguments=arguments)
        folder, state_problems = _state_folder.of_state(read.settings, folder=beside)
        # Other problems would follow from these, and their remedies would be wrong.
        found = (
            found
            or state_problems
            or _state_folder.link_problems(read.settings)
            or _group_checks.several_clusters(read.inventory)
        )
        remote, remote_warnings, found = ({}, [], found) if found else _remote_state.fetch(read, directory=folder)
        if found:
            return refusal(found)
        settings = read.settings
        own_groups, found = _group_checks.without_foreign_leaving(groups, settings.values)
        inventory = dataclasses.replace(read.inventory, groups=own_groups)
        inventory, replacement_problems = _inventory_records.with_replacements(
            inventory, directory=folder, further=arguments["replaced"]
        )
        inventory, expulsion_problems = _inventory_records.with_expulsions(
            inventory, directory=folder, further=arguments["expelled"]
        )
        inventory, address_problems = _inventory_records.with_addresses(
            inventory, directory=folder, further=arguments["addresses"]
        )
        checksums = _inventory_records.read_checksums(_state_folder.checksum_file(settings, folder=folder))
        inventory = dataclasses.replace(inventory, image_digests=_pins.image_digests(checksums))
        store = _authority_check.store_of(settings, folder=folder)
        inventory = dataclasses.replace(
            inventory, asks_for_iptables=_other_tools.asks_for_iptables(read.of_other_tools)
        )
        inventory, scale_problems = _scale_record.with_scale(inventory, store, abilities=arguments["abilities"])
        playbook = _model.Playbook(**arguments["playbook"])
        inventory, version_problems = _version_record.with_versions(
            inventory, directory=folder, upgrades=playbook.upgrades, hosts=task_vars.get("ansible_play_hosts_all") or ()
        )
        templates = _templates.Templates(self, task_vars)
        inventory, dns_problems = _dns_port.with_port(inventory, source=templates.source)
        unknown = list(_host_checks.unknown_addresses(inventory)) if arguments["needs_addresses"] else []
        found += [
            *(scale_problems or dns_problems),
            *version_problems,
            *address_problems,
            *(() if arguments["provisional"] else unknown),
            *replacement_problems,
            *expulsion_problems,
            *read.problems,
            *([] if arguments["run"] else self._unread_problems(groups, variables=variables, task_vars=task_vars)),
            *_state_folder.authority_problems(settings, folder=folder),
            *_authority_check.problems(settings, folder=folder),
            *problems(inventory),
            *_flag_checks.problems(inventory),
            *_cloud_names.problems(inventory),
            *_runtime_rebuild.check(
                variables.values(), nodes=inventory.nodes, extra=_ansible.extra_names(task_vars["hostvars"])
            ),
            *_other_tools.problems(inventory, found=read.of_other_tools, given=settings.given),
        ]
        check = functools.partial(
            _value_checks.problems,
            pods=inventory.setting("cluster_pod_network"),
            versions=_version_checks.valid_versions(inventory),
            installs=arguments["installs"],
            has_template=templates.has,
            tasks_problem=self._tasks_problem,
        )
        found += check(settings)
        if not found:
            found += _pool_settings.problems(
                inventory, templar=self._templar, task_vars=task_vars, folder=beside, check=check
            )
        schema_problems, schema_warnings = self._check_schemas(
            inventory, task_vars=task_vars, folder=beside, with_pools=not found
        )
        found += schema_problems
        _deprecated_variables.warn(settings.given.values())
        warnings = [
            *_version_checks.warnings(inventory),
            *remote_warnings,
            *read.warnings,
            *_flag_checks.warnings(inventory),
        ]
        warnings += [
            *_network_checks.warnings(inventory),
            *_cloud_names.warnings(inventory),
            *_pool_checks.warnings(inventory),
        ]
        warnings += _application_checks.warnings(inventory)
        manifest_problems, manifest_warnings = self._manifest_findings(inventory, folder=beside, arguments=arguments)
        found, warnings = found + manifest_problems, warnings + manifest_warnings + schema_warnings
        result = {"warnings": warnings[:SHOWN_PROBLEMS]} if warnings else {}
        if found:
            refused = refusal(found)
            return {**result, **refused, "msg": _awx.with_advice(refused["msg"], task_vars, folder=beside)}
        if arguments["lock"] and folder and not self._task.check_mode:
            lock_problem = _run_lock.acquire(Path(folder), process=_run_lock.get_ansible_pid())
            if lock_problem:
                return {**result, "failed": True, "msg": lock_problem}
            _inventory_records.forget_replacements(inventory, directory=folder)
            _inventory_records.forget_expulsions(directory=folder)
            _inventory_records.record_addresses(inventory, directory=folder)
        with _memory.edit() as memory:
            memory.is_outdated, memory.secrets = bool(unknown), _memory.derive_secrets(store) if store else []
            memory.pki = _pki_summary.summarize(store) if store else _pki_summary.PkiSummary()
            memory.installed = _versions.of_checksums(checksums)
        pools = _pool_settings.kinds_of_pools(inventory, templar=self._templar, task_vars=task_vars, folder=beside)
        # Cached facts of earlier runs have another ID and are ignored.
        fact = topology(
            inventory,
            run=arguments["run"] or uuid.uuid4().hex,
            directory=folder,
            inventory_directory=beside,
            remote=remote,
            pool_kinds=pools,
        )
        _run_plan.save(_decide.begin_plan(fact, groups, playbook))
        moved = {host: ["inventory_dir"] for host, own in variables.items() if own.get("inventory_dir") != beside}
        converted = {
            host: [*moved.get(host, ()), *read.converted.get(host, ())] for host in sorted({*moved, *read.converted})
        }
        return {**result, "topology": fact, "converted": converted}

    def _check_schemas(
        self, inventory: Inventory, *, task_vars: Mapping[str, Any], folder: str, with_pools: bool
    ) -> tuple[list[Problem], list[str]]:
        pools = {}
        if with_pools:
            names = _schema_checks.POOL_VARIABLES
            pools = _pool_settings.read_mappings(
                inventory, names, templar=self._templar, task_vars=task_vars, folder=folder
            )
        return _schema_checks.check(inventory, pools=pools)

    def _read(
        self,
        groups: Mapping[str, list[str]],
        *,
        variables: Mapping[str, Mapping[str, Any]],
        task_vars: Mapping[str, Any],
        arguments: Mapping[str, Any],
    ) -> tuple[_reader.Read, str, list[Problem]]:
        """The variables, the folder of the inventory, and the problems that make all other checks pointless."""
        sources = task_vars.get("ansible_inventory_sources") or []
        folders = {host: _state_folder.of_host(own, templar=self._templar) for host, own in variables.items()}
        folder, found = _state_folder.find(folders, groups=groups, sources=sources)
        # The timer that renews certificates, and most members of a team, do without this secret.
        unneeded = () if arguments["saves_keys"] else ("pki_archive_passphrase",)
        reader = _reader.Reader(
            templar=self._templar,
            task_vars=task_vars,
            of_play=_ansible.play_names(self),
            again=bool(arguments["run"]),
            unneeded=unneeded,
        )
        read = reader.read(groups, variables=variables, folder=folder)
        if not folder:
            folder, found = _state_folder.from_settings(read.settings)
            read = reader.read(groups, variables=variables, folder=folder)
        unparsed = _unread_sources.problems(
            sources,
            parsed=_ansible.parsed_sources(task_vars["hostvars"]),
            used={str(own.get("inventory_file")) for own in variables.values()},
            unset=set(_expressions.known().specs).difference(*variables.values(), *read.settings.given.values()),
        )
        return read, folder, [*unparsed, *found]

    def _unread_problems(
        self,
        groups: Mapping[str, list[str]],
        *,
        variables: Mapping[str, Mapping[str, Any]],
        task_vars: Mapping[str, Any],
    ) -> list[Problem]:
        """Files in group_vars and host_vars that Ansible does not read."""
        read = _unread_files.vars_folders(task_vars.get("ansible_inventory_sources") or [])
        # Ansible reads those beside a playbook only for the plays of this file, and not for the playbooks that it imports.
        playbooks = [
            os.path.dirname(os.path.abspath(path))
            for path in _ansible.command_line().get("args") or ()
            if os.path.isfile(path)
        ]
        project = [os.getcwd()] if any(Path(folder).parent == Path.cwd() for folder in read) else []
        of_hosts = {_state_folder.of_host(own, templar=self._templar) for own in variables.values()}
        others = {*playbooks, *project, *of_hosts} - {"", task_vars.get("playbook_dir")}

        def lost(path: Path) -> list[str]:
            try:
                content = self._loader.load_from_file(str(path))
                return _unread_files.lost_variables(
                    content, declared=_expressions.known().specs, variables=[task_vars, *variables.values()]
                )
            except AnsibleError:
                return []

        return list(_unread_files.unread_problems(read=read, others=others, groups=groups, hosts=variables, lost=lost))

    def _manifest_findings(
        self, inventory: Inventory, *, folder: str, arguments: Mapping[str, Any]
    ) -> tuple[list[Problem], list[str]]:
        """Only the first check of a run reads the manifests."""
        if arguments["run"] or not arguments["manifests"]:
            return [], []
        found = [
            check(inventory, directory=folder, loader=self._loader)
            for check in (_inventory_check.check, _addon_checks.check)
        ]
        return [one for problems, _warnings in found for one in problems], [
            one for _problems, warnings in found for one in warnings
        ]

    def _tasks_problem(self, path: str) -> str:
        """Why a path is no tasks file; empty if it is one."""
        if not Path(path).is_absolute():
            return "this path is not absolute"
        try:
            tasks = self._loader.load_from_file(path)
        except AnsibleError as error:
            return f"it cannot be read: {' '.join(str(error).split())}"
        return "" if isinstance(tasks, list) else "the file has no list of tasks"
