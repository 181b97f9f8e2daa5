# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds files with variables that Ansible does not read."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._names import distance
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _group_checks

KINDS = ("group_vars", "host_vars")
# Endings of a file that was meant to be read. Other endings, such as .bak and .example, mark a copy.
MEANT = re.compile(r"(\.(ya?ml|json|ylm|yam|yl|txt|ini|conf|cfg|vars))*", re.IGNORECASE)
# Kubespray makes the first group itself, so its inventories have group_vars for a group that they do not define.
WHOLE_CLUSTER = ("k8s_cluster", "k3s_cluster")


def vars_folders(sources: Sequence[str]) -> list[str]:
    """The folders of an inventory in which Ansible reads group_vars and host_vars."""
    paths = [os.path.abspath(source) for source in sources if os.path.exists(source)]
    return sorted({path if os.path.isdir(path) else os.path.dirname(path) for path in paths})


def unread_problems(
    *,
    read: Collection[str],
    others: Collection[str],
    groups: Mapping[str, Collection[str]],
    hosts: Collection[str],
    lost: Callable[[Path], list[str]],
) -> Iterator[Problem]:
    """Files with variables for hosts of the cluster that Ansible does not read.

    Args:
        read: the folders in which Ansible reads group_vars and host_vars.
        others: further folders in which people expect it to.
        groups: all groups of the inventory, with their hosts.
        hosts: the hosts of the cluster.
        lost: returns the variables of the collection that a file sets, and that no host has with this value.
    """
    cluster = set(hosts)
    ours = {
        "group_vars": {name for name, members in groups.items() if not cluster.isdisjoint(members)},
        "host_vars": cluster,
    }
    foreign = {
        "group_vars": {name for name in groups if groups[name]} - ours["group_vars"],
        "host_vars": set(groups.get("all", ())) - cluster,
    }
    names = {
        "group_vars": {
            **dict.fromkeys(WHOLE_CLUSTER, "all"),
            "etcd": "masters",
            **{_folded(name): name for name in ours["group_vars"]},
        },
        "host_vars": {_folded(name): host for host in cluster for name in (host.partition(".")[0], host)},
    }
    for folder in sorted(read):
        yield from (problem for kind in KINDS for problem in _shadowed(Path(folder, kind), names=ours[kind]))
    real = {os.path.realpath(Path(folder, kind)) for folder in read for kind in KINDS}
    for folder in sorted({*read, *others}):
        for path in sorted(path for path in Path(folder).glob("[gGhH]*") if path.is_dir()):
            kind = next((kind for kind in KINDS if distance(path.name.lower(), kind) <= 1), "")
            if not kind or (os.path.realpath(path) in real and (folder not in read or path.name != kind)):
                continue
            elsewhere = (
                ""
                if os.path.realpath(path) in real
                else f"it reads {kind} only in {Path(min(read, default='the inventory'), kind)}"
            )
            for file, why in _unread(path, names[kind], ours=ours[kind], foreign=foreign[kind], elsewhere=elsewhere):
                if variables := lost(file):
                    what = f"Ansible does not read this file, because {why}. So {show_hosts(variables)} would have no effect"
                    yield Problem(
                        place=str(file), what=what, remedy="Move or rename the file. If it is not needed, remove it"
                    )


def _folded(name: str) -> str:
    return name.lower().replace("-", "_")


def _unread(
    folder: Path, names: Mapping[str, str], *, ours: Collection[str], foreign: Collection[str], elsewhere: str
) -> Iterator[tuple[Path, str]]:
    """The files for our groups or hosts that Ansible does not read, each with the reason. C(names) has what a name of a file may mean."""
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    for entry in sorted(folder.glob("[!.]*")):
        stem = (
            entry.name
            if _folded(entry.name) in names
            else re.sub(MEANT.pattern + "$", "", entry.name, flags=re.IGNORECASE)
        )
        name = (
            stem
            if stem in ours
            else names.get(_folded(stem)) or (_group_checks.meant_group(stem) if "all" in ours else "")
        )
        if not name or stem in foreign:
            continue
        missing = "the inventory has no group etcd, and " if (stem, name) == ("etcd", "masters") else ""
        why = elsewhere or (f"{missing}it is not named after {name}" if stem != name else "")
        for file in sorted(entry.rglob("[!.]*")) if entry.is_dir() else [entry]:
            ending = entry.name.removeprefix(stem) if file == entry else file.suffix
            if (
                file.is_file()
                and (file == entry or MEANT.fullmatch("".join(file.suffixes[-2:])))
                and (why or ending not in endings)
            ):
                yield file, why or f"its name does not end with {', '.join(endings[1:])}"


def lost_variables(content: Any, *, declared: Collection[str], variables: Collection[Mapping[str, Any]]) -> list[str]:
    """The variables of the collection in the content of a file that no host has with this value."""
    if isinstance(content, str):
        content = dict.fromkeys(re.findall(r"(\w+) ?=", content), content)  # INI, which YAML reads as one text
    settings = (
        {name: value for name, value in content.items() if name in declared} if isinstance(content, Mapping) else {}
    )
    return [
        str(name)
        for name, value in settings.items()
        if not any(name in own and own[name] == value for own in variables)
    ]


def _shadowed(folder: Path, *, names: Collection[str]) -> Iterator[Problem]:
    """Of a folder and files with the name of one group or host, Ansible reads the first one only, without a warning."""
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    there = {path.name for path in folder.glob("*")}
    for name in sorted(names):
        files = [name + ending for ending in endings if name + ending in there]
        for file in files[1:]:
            is_folder = (folder / files[0]).is_dir()
            yield Problem(
                place=f"{folder.name}/{file}",
                what=f"Ansible ignores this file, because {folder.name}/{files[0]}{'/' if is_folder else ''} exists",
                remedy=f"Move it into {folder.name}/{files[0]}/"
                if is_folder
                else f"Put all variables into {files[0]}, and remove {file}",
            )
