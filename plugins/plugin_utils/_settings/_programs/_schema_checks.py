# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the settings of hosts and pools against the schemas of upstream's programs."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping
from typing import Any, TypedDict

from ....module_utils import _version
from ....module_utils._problem import Effect, Problem, format_warnings
from ..._common._formats._unit_arguments import format_flag_value
from .._model import Inventory
from .._network import _network
from .._upstream import _config_files, _partial_settings, _schema
from .._upstream._validation import Validator
from .._versions import _trial, _version_checks
from . import _flag_checks, _node_protection


def _list_node_variables() -> Iterator[str]:
    for program in _schema.PROGRAMS:
        if program.kind == "node":
            yield program.flags_variable
            if program.config_variable:
                yield program.config_variable


RESERVES = "workers_reserve_resources"
SHUTS_DOWN = "workers_graceful_shutdown"
PACKAGES = "artifacts_extra"
POOL_VARIABLES = (*_list_node_variables(), RESERVES, SHUTS_DOWN, PACKAGES)
ADMISSION = "masters_admission_config"
PLUGINS = "masters_admission_plugins"
IMAGE_POLICY = "ImagePolicyWebhook"
API_SERVER_FILES = {
    "masters_audit_policy": (_config_files.AUDIT_POLICY, "audit-policy-file"),
    "masters_authentication_config": (_config_files.AUTHENTICATION, "authentication-config"),
}
"""For each variable, the name of its file in a schema, and the flag that names the file."""
DROPPED_SETTINGS = "dropped-settings"
"""The file in the folder of the run that takes the result of L(find_dropped_settings) to the preflight."""


class DroppedSetting(TypedDict):
    """A setting of hosts or of a pool that the previous minor version accepts, and the wanted one does not."""

    name: str
    what: str
    is_error: bool
    hosts: list[str]
    pool: str


def check(
    inventory: Inventory, *, pools: Mapping[str, Mapping[str, Any]], dropped: Collection[str] = ()
) -> tuple[list[Problem], list[str]]:
    """Return the errors and the warnings.

    Args:
        inventory: has the variables of the hosts.
        pools: the variables of the machines of each pool.
        dropped: names of settings that the report of an upgrade has, so that they only give a warning here.
    """
    versions = _version_checks.select_valid_versions(inventory)
    programs = [program for program in _schema.PROGRAMS if program.package in versions and _is_used(program, inventory)]
    errors: list[Problem] = []
    warnings: list[Problem] = []

    def report(problems: Iterator[Problem], *, hosts: tuple[str, ...] = (), place: str = "") -> None:
        for problem in problems:
            is_error = problem.effect > Effect.DOUBTFUL and problem.name not in dropped
            # The name is as the user has written it, and may contain a secret.
            (errors if is_error else warnings).append(dataclasses.replace(problem, hosts=hosts, place=place, name=""))

    for program in programs:
        version = versions[program.package]
        for hosts in _group_hosts(program, inventory):
            problems = _find_problems(
                program, inventory.variables.get(hosts[0], {}), version=version, inventory=inventory
            )
            report(problems, hosts=tuple(hosts))
        for pool, variables in pools.items():
            problems = _find_problems(program, variables, version=version, inventory=inventory)
            report(problems, place=f"pool {pool}")
    for pool, variables in pools.items():
        report(_flag_checks.check_pool(inventory, variables), place=f"pool {pool}")
    return errors, format_warnings(warnings, all_hosts=inventory.hosts)


def find_dropped_settings(inventory: Inventory, *, pools: Mapping[str, Mapping[str, Any]]) -> Iterator[DroppedSetting]:
    """Yield what Kubernetes has removed or locked since the previous minor version."""
    version = _version_checks.select_valid_versions(inventory).get("kubernetes")
    if inventory.trial.request == _trial.BEGIN:
        version = inventory.trial.version
    if not version:
        return
    wanted = _version.parse(version)
    previous = f"{wanted.major}.{wanted.minor - 1}.0"
    for program in _schema.PROGRAMS:
        if program.package != "kubernetes" or not _is_used(program, inventory):
            continue
        owners = [(hosts, "", inventory.variables.get(hosts[0], {})) for hosts in _group_hosts(program, inventory)]
        owners += [([], pool, variables) for pool, variables in pools.items()]
        for hosts, pool, variables in owners:
            before = {
                problem.name for problem in _find_problems(program, variables, version=previous, inventory=inventory)
            }
            for problem in _find_problems(program, variables, version=version, inventory=inventory):
                if problem.name and problem.name not in before:
                    is_error = problem.effect > Effect.DOUBTFUL
                    yield DroppedSetting(
                        name=problem.name, what=problem.what, is_error=is_error, hosts=hosts, pool=pool
                    )


def _may_tolerate(program: _schema.Program, variables: Mapping[str, Any], name: str) -> bool:
    """Return whether a program may start with a setting that its schema lacks or locks.

    A build of the user may know more. kube-proxy takes its gates from its file, and an emulated version has its own locks.
    """
    package = (variables.get(PACKAGES) or {}).get(program.package)
    if isinstance(package, Mapping) and package.get("official") is False:
        return True
    flags = variables.get(program.flags_variable) or {}
    is_in_flag = name in str(flags.get("feature-gates"))
    return is_in_flag and (program.name == "kube-proxy" or bool(flags.get("emulated-version")))


def _is_used(program: _schema.Program, inventory: Inventory) -> bool:
    if program.name == "flanneld":
        return program.flags_variable in _network.get_plugin(inventory).flags
    return program.name != "kube-proxy" or bool(inventory.get_setting("cluster_kube_proxy"))


def _group_hosts(program: _schema.Program, inventory: Inventory) -> list[list[str]]:
    """Return the hosts of a program, grouped by their settings. Thousands of hosts share the values of their group."""
    hosts = {"etcd": [*inventory.etcd, *inventory.etcd_spares], "master": inventory.masters, "node": inventory.nodes}
    groups: dict[tuple[int, ...], list[str]] = {}
    for host in hosts[program.kind]:
        names = (
            program.flags_variable,
            program.config_variable,
            RESERVES,
            SHUTS_DOWN,
            PACKAGES,
            ADMISSION,
            PLUGINS,
            *API_SERVER_FILES,
        )
        key = tuple(id(inventory.get_variable(host, name, None)) for name in names)
        groups.setdefault(key, []).append(host)
    return list(groups.values())


def _find_problems(
    program: _schema.Program, variables: Mapping[str, Any], *, version: str, inventory: Inventory
) -> Iterator[Problem]:
    for problem in _validate(program, variables, version=version, inventory=inventory):
        is_doubtful = problem.name and _may_tolerate(program, variables, problem.name)
        yield dataclasses.replace(problem, effect=Effect.DOUBTFUL) if is_doubtful else problem


def _validate(
    program: _schema.Program, variables: Mapping[str, Any], *, version: str, inventory: Inventory
) -> Iterator[Problem]:
    flags = variables.get(program.flags_variable) or {}
    config = variables.get(program.config_variable) or {}
    if program.name == "kube-apiserver":
        yield from _find_api_server_problems(program, variables, version=version)
    if not flags and not config:
        return
    validator = Validator(program, schema=_schema.load(program.package, version), version=version)
    yield from validator.validate_flags(flags)
    if "config" in flags:
        # The program reads a file of the user, or none.
        return
    yield from validator.validate_config(config)
    if program.name == "kubelet":
        scale = inventory.scale
        # The amounts depend on the host, and do not matter here.
        reservation = {"cpu": "1", "memory": "1"} if variables.get(RESERVES, scale.node_protection) else {}
        protection = _node_protection.build_settings(
            reservation, graceful_shutdown=variables.get(SHUTS_DOWN, scale.node_protection), config=config, flags=flags
        )
        yield from _partial_settings.check_kubelet(
            flags, config, protection=protection, merges_eviction=scale.merged_eviction
        )
    elif program.name == "etcd":
        yield from _partial_settings.check_etcd(flags)


def _find_api_server_problems(
    program: _schema.Program, variables: Mapping[str, Any], *, version: str
) -> Iterator[Problem]:
    """Check the settings of the API server that are not flags."""
    flags = variables.get(program.flags_variable) or {}
    for file, place, content in _list_api_server_files(variables, flags):
        reader = dataclasses.replace(program, config_variable=place)
        schema = _schema.load(program.package, version)
        yield from Validator(reader, schema=schema, version=version, file=file).validate_config(content)
    if not variables.get(PLUGINS) or "enable-admission-plugins" in flags:
        return
    validator = Validator(program, schema=_schema.load(program.package, version), version=version)
    yield from validator.validate_admission_plugins(variables[PLUGINS], place=PLUGINS)
    is_configured = IMAGE_POLICY in (variables.get(ADMISSION) or {}) or "admission-control-config-file" in flags
    if IMAGE_POLICY in variables[PLUGINS] and not is_configured:
        what = f"{PLUGINS} has {IMAGE_POLICY}, but the API server does not start without its configuration"
        yield Problem(what, f"Add it to {ADMISSION}", effect=Effect.NO_START)


def _list_api_server_files(
    variables: Mapping[str, Any], flags: Mapping[str, Any]
) -> Iterator[tuple[str, str, Mapping[str, Any]]]:
    """Yield the name, the place and the content of each file of the inventory that the API server reads."""
    for variable, (file, flag) in API_SERVER_FILES.items():
        if variables.get(variable) is not None and flag not in flags:
            yield file, variable, variables[variable]
    if "admission-control-config-file" in flags:
        return
    enabled = format_flag_value(flags.get("enable-admission-plugins", _flag_checks.ADMISSION_PLUGINS)).split(",")
    disabled = format_flag_value(flags.get("disable-admission-plugins", "")).split(",")
    # Kubernetes enables PodSecurity by default.
    plugins = {_config_files.POD_SECURITY, *enabled}.difference(disabled)
    for plugin in (_config_files.POD_SECURITY, _config_files.EVENT_RATE_LIMIT):
        content = (variables.get(ADMISSION) or {}).get(plugin)
        if plugin in plugins and isinstance(content, Mapping):
            yield plugin, f"{ADMISSION}.{plugin}", content
