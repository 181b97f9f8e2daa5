# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads manifests into the objects that C(kubectl apply -f) would send.

It knows nothing of applying them.
"""

from __future__ import annotations

import dataclasses
import json
import re
from collections import deque
from collections.abc import Iterator, Sequence
from typing import Any

from ....module_utils._kubernetes import _manifests_plan
from ..._common._plain import to_plain
from .._values import _text_values
from . import _checks, _documents, _files, _scope
from ._model import Document, InputNames, KeyPath, Manifest, ManifestReadError, ManifestSource, ReadResult

_LOOKS_LIKE_PATH = re.compile(r"\s*[^\s{#]{0,999}(/|\.ya?ml|\.json)\S{0,999}\s*")


@dataclasses.dataclass(frozen=True)
class ManifestInput:
    """Objects that are applied together.

    A later one replaces an earlier one of the same name, in the order of these attributes.

    Attributes:
        objects: a list that Ansible has parsed.
        rendered: the results of templates.
        text: YAML or JSON.
        files: files, directories and patterns.
        directory: where relative ones begin.
        names: for messages.
        namespace: that of the objects that name none.
    """

    objects: Sequence[Any] = ()
    rendered: Sequence[ManifestSource] = ()
    text: str = ""
    files: Sequence[str] = ()
    directory: str = "."
    names: InputNames = dataclasses.field(default_factory=InputNames)
    namespace: str = ""

    @classmethod
    def from_variables(cls, objects: Any, text: Any, files: Any, *, directory: str, names: InputNames) -> ManifestInput:
        """Build the input from the values of variables, which may be empty, or have text for a list."""
        paths = [str(file) for file in _text_values.as_list(files)]
        return cls(
            objects=_text_values.as_list(objects), text=str(text or ""), files=paths, directory=directory, names=names
        )


def read(manifest_input: ManifestInput, *, loader: Any = None) -> ReadResult:
    """Read all objects, and collect all problems. C(loader) is the DataLoader of Ansible, for encrypted files."""
    result = ReadResult()
    names = manifest_input.names
    # Through JSON, because templates return Ansible's own types, and vaulted values are decrypted only when they are
    # read.
    plain_objects = json.loads(json.dumps(list(manifest_input.objects), default=to_plain))
    for number, value in enumerate(plain_objects):
        if value is not None:
            _add_document(result, Document(value, 0), source=ManifestSource(f"{names.objects}[{number}]", b""))
    for source in manifest_input.rendered:
        _add_source(result, source)
    if _LOOKS_LIKE_PATH.fullmatch(manifest_input.text):
        result.add_problem(
            names.text,
            "this looks like a path, but the manifests themselves are needed",
            f"Put the path into {names.files}",
        )
    else:
        _add_source(result, ManifestSource.from_text(names.text, manifest_input.text))
    counts_before_files = len(result.objects), len(result.problems)
    for source in _files.read_files(
        manifest_input.files, directory=manifest_input.directory, loader=loader, result=result
    ):
        _add_source(result, source)
    if manifest_input.files and counts_before_files == (len(result.objects), len(result.problems)):
        remedy = (
            f"In a directory, only the files that end with {', '.join(_files.EXTENSIONS)} are read. "
            "Name each subdirectory too"
        )
        result.add_problem(names.files, "its files have no object", remedy)
    if manifest_input.namespace:
        _scope.set_namespace(result.objects, manifest_input.namespace)
    _drop_repeated(result)
    return result


def _format_place(source: ManifestSource, line: int) -> str:
    return f"{source.name}, line {line}" if line else source.name


def _add_source(result: ReadResult, source: ManifestSource) -> None:
    for document in _documents.parse_documents(source.content, is_file=source.is_file):
        if isinstance(document, ManifestReadError):
            result.add_problem(_format_place(source, document.line), document.what, document.remedy)
        else:
            _add_document(result, document, source=source)


def _add_document(result: ReadResult, document: Document, *, source: ManifestSource) -> None:
    """Add the valid objects of a document to the result, and the problems of the others."""
    for path, value in _flatten_lists(document):
        problems = list(_checks.check_object(value))
        for field_path, what, remedy in problems:
            result.add_problem(_locate(source, document, path, field_path), what, remedy)
        if not problems:
            manifest = Manifest(value)
            manifest.place = _locate(source, document, path)
            manifest.file = source.name if source.is_file else ""
            manifest.is_encrypted = source.is_encrypted
            result.objects.append(manifest)


def _locate(source: ManifestSource, document: Document, object_path: KeyPath, field_path: KeyPath = ()) -> str:
    """Describe where an object or its field is: by its line, or else by its position in a List."""
    line = document.lines.get(object_path + field_path) or document.lines.get(object_path)
    if line:
        return _format_place(source, line)
    # The path alternates between the key "items" and an index.
    position = "".join(f", items[{index}]" for index in object_path[1::2])
    return _format_place(source, document.line) + position


def _flatten_lists(document: Document) -> Iterator[tuple[KeyPath, Any]]:
    """Yield the objects of a document with their paths.

    For kubectl, whatever has items is a list. In a list of Ansible, its kind has to say so.
    """
    value = document.value
    kind = value.get("kind") if isinstance(value, dict) else None
    is_list = isinstance(kind, str) and (kind.endswith("List") or bool(kind and document.line))
    if not (is_list and isinstance(value.get("items", ""), list | None)):
        yield (), value
        return
    # The items of a response of the API, such as a PodList, have no type of their own.
    implied = {"apiVersion": value.get("apiVersion"), "kind": str(kind).removesuffix("List")}
    waiting: deque[tuple[KeyPath, Any]] = deque()
    for index, item in enumerate(value["items"] or ()):
        lacks_type = isinstance(item, dict) and not item.get("kind") and not item.get("apiVersion")
        typed_item = item | implied if lacks_type else item
        waiting.append((("items", index), typed_item))
    while waiting:
        path, item = waiting.popleft()
        if isinstance(item, dict) and isinstance(item.get("items"), list):
            for index, nested_item in enumerate(item["items"]):
                waiting.append(((*path, "items", index), nested_item))
        else:
            yield path, item


def _drop_repeated(result: ReadResult) -> None:
    """Keep the last of several objects with the same name, as kubectl does.

    To apply both would change the cluster in each run.
    """
    kept: dict[tuple[str, ...], Manifest] = {}
    for manifest in result.objects:
        name = _manifests_plan.identify(manifest)
        key = name.key
        if key in kept and kept[key] != manifest:
            result.warnings.append(f"{name} of {manifest.place} replaces the one of {kept[key].place}, which differs.")
        kept[key] = manifest
    result.objects = list(kept.values())
