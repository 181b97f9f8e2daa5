# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: compares two schemas of a custom resource, as the API server prunes with them.

Validation rules are not compared, because they delete nothing. Neither are nulls, which mean a field that is not set.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Optional

_OTHERS = "*"
"""In a path, it stands for the fields that no schema names."""

_KEEPS_UNKNOWN = "x-kubernetes-preserve-unknown-fields"
_RESOURCE_FIELDS = {
    "apiVersion": {"type": "string"},
    "kind": {"type": "string"},
    "metadata": {_KEEPS_UNKNOWN: True},
}
"""A resource keeps these, whatever its schema says."""


@dataclasses.dataclass(frozen=True)
class _Schema:
    """What a schema keeps of a value.

    Attributes:
        shape: C(object), C(array) or C(scalar); empty for any.
        fields: the schemas of the fields that it names.
        others: the schema of all other fields, if it has one.
        items: the schema of the items of an array.
        keeps_unknown: whether it keeps what has no schema.
    """

    shape: str = ""
    fields: Mapping[str, _Schema] = dataclasses.field(default_factory=dict)
    others: Optional[_Schema] = None
    items: Optional[_Schema] = None
    keeps_unknown: bool = False

    def get_field(self, name: str) -> Optional[_Schema]:
        """Return the schema of a field, or None if the field is pruned."""
        unknown = _ANYTHING if self.keeps_unknown else None
        return self.fields.get(name) or self.others or unknown

    def get_items(self) -> _Schema:
        items = self.items or _Schema()
        return dataclasses.replace(items, keeps_unknown=items.keeps_unknown or self.keeps_unknown)


_ANYTHING = _Schema(keeps_unknown=True)


def find_lost_fields(old: Any, new: Any) -> list[str]:
    """Return the paths of what the old schema keeps, and the new one prunes or gives another shape."""
    paths = _compare(_parse(old, is_resource=True), _parse(new, is_resource=True), path="")
    return [path.removeprefix(".") for path in paths]


def is_within(path: str, parents: Iterable[str]) -> bool:
    """Return whether a path is one of some others, or below one."""
    return any(path == parent or path.startswith((f"{parent}.", f"{parent}[]")) for parent in parents)


def _parse(schema: Any, *, is_resource: bool = False) -> _Schema:
    """Parse a schema that the API server has not validated yet. C(additionalProperties: true) is an empty one."""
    if not isinstance(schema, Mapping):
        schema = {}
    fields = dict(schema["properties"]) if isinstance(schema.get("properties"), Mapping) else {}
    if is_resource or schema.get("x-kubernetes-embedded-resource"):
        fields.update(_RESOURCE_FIELDS)
    return _Schema(
        shape=_parse_shape(schema),
        fields={name: _parse(field) for name, field in fields.items()},
        others=_parse(schema["additionalProperties"]) if schema.get("additionalProperties") else None,
        items=_parse(schema["items"]) if schema.get("items") else None,
        keeps_unknown=bool(schema.get(_KEEPS_UNKNOWN)),
    )


def _parse_shape(schema: Mapping[str, Any]) -> str:
    if schema.get("type") in ("object", "array"):
        return str(schema["type"])
    return "scalar" if schema.get("type") or schema.get("x-kubernetes-int-or-string") else ""


def _compare(old: _Schema, new: _Schema, *, path: str) -> Iterator[str]:
    if new == _ANYTHING:
        return
    if _changes_shape(old, new):
        yield path
    elif "array" in (old.shape, new.shape):
        yield from _compare(old.get_items(), new.get_items(), path=f"{path}[]")
    elif old.shape != "scalar":
        yield from _compare_fields(old, new, path=path)


def _changes_shape(old: _Schema, new: _Schema) -> bool:
    if old.shape:
        return new.shape not in ("", old.shape)
    return new.shape in ("array", "scalar") and (old.keeps_unknown or bool(old.fields))


def _compare_fields(old: _Schema, new: _Schema, *, path: str) -> Iterator[str]:
    for name in dict.fromkeys([*old.fields, *new.fields, _OTHERS]):
        old_field = old.get_field(name)
        new_field = new.get_field(name)
        if old_field is None:
            continue
        if new_field is None:
            yield f"{path}.{name}"
            continue
        if old_field is _ANYTHING and name != _OTHERS:
            # If only the new schema names a field, objects are taken to have that shape there.
            old_field = dataclasses.replace(_ANYTHING, shape=new_field.shape)
        yield from _compare(old_field, new_field, path=f"{path}.{name}")
