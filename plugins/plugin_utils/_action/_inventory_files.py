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


def vars_folders(sources: Sequence[str]) -> list[str]:
    """The folders of an inventory in which Ansible reads group_vars and host_vars."""
    paths = [os.path.abspath(source) for source in sources if os.path.exists(source)]
    return sorted({path if os.path.isdir(path) else os.path.dirname(path) for path in paths})


def unread_problems(
    *, read: Collection[str], others: Collection[str], groups: Collection[str], hosts: Collection[str], lost: Callable[[Path], list[str]]
) -> Iterator[Problem]:
    """Files that set variables of the collection, but that Ansible does not read.

    Args:
        read: the folders in which Ansible reads group_vars and host_vars.
        others: further folders in which people expect it to.
        groups: the groups that have hosts of the cluster.
        hosts: the hosts of the cluster.
        lost: returns the variables of the collection that a file sets, and that no host has with this value.
    """
    names = {"group_vars": {name.lower(): name for name in groups}, "host_vars": {name.lower(): name for name in hosts}}
    real = {os.path.realpath(Path(folder, kind)) for folder in read for kind in KINDS}
    for folder in sorted({*read, *others}):
        for path in sorted(path for path in Path(folder).glob("[gGhH]*") if path.is_dir()):
            kind = next((kind for kind in KINDS if distance(path.name.lower(), kind) <= 1), "")
            if not kind or (os.path.realpath(path) in real and (folder not in read or path.name != kind)):
                continue
            elsewhere = (
                "" if os.path.realpath(path) in real else f"it reads {kind} only in {Path(min(read, default='the inventory'), kind)}"
            )
            for file, why in _unread(path, names[kind], elsewhere=elsewhere):
                if variables := lost(file):
                    what = f"Ansible does not read this file, because {why}. So {show_hosts(variables)} would have no effect"
                    yield Problem(place=str(file), what=what, remedy="Move or rename the file. If it is not needed, remove it")


def _unread(folder: Path, names: Mapping[str, str], *, elsewhere: str) -> Iterator[tuple[Path, str]]:
    """The files for these groups or hosts that Ansible does not read, each with the reason."""
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    for entry in sorted(folder.glob("[!.]*")):
        stem = entry.name if entry.name.lower() in names else re.sub(MEANT.pattern + "$", "", entry.name, flags=re.IGNORECASE)
        name = names.get(stem.lower()) or (_group_checks.meant_group(stem) if "all" in names else "")
        if not name:
            continue
        why = elsewhere or (f"it is not named after {name}" if stem != name else "")
        for file in sorted(entry.rglob("[!.]*")) if entry.is_dir() else [entry]:
            ending = entry.name.removeprefix(stem) if file == entry else file.suffix
            if file.is_file() and (file == entry or MEANT.fullmatch("".join(file.suffixes[-2:]))) and (why or ending not in endings):
                yield file, why or f"its name does not end with {', '.join(endings[1:])}"


def lost_variables(content: Any, *, declared: Collection[str], variables: Collection[Mapping[str, Any]]) -> list[str]:
    """The variables of the collection in the content of a file that no host has with this value."""
    if isinstance(content, str):
        content = dict.fromkeys(re.findall(r"(\w+) ?=", content), content)  # INI, which YAML reads as one text
    settings = {name: value for name, value in content.items() if name in declared} if isinstance(content, Mapping) else {}
    return [str(name) for name, value in settings.items() if not any(name in own and own[name] == value for own in variables)]


def ignored_file_problems(folder: str) -> list[Problem]:
    """Of a folder and files with the same name in group_vars or host_vars, Ansible reads the first one only, without a warning."""
    found = []
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    for path in sorted(path for kind in KINDS for path in Path(folder, kind).glob("*")):
        ending = next((ending for ending in endings[1:] if path.name.endswith(ending)), "")
        others = [path.with_name(path.name.removesuffix(ending) + other) for other in endings[: endings.index(ending)]]
        read = next((other for other in others if other.exists()), None)
        if read:
            name = str(path.relative_to(folder))
            remedy = (
                f"Move it into {name.removesuffix(ending)}/"
                if read.is_dir()
                else f"Put all variables into {read.name}, and remove {path.name}"
            )
            what = f"Ansible ignores this file, because {read.relative_to(folder)}{'/' if read.is_dir() else ''} exists"
            found.append(Problem(place=name, what=what, remedy=remedy))
    return found
