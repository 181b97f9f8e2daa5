# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: computes a digest of each setting in the files of an inventory.

The files are read as they are written, without Ansible. So extra variables and the results of expressions do not count.
A digest would confirm a guessed password, so it must not leave the control node unencrypted.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Collection, Iterator

import yaml

from ..._common import _local
from . import _setting_files

SEPARATOR = ": "
"""Between the file and the keys in the name of a setting."""

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def read(files: _setting_files.SettingFiles) -> dict[str, str]:
    """Return the digests by names such as "group_vars/all.yml: workers_kubelet_config.maxPods"."""
    digests = {}
    for file in files.with_variables:
        digests.update(hash_variables(file, _read_file(files.directory, file), personal=files.personal))
    for file in files.others:
        digests.update(hash_file(file, _read_file(files.directory, file)))
    return digests


def hash_file(file: str, content: bytes) -> dict[str, str]:
    """Take a whole file as one setting."""
    return {file: _hash(_local.decode_text(content))} if content else {}


def hash_variables(file: str, content: bytes, *, personal: Collection[str]) -> dict[str, str]:
    """Take each value as a setting. A file without YAML keys, such as an encrypted one, is one setting."""
    try:
        root = yaml.compose(_local.decode_text(content), Loader=_LOADER)
        if isinstance(root, yaml.MappingNode):
            settings = _walk(root, path=[], personal=personal, seen=set())
            return {f"{file}{SEPARATOR}{keys}": _hash(value) for keys, value in settings}
    except (yaml.YAMLError, RecursionError):
        return hash_file(file, content)
    return hash_file(file, content) if root else {}


def _read_file(directory: str, file: str) -> bytes:
    """The task that needs a file reports that it cannot be read."""
    try:
        return _local.read(os.path.join(directory, file)) or b""
    except _local.LocalError:
        return b""


def _hash(value: str) -> str:
    return hashlib.sha256(value.encode()).hexdigest()[:8]


def _walk(
    mapping: yaml.MappingNode, *, path: list[str], personal: Collection[str], seen: set[int]
) -> Iterator[tuple[str, str]]:
    """Yield the keys and the text of each value. An alias is not expanded again."""
    seen.add(id(mapping))
    for key, value in mapping.value:
        name = str(key.value)
        keys = [*path, name]
        if path[-1:] == ["hosts"]:
            yield ".".join(keys), "a host of this group"
        if _setting_files.is_personal(name, personal) or id(value) in seen:
            continue
        if isinstance(value, yaml.MappingNode):
            yield from _walk(value, path=keys, personal=personal, seen=seen)
        elif isinstance(value, yaml.SequenceNode):
            seen.add(id(value))
            yield ".".join(keys), yaml.serialize(value, canonical=True)
        elif value.value or value.style:
            yield ".".join(keys), value.value
