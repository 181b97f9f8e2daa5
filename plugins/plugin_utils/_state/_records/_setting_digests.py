# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads a digest of each setting in the files of an inventory.

The files are read as they are written, without Ansible. So extra variables and the results of expressions do not count.
"""

from __future__ import annotations

import glob
import hashlib
import os
from collections.abc import Iterator

import yaml

from ....module_utils._redaction import is_secret_name
from ..._common import _local

PATTERNS = ("*.yml", "*.yaml", "*.ini", "hosts", "hosts.json", "group_vars/**", "host_vars/**")
SEPARATOR = ": "
"""Between the file and the keys in the name of a setting."""

_LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def read(directory: str) -> dict[str, str]:
    """Return the digests by names such as "group_vars/all.yml: workers_kubelet_config.maxPods".

    A file without YAML keys, such as an encrypted one, is one setting.
    """
    digests = {}
    for pattern in PATTERNS:
        for file in glob.glob(pattern, root_dir=directory, recursive=True):
            path = os.path.join(directory, file)
            if file.endswith("~") or not os.path.isfile(path):
                continue
            text = _local.decode_text(_local.read(path) or b"")
            for keys, value in _list_settings(text):
                digests[f"{file}{SEPARATOR}{keys}" if keys else file] = hashlib.sha256(value.encode()).hexdigest()[:8]
    return digests


def _list_settings(text: str) -> list[tuple[str, str]]:
    try:
        root = yaml.compose(text, Loader=_LOADER)
        if isinstance(root, yaml.MappingNode):
            return list(_walk(root, path=[], seen=set()))
    except (yaml.YAMLError, RecursionError):
        return [("", text)]
    return [("", text)] if root else []


def _walk(mapping: yaml.MappingNode, *, path: list[str], seen: set[int]) -> Iterator[tuple[str, str]]:
    """Yield the keys and the text of each value. An alias is not expanded again."""
    seen.add(id(mapping))
    for key, value in mapping.value:
        name = str(key.value)
        # Each operator may log in differently, and a host could guess a password from its digest.
        if name.startswith("ansible_") or is_secret_name(name) or id(value) in seen:
            continue
        keys = [*path, name]
        if isinstance(value, yaml.MappingNode):
            yield from _walk(value, path=keys, seen=seen)
        elif isinstance(value, yaml.SequenceNode):
            seen.add(id(value))
            yield ".".join(keys), yaml.serialize(value, canonical=True)
        elif value.value or value.style:
            yield ".".join(keys), value.value
