# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: an object of the original, and the names with which the user keeps it in a copy."""

from __future__ import annotations

import dataclasses
import functools
import json
from collections.abc import Sequence
from typing import Any

from ....module_utils._problem import show_name
from ....module_utils._protobuf import ProtobufError, read_field, read_integer, read_repeated_field
from .._backup import _objects, _snapshot

LABEL = "quorate.io/allowed-in-copy"
"""With the name of the copy as its value, it counts like an entry of restore_copy_keeps."""

DAMAGE = (ProtobufError, ValueError, LookupError, TypeError, AttributeError)
"""The errors from reading an object that is damaged, or has an unknown format."""

# Fields of most objects, and of their metadata.
METADATA, SPEC, STATUS = 1, 2, 3
UID, DELETION_TIME, LABELS, ANNOTATIONS, OWNERS, FINALIZERS = 5, 9, 11, 12, 13, 14
ENTRY_NAME, ENTRY_VALUE = 1, 2
_OWNER_KIND, _OWNER_IS_CONTROLLER = 1, 6

_RESOURCE_NAMES = {
    "apiextensions.k8s.io/customresourcedefinitions": "customresourcedefinitions",
    "apiregistration.k8s.io/apiservices": "apiservices",
    "controllers": "replicationcontrollers",
    "ingress": "ingresses",
    "minions": "nodes",
    "services/endpoints": "endpoints",
    "services/specs": "services",
}
"""The resources whose path in etcd is not their name."""


@dataclasses.dataclass(frozen=True)
class StoredObject:
    """A decrypted value of a snapshot. Custom resources and a few others are JSON, and the rest Protocol Buffers.

    Attributes:
        resource: such as C(services) or C(example.com/widgets).
        key: NAMESPACE/NAME, or only the name.
    """

    resource: str
    key: str
    content: bytes = dataclasses.field(repr=False)

    @property
    def name(self) -> str:
        """As the preview shows it."""
        return f"{self.resource}/{self.key}"

    @property
    def namespace(self) -> str:
        return self.key.rpartition("/")[0]

    @property
    def is_custom(self) -> bool:
        return "/" in self.resource

    @property
    def is_json(self) -> bool:
        return self.content.startswith(b"{")

    @functools.cached_property
    def message(self) -> bytes:
        return _objects.read_message(self.content)

    @functools.cached_property
    def document(self) -> Any:
        return json.loads(self.content)

    def list_finalizers(self) -> list[str]:
        if self.is_json:
            return list(self.document["metadata"].get("finalizers") or ())
        return read_texts(read_field(self.message, METADATA), FINALIZERS)

    def is_being_deleted(self) -> bool:
        if self.is_json:
            return bool(self.document["metadata"].get("deletionTimestamp"))
        return bool(read_path(self.message, METADATA, DELETION_TIME))

    def read_label(self) -> str:
        """Return the value of LABEL."""
        if self.is_json:
            return str((self.document["metadata"].get("labels") or {}).get(LABEL, ""))
        return read_label(self.message)

    def find_controller(self) -> str:
        """Return the kind of the owner that creates it. Empty if there is none."""
        for owner in read_repeated_field(read_field(self.message, METADATA), OWNERS):
            if read_integer(owner, _OWNER_IS_CONTROLLER):
                return read_text(owner, _OWNER_KIND)
        return ""

    def with_message(self, message: bytes) -> StoredObject:
        return dataclasses.replace(self, content=_objects.replace_message(self.content, message))

    def with_document(self, document: Any) -> StoredObject:
        return dataclasses.replace(self, content=json.dumps(document).encode())


@dataclasses.dataclass(frozen=True)
class Wishes:
    """What the user wants in a copy, although it is not known to be harmless.

    Attributes:
        cluster: the name of the copy.
        keeps: restore_copy_keeps. An entry that ends with * stands for all names that begin like it.
        starts: restore_copy_starts.
    """

    cluster: str
    keeps: Sequence[str] = ()
    starts: Sequence[str] = ()

    def find_entries(self, name: str) -> list[str]:
        """Return the entries of C(keeps) that name an object."""
        return [entry for entry in self.keeps if entry == name or (entry.endswith("*") and name.startswith(entry[:-1]))]


def parse_object(value: _snapshot.StoredValue, plain: bytes) -> StoredObject:
    key = value.path.removeprefix(f"/registry/{value.resource}/")
    return StoredObject(_RESOURCE_NAMES.get(value.resource, value.resource), key, plain)


def build_damage_error(stored: StoredObject) -> _snapshot.SnapshotError:
    return _snapshot.SnapshotError(
        f"{show_name(stored.name)} is damaged, or is not stored in the default format. "
        "So the copy could keep what it claims. Rewrite it in the original, and run backup."
    )


def read_path(message: bytes, *fields: int) -> bytes:
    """Return the value of nested fields. It is empty if one of them is missing."""
    return functools.reduce(read_field, fields, message)


def read_text(message: bytes, *fields: int) -> str:
    return read_path(message, *fields).decode(errors="replace")


def read_texts(message: bytes, field: int) -> list[str]:
    return [value.decode(errors="replace") for value in read_repeated_field(message, field)]


def read_label(message: bytes) -> str:
    """Return the value of LABEL in an object, or in a template of pods."""
    for entry in read_repeated_field(read_field(message, METADATA), LABELS):
        if read_text(entry, ENTRY_NAME) == LABEL:
            return read_text(entry, ENTRY_VALUE)
    return ""
