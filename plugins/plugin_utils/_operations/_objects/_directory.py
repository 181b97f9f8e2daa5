# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the directory in which the user reviews the manifests from a snapshot."""

from __future__ import annotations

import hashlib
import json
import re
import shutil
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import yaml

from ....module_utils._objects._model import Manifest, RestoreError, describe, get_type, list_owners
from ..._common import _git, _local
from ..._settings._manifests import _reader

PARENT = ".objects"
"""In the cluster directory. It is hidden, because Ansible must not read the manifests as inventory."""

NOTES_FILE = "notes.txt"
_MAX_NAME_LENGTH = 200
_PLAIN_TEXT = re.compile(r"[A-Za-z/][\w./:-]+", re.ASCII)
_SIMPLE_LINES = re.compile(r"[^\x85\u2028\u2029]*")


class _OneLine(dict[str, Any]):
    """A mapping that nobody wants to read."""


class _Dumper(getattr(yaml, "CSafeDumper", yaml.SafeDumper)):  # type: ignore[misc]
    def ignore_aliases(self, _data: Any) -> bool:
        return True


def _represent_text(dumper: _Dumper, text: str) -> yaml.ScalarNode:
    """Quote more than PyYAML does, because Kubernetes also reads y as true and 1e3 as a number."""
    style = None if _PLAIN_TEXT.fullmatch(text) else '"'
    if "\n" in text and _SIMPLE_LINES.fullmatch(text):
        style = "|"
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style=style)


def _represent_on_one_line(dumper: _Dumper, mapping: _OneLine) -> yaml.MappingNode:
    return dumper.represent_mapping("tag:yaml.org,2002:map", mapping, flow_style=True)


_Dumper.add_representer(str, _represent_text)
_Dumper.add_representer(_OneLine, _represent_on_one_line)


def compute_checksum(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:12]


def write(directory: Path, manifests: Sequence[Manifest], notes: Sequence[str]) -> None:
    """Write a file for each manifest. Git ignores the directory, and it appears only when it is complete."""
    _local.make_private_directory(str(directory.parent))
    _git.ignore(directory.parent, "*")
    partial = _clear_partial(directory)
    _local.make_private_directory(str(partial))
    for manifest in manifests:
        _local.write_private(str(partial / _name_file(manifest)), _format_manifest(manifest).encode())
    _local.write_private(str(partial / NOTES_FILE), "".join(f"{note}\n" for note in notes).encode())
    partial.rename(directory)


def read_manifests(directory: Path, *, namespace: str, loader: Any = None) -> list[Manifest]:
    """Read the manifests, which the user may have edited. C(loader) decrypts those in Ansible Vault."""
    result = _reader.read(_reader.ManifestInput(files=[str(directory)]), loader=loader)
    for manifest in result.objects:
        if get_type(manifest) == "PersistentVolumeClaim":
            # The plan compares it with the claim of the volume.
            manifest["metadata"].setdefault("namespace", namespace)
        if manifest["metadata"].get("namespace", namespace) != namespace:
            problem = f"{describe(manifest)} is not in restore_objects_namespace"
            result.add_problem(manifest.place, problem, "Objects return only to their own namespace")
        if not all(
            isinstance(owner, dict) and {"apiVersion", "kind", "name"} <= set(owner) for owner in list_owners(manifest)
        ):
            result.add_problem(manifest.place, "an owner is incomplete", "Give it apiVersion, kind and name")
    if result.problems:
        raise RestoreError(f"{result.format_problems()}\nTo start over, delete {directory}.")
    return list(result.objects)


def read_notes(directory: Path) -> list[str]:
    return _local.decode_text(_local.read(str(directory / NOTES_FILE)) or b"").splitlines()


def remove(directory: Path) -> None:
    """Delete the directory. A kill leaves no rest that would look like a choice of the user."""
    shutil.rmtree(directory.rename(_clear_partial(directory)))


def _clear_partial(directory: Path) -> Path:
    partial = directory.with_name(f"{directory.name}.part")
    if partial.exists():
        shutil.rmtree(partial)
    return partial


def _name_file(manifest: Manifest) -> str:
    name = f"{get_type(manifest).lower()}_{manifest['metadata']['name']}"
    # The names of roles may have any character, and some file systems ignore the case.
    safe_name = re.sub(r"[^a-z0-9._-]", "-", name.lower())[:_MAX_NAME_LENGTH]
    return f"{name}.yml" if safe_name == name else f"{safe_name}_{compute_checksum(name)}.yml"


def _format_manifest(manifest: Manifest) -> str:
    metadata = dict(manifest["metadata"])
    if "managedFields" in metadata:
        metadata["managedFields"] = [_OneLine(entry) for entry in metadata["managedFields"]]
    return yaml.dump(
        {**manifest, "metadata": metadata}, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=2**30
    )
