# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads manifests into the objects that C(kubectl apply -f) would send. It knows nothing of applying them."""

from __future__ import annotations

import dataclasses
import json
import re
from collections import deque
from collections.abc import Iterator, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _manifests_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _text_values
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests import _checks, _documents, _files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import (
    Document,
    Manifest,
    Path,
    Reading,
    Source,
    Unreadable,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain

_PATH = re.compile(r"\s*[^\s{#]{0,999}(/|\.ya?ml|\.json)\S{0,999}\s*")


@dataclasses.dataclass(frozen=True)
class Names:
    """What messages call the three ways to give objects: the options of a task, or variables."""

    objects: str = "objects"
    text: str = "text"
    files: str = "files"


@dataclasses.dataclass(frozen=True)
class Given:
    """Objects that are applied together. A later one replaces an earlier one of the same name, in the order of these attributes.

    Attributes:
        objects: a list that Ansible has parsed.
        rendered: the results of templates.
        text: YAML or JSON.
        files: files, directories and patterns.
        directory: where relative ones begin.
        names: for messages.
    """

    objects: Sequence[Any] = ()
    rendered: Sequence[Source] = ()
    text: str = ""
    files: Sequence[str] = ()
    directory: str = "."
    names: Names = Names()

    @classmethod
    def of(cls, objects: Any, text: Any, files: Any, *, directory: str, names: Names) -> Given:
        """From variables, which may be empty, or have text for a list."""
        paths = [*map(str, _text_values.as_list(files))]
        return cls(
            objects=_text_values.as_list(objects), text=str(text or ""), files=paths, directory=directory, names=names
        )


def read(given: Given, *, loader: Any = None) -> Reading:
    """All objects, and all problems. C(loader) is that of Ansible, for encrypted files."""
    reading, names = Reading(), given.names
    # Through JSON, because templates return Ansible's own types, and vaulted values are decrypted only when they are read.
    for number, value in enumerate(json.loads(json.dumps([*given.objects], default=plain))):
        if value is not None:
            _add(reading, Document(value, 0), source=Source(f"{names.objects}[{number}]", b""))
    for source in given.rendered:
        _add_source(reading, source)
    if _PATH.fullmatch(given.text):
        reading.refuse(
            names.text,
            "this looks like a path, but the manifests themselves are needed",
            f"Put the path into {names.files}",
        )
    else:
        _add_source(reading, Source.of_text(names.text, given.text))
    before = len(reading.objects), len(reading.problems)
    for source in _files.sources(given.files, directory=given.directory, loader=loader, reading=reading):
        _add_source(reading, source)
    if given.files and before == (len(reading.objects), len(reading.problems)):
        remedy = f"Of a directory, only the files that end with {', '.join(_files.EXTENSIONS)} are read. Name each subdirectory too"
        reading.refuse(names.files, "its files have no object", remedy)
    _drop_repeated(reading)
    return reading


def _place(source: Source, line: int) -> str:
    return f"{source.name}, line {line}" if line else source.name


def _add_source(reading: Reading, source: Source) -> None:
    for found in _documents.documents(source.content, is_file=source.is_file):
        if isinstance(found, Unreadable):
            reading.refuse(_place(source, found.line), found.what, found.remedy)
        else:
            _add(reading, found, source=source)


def _add(reading: Reading, document: Document, *, source: Source) -> None:
    def place(path: Path, inner: Path = ()) -> str:
        line = document.lines.get((*path, *inner)) or document.lines.get(path)
        return _place(source, line or document.line) + (
            "" if line else "".join(f", items[{index}]" for index in path[1::2])
        )

    for path, thing in _unpacked(document):
        found = [*_checks.findings(thing)]
        for inner, what, remedy in found:
            reading.refuse(place(path, inner), what, remedy)
        if not found:
            reading.objects.append(manifest := Manifest(thing))
            manifest.place, manifest.file = place(path), source.name if source.is_file else ""


def _unpacked(document: Document) -> Iterator[tuple[Path, Any]]:
    """The objects of a document. For kubectl, whatever has items is a list. In a list of Ansible, its kind has to say so."""
    value = document.value
    kind = value.get("kind") if isinstance(value, dict) else None
    is_list = isinstance(kind, str) and (kind.endswith("List") or bool(kind and document.line))
    if not (is_list and isinstance(value.get("items", ""), list | None)):
        yield (), value
        return
    # The items of a response of the API, such as a PodList, have no type of their own.
    implied = {"apiVersion": value.get("apiVersion"), "kind": str(kind).removesuffix("List")}
    waiting: deque[tuple[Path, Any]] = deque(
        (
            ("items", index),
            item | implied if isinstance(item, dict) and not (item.get("kind") or item.get("apiVersion")) else item,
        )
        for index, item in enumerate(value["items"] or ())
    )
    while waiting:
        path, item = waiting.popleft()
        if isinstance(item, dict) and isinstance(item.get("items"), list):
            waiting.extend(((*path, "items", index), inner) for index, inner in enumerate(item["items"]))
        else:
            yield path, item


def _drop_repeated(reading: Reading) -> None:
    """kubectl applies one after the other, so the last one stays. To apply both would change the cluster in each run."""
    kept: dict[tuple[str, ...], Manifest] = {}
    for thing in reading.objects:
        name = _manifests_plan.identity(thing)
        key = name.key
        if key in kept and kept[key] != thing:
            reading.warnings.append(f"{name} of {thing.place} replaces the one of {kept[key].place}, which differs.")
        kept[key] = thing
    reading.objects = [*kept.values()]
