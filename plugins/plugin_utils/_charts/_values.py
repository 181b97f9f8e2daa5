# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the values of a release, and tells which of them may be secret.

Ansible does not say which values are from a vault. So a value is secret unless a file of the inventory has it in clear text, under the same key.
"""

from __future__ import annotations

import contextlib
import functools
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._diagnosis import _redaction
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart, ChartError, path_of
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _documents, _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Reading, Unreadable

MOST_MARKS = 220
"""So many bits fit into a label."""

Leaf = tuple[str, str]
"""The innermost key of a value, and the value as text."""


def read(chart: Chart, *, directory: str, loader: Any) -> dict[str, Any]:
    """The files in their order, and then the values of the row."""
    layers, reading = [], Reading()
    for source in _files.sources(chart.values_files, directory=directory, loader=loader, reading=reading):
        for found in _documents.documents(source.content, is_file=True):
            if isinstance(found, Unreadable):
                reading.refuse(f"{source.name}, line {found.line}", found.what, found.remedy)
            elif isinstance(found.value, dict):
                layers.append(found.value)
            else:
                reading.refuse(source.name, "it is no mapping", "Write values as KEY: VALUE")
    if reading.problems:
        raise ChartError(f"values_files: {reading.problems[0].what}. {reading.problems[0].remedy}.")
    return functools.reduce(merged, [*layers, chart.values], {})


def merged(base: Mapping[str, Any], over: Mapping[str, Any]) -> dict[str, Any]:
    """As Helm merges files: mappings by key. A null stays, because it removes a default of the chart."""
    both = {
        key: merged(base[key], value)
        for key, value in over.items()
        if isinstance(value, dict) and isinstance(base.get(key), dict)
    }
    return {**base, **over, **both}


def are_equal(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    """Helm stores each number as a float."""
    return (
        len({json.dumps(json.loads(json.dumps(values), parse_int=float), sort_keys=True) for values in (one, other)})
        == 1
    )


def leaves(value: Any, key: str = "") -> Iterator[Leaf]:
    """Each key comes as a leaf with an empty value, too."""
    if isinstance(value, Mapping):
        yield from (leaf for name, item in sorted(value.items()) for leaf in ((name, ""), *leaves(item, name)))
    elif isinstance(value, list):
        yield from (leaf for item in value for leaf in leaves(item, key))
    elif value is not None and not isinstance(value, bool):
        yield key, str(value)


def in_clear_text(chart: Chart, *, directory: str, inventories: Iterable[str]) -> set[Leaf]:
    """The leaves in the files of variables and values, without decrypting or evaluating anything."""
    paths = [Path(path_of(name, directory)) for name in (*chart.values_files, *inventories)]
    found: set[Leaf] = set()
    for path in filter(Path.is_file, [*paths, *Path(directory, "group_vars").rglob("*")]):
        with contextlib.suppress(OSError, RecursionError, yaml.YAMLError):
            found.update(leaves(list(yaml.load_all(path.read_bytes(), getattr(yaml, "CBaseLoader", yaml.BaseLoader)))))
    return found


def marks(values: Mapping[str, Any], clear: Collection[Leaf]) -> str:
    """A label with one bit for each value, which says whether it is in clear text. Later diffs may then show it, though the inventory lacks it."""
    found = [leaf for leaf in leaves(values) if leaf[1]]
    return f"{len(found)}-{sum(1 << index for index, leaf in enumerate(found[:MOST_MARKS]) if leaf in clear):x}"


def marked(values: Mapping[str, Any], label: str) -> set[Leaf]:
    """The leaves that L(marks) has found in clear text."""
    found = [leaf for leaf in leaves(values) if leaf[1]]
    bits = int(match[1], 16) if (match := re.fullmatch(rf"{len(found)}-([0-9a-f]+)", label)) else 0
    return {leaf for index, leaf in enumerate(found) if bits >> index & 1}


def split(values: Any, clear: Collection[Leaf]) -> tuple[set[str], set[str]]:
    """The secret texts in some values, and the public ones."""
    secret, public = set[str](), set[str]()
    for key, text in leaves(values):
        if (key, text) in clear and not (text and _redaction.is_secret_name(key)):
            public |= {key, text}
            secret.update(_redaction.logins(text))
        elif text:
            secret |= {text, *_redaction.logins(text)}
    return secret, public
