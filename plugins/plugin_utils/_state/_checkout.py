# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads a checkout, which is the inventory with pki and the records of earlier runs."""

from __future__ import annotations

import contextlib
import dataclasses
import os
from collections.abc import Mapping
from typing import Any

from ansible.plugins.action import ActionBase

from ...module_utils._problem import Problem
from .._common import _ansible, _inventory_sources, _local
from .._common._facts._cluster_topology import Remote
from .._settings._hosts import _group_checks, _host_checks, _other_tools
from .._settings._network import _dns_port
from .._settings._run_settings import Arguments, RunSettings
from .._settings._variables import _expressions, _reader, _unread_sources
from .._settings._versions import _versions
from . import _state_directory
from ._pki import _authority, _ca_check, _key_sources
from ._records import (
    _applied,
    _archived,
    _defaults_record,
    _files,
    _inventory_records,
    _memory,
    _pins,
    _unwritten,
    _version_record,
)
from ._witness import _pki_summary


def read_settings(
    action: ActionBase,
    arguments: Arguments,
    task_vars: dict[str, Any],
    *,
    variables: Mapping[str, Mapping[str, Any]],
) -> RunSettings:
    """Read the variables, and find the directories. A problem of the result makes all other checks pointless."""
    groups = {name: list(hosts) for name, hosts in task_vars["groups"].items()}
    sources = task_vars.get("ansible_inventory_sources") or []
    host_directories = {
        host: _state_directory.get_host_directory(variables[host], templar=action._templar) for host in variables
    }
    directory, problems = _state_directory.find_inventory_directory(host_directories, groups=groups, sources=sources)
    reader = _reader.InventoryReader(
        templar=action._templar,
        task_vars=task_vars,
        play_variable_names=_ansible.get_play_variable_names(action),
        again=bool(arguments.run_id),
        # The timer that renews certificates, and most members of a team, do without this secret.
        unneeded=() if arguments.saves_keys else ("pki_archive_passphrase",),
    )
    parsed = reader.read(groups, variables=variables, folder=directory)
    if not directory:
        directory, problems = _state_directory.derive_inventory_directory(parsed.settings)
        parsed = reader.read(groups, variables=variables, folder=directory)
    declared_names = set(_expressions.load_declared_variables().specs)
    problems += _unread_sources.find_problems(
        sources,
        parsed=_ansible.get_parsed_sources(task_vars["hostvars"]),
        used={str(host_variables.get("inventory_file")) for host_variables in variables.values()},
        unset=declared_names.difference(*variables.values(), *parsed.settings.given.values()),
    )
    state_directory, state_problems = _state_directory.find_state_directory(parsed.settings, folder=directory)
    return RunSettings(
        action=action,
        arguments=arguments,
        task_vars=task_vars,
        variables=variables,
        host_directories=set(host_directories.values()),
        parsed=parsed,
        inventory=parsed.inventory,
        inventory_directory=directory,
        state_directory=state_directory,
        # Only the first of these is reported. Other problems would follow from it, and their remedies would be wrong.
        problems=problems
        or state_problems
        or _inventory_sources.check_snapshots(state_directory, sources=sources)
        or _state_directory.check_ambiguous_paths(parsed.settings)
        or _group_checks.check_single_cluster(parsed.inventory),
    )


def choose_written_records(run: RunSettings, *, check_mode: bool) -> None:
    """A run that may take the records from all masters has to leave them on the control node, also in Git's files."""
    resets_masters = run.playbook.empties_hosts and run.play_hosts.issuperset(run.inventory.masters)
    if check_mode:
        _unwritten.set_scope("none")
    elif resets_masters or run.playbook.replaces_etcd:
        _unwritten.set_scope("all")


def fetch_from_backup_storage(run: RunSettings) -> Remote:
    """Update the directory of the cluster, and return the field C(remote) of the topology."""
    names = ("cluster_remote", "cluster_remote_settings", "cluster_remote_member_settings")
    if not any(run.inventory.get_setting(name) for name in names):
        return {}
    # A run without a backup storage should not pay for loading this code.
    from ._remote import _remote_state

    fetched = _remote_state.fetch(
        run.parsed, directory=run.state_directory, other_passphrases=_list_other_passphrases(run)
    )
    run.report(fetched.problems, fetched.warnings)
    return fetched.remote


def _list_other_passphrases(run: RunSettings) -> list[str]:
    """Return the other passphrases to try, but only for a playbook that changes them.

    Whoever knows a former passphrase could have written an archive with it.
    """
    return _ca_check.list_passphrases(run.parsed.settings) if run.playbook.changes_passphrases else []


class ClusterDirectory:
    """What earlier runs have left for this one: the CAs and the records."""

    def __init__(self, run: RunSettings) -> None:
        self._run = run
        self._path = run.state_directory
        self._store = _ca_check.find_ca_store(
            run.parsed.settings, folder=self._path, other_passphrases=_list_other_passphrases(run)
        )
        self._checksums: Mapping[str, str] = {}

    def read(self) -> None:
        """Add the records to the inventory, and report what cannot be read."""
        run = self._run
        self._take_archived_records()
        self._report_edits()
        self._add_host_records()
        self._add_cluster_records()
        run.report(_state_directory.check_pki_directory(run.parsed.settings, folder=self._path))
        if not run.playbook.lacks_pki:
            run.report(_ca_check.find_problems(self._store))
        if self._store:
            run.warnings += _inventory_sources.explain_warnings(
                str(self._store.directory), run.variables, sources=run.sources
            )

    def tidy(self) -> None:
        """Bring the records up to date with the inventory. The run must have the lock."""
        if self._store:
            _authority.keep_out_of_git(self._store.directory)
        _files.keep_out_of_git(self._path)
        _inventory_records.forget_replacements(self._run.inventory, directory=self._path)
        _inventory_records.forget_expulsions(directory=self._path)
        _inventory_records.record_addresses(self._run.inventory, directory=self._path)

    def remember(self) -> None:
        """Save what later tasks need to compare the checkout with the cluster."""
        needs_addresses = self._run.arguments.needs_addresses
        with _memory.edit() as memory:
            memory.secrets = _memory.derive_secrets(self._store) if self._store else []
            memory.setting_secrets = _applied.derive_secrets(self._store) if self._store else []
            memory.is_outdated = needs_addresses and any(_host_checks.check_addresses_are_known(self._run.inventory))
            memory.begins_again = False
            memory.pki = _pki_summary.summarize(self._store) if self._store else _pki_summary.PkiSummary()
            memory.installed = _versions.infer_from_checksums(self._checksums)

    def _take_archived_records(self) -> None:
        """Update the records from a key archive that the user has unpacked. A restore also opens the newest one."""
        run = self._run
        if not self._store:
            return
        try:
            run.warnings += _archived.take_unpacked(self._path, self._store)
            if run.playbook.replaces_etcd and run.is_first_check and not run.makes_copy:
                sources = _key_sources.KeySources(run.action._templar, run.task_vars, masters=run.inventory.masters)
                run.warnings += _archived.take_newest(self._path, self._store, sources)
        except _local.LocalError as error:
            run.report([Problem(place="pki", what=str(error), remedy="Correct that, and run again")])

    def _report_edits(self) -> None:
        if not self._run.is_first_check:
            return
        # The records that cannot be read are reported next.
        with contextlib.suppress(_local.LocalError):
            self._run.warnings += [
                f"{name} has an edit that the cluster may lack, or a change of an interrupted run. This run uses it. "
                f"To take the copy of the cluster instead, delete {os.path.join(self._path, name)}."
                for name in _files.list_edited(self._path)
            ]

    def _add_host_records(self) -> None:
        """Add the replaced etcd members, the hosts that are expelled or out, and the detected addresses."""
        run = self._run
        groups, group_problems = _group_checks.clean_removal_groups(run.inventory.groups, run.parsed.settings.values)
        run.inventory, problems = _inventory_records.with_host_records(
            dataclasses.replace(run.inventory, groups=groups),
            directory=self._path,
            replaced=run.arguments.replaced,
            expelled=run.arguments.expelled,
            addresses=run.arguments.addresses,
        )
        run.report([*group_problems, *problems])

    def _add_cluster_records(self) -> None:
        """Add the pinned images, the initial defaults, the versions and the port of CoreDNS."""
        run = self._run
        checksum_file = _state_directory.find_checksum_file(run.parsed.settings, folder=self._path)
        self._checksums = _inventory_records.read_checksums(checksum_file)
        inventory = dataclasses.replace(
            run.inventory,
            image_digests=_pins.select_image_digests(self._checksums),
            asks_for_iptables=_other_tools.asks_for_iptables(run.parsed.other_installer_settings),
        )
        inventory, scale_problems = _defaults_record.with_initial_defaults(
            inventory,
            self._store,
            abilities=run.arguments.abilities,
            directory=self._path,
            becomes_copy=run.makes_copy,
        )
        inventory, version_problems = _version_record.with_versions(
            inventory, directory=self._path, upgrades=run.playbook.upgrades, hosts=run.play_hosts
        )
        inventory, dns_problems = _dns_port.add_dns_port(inventory, source=run.templates.source)
        run.inventory = dataclasses.replace(inventory, is_new=False) if run.playbook.lacks_pki else inventory
        # The port of CoreDNS comes from the scale record, so it cannot be judged without that.
        run.report(scale_problems or dns_problems)
        run.report(version_problems)
