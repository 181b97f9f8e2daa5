# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds inventory files that Ansible has skipped, or read only in part.

Ansible prints at most a warning, keeps the hosts that it has read so far, and goes on. The cluster would lack hosts,
groups or settings.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from typing import Any

import yaml

from ....module_utils._problem import Problem, show
from ..._common import _ansible, _local
from .._model import GROUPS

# Ansible does not look for hosts in the first three. The playbooks write the others.
NO_SOURCES = ("group_vars", "host_vars", "vars_plugins", "pki", "snapshots", "monitoring", "status")
# Endings that Ansible may skip in a directory, although people give them to an inventory. Other endings mark a copy.
SKIPPED_ENDINGS = (".ini", ".cfg", ".txt")
# Endings of files that an inventory is generated from.
GENERATOR_ENDINGS = (".j2", ".template", ".tf", ".tfstate", ".tftpl", ".tmpl", ".tpl")
YAML_ENDINGS = ("", ".yml", ".yaml", ".json")
MAX_FILE_BYTES = 1 << 24  # bytes that are read of a file

_GROUP_NAMES = "|".join(("all", *GROUPS))
INVENTORY = re.compile(
    rf"""^[ \t]*\[[ \t]*({_GROUP_NAMES}|[\w.-]+(?=:(children|vars)))(:\w+)?[ \t]*(\]|$)    # a section of INI
    | ^(\{{\s*)?["']?({_GROUP_NAMES})["']?[ \t]*:\s*\{{?\s*(\#.*\s*)*["']?(hosts?|children|vars)\b  # a group of YAML
    | ^plugin:[ \t]*\S                                                           # a dynamic inventory
    | ^[^#\n]*\bansible_(ssh_)?host["']?[ \t]*[=:][ \t]*["']?\w                  # a host
    """,
    re.MULTILINE | re.VERBOSE,
)
TASKS = re.compile(r"^- ", re.MULTILINE)

UNPARSED_REMEDY = (
    "Correct the file: the warnings of Ansible above say where. It must be UTF-8 without a byte order mark. "
    "If it is not an inventory, move it away"
)


def find_problems(
    sources: Sequence[str], *, parsed: Collection[str], used: Collection[str], unset: Collection[str]
) -> Iterator[Problem]:
    """Report the files of an inventory that Ansible has not read completely.

    Args:
        sources: what C(-i) names.
        parsed: the files that Ansible has read to their end.
        used: the files that hosts come from.
        unset: the variables of the collection that no host has.
    """
    complete = {os.path.abspath(path) for path in parsed}
    for source in sources:
        is_host_list_or_default = "," in source or source == "/etc/ansible/hosts"
        if is_host_list_or_default and not os.path.exists(source):
            continue
        top = Path(os.path.abspath(source))
        for path in _list_files(top):
            if str(path) in complete:
                yield from _check_yaml_inventory(path, unset=unset)
            elif path == top and not path.exists():
                yield Problem(place=str(path), what="this inventory does not exist", remedy="Correct the path after -i")
            elif path != top and _is_skipped(path):
                if path.suffix in SKIPPED_ENDINGS and _is_inventory(path):
                    what = f"Ansible skips this inventory file, because its name ends with {path.suffix}"
                    yield Problem(
                        place=str(path),
                        what=what,
                        remedy=f"Rename it to {path.stem}, or name it with -i. Move a copy away",
                    )
            elif str(path) in used or (path == top and _read_text(path).strip()) or _is_inventory(path):
                what = "Ansible has not read this file to its end, so hosts, groups or variables are missing"
                yield Problem(place=str(path), what=what, remedy=UNPARSED_REMEDY)


def _list_files(path: Path) -> Iterator[Path]:
    if not path.is_dir():
        yield path
        return
    patterns = _ansible.get_setting("INVENTORY_IGNORE_PATTERNS") or ()
    if not os.access(path, os.R_OK | os.X_OK):
        return
    for entry in sorted(path.iterdir()):
        ignored = (
            entry.name.startswith(".")
            or entry.name in NO_SOURCES
            or any(re.search(pattern, entry.name) for pattern in patterns)
        )
        if not ignored and not (entry.is_dir() and _is_skipped(entry)):
            yield from _list_files(entry)


def _is_skipped(path: Path) -> bool:
    return path.name.endswith(tuple(_ansible.get_setting("INVENTORY_IGNORE_EXTS")))


def _read_text(path: Path) -> str:
    try:
        if not path.is_file():
            return ""
        with path.open("rb") as file:
            content = file.read(MAX_FILE_BYTES)
    except OSError:
        return ""
    return _local.decode_text(content)


def _is_inventory(path: Path) -> bool:
    """Return whether a file was meant as an inventory. Its folder may also have templates, hooks and certificates."""
    text = _read_text(path)
    if set(path.suffixes).intersection(GENERATOR_ENDINGS) or TASKS.search(text):
        return False
    if text.startswith("#!"):
        return "--list" in text and os.access(path, os.X_OK)
    return INVENTORY.search(text) is not None


def _check_yaml_inventory(path: Path, *, unset: Collection[str]) -> Iterator[Problem]:
    """Yield what Ansible leaves out of a YAML file that it accepts."""
    if path.suffix not in YAML_ENDINGS:
        return
    try:
        root = yaml.compose(_read_text(path), getattr(yaml, "CSafeLoader", yaml.SafeLoader))
    except yaml.YAMLError:
        return
    top = _list_entries(root)
    if any(key.value == "plugin" for key, _value in top):
        return
    for key, _value in top:
        if key.value in unset:
            what = f"Ansible takes {key.value} for the name of a group, so the variable would have no effect"
            yield Problem(place=_format_place(path, key), what=what, remedy="Move it to group_vars/all.yml")
    yield from _check_groups(path, top, parent_in_cluster=False, seen=set())


def _check_groups(
    path: Path, groups: list[tuple[Any, Any]], *, parent_in_cluster: bool, seen: set[int]
) -> Iterator[Problem]:
    """Check the YAML nodes of groups and their children. C(seen) has the nodes that an alias may lead to again."""
    yield from _check_duplicate_keys(
        path, [(key, value) for key, value in groups if parent_in_cluster or key.value in ("all", *GROUPS)]
    )
    for name, group in groups:
        if id(group) in seen:
            continue
        seen.add(id(group))
        in_cluster = parent_in_cluster or name.value in GROUPS
        affects_cluster = in_cluster or name.value == "all"
        if in_cluster and isinstance(group, yaml.SequenceNode):
            what = f"Ansible skips the group {show(name.value)}, because it is a list"
            yield Problem(
                place=_format_place(path, name),
                what=what,
                remedy="Write hosts: below it, and below that each host as NAME:",
            )
        if affects_cluster:
            yield from _check_duplicate_keys(path, _list_entries(group))
        for key, value in _list_entries(group):
            if key.value == "children":
                yield from _check_groups(path, _list_entries(value), parent_in_cluster=in_cluster, seen=seen)
            elif affects_cluster and key.value == "hosts":
                yield from _check_duplicate_keys(path, _list_entries(value))
            elif affects_cluster and key.value not in ("vars", "<<"):
                what = f"Ansible skips {show(key.value)} in the group {show(name.value)}"
                yield Problem(place=_format_place(path, key), what=what, remedy="Put it below hosts, children or vars")


def _check_duplicate_keys(path: Path, entries: list[tuple[Any, Any]]) -> Iterator[Problem]:
    earlier: dict[str, tuple[Any, Any]] = {}
    for key, value in entries:
        if key.value in earlier and key.value != "<<":
            earlier_key, earlier_value = earlier[key.value]
            if yaml.serialize(earlier_value) != yaml.serialize(value):
                what = f"Ansible skips {show(key.value)}, because line {key.start_mark.line + 1} has this name again"
                yield Problem(place=_format_place(path, earlier_key), what=what, remedy="Merge the two, or rename one")
        if _list_entries(value):
            earlier[key.value] = key, value


def _list_entries(node: Any) -> list[tuple[Any, Any]]:
    if not isinstance(node, yaml.MappingNode):
        return []
    return [(key, value) for key, value in node.value if isinstance(key, yaml.ScalarNode)]


def _format_place(path: Path, node: Any) -> str:
    return f"{path}, line {node.start_mark.line + 1}"
