# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the one folder for the CAs, the lock, the records and the kubeconfig of a cluster."""

from __future__ import annotations

import os
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import Problem, show_hosts
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _value_checks

# What runs leave in the folder of a cluster.
STATE = ("pki", "admin.kubeconfig", *_revision.SUBJECTS, ".quorate-run")

VARIABLE = "cluster_state_directory"
OWN_PLACES = {"pki": "pki_directory", _revision.PINS: "artifacts_lock_file"}

ONE_EACH = "Give each cluster an inventory directory of its own, and pass only one cluster's inventory with -i"


def of_host(variables: Mapping[str, Any], *, templar: Any) -> str:
    """The folder of the file that names a host. Empty for a host from C(add_host), from C(-i HOST,) or from a pipe."""
    value = variables.get("inventory_dir") or ""
    folder = str(
        value
        if _expressions.is_plain(value)
        else _ansible.templar_with(templar, available_variables=variables).template(value)
    )
    return "" if folder == "None" or folder.startswith(("/dev/fd", "/proc/")) or folder == "/dev" else folder


def find(
    folders: Mapping[str, str], *, groups: Mapping[str, Sequence[str]], sources: Sequence[str]
) -> tuple[str, list[Problem]]:
    """The folder of the cluster, from the folder of each host. Empty if no host has one."""
    hosts: dict[str, set[str]] = {}
    for host, folder in folders.items():
        if folder:
            hosts.setdefault(folder, set()).add(host)
    if len(hosts) < 2:
        return next(iter(hosts), ""), []
    given = [os.path.abspath(source) for source in sources if os.path.isdir(source)]
    root = next((source for source in given if all(Path(folder).is_relative_to(source) for folder in hosts)), "")
    # A cluster keeps its folder when hosts are added in another one.
    used = [
        folder for folder in sorted({*hosts, root or min(hosts)}) if any(Path(folder, name).exists() for name in STATE)
    ]
    whole = [
        folder
        for folder in hosts
        if all(hosts[folder].intersection(groups.get(name, ())) for name in ("masters", "workers"))
    ]
    shown = "; ".join(f"{show_hosts(hosts[folder])}: {folder}" for folder in sorted(hosts))
    if len(whole) > 1:
        what, remedy = (
            f"the hosts look like several clusters, because several directories have masters and workers ({shown})",
            ONE_EACH,
        )
    elif not root:
        what = f"the hosts come from files in different directories ({shown})"
        remedy = "Put these files into one directory, and pass each with -i"
    elif len(used) > 1:
        what = f"several directories have CAs or records of a cluster: {', '.join(used)}"
        remedy = f"{ONE_EACH}. If it is one cluster, move them to {root}"
    else:
        return (used[0] if used else root), []
    return min(hosts), [Problem(place="all hosts", what=what, remedy=remedy)]


def from_settings(settings: _value_checks.Settings) -> tuple[str, list[Problem]]:
    """The folder of a cluster whose hosts come from no file: C(cluster_state_directory), or the one that has C(pki_directory)."""
    if state := _chosen(settings, VARIABLE):
        return state, []
    chosen = _chosen(settings, "pki_directory")
    if not settings.values or os.path.isabs(chosen):
        return os.path.dirname(os.path.normpath(chosen)), []
    what = "no host comes from an inventory file, so there is no directory for the CAs, the records and the kubeconfig of the cluster"
    remedy = "Set pki_directory to an absolute path, such as /srv/cluster/pki. The other files are kept beside it"
    return "", [Problem(place="all hosts", what=what, remedy=remedy)]


def of_state(settings: _value_checks.Settings, *, folder: str) -> tuple[str, list[Problem]]:
    """The folder for all that runs write. C(folder) is that of the inventory."""
    chosen = _chosen(settings, VARIABLE)
    if not chosen:
        return folder, []
    if not (os.path.isabs(chosen) and os.path.isdir(chosen)):
        what = f"{VARIABLE} is {chosen}, which is not the absolute path of a directory"
        return folder, [Problem(place="all hosts", what=what, remedy="Correct it, or create or mount this directory")]
    names = [name for name in ("pki", *_revision.SUBJECTS) if not _chosen(settings, OWN_PLACES.get(name, ""))]
    left = [name for name in names if Path(folder, name).exists() and not os.path.samefile(folder, chosen)]
    if left:
        what = f"{VARIABLE} is {chosen}, but {folder} still has {', '.join(left)}, which no run would read"
        both = [name for name in left if Path(chosen, name).exists()]
        move = f"Move them: {shlex.join(['mv', *(os.path.join(folder, name) for name in left), chosen])}"
        remedy = (
            f"Both directories have {', '.join(both)}. Keep what is right in {chosen}, and move the rest away"
            if both
            else move
        )
        return folder, [Problem(place="all hosts", what=what, remedy=remedy)]
    if not _passes_link(chosen):
        return os.path.normpath(chosen), []
    real, former = os.path.realpath(chosen), os.path.normpath(chosen)
    if used := [os.path.join(former, name) for name in STATE if Path(former, name).exists()]:
        what = (
            f"{VARIABLE} is {chosen}, which is {real} because of a symbolic link, but earlier runs have used {former}"
        )
        return folder, [
            Problem(
                place="all hosts",
                what=what,
                remedy=f"Set it to {former}, or move the files: {shlex.join(['mv', *used, real])}",
            )
        ]
    return real, []


def checksum_file(settings: _value_checks.Settings, *, folder: str) -> str:
    """The path of the checksum file. Empty if there is none."""
    variable = OWN_PLACES[_revision.PINS]
    if variable in next(iter(settings.values.values()), {}):
        return _chosen(settings, variable)
    return os.path.join(folder, _revision.PINS) if folder else ""


def _passes_link(path: str) -> bool:
    """Whether two dots follow a symbolic link in a path. Then the kernel finds another file than a program that shortens the path."""
    return ".." in Path(path).parts and os.path.realpath(path) != os.path.realpath(os.path.normpath(path))


def link_problems(settings: _value_checks.Settings) -> list[Problem]:
    """Paths of keys that could mean two places."""
    return [
        Problem(
            place="all hosts",
            what=f"{name} is {path}, whose .. follows a symbolic link. So it could be {os.path.abspath(path)} or {os.path.realpath(path)}",
            remedy="Write the path without .., and choose the one that has the files",
        )
        for name in ("pki_directory", "pki_archive_directory", "pki_admin_kubeconfig")
        if _passes_link(path := _chosen(settings, name))
    ]


def _chosen(settings: _value_checks.Settings, variable: str) -> str:
    return os.path.expanduser(str(next(iter(settings.values.values()), {}).get(variable) or ""))


def authority_problems(settings: _value_checks.Settings, *, folder: str) -> list[Problem]:
    """All hosts need the same C(pki_directory). Otherwise a run would look for CAs in several places."""
    hosts: dict[str, list[str]] = {}
    for host, values in settings.together(("pki_directory",)):
        hosts.setdefault(os.path.realpath(os.path.expanduser(values["pki_directory"])), []).append(host)
    if others := [host for host, given in settings.given.items() if "pki_directory" not in given]:
        hosts.setdefault(os.path.realpath(f"{folder}/pki"), []).extend(others)
    if len(hosts) < 2:
        return []
    shown = "; ".join(f"{path} on {show_hosts(names)}" for path, names in sorted(hosts.items()))
    what = f"pki_directory must be the same everywhere, but is {shown}"
    return [
        Problem(place="all hosts", what=what, remedy="Set pki_directory once, in group_vars/all.yml, and nowhere else")
    ]
