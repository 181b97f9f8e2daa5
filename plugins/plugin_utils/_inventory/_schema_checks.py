# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the settings of hosts and pools against the schemas of upstream's programs."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, merge
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _flag_checks,
    _network,
    _version_checks,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._model import Inventory
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream import _partial_settings, _schema
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._upstream._validation import Mistake, Validator

POOL_VARIABLES = tuple(
    variable
    for program in _schema.PROGRAMS
    for variable in (program.flags_variable, program.config_variable)
    if variable and program.kind == "node"
)


def check(inventory: Inventory, *, pools: Mapping[str, Mapping[str, Any]]) -> tuple[list[Problem], list[str]]:
    """The errors and the warnings. C(pools) has the variables of the machines of each pool."""
    versions = _version_checks.valid_versions(inventory)
    programs = [program for program in _schema.PROGRAMS if program.package in versions and _is_used(program, inventory)]
    found: list[tuple[Mistake, tuple[str, ...], str]] = []
    for program in programs:
        version = versions[program.package]
        for hosts in _group_hosts(program, inventory):
            mistakes = _find_mistakes(
                program, inventory.variables.get(hosts[0], {}), version=version, inventory=inventory
            )
            found += [(mistake, tuple(hosts), "") for mistake in mistakes]
        for pool, variables in pools.items():
            mistakes = _find_mistakes(program, variables, version=version, inventory=inventory)
            found += [(mistake, (), f"pool {pool}") for mistake in mistakes]
    for pool, variables in pools.items():
        found += [(mistake, (), f"pool {pool}") for mistake in _flag_checks.check_pool(inventory, variables)]
    errors: list[Problem] = []
    warnings: list[Problem] = []
    for mistake, affected, place in found:
        (errors if mistake.is_error else warnings).append(Problem(mistake.what, mistake.remedy, affected, place))
    return errors, [_format_warning(**entry) for entry in merge(warnings, all_hosts=inventory.hosts)]


def _format_warning(*, where: str, what: str, remedy: str) -> str:
    end = "" if remedy.endswith("?") else "."
    return f"{where}: {what}. {remedy}{end}"


def _is_used(program: _schema.Program, inventory: Inventory) -> bool:
    if program.name == "flanneld":
        return program.flags_variable in _network.plugin_of(inventory).flags
    return program.name != "kube-proxy" or bool(inventory.setting("cluster_kube_proxy"))


def _group_hosts(program: _schema.Program, inventory: Inventory) -> list[list[str]]:
    """The hosts of a program, grouped by their settings. Thousands of hosts share the values of their group."""
    hosts = {"etcd": [*inventory.etcd, *inventory.etcd_spares], "master": inventory.masters, "node": inventory.nodes}
    groups: dict[tuple[int, int], list[str]] = {}
    for host in hosts[program.kind]:
        flags = inventory.of(host, program.flags_variable, None)
        config = inventory.of(host, program.config_variable, None)
        groups.setdefault((id(flags), id(config)), []).append(host)
    return list(groups.values())


def _find_mistakes(
    program: _schema.Program, variables: Mapping[str, Any], *, version: str, inventory: Inventory
) -> Iterator[Mistake]:
    flags = variables.get(program.flags_variable) or {}
    config = variables.get(program.config_variable) or {}
    if not flags and not config:
        return
    validator = Validator(program, schema=_schema.load(program.package, version), version=version)
    yield from validator.validate_flags(flags)
    if "config" in flags:
        # The program reads a file of the user, or none.
        return
    yield from validator.validate_config(config)
    if program.name == "kubelet":
        yield from _partial_settings.check_kubelet(flags, config, merges_eviction=inventory.scale.merged_eviction)
    elif program.name == "etcd":
        yield from _partial_settings.check_etcd(flags)
