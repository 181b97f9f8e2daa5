# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the files from which a run takes what it applies."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..._common import _ansible, _git, _local
from ..._common._run_files import _run_folder
from ..._settings._manifests import _files as _manifest_files
from ..._settings._run_settings import RunSettings
from ..._settings._values import _text_values
from ..._settings._variables import _expressions, _references

GROUP_HEADING = re.compile(r"^\[?([\w.-]+)[\]:]", re.MULTILINE)
"""The name of a group in INI, or at the top level of YAML."""

PERSONAL_SETTINGS = (
    "artifacts_cache",
    "cluster_remote_settings",
    "cluster_state_directory",
    "etcd_snapshot_destination",
    "pki_admin_kubeconfig",
    "pki_archive_directory",
    "pki_archive_passphrase",
    "pki_directory",
    "pki_passphrase",
    "rotate_former_passphrases",
)
"""These reach no host, and each operator may have other values. So may the variables that begin with ansible_."""


@dataclasses.dataclass(frozen=True)
class SettingFiles:
    """The files of a checkout that a run reads.

    Attributes:
        directory: That of the inventory. The names of the files are relative to it.
        with_variables: The inventory files, and those in group_vars and host_vars.
        others: Manifests, charts and their values, templates, hooks, and the files of lookups.
        personal: The variables that do not count.
    """

    directory: str
    with_variables: Sequence[str] = ()
    others: Sequence[str] = ()
    personal: Sequence[str] = PERSONAL_SETTINGS

    def resolve(self, name: str) -> str:
        """Return the name under which Git has the content of a file. It differs if the path has a link."""
        return os.path.relpath(os.path.realpath(os.path.join(self.directory, name)), os.path.realpath(self.directory))


def save(run: RunSettings, *, looked_up: Mapping[str, str]) -> None:
    """Find the files for later tasks, if the run applies settings. C(looked_up) has a variable for each file of a lookup."""
    directory = run.inventory_directory
    if not directory or not run.is_first_check or run.arguments.refuses == "unusable":
        return
    personal = _list_personal_variables(run)
    looked_up_files = [path for path, name in looked_up.items() if not is_personal(name, personal)]
    root = _git.run(directory, "rev-parse", "--show-toplevel") or os.path.dirname(os.path.realpath(directory))
    files = SettingFiles(
        directory,
        with_variables=_name_files(_find_variable_files(run), directory=directory, root=root),
        others=_name_files([*_find_named_files(run), *looked_up_files], directory=directory, root=root),
        personal=sorted(personal),
    )
    _run_folder.write("setting_files", dataclasses.asdict(files))


def load() -> SettingFiles | None:
    """Return None if the run applies no settings, or if its inventory has no directory."""
    fields = _run_folder.read("setting_files")
    return SettingFiles(**fields) if fields else None


def is_personal(name: str, personal: Collection[str]) -> bool:
    return name.startswith("ansible_") or name in personal


def _list_personal_variables(run: RunSettings) -> set[str]:
    """Return the personal settings, and the user's own variables from which they get their values."""
    variables = next(iter(run.variables.values()), {})
    values = [value for name, value in variables.items() if is_personal(name, PERSONAL_SETTINGS)]
    reads = _references.find_reads(values, variables) or set()
    return {*PERSONAL_SETTINGS, *reads.difference(_expressions.load_declared_variables().specs)}


def _name_files(paths: Iterable[str], *, directory: str, root: str) -> list[str]:
    """Return the relative names of the files below the root. Colleagues do not share any others."""
    names = {os.path.relpath(path, directory) for path in paths if os.path.isfile(path)}
    real_directory = os.path.realpath(directory)
    return sorted(name for name in names if Path(os.path.abspath(f"{real_directory}/{name}")).is_relative_to(root))


def _find_variable_files(run: RunSettings) -> Iterator[str]:
    """Yield the inventory files, and the files of the hosts of the cluster and of their groups."""
    groups = {name for name, hosts in run.task_vars["groups"].items() if not run.variables.keys().isdisjoint(hosts)}
    sources = [os.path.abspath(source) for source in run.sources if os.path.exists(source)]
    certain = {*sources, *(str(variables.get("inventory_file")) for variables in run.variables.values())}
    for source in _ansible.get_parsed_sources(run.task_vars["hostvars"]):
        if os.path.abspath(source) in certain or _defines_group(source, groups):
            yield source

    directories = {
        run.inventory_directory,
        *(path if os.path.isdir(path) else os.path.dirname(path) for path in sources),
    }
    for directory in directories:
        yield from _list_vars_files(Path(directory, "group_vars"), names=groups)
        yield from _list_vars_files(Path(directory, "host_vars"), names=run.variables)


def _defines_group(path: str, groups: Collection[str]) -> bool:
    """If -i names a directory, Ansible takes any YAML file in it for an inventory, also a stray manifest."""
    with contextlib.suppress(_local.LocalError):
        text = _local.decode_text(_local.read(path) or b"")
        return any(name in groups for name in GROUP_HEADING.findall(text))
    return False


def _list_vars_files(directory: Path, *, names: Collection[str]) -> Iterator[str]:
    extensions = _ansible.get_setting("YAML_FILENAME_EXTENSIONS")
    for entry in directory.glob("*"):
        if entry.name in names and entry.is_dir():
            for path in _list_visible_files(entry):
                if path.suffix in ("", *extensions) and not path.name.endswith("~"):
                    yield str(path)
        elif entry.name in names or (entry.stem in names and entry.suffix in extensions):
            yield str(entry)


def _list_visible_files(directory: Path) -> Iterator[Path]:
    for parent, subdirectories, names in os.walk(directory, followlinks=True):
        subdirectories[:] = [name for name in subdirectories if not name.startswith(".")]
        yield from (Path(parent, name) for name in names if not name.startswith("."))


def _find_named_files(run: RunSettings) -> Iterator[str]:
    """Yield the files that settings name."""
    directory = run.inventory_directory
    settings = {}
    for values in run.parsed.settings.values.values():
        # Hosts share the values of their groups.
        settings.update({(name, id(value)): value for name, value in values.items()})

    templates: set[str] = set()
    for (name, _id), value in settings.items():
        if name.endswith("_template"):
            templates.add(str(value))
        elif name in ("node_unit_templates", "cluster_hooks") and isinstance(value, Mapping):
            templates.update(str(path) for paths in value.values() for path in _as_paths(paths))
        elif name.startswith("addons_") and name.endswith("_files"):
            yield from _manifest_files.list_paths(_as_paths(value), directory=directory)
        elif name == "addons_extra" and isinstance(value, Mapping):
            for addon in value.values():
                yield from _find_addon_files(addon if isinstance(addon, Mapping) else {}, directory=directory)
    yield from (run.templates.find_path(name) for name in templates if run.templates.has(name))


def _find_addon_files(addon: Mapping[str, Any], *, directory: str) -> Iterator[str]:
    entries = [*_as_paths(addon.get("files")), *_as_paths(addon.get("values_files"))]
    yield from _manifest_files.list_paths(entries, directory=directory)
    if addon.get("chart") and not addon.get("repository"):
        chart = Path(directory, os.path.expanduser(str(addon["chart"])))
        yield from map(str, [chart, *_list_visible_files(chart)])


def _as_paths(value: Any) -> list[str]:
    """Other checks report a value that is no list."""
    paths = _text_values.as_list(value)
    return [str(path) for path in paths] if isinstance(paths, list) else []
