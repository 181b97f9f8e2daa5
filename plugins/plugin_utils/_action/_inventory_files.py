# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds files of an inventory that lie where they would not have the intended effect."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible


def folder_problems(folders: Mapping[str, str]) -> list[Problem]:
    """All hosts must come from one directory. Authorities, lock file and records are stored there, next to the inventory."""
    if len(set(folders.values())) < 2:
        return []
    shown = "; ".join(
        f"{', '.join(host for host in folders if folders[host] == folder)}: {folder}" for folder in sorted(set(folders.values()))
    )
    remedy = "Name all hosts in files of one folder, which is the inventory; their variables may lie in group_vars and host_vars there"
    return [Problem(place="all hosts", what=f"the hosts come from files in different folders ({shown})", remedy=remedy)]


def ignored_file_problems(folder: str) -> list[Problem]:
    """Of a folder and files with the same name in group_vars or host_vars, Ansible reads the first one only, without a warning."""
    found = []
    endings = ["", *_ansible.setting("YAML_FILENAME_EXTENSIONS")]
    for path in sorted(path for kind in ("group_vars", "host_vars") for path in Path(folder, kind).glob("*")) if folder else ():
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
