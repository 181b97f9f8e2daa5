# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the values of a release, and tells which of them may be secret.

Ansible does not say which values are from a vault. So a value is secret unless a file of the inventory has it in clear
text, under the same key.
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ....module_utils import _redaction
from ..._common import _local
from ..._settings._manifests import _documents, _files
from ..._settings._manifests._model import ManifestReadError, ReadResult
from ..._settings._values import _text_values
from ._row import Chart, ChartError, resolve_path

MAX_LABEL_BITS = 220
"""So many bits fit into a label."""

Leaf = tuple[str, str]
"""The innermost key of a value, and the value as text."""


def read_values(chart: Chart, *, directory: str, loader: Any) -> dict[str, Any]:
    """Merge the values files in their order, and then the values of the add-on."""
    layers = []
    result = ReadResult()
    for source in _files.read_files(chart.values_files, directory=directory, loader=loader, result=result):
        for document in _documents.parse_documents(source.content, is_file=True):
            if isinstance(document, ManifestReadError):
                result.add_problem(f"{source.name}, line {document.line}", document.what, document.remedy)
            elif isinstance(document.value, dict):
                layers.append(document.value)
            else:
                result.add_problem(source.name, "it is not a mapping", "Write values as KEY: VALUE")
    if result.problems:
        raise ChartError(f"values_files: {result.problems[0].what}. {result.problems[0].remedy}.")
    values: dict[str, Any] = {}
    for layer in (*layers, chart.values):
        values = merge_values(values, layer)
    return values


def merge_values(base: Mapping[str, Any], overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Merge values as Helm does: mappings by key. A null stays, because it removes a default of the chart."""
    values = dict(base)
    for key, value in overrides.items():
        if isinstance(value, dict) and isinstance(base.get(key), dict):
            values[key] = merge_values(base[key], value)
        else:
            values[key] = value
    return values


def are_equal(first: Mapping[str, Any], second: Mapping[str, Any]) -> bool:
    """Return whether two sets of values are the same for Helm, which stores each number as a float."""
    return _normalize(first) == _normalize(second)


def _normalize(values: Mapping[str, Any]) -> str:
    with_floats = json.loads(json.dumps(values), parse_int=float)
    return json.dumps(with_floats, sort_keys=True)


def walk_leaves(value: Any, key: str = "") -> Iterator[Leaf]:
    """Yield each text and number with its key. Each key comes as a leaf with an empty value, too."""
    if isinstance(value, Mapping):
        for name, item in sorted(value.items()):
            yield name, ""
            yield from walk_leaves(item, name)
    elif isinstance(value, list):
        for item in value:
            yield from walk_leaves(item, key)
    elif value is not None and not isinstance(value, bool):
        yield key, str(value)


def find_clear_text(chart: Chart, *, directory: str, inventories: Iterable[str]) -> set[Leaf]:
    """Return the leaves in the files of variables and values, without decrypting or evaluating anything."""
    paths = [Path(resolve_path(name, directory)) for name in (*chart.values_files, *inventories)]
    paths.extend(Path(directory, "group_vars").rglob("*"))
    text_loader = getattr(yaml, "CBaseLoader", yaml.BaseLoader)
    clear: set[Leaf] = set()
    for path in paths:
        if not path.is_file():
            continue
        with contextlib.suppress(OSError, RecursionError, _local.LocalError, yaml.YAMLError):
            documents = list(yaml.load_all(_local.read_limited(path), text_loader))
            if not _text_values.check_size(documents):
                clear.update(walk_leaves(documents))
    return clear


def encode_clear_text_label(values: Mapping[str, Any], clear: Collection[Leaf]) -> str:
    """Return a label with one bit for each value, which says whether it is in clear text.

    Later diffs may then show it, though the inventory lacks it.
    """
    filled_leaves = _list_filled_leaves(values)
    bits = 0
    for index, leaf in enumerate(filled_leaves[:MAX_LABEL_BITS]):
        if leaf in clear:
            bits |= 1 << index
    return f"{len(filled_leaves)}-{bits:x}"


def decode_clear_text_label(values: Mapping[str, Any], label: str) -> set[Leaf]:
    """Return the leaves whose bits are set in a label of L(encode_clear_text_label)."""
    filled_leaves = _list_filled_leaves(values)
    match = re.fullmatch(rf"{len(filled_leaves)}-([0-9a-f]+)", label)
    if not match:
        return set()
    bits = int(match[1], 16)
    return {leaf for index, leaf in enumerate(filled_leaves) if bits & (1 << index)}


def _list_filled_leaves(values: Mapping[str, Any]) -> list[Leaf]:
    return [(key, text) for key, text in walk_leaves(values) if text]


def split_by_secrecy(values: Any, clear: Collection[Leaf]) -> tuple[set[str], set[str]]:
    """Return the secret texts in some values, and the public ones."""
    secret: set[str] = set()
    public: set[str] = set()
    for key, text in walk_leaves(values):
        if (key, text) in clear and not (text and _redaction.is_secret_name(key)):
            public |= {key, text}
            secret.update(_redaction.find_url_credentials(text))
        elif text:
            secret |= {text, *_redaction.find_url_credentials(text)}
    return secret, public
