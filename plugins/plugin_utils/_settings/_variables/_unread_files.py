# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds files with variables that Ansible does not read."""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Callable, Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError

from ....module_utils._names import find_within_edits
from ....module_utils._problem import Problem, show_hosts
from ..._common import _ansible
from .._hosts import _group_checks, _pool_checks
from .._run_settings import RunSettings
from . import _expressions

VARS_DIRECTORIES = ("group_vars", "host_vars")
# Endings of a file that was meant to be read. Other endings, such as .bak and .example, mark a copy.
INTENDED_ENDING = re.compile(r"(\.(ya?ml|json|ylm|yam|yl|txt|ini|conf|cfg|vars))*", re.IGNORECASE)
# Kubespray makes the first group itself, so its inventories have group_vars for a group that they do not define.
WHOLE_CLUSTER = ("k8s_cluster", "k3s_cluster")


@dataclasses.dataclass(frozen=True)
class _Targets:
    """The groups, or the hosts, that a file can be named after.

    Attributes:
        in_cluster: those that belong to the cluster.
        foreign: the others in the inventory.
        aliases: for a normalized name, the group or host of the cluster that it probably means.
    """

    in_cluster: set[str]
    foreign: set[str]
    aliases: dict[str, str]

    def find_intended(self, stem: str) -> str:
        """Return the group or host of the cluster that a file name means; empty if there is none."""
        if stem in self.in_cluster:
            return stem
        if stem in self.foreign:
            return ""
        if alias := self.aliases.get(_normalize(stem)):
            return alias
        are_groups = "all" in self.in_cluster
        return _group_checks.find_intended_group(stem) if are_groups else ""


def check(run: RunSettings) -> None:
    """Report the files in group_vars and host_vars that Ansible does not read in this run."""
    sources = [os.path.abspath(source) for source in run.sources if os.path.exists(source)]
    read = {source if os.path.isdir(source) else os.path.dirname(source) for source in sources}
    # Ansible reads those beside a playbook only for the plays of this file, and not for the playbooks that it imports.
    playbooks = _ansible.get_command_line().get("args") or ()
    others = {os.path.dirname(os.path.abspath(path)) for path in playbooks if os.path.isfile(path)}
    if any(Path(directory).parent == Path.cwd() for directory in read):
        others.add(os.getcwd())
    others.update(run.host_directories)
    others -= {"", run.task_vars.get("playbook_dir")}

    def find_lost(path: Path) -> list[str]:
        try:
            return find_lost_variables(
                run.action._loader.load_from_file(str(path)),
                declared=_expressions.load_declared_variables().specs,
                variables=[run.task_vars, *run.variables.values()],
            )
        except AnsibleError:
            return []

    groups = run.parsed.inventory.groups
    run.report(find_problems(read=read, others=others, groups=groups, hosts=run.variables, lost=find_lost))
    if run.inventory.get_setting(_pool_checks.VARIABLE) and not groups.get("workers"):
        run.warnings += _find_warnings_for_pools(read=read, lost=find_lost)


def find_problems(
    *,
    read: Collection[str],
    others: Collection[str],
    groups: Mapping[str, Collection[str]],
    hosts: Collection[str],
    lost: Callable[[Path], list[str]],
) -> Iterator[Problem]:
    """Report files with variables for hosts of the cluster that Ansible does not read.

    Args:
        read: the directories in which Ansible reads group_vars and host_vars.
        others: further directories in which people expect it to.
        groups: all groups of the inventory, with their hosts.
        hosts: the hosts of the cluster.
        lost: returns the variables of the collection that a file sets, and that no host has with this value.
    """
    targets = {"group_vars": _collect_groups(groups, set(hosts)), "host_vars": _collect_hosts(groups, set(hosts))}
    for directory in sorted(read):
        for kind in VARS_DIRECTORIES:
            yield from _find_shadowed_files(Path(directory, kind), names=targets[kind].in_cluster)
    for path, kind, directory_reason in _find_vars_directories(read, others):
        for file, reason in _find_unread_files(path, targets[kind], directory_reason=directory_reason):
            if variables := lost(file):
                what = f"Ansible does not read this file, because {reason}. So {show_hosts(variables)} would have no effect"
                remedy = "Move or rename the file. If it is not needed, remove it"
                yield Problem(place=str(file), what=what, remedy=remedy)


def _find_warnings_for_pools(*, read: Collection[str], lost: Callable[[Path], list[str]]) -> Iterator[str]:
    """Name the variables of the group workers, for a cluster whose workers are all in pools."""
    for directory in sorted(read):
        for entry in sorted(Path(directory, "group_vars").glob("workers*")):
            files = _list_files(entry, "workers") if entry.name.partition(".")[0] == "workers" else ()
            for file, _ending in files:
                if variables := lost(file):
                    yield (
                        f"{show_hosts(variables)} in {file} would have no effect, because the group workers has no host. "
                        "For the nodes of pools, use group_vars/all.yml or the settings of the pool."
                    )


def _collect_groups(groups: Mapping[str, Collection[str]], cluster_hosts: set[str]) -> _Targets:
    in_cluster = {name for name, members in groups.items() if not cluster_hosts.isdisjoint(members)}
    non_empty = {name for name, members in groups.items() if members}
    aliases = dict.fromkeys(WHOLE_CLUSTER, "all")
    aliases["etcd"] = "masters"
    for name in in_cluster:
        aliases[_normalize(name)] = name
    return _Targets(in_cluster=in_cluster, foreign=non_empty - in_cluster, aliases=aliases)


def _collect_hosts(groups: Mapping[str, Collection[str]], cluster_hosts: set[str]) -> _Targets:
    aliases = {}
    for host in cluster_hosts:
        short_name = host.partition(".")[0]
        aliases[_normalize(short_name)] = host
        aliases[_normalize(host)] = host
    return _Targets(in_cluster=cluster_hosts, foreign=set(groups.get("all", ())) - cluster_hosts, aliases=aliases)


def _find_vars_directories(read: Collection[str], others: Collection[str]) -> Iterator[tuple[Path, str, str]]:
    """Yield each directory that is named like group_vars or host_vars, this name, and why Ansible skips it.

    The reason is empty if Ansible reads the directory. Links to such a directory are left out.
    """
    read_paths: set[str] = set()
    for directory in read:
        read_paths.update(os.path.realpath(Path(directory, kind)) for kind in VARS_DIRECTORIES)
    for directory in sorted({*read, *others}):
        for path in sorted(Path(directory).glob("[gGhH]*")):
            kind = find_within_edits(path.name.lower(), VARS_DIRECTORIES, max_edits=1)
            if not kind or not path.is_dir():
                continue
            if os.path.realpath(path) not in read_paths:
                expected_path = Path(min(read, default="the inventory"), kind)
                yield path, kind, f"it reads {kind} only in {expected_path}"
            elif directory in read and path.name == kind:
                yield path, kind, ""


def _normalize(name: str) -> str:
    return name.lower().replace("-", "_")


def _find_unread_files(directory: Path, targets: _Targets, *, directory_reason: str) -> Iterator[tuple[Path, str]]:
    """Yield the files for groups or hosts of the cluster that Ansible does not read, each with the reason."""
    extensions = _ansible.get_setting("YAML_FILENAME_EXTENSIONS")
    for entry in sorted(directory.glob("[!.]*")):
        stem = entry.name
        if _normalize(stem) not in targets.aliases:
            stem = re.sub(INTENDED_ENDING.pattern + "$", "", stem, flags=re.IGNORECASE)
        name = targets.find_intended(stem)
        if not name:
            continue
        reason = directory_reason or _explain_wrong_name(stem, name)
        for file, ending in _list_files(entry, stem):
            if reason:
                yield file, reason
            elif ending and ending not in extensions:
                yield file, f"its name does not end with {', '.join(extensions)}"


def _explain_wrong_name(stem: str, name: str) -> str:
    if stem == name:
        return ""
    reason = f"it is not named after {name}"
    if stem == "etcd" and name == "masters":
        return f"the inventory has no group etcd, and {reason}"
    return reason


def _list_files(entry: Path, stem: str) -> Iterator[tuple[Path, str]]:
    """Yield the file of a group or host, or the files in its directory that are no copies, each with its ending."""
    if entry.is_file():
        yield entry, entry.name.removeprefix(stem)
    elif entry.is_dir():
        for file in sorted(entry.rglob("[!.]*")):
            if file.is_file() and INTENDED_ENDING.fullmatch("".join(file.suffixes[-2:])):
                yield file, file.suffix


def find_lost_variables(
    content: Any, *, declared: Collection[str], variables: Collection[Mapping[str, Any]]
) -> list[str]:
    """Return the variables of the collection in the content of a file that no host has with this value."""
    if isinstance(content, str):
        content = dict.fromkeys(re.findall(r"(\w+) ?=", content), content)  # INI, which YAML reads as one text
    if not isinstance(content, Mapping):
        return []
    lost = []
    for name, value in content.items():
        if name not in declared:
            continue
        is_in_effect = any(name in host_variables and host_variables[name] == value for host_variables in variables)
        if not is_in_effect:
            lost.append(str(name))
    return lost


def _find_shadowed_files(directory: Path, *, names: Collection[str]) -> Iterator[Problem]:
    """Report files that another one hides.

    Of a directory and files with the name of one group or host, Ansible reads the first one only, without a warning.
    """
    endings = ["", *_ansible.get_setting("YAML_FILENAME_EXTENSIONS")]
    existing = {path.name for path in directory.glob("*")}
    for name in sorted(names):
        files = [name + ending for ending in endings if name + ending in existing]
        for file in files[1:]:
            first = f"{directory.name}/{files[0]}"
            if (directory / files[0]).is_dir():
                first += "/"
                remedy = f"Move it into {first}"
            else:
                remedy = f"Put all variables into {files[0]}, and remove {file}"
            what = f"Ansible ignores this file, because {first} exists"
            yield Problem(place=f"{directory.name}/{file}", what=what, remedy=remedy)
