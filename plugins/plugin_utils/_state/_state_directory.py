# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the one directory for a cluster's CAs, lock, records and kubeconfig."""

from __future__ import annotations

import os
import shlex
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from ...module_utils._problem import Problem, show_hosts
from .._settings._variables import _expressions, _value_checks
from ._records import _revision

# What runs leave in the directory of a cluster.
STATE_FILES = ("pki", "admin.kubeconfig", *_revision.SUBJECTS, ".quorate-run")

VARIABLE = "cluster_state_directory"
PATH_VARIABLES = {"pki": "pki_directory", _revision.PINS: "artifacts_lock_file"}

SEPARATE_CLUSTERS_REMEDY = (
    "Give each cluster an inventory directory of its own, and pass only one cluster's inventory with -i"
)


def get_host_directory(variables: Mapping[str, Any], *, templar: Any) -> str:
    """Return the directory of the file that names a host.

    Empty for a host from C(add_host), from C(-i HOST,) or from a pipe.
    """
    value = variables.get("inventory_dir") or ""
    if not _expressions.is_plain(value):
        value = templar.copy_with_new_env(available_variables=variables).template(value)
    directory = str(value)
    is_pipe = directory == "/dev" or directory.startswith(("/dev/fd", "/proc/"))
    return "" if is_pipe or directory == "None" else directory


def find_inventory_directory(
    folders: Mapping[str, str], *, groups: Mapping[str, Sequence[str]], sources: Sequence[str]
) -> tuple[str, list[Problem]]:
    """Return the directory of the cluster, from the directory of each host. Empty if no host has one."""
    hosts: dict[str, set[str]] = {}
    for host, folder in folders.items():
        if folder:
            hosts.setdefault(folder, set()).add(host)
    if len(hosts) < 2:
        return next(iter(hosts), ""), []
    root = _find_common_source(sources, list(hosts))
    candidates = {*hosts, root} if root else set(hosts)
    # A cluster keeps its directory when hosts are added in another one.
    used = [directory for directory in sorted(candidates) if _list_state_files(directory)]
    masters = groups.get("masters", ())
    workers = groups.get("workers", ())
    complete_clusters = [
        names for names in hosts.values() if names.intersection(masters) and names.intersection(workers)
    ]
    shown = "; ".join(f"{show_hosts(hosts[folder])}: {folder}" for folder in sorted(hosts))
    if len(complete_clusters) > 1:
        what = f"the hosts look like several clusters, because several directories have masters and workers ({shown})"
        remedy = SEPARATE_CLUSTERS_REMEDY
    elif not root:
        what = f"the hosts come from files in different directories ({shown})"
        remedy = "Put these files into one directory, and pass each with -i"
    elif len(used) > 1:
        what = f"several directories have CAs or records of a cluster: {', '.join(used)}"
        remedy = f"{SEPARATE_CLUSTERS_REMEDY}. If it is one cluster, move them to {root}"
    else:
        return (used[0] if used else root), []
    return min(hosts), [Problem(place="all hosts", what=what, remedy=remedy)]


def _find_common_source(sources: Sequence[str], directories: Sequence[str]) -> str:
    """Return the first directory after C(-i) that contains all these directories; empty if there is none."""
    for source in sources:
        root = os.path.abspath(source)
        if os.path.isdir(source) and all(Path(directory).is_relative_to(root) for directory in directories):
            return root
    return ""


def _list_state_files(directory: str) -> list[str]:
    return [os.path.join(directory, name) for name in STATE_FILES if Path(directory, name).exists()]


def derive_inventory_directory(settings: _value_checks.InventorySettings) -> tuple[str, list[Problem]]:
    """Derive the directory of a cluster whose hosts come from no file.

    It is C(cluster_state_directory), or the parent of C(pki_directory).
    """
    if state := _get_path_setting(settings, VARIABLE):
        return state, []
    configured = _get_path_setting(settings, "pki_directory")
    if not settings.values or os.path.isabs(configured):
        return os.path.dirname(os.path.normpath(configured)), []
    what = "no host comes from an inventory file, so there is no directory for the CAs, the records and the kubeconfig of the cluster"
    remedy = "Set pki_directory to an absolute path, such as /srv/cluster/pki. The other files are kept beside it"
    return "", [Problem(place="all hosts", what=what, remedy=remedy)]


def find_state_directory(settings: _value_checks.InventorySettings, *, folder: str) -> tuple[str, list[Problem]]:
    """Return the directory for all that runs write. C(folder) is that of the inventory."""
    configured = _get_path_setting(settings, VARIABLE)
    if not configured:
        return folder, []
    if not (os.path.isabs(configured) and os.path.isdir(configured)):
        what = f"{VARIABLE} is {configured}, which is not the absolute path of a directory"
        return folder, [Problem(place="all hosts", what=what, remedy="Correct it, or create or mount this directory")]
    names = [
        name for name in ("pki", *_revision.SUBJECTS) if not _get_path_setting(settings, PATH_VARIABLES.get(name, ""))
    ]
    left_behind = [name for name in names if Path(folder, name).exists() and not os.path.samefile(folder, configured)]
    if left_behind:
        what = f"{VARIABLE} is {configured}, but {folder} still has {', '.join(left_behind)}, which no run would read"
        both = [name for name in left_behind if Path(configured, name).exists()]
        if both:
            remedy = (
                f"Both directories have {', '.join(both)}. Keep what is right in {configured}, and move the rest away"
            )
        else:
            paths = [os.path.join(folder, name) for name in left_behind]
            remedy = f"Move them: {shlex.join(['mv', *paths, configured])}"
        return folder, [Problem(place="all hosts", what=what, remedy=remedy)]
    if not _has_dots_after_link(configured):
        return os.path.normpath(configured), []
    real = os.path.realpath(configured)
    former = os.path.normpath(configured)
    if used := _list_state_files(former):
        what = f"{VARIABLE} is {configured}, which is {real} because of a symbolic link, but earlier runs have used {former}"
        remedy = f"Set it to {former}, or move the files: {shlex.join(['mv', *used, real])}"
        return folder, [Problem(place="all hosts", what=what, remedy=remedy)]
    return real, []


def find_checksum_file(settings: _value_checks.InventorySettings, *, folder: str) -> str:
    """Return the path of the checksum file. Empty if there is none."""
    variable = PATH_VARIABLES[_revision.PINS]
    if variable in _get_first_host_values(settings):
        return _get_path_setting(settings, variable)
    return os.path.join(folder, _revision.PINS) if folder else ""


def _has_dots_after_link(path: str) -> bool:
    """Return whether two dots follow a symbolic link in a path.

    Then the kernel finds another file than a program that shortens the path.
    """
    return ".." in Path(path).parts and os.path.realpath(path) != os.path.realpath(os.path.normpath(path))


def check_ambiguous_paths(settings: _value_checks.InventorySettings) -> list[Problem]:
    """Report paths of keys that could mean two places."""
    problems = []
    for name in ("pki_directory", "pki_archive_directory", "pki_admin_kubeconfig"):
        path = _get_path_setting(settings, name)
        if _has_dots_after_link(path):
            what = f"{name} is {path}, whose .. follows a symbolic link. So it could be {os.path.abspath(path)} or {os.path.realpath(path)}"
            remedy = "Write the path without .., and choose the one that has the files"
            problems.append(Problem(place="all hosts", what=what, remedy=remedy))
    return problems


def _get_first_host_values(settings: _value_checks.InventorySettings) -> Mapping[str, Any]:
    return next(iter(settings.values.values()), {})


def _get_path_setting(settings: _value_checks.InventorySettings, variable: str) -> str:
    path = _get_first_host_values(settings).get(variable) or ""
    return os.path.expanduser(str(path))


def check_pki_directory(settings: _value_checks.InventorySettings, *, folder: str) -> list[Problem]:
    """Check that all hosts have the same C(pki_directory). Otherwise a run would look for CAs in several places."""
    hosts: dict[str, list[str]] = {}
    for host, values in settings.select_variables(("pki_directory",)):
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
