# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates the structure and size of observations, because a compromised host may return anything.

The values are not verified: a host may lie about itself. They only decide what is done on that host, not on others.
"""

from __future__ import annotations

import json
import types
import typing
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._host_observation import OptionalSections, Report
from ....module_utils._problem import to_one_line

MAX_OBSERVATION_BYTES = 4 * 2**20
"""The size limit of an observation.

The task of every host has it in its memory. Its largest part is the Node, which etcd limits to 1.5 MiB.
"""

Shape = Callable[[str, Any], Iterator[str]]
"""Validates a value. Takes the path of the value in the observation and the value, and yields errors."""


def _build_scalar_shape(type_name: str, is_valid: Callable[[Any], bool]) -> Shape:
    def check(path: str, value: Any) -> Iterator[str]:
        if not is_valid(value):
            yield f"{path} is not a {type_name}"

    return check


def allow_none(shape: Shape) -> Shape:
    """Return a shape that also accepts None."""

    def check(path: str, value: Any) -> Iterator[str]:
        if value is not None:
            yield from shape(path, value)

    return check


def expect_list(shape: Shape) -> Shape:
    """Return the shape of a list whose items all have one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, (list, tuple)):
            yield f"{path} is not a list"
            return
        for number, item in enumerate(value):
            yield from shape(f"{path}[{number}]", item)

    return check


def expect_mapping(shape: Shape) -> Shape:
    """Return the shape of a mapping with any strings as keys, and values of one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping) or not all(isinstance(name, str) for name in value):
            yield f"{path} is not a mapping of names"
            return
        for name, item in value.items():
            yield from shape(f"{path}[{name!r}]", item)

    return check


def expect_fields(required: Mapping[str, Shape], optional: Mapping[str, Shape] | None = None) -> Shape:
    """Return the shape of a mapping with these keys and no others."""
    known = {**required, **(optional or {})}

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping):
            yield f"{path} is not a mapping"
            return
        for name in required:
            if name not in value:
                yield f"{path}.{name} is missing"
        for name, item in value.items():
            if name in known:
                yield from known[name](f"{path}.{name}", item)
            else:
                yield f"{path}.{str(name)[:40]} is unknown"

    return check


def _is_usable(number: float) -> bool:
    """JSON also has NaN, and integers that are too large to divide."""
    return not isinstance(number, bool) and abs(number) < 2**64


TEXT = _build_scalar_shape("string", lambda value: isinstance(value, str))
BOOLEAN = _build_scalar_shape("Boolean", lambda value: isinstance(value, bool))
NUMBER = _build_scalar_shape("number", lambda value: isinstance(value, (int, float)) and _is_usable(value))
INTEGER = _build_scalar_shape("whole number", lambda value: isinstance(value, int) and _is_usable(value))

_SCALARS: Mapping[Any, Shape] = {
    str: TEXT,
    bool: BOOLEAN,
    float: NUMBER,
    int: INTEGER,
    Any: lambda _path, _value: iter(()),
}


def build_shape(annotation: Any) -> Shape:
    """Return the shape for a type annotation. Raise KeyError for a type that cannot be validated."""
    if typing.is_typeddict(annotation):
        shapes = _build_field_shapes(annotation)
        required = {name: shape for name, shape in shapes.items() if name in annotation.__required_keys__}
        return expect_fields(required, optional=shapes)
    origin = typing.get_origin(annotation)
    arguments = typing.get_args(annotation)
    if origin in (types.UnionType, typing.Union) and arguments[1:] == (types.NoneType,):
        return allow_none(build_shape(arguments[0]))
    if origin in (list, Sequence):
        return expect_list(build_shape(arguments[0]))
    if origin is dict and arguments[0] is str:
        return expect_mapping(build_shape(arguments[1]))
    return _SCALARS[annotation]


def _build_field_shapes(typed_dict: Any) -> dict[str, Shape]:
    return {name: build_shape(annotation) for name, annotation in typing.get_type_hints(typed_dict).items()}


SECTIONS = _build_field_shapes(Report)
OPTIONAL_SECTIONS = _build_field_shapes(OptionalSections)
REQUIRED_SECTIONS = {name: shape for name, shape in SECTIONS.items() if name not in (*OPTIONAL_SECTIONS, "restarts")}
"""Sections that the module host_facts always returns. Other modules return only the sections that they changed."""


def find_problem(observation: Any, *, whole: bool) -> str:
    """Return the first error in an observation; empty if it is valid. Unless C(whole), any section may be missing."""
    shape = expect_fields(REQUIRED_SECTIONS, OPTIONAL_SECTIONS) if whole else expect_fields({}, SECTIONS)
    error = next(shape("observation", observation), "")
    if error:
        return to_one_line(error)
    if len(json.dumps(observation, default=str)) > MAX_OBSERVATION_BYTES:
        return f"observation has more than {MAX_OBSERVATION_BYTES // 2**20} MiB"
    return ""
