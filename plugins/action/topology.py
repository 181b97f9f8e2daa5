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

from ..module_utils._problem import MAX_SHOWN_PROBLEMS, NOT_CONTACTED, Effect, Problem, format_warnings, merge, render
from ..plugin_utils._action import _base
from ..plugin_utils._common import _ansible, _awx, _inventory_sources, _local
from ..plugin_utils._common._facts._cluster_topology import Remote
from ..plugin_utils._common._run_files import _run_folder
from ..plugin_utils._operations._addons import _checks as _addon_checks
from ..plugin_utils._plan._run import _decide, _run_plan
from ..plugin_utils._settings import _application_checks, _inventory_checks, _topology
from ..plugin_utils._settings._hosts import (
    _cloud_names,
    _group_checks,
    _host_checks,
    _host_values,
    _other_tools,
    _partial_answers,
    _pool_checks,
    _runtime_rebuild,
)
from ..plugin_utils._settings._manifests import _inventory_check
from ..plugin_utils._settings._model import GROUPS, Inventory
from ..plugin_utils._settings._network import _dns_port, _network_checks
from ..plugin_utils._settings._playbook import Playbook
from ..plugin_utils._settings._programs import _flag_checks, _ineffective_settings, _partial_values, _schema_checks
from ..plugin_utils._settings._variables import (
    _drain_settings,
    _expressions,
    _pool_settings,
    _reader,
    _shadowing_facts,
    _templates,
    _unread_files,
    _unread_sources,
    _value_checks,
)
from ..plugin_utils._settings._versions import _trial, _trial_checks, _version_checks, _version_reach, _versions
from ..plugin_utils._state import _state_directory
from ..plugin_utils._state._lock import _run_lock, _waiting
from ..plugin_utils._state._pki import _archive, _authority, _ca_check
from ..plugin_utils._state._records import _files, _inventory_records, _memory, _pins, _scale_record, _version_record
from ..plugin_utils._state._witness import _pki_summary

_expressions.preload_roles()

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
            field.name: {"type": field.type, "default": field.default} for field in dataclasses.fields(Playbook)
        },
    },
    "provisional": {"type": "bool", "default": False},
    "refuses": {"type": "str", "choices": [effect.name.lower() for effect in Effect], "default": "ineffective"},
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
    limit = _ansible.get_command_line().get("subset")
    return limit is not None and not limit.strip(", ")


def _is_first_check(arguments: Mapping[str, Any]) -> bool:
    """A run checks the inventory again when it learns addresses or records. It then passes its ID."""
    return not arguments["run"]


def _build_failure(problems: list[Problem], *, hosts: list[str], arguments: Mapping[str, Any]) -> dict[str, Any]:
    """Build the result of a task that refuses the inventory."""
    if _is_first_check(arguments):
        so_far = NOT_CONTACTED
    elif arguments["addresses"]:
        so_far = "The hosts have only been read, nothing has been changed."
    else:
        so_far = "The run stops here."
    entries = merge(problems, all_hosts=hosts)
    return {
        "failed": True,
        "msg": render(entries, so_far=so_far),
        "failure": {"problems": entries[:MAX_SHOWN_PROBLEMS]},
    }


def _is_second_playbook(variables: Iterable[Mapping[str, Any]], *, run: str) -> bool:
    """Return whether another playbook of the collection has already run in this process."""
    topologies = (host_variables.get("cluster_topology") for host_variables in variables)
    return any(isinstance(topology, Mapping) and topology.get("run") != run for topology in topologies)


@dataclasses.dataclass
class _CheckState:
    """What the steps of the inventory check share.

    Attributes:
        groups: the hosts of each group.
        variables: the variables of each host of the cluster, not evaluated.
        parsed: the variables of the collection, evaluated and converted.
        inventory: the inventory. The records of earlier runs are added to it.
        inventory_directory: the directory that relative paths start from.
        state_directory: the directory of the CAs, the lock and the records.
        remote: what the backup storage says about the cluster.
        remote_warnings: the warnings from reading the backup storage.
        store: the CAs of the cluster, if their place is known.
        checksums: the content of the checksum file.
        has_unknown_addresses: whether the run needs the address of a host, and has yet to find it.
    """

    arguments: Mapping[str, Any]
    task_vars: dict[str, Any]
    groups: dict[str, list[str]]
    variables: Mapping[str, Mapping[str, Any]]
    parsed: _reader.ParsedInventory
    inventory: Inventory
    inventory_directory: str
    state_directory: str
    remote: Remote
    remote_warnings: list[str]
    store: _authority.AuthorityStore | None = None
    checksums: Mapping[str, str] = dataclasses.field(default_factory=dict)
    has_unknown_addresses: bool = False
    problems: list[Problem] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)

    def report(self, problems: Iterable[Problem]) -> None:
        """Add problems. Those of settings that the run does not apply only give a warning."""
        # A later check of the same run must not refuse what the first one has accepted.
        mildest = Effect[self.arguments["refuses"].upper()] if _is_first_check(self.arguments) else Effect.UNUSABLE
        tolerated: list[Problem] = []
        for problem in problems:
            (self.problems if problem.effect >= mildest else tolerated).append(problem)
        self.warnings += format_warnings(tolerated, all_hosts=self.inventory.hosts)

    @property
    def playbook(self) -> Playbook:
        playbook = Playbook(**self.arguments["playbook"])
        if self.inventory.trial.keeps_nodes:
            playbook = dataclasses.replace(playbook, drains=False, renews_pods=False, tests_canaries=False)
        if self.inventory.trial.request == _trial.ROLLBACK:
            # A chart may render other pods for the former version, and a broken add-on must not stop the run.
            playbook = dataclasses.replace(playbook, manages_addons=False)
        return playbook


def _list_other_passphrases(parsed: _reader.ParsedInventory, arguments: Mapping[str, Any]) -> list[str]:
    """Return the other passphrases to try, but only for a playbook that changes them.

    Whoever knows a former passphrase could have written an archive with it.
    """
    playbook = Playbook(**arguments["playbook"])
    return _ca_check.list_passphrases(parsed.settings) if playbook.changes_passphrases else []


def _makes_copy(inventory: Inventory, arguments: Mapping[str, Any]) -> bool:
    if not inventory.masters or not Playbook(**arguments["playbook"]).replaces_etcd:
        return False
    return bool(inventory.get_variable(inventory.masters[0], "restore_copy_of", ""))


def _check_copy(parsed: _reader.ParsedInventory, arguments: Mapping[str, Any], *, directory: str) -> list[Problem]:
    """Check the inventory of a copy. This comes before its backup storage is read, which may be the original's."""
    inventory = parsed.inventory
    if parsed.problems or not _makes_copy(inventory, arguments):
        return []
    # Other runs should not pay for loading this code.
    from ..plugin_utils._operations._copy import _checks

    return _checks.find_problems(inventory, directory=directory)


def _fetch_from_backup_storage(
    parsed: _reader.ParsedInventory, arguments: Mapping[str, Any], *, directory: str
) -> tuple[Remote, list[str], list[Problem]]:
    """Update the directory of the cluster, and return the field C(remote) of the topology, warnings and problems."""
    inventory = parsed.inventory
    names = ("cluster_remote", "cluster_remote_settings", "cluster_remote_member_settings")
    if not any(inventory.get_setting(name) for name in names):
        return {}, [], []
    # A run without a backup storage should not pay for loading this code.
    from ..plugin_utils._state._remote import _remote_state

    return _remote_state.fetch(
        parsed, directory=directory, other_passphrases=_list_other_passphrases(parsed, arguments)
    )


class _MustWait(Exception):
    """Another run of this machine has the cluster directory, and this one has time to wait."""

    def __init__(self, other_run: str, directory: Path) -> None:
        super().__init__(other_run)
        self.directory = directory


def _give_way(directory: str) -> None:
    """Raise _MustWait if another run has the cluster directory, unless this run may not wait."""
    if not directory or not _waiting.get_seconds_left():
        return
    if other_run := _run_lock.describe_other_run(Path(directory), process=_ansible.get_ansible_pid()):
        raise _MustWait(other_run, Path(directory))


class ActionModule(_base.LocalAction):
    """Check the inventory and all variables, return the topology of the cluster, and begin the plan of the run."""

    BYPASS_HOST_LOOP = True
    ARGUMENT_SPEC = ARGUMENT_SPEC

    def work(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        while True:
            try:
                return self._check_and_begin(arguments, task_vars)
            except _MustWait as wait:
                self._display.display(_waiting.describe(str(wait)))
                _waiting.wait_for_directory(wait.directory, process=_ansible.get_ansible_pid())

    def _check_and_begin(self, arguments: Mapping[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        groups = {name: list(hosts) for name, hosts in task_vars["groups"].items()}
        hosts = _list_cluster_hosts(groups)
        refuse = functools.partial(_build_failure, hosts=hosts, arguments=arguments)
        if problems := _check_before_reading(hosts, task_vars["hostvars"], takes_lock=arguments["lock"]):
            return refuse(problems)
        variables = {host: _ansible.get_raw_variables(task_vars["hostvars"], host) for host in hosts}
        if _is_second_playbook(variables.values(), run=arguments["run"]):
            return {"failed": True, "msg": SECOND_PLAYBOOK}

        parsed, inventory_directory, problems = self._read_variables(
            groups, variables=variables, task_vars=task_vars, arguments=arguments
        )
        state_directory, state_problems = _state_directory.find_state_directory(
            parsed.settings, folder=inventory_directory
        )
        # Only the first of these is reported. Other problems would follow from it, and their remedies would be wrong.
        problems = (
            problems
            or state_problems
            or _inventory_sources.check_snapshots(
                state_directory, sources=task_vars.get("ansible_inventory_sources") or []
            )
            or _state_directory.check_ambiguous_paths(parsed.settings)
            or _group_checks.check_single_cluster(parsed.inventory)
            or _check_copy(parsed, arguments, directory=state_directory)
        )
        if problems:
            return refuse(problems)
        if arguments["playbook"].get("waits_for_lock") and not parsed.problems and not self._task.check_mode:
            _waiting.set_timeout(parsed.inventory.get_setting("cluster_lock_timeout"))
            # Before pki is read, which the other run may be changing.
            _give_way(state_directory)
        remote, remote_warnings, problems = _fetch_from_backup_storage(parsed, arguments, directory=state_directory)
        if problems:
            return refuse(problems)

        state = _CheckState(
            arguments=arguments,
            task_vars=task_vars,
            groups=groups,
            variables=variables,
            parsed=parsed,
            inventory=parsed.inventory,
            inventory_directory=inventory_directory,
            state_directory=state_directory,
            remote=remote,
            remote_warnings=remote_warnings,
        )
        self._run_checks(state)
        result = {"warnings": state.warnings[:MAX_SHOWN_PROBLEMS]} if state.warnings else {}
        if state.problems:
            failure = refuse(state.problems)
            failure["msg"] = _awx.add_advice(failure["msg"], task_vars, folder=inventory_directory)
            return {**result, **failure}
        return {**result, **self._begin_run(state)}

    def _read_variables(
        self,
        groups: Mapping[str, list[str]],
        *,
        variables: Mapping[str, Mapping[str, Any]],
        task_vars: Mapping[str, Any],
        arguments: Mapping[str, Any],
    ) -> tuple[_reader.ParsedInventory, str, list[Problem]]:
        """Return the variables, the inventory directory, and the problems that make all other checks pointless."""
        sources = task_vars.get("ansible_inventory_sources") or []
        host_directories = {
            host: _state_directory.get_host_directory(variables[host], templar=self._templar) for host in variables
        }
        directory, directory_problems = _state_directory.find_inventory_directory(
            host_directories, groups=groups, sources=sources
        )
        # The timer that renews certificates, and most members of a team, do without this secret.
        unneeded = () if arguments["saves_keys"] else ("pki_archive_passphrase",)
        reader = _reader.InventoryReader(
            templar=self._templar,
            task_vars=task_vars,
            play_variable_names=_ansible.get_play_variable_names(self),
            again=not _is_first_check(arguments),
            unneeded=unneeded,
        )
        parsed = reader.read(groups, variables=variables, folder=directory)
        if not directory:
            directory, directory_problems = _state_directory.derive_inventory_directory(parsed.settings)
            parsed = reader.read(groups, variables=variables, folder=directory)
        declared_names = set(_expressions.load_declared_variables().specs)
        source_problems = _unread_sources.find_problems(
            sources,
            parsed=_ansible.get_parsed_sources(task_vars["hostvars"]),
            used={str(host_variables.get("inventory_file")) for host_variables in variables.values()},
            unset=declared_names.difference(*variables.values(), *parsed.settings.given.values()),
        )
        return parsed, directory, [*source_problems, *directory_problems]

    def _run_checks(self, state: _CheckState) -> None:
        """Complete the inventory with the records, and collect all its problems and warnings."""
        templates = _templates.Templates(self, state.task_vars)
        _take_archived_records(state)
        _add_host_records(state)
        _add_cluster_records(state, templates)
        _check_addresses_are_known(state)
        state.report([*state.parsed.problems, *state.parsed.ineffective])
        if _is_first_check(state.arguments):
            self._check_unread_files(state)
        _check_inventory(state)
        self._check_values(state, templates)
        schema_problems, schema_warnings = self._check_schemas(state)
        state.report(schema_problems)
        _collect_warnings(state)
        self._check_manifests(state)
        state.warnings += schema_warnings

    def _check_unread_files(self, state: _CheckState) -> None:
        """Report files in group_vars and host_vars that Ansible does not read."""
        read_directories = _unread_files.list_vars_directories(state.task_vars.get("ansible_inventory_sources") or [])
        # Ansible reads those beside a playbook only for the plays of this file, and not for the playbooks that it
        # imports.
        playbooks = _ansible.get_command_line().get("args") or ()
        other_directories = {os.path.dirname(os.path.abspath(path)) for path in playbooks if os.path.isfile(path)}
        if any(Path(directory).parent == Path.cwd() for directory in read_directories):
            other_directories.add(os.getcwd())
        for host_variables in state.variables.values():
            other_directories.add(_state_directory.get_host_directory(host_variables, templar=self._templar))
        other_directories -= {"", state.task_vars.get("playbook_dir")}

        def find_lost_variables(path: Path) -> list[str]:
            try:
                content = self._loader.load_from_file(str(path))
                return _unread_files.find_lost_variables(
                    content,
                    declared=_expressions.load_declared_variables().specs,
                    variables=[state.task_vars, *state.variables.values()],
                )
            except AnsibleError:
                return []

        state.problems += _unread_files.find_problems(
            read=read_directories,
            others=other_directories,
            groups=state.groups,
            hosts=state.variables,
            lost=find_lost_variables,
        )
        if state.inventory.get_setting(_pool_checks.VARIABLE) and not state.groups.get("workers"):
            state.warnings += _unread_files.find_warnings_for_pools(read=read_directories, lost=find_lost_variables)

    def _check_values(self, state: _CheckState, templates: _templates.Templates) -> None:
        """Check the values of the hosts. Those of pools are checked only if all else is valid."""
        check = functools.partial(
            _value_checks.find_problems,
            pods=state.inventory.get_setting("cluster_pod_network"),
            versions=_version_checks.select_valid_versions(state.inventory),
            installs=state.arguments["installs"],
            has_template=templates.has,
            tasks_problem=self._check_tasks_file,
        )
        state.report(check(state.parsed.settings))
        if not state.problems:
            pool_problems = _pool_settings.find_problems(
                state.inventory,
                templar=self._templar,
                task_vars=state.task_vars,
                folder=state.inventory_directory,
                check=check,
            )
            state.report(pool_problems)

    def _check_schemas(self, state: _CheckState) -> tuple[list[Problem], list[str]]:
        pools = {}
        if not state.problems:
            pools = _pool_settings.read_variables(
                state.inventory,
                _schema_checks.POOL_VARIABLES,
                templar=self._templar,
                task_vars=state.task_vars,
                folder=state.inventory_directory,
            )
        dropped = []
        if state.playbook.upgrades and not state.problems:
            dropped = list(_schema_checks.find_dropped_settings(state.inventory, pools=pools))
            _run_folder.write(_schema_checks.DROPPED_SETTINGS, dropped)
        return _schema_checks.check(state.inventory, pools=pools, dropped={setting["name"] for setting in dropped})

    def _check_manifests(self, state: _CheckState) -> None:
        """Check the manifests and add-ons of the user. Only the first check of a run reads them."""
        if not _is_first_check(state.arguments) or not state.arguments["manifests"]:
            return
        for check in (_inventory_check.check, _addon_checks.check):
            problems, warnings = check(state.inventory, directory=state.inventory_directory, loader=self._loader)
            state.problems += problems
            state.warnings += warnings

    def _check_tasks_file(self, path: str) -> str:
        """Return why a path is no tasks file; empty if it is one."""
        if not Path(path).is_absolute():
            return "this path is not absolute"
        try:
            tasks = self._loader.load_from_file(path)
        except AnsibleError as error:
            return f"it cannot be read: {' '.join(str(error).split())}"
        return "" if isinstance(tasks, list) else "the file has no list of tasks"

    def _begin_run(self, state: _CheckState) -> dict[str, Any]:
        """Lock the state directory, save what later tasks need, and return the result of the task."""
        inventory = state.inventory
        directory = state.state_directory
        if state.arguments["lock"] and directory and not self._task.check_mode:
            lock_problem = _run_lock.acquire(Path(directory), process=_ansible.get_ansible_pid())
            if lock_problem:
                _give_way(directory)
                return {"failed": True, "msg": lock_problem}
            if state.store:
                _authority.keep_out_of_git(state.store.directory)
            _inventory_records.forget_replacements(inventory, directory=directory)
            _inventory_records.forget_expulsions(directory=directory)
            _inventory_records.record_addresses(inventory, directory=directory)
        with _memory.edit() as memory:
            memory.secrets = _memory.derive_secrets(state.store) if state.store else []
            memory.is_outdated = state.has_unknown_addresses
            memory.has_waited = False
            memory.pki = _pki_summary.summarize(state.store) if state.store else _pki_summary.PkiSummary()
            memory.installed = _versions.infer_from_checksums(state.checksums)
        pool_kinds = _pool_settings.list_pool_kinds(
            inventory, templar=self._templar, task_vars=state.task_vars, folder=state.inventory_directory
        )
        templates = _templates.Templates(self, state.task_vars)
        topology = _topology.build_topology(
            inventory,
            # Cached facts of earlier runs have another ID and are ignored.
            run=state.arguments["run"] or uuid.uuid4().hex,
            directory=directory,
            inventory_directory=state.inventory_directory,
            remote=state.remote,
            pool_kinds=pool_kinds,
            trial_refusals=_trial_checks.find_refusals(
                inventory, read_template=templates.source, restores=state.playbook.replaces_etcd
            ),
        )
        reach = _version_reach.Reach(inventory, topology, pool_kinds)
        if state.playbook.upgrades:
            play_hosts = set(state.task_vars.get("ansible_play_hosts_all") or ())
            if problems := reach.check_upgrade_only(play_hosts):
                return _build_failure(problems, hosts=inventory.hosts, arguments=state.arguments)
        if state.playbook.name:
            _run_folder.write(_version_reach.GAPS, reach.describe_gaps(upgrades=state.playbook.upgrades))
        _run_plan.save(_decide.begin_plan(topology, state.groups, state.playbook))
        play_variables = sorted(_ansible.get_play_variable_names(self))
        _run_folder.write(_drain_settings.PLAY_VARIABLES, play_variables)
        return {
            "topology": topology,
            "converted": _list_variables_to_convert(state),
            "play_variables": play_variables,
        }


def _list_cluster_hosts(groups: Mapping[str, list[str]]) -> list[str]:
    hosts: set[str] = set()
    for name in GROUPS:
        hosts.update(groups.get(name, ()))
    return sorted(hosts)


def _check_before_reading(hosts: list[str], hostvars: Mapping[str, Any], *, takes_lock: bool) -> list[Problem]:
    """Return the problems that have to be ruled out before any variable is read."""
    if problems := _group_checks.check_host_count(hosts):
        return problems
    if takes_lock and _has_empty_limit():
        return [EMPTY_LIMIT]
    # All other checks would read such facts in place of the variables.
    return _shadowing_facts.find_problems(hostvars, dict.fromkeys([*hosts, "localhost"]))


def _take_archived_records(state: _CheckState) -> None:
    """Update the records from a key archive that the user has unpacked."""
    store = _ca_check.find_ca_store(state.parsed.settings, folder=state.state_directory)
    if not store or not state.state_directory:
        return
    try:
        state.warnings += _files.update_from_archive(state.state_directory, store.path(_archive.RECORDS_FILE)).warnings
    except _local.LocalError as error:
        state.problems.append(Problem(place="pki", what=str(error), remedy="Correct that, and run again"))


def _add_host_records(state: _CheckState) -> None:
    """Add the replaced etcd members, the hosts that are expelled or out, and the detected addresses to the inventory."""
    arguments = state.arguments
    directory = state.state_directory
    groups, group_problems = _group_checks.clean_removal_groups(state.groups, state.parsed.settings.values)
    inventory = dataclasses.replace(state.inventory, groups=groups)
    inventory, replacement_problems = _inventory_records.with_replacements(
        inventory, directory=directory, from_this_run=arguments["replaced"]
    )
    inventory, expulsion_problems = _inventory_records.with_expulsions(
        inventory, directory=directory, from_this_run=arguments["expelled"]
    )
    inventory, address_problems = _inventory_records.with_addresses(
        inventory, directory=directory, from_this_run=arguments["addresses"]
    )
    inventory, maintenance_problems = _inventory_records.with_maintenance(inventory, directory=directory)
    state.inventory = inventory
    state.problems += [*group_problems, *address_problems, *replacement_problems, *expulsion_problems]
    state.problems += maintenance_problems


def _add_cluster_records(state: _CheckState, templates: _templates.Templates) -> None:
    """Add the pinned images, the scale, the versions and the port of CoreDNS to the inventory."""
    settings = state.parsed.settings
    directory = state.state_directory
    state.checksums = _inventory_records.read_checksums(_state_directory.find_checksum_file(settings, folder=directory))
    other_passphrases = _list_other_passphrases(state.parsed, state.arguments)
    state.store = _ca_check.find_ca_store(settings, folder=directory, other_passphrases=other_passphrases)
    inventory = dataclasses.replace(
        state.inventory,
        image_digests=_pins.select_image_digests(state.checksums),
        asks_for_iptables=_other_tools.asks_for_iptables(state.parsed.other_installer_settings),
    )
    inventory, scale_problems = _scale_record.with_scale(
        inventory,
        state.store,
        abilities=state.arguments["abilities"],
        directory=directory,
        becomes_copy=_makes_copy(inventory, state.arguments),
    )
    play_hosts = state.task_vars.get("ansible_play_hosts_all") or ()
    inventory, version_problems = _version_record.with_versions(
        inventory, directory=directory, upgrades=state.playbook.upgrades, hosts=play_hosts
    )
    inventory, dns_problems = _dns_port.add_dns_port(inventory, source=templates.source)
    state.inventory = dataclasses.replace(inventory, is_new=False) if state.playbook.lacks_pki else inventory
    # The port of CoreDNS comes from the scale record, so it cannot be judged without that.
    state.problems += scale_problems or dns_problems
    state.problems += version_problems


def _check_addresses_are_known(state: _CheckState) -> None:
    if not state.arguments["needs_addresses"]:
        return
    problems = list(_host_checks.check_addresses_are_known(state.inventory))
    state.has_unknown_addresses = bool(problems)
    # After a provisional check, the cluster records may still supply these addresses.
    if not state.arguments["provisional"]:
        state.problems += problems


def _check_inventory(state: _CheckState) -> None:
    inventory = state.inventory
    settings = state.parsed.settings
    state.problems += _state_directory.check_pki_directory(settings, folder=state.state_directory)
    if not state.playbook.lacks_pki:
        state.problems += _ca_check.find_problems(state.store)
    state.problems += _inventory_checks.find_problems(inventory)
    state.report(_flag_checks.find_problems(inventory))
    state.report(_ineffective_settings.find_problems(inventory))
    state.report(_network_checks.find_ineffective(inventory))
    state.report(_check_window(state))
    state.problems += _cloud_names.find_problems(inventory)
    # Only site and upgrade have a name, and only they add hosts. A cluster that already has such a problem
    # still needs the other playbooks.
    if state.playbook.name:
        state.problems += _host_values.find_problems(inventory)
        state.problems += _group_checks.check_member_count(inventory)
    extra_names = _ansible.get_extra_variable_names(state.task_vars["hostvars"])
    state.problems += _runtime_rebuild.check(state.variables.values(), nodes=inventory.nodes, extra=extra_names)
    state.problems += _trial_checks.check_variable(inventory, upgrades=state.playbook.upgrades, extra=extra_names)
    state.problems += _other_tools.find_problems(
        inventory, found=state.parsed.other_installer_settings, given=settings.given
    )


def _collect_warnings(state: _CheckState) -> None:
    state.warnings += _version_checks.find_warnings(state.inventory)
    state.warnings += state.remote_warnings
    state.warnings += state.parsed.warnings
    state.warnings += _flag_checks.find_warnings(state.inventory)
    state.warnings += _partial_answers.find_warnings(state.inventory)
    state.warnings += _partial_values.find_warnings(state.inventory)
    state.warnings += _other_tools.find_warnings(
        found=state.parsed.other_installer_settings, given=state.parsed.settings.given
    )
    state.warnings += _network_checks.find_warnings(state.inventory)
    state.warnings += _cloud_names.find_warnings(state.inventory)
    state.warnings += _pool_checks.find_warnings(state.inventory)
    state.warnings += _application_checks.find_warnings(state.inventory)
    state.warnings += _explain_warnings_about_pki(state)


def _check_window(state: _CheckState) -> list[Problem]:
    """A window in the inventory is meant for other playbooks. One on the command line is meant for this run."""
    is_extra = "cluster_window_end" in _ansible.get_extra_variable_names(state.task_vars["hostvars"])
    if state.playbook.fits_window or not is_extra or not state.inventory.get_setting("cluster_window_end"):
        return []
    what = "cluster_window_end has no effect on this playbook"
    remedy = "Leave it out. Only upgrade and reboot end with a window"
    return [Problem(what, remedy, place="the command line", effect=Effect.INEFFECTIVE)]


def _explain_warnings_about_pki(state: _CheckState) -> list[str]:
    """Name the cure for the warnings of Ansible about each file in C(pki), if C(-i) names the directory around it."""
    sources = state.task_vars.get("ansible_inventory_sources") or []
    pki = state.store.directory if state.store else ""
    if not os.path.isdir(pki) or not _inventory_sources.is_read_as_inventory(str(pki), sources=sources):
        return []
    files = sorted({str(variables.get("inventory_file")) for variables in state.variables.values()})
    options = _inventory_sources.format_options([file for file in files if os.path.isfile(file)])
    return [
        f"Ansible has tried to read the files in {pki} as inventory, which causes its warnings above. "
        f"Name the inventory file instead of its directory: {options}. "
        "Or set ignore_patterns in ansible.cfg, see docs/get-started.md#make-runs-faster-and-quieter."
    ]


def _list_variables_to_convert(state: _CheckState) -> dict[str, list[str]]:
    """Return the names of the variables that the role cluster has to replace, by host."""
    names_by_host = {}
    for host, host_variables in state.variables.items():
        if host_variables.get("inventory_dir") != state.inventory_directory:
            names_by_host[host] = ["inventory_dir"]
    for host, names in state.parsed.converted.items():
        names_by_host.setdefault(host, []).extend(names)
    return dict(sorted(names_by_host.items()))
