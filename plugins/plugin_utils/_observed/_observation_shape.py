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

from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Report
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line

LARGEST = 4 * 2**20
"""Bytes of an observation, which the task of every host has in its memory. Its largest part is the Node, which etcd limits to 1.5 MiB."""

Shape = Callable[[str, Any], Iterator[str]]
"""Validates a value. Takes the path of the value in the observation and the value, and yields errors."""


def _kind(type_name: str, fits: Callable[[Any], bool]) -> Shape:
    def check(path: str, value: Any) -> Iterator[str]:
        if not fits(value):
            yield f"{path} is no {type_name}"

    return check


def nullable(shape: Shape) -> Shape:
    return lambda path, value: iter(()) if value is None else shape(path, value)


def items(shape: Shape) -> Shape:
    """A list of values of one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, (list, tuple)):
            yield f"{path} is no list"
            return
        for number, item in enumerate(value):
            yield from shape(f"{path}[{number}]", item)

    return check


def by_name(shape: Shape) -> Shape:
    """A mapping with any strings as keys, and values of one shape."""

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping) or not all(isinstance(name, str) for name in value):
            yield f"{path} is no mapping of names"
            return
        for name, item in value.items():
            yield from shape(f"{path}[{name!r}]", item)

    return check


def fields(required: Mapping[str, Shape], optional: Mapping[str, Shape] | None = None) -> Shape:
    """A mapping with these keys and no others."""
    known = {**required, **(optional or {})}

    def check(path: str, value: Any) -> Iterator[str]:
        if not isinstance(value, Mapping):
            yield f"{path} is no mapping"
            return
        yield from (f"{path}.{name} is missing" for name in required if name not in value)
        for name, item in value.items():
            if name in known:
                yield from known[name](f"{path}.{name}", item)
            else:
                yield f"{path}.{str(name)[:40]} is unknown"

    return check


def _is_usable(number: float) -> bool:
    """JSON also has NaN, and integers that are too large to divide."""
    return not isinstance(number, bool) and abs(number) < 2**64


TEXT = _kind("text", lambda value: isinstance(value, str))
BOOLEAN = _kind("truth value", lambda value: isinstance(value, bool))
NUMBER = _kind("number", lambda value: isinstance(value, (int, float)) and _is_usable(value))
INTEGER = _kind("whole number", lambda value: isinstance(value, int) and _is_usable(value))

_SCALARS: Mapping[Any, Shape] = {
    str: TEXT,
    bool: BOOLEAN,
    float: NUMBER,
    int: INTEGER,
    Any: lambda _path, _value: iter(()),
}


def of_type(kind: Any) -> Shape:
    """The shape that a type describes. It raises KeyError for a type that it cannot validate."""
    if typing.is_typeddict(kind):
        shapes = _of_fields(kind)
        return fields({name: shape for name, shape in shapes.items() if name in kind.__required_keys__}, shapes)
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin in (types.UnionType, typing.Union) and arguments[1:] == (types.NoneType,):
        return nullable(of_type(arguments[0]))
    if origin in (list, Sequence):
        return items(of_type(arguments[0]))
    if origin is dict and arguments[0] is str:
        return by_name(of_type(arguments[1]))
    return _SCALARS[kind]


def _of_fields(kind: Any) -> dict[str, Shape]:
    return {name: of_type(one) for name, one in typing.get_type_hints(kind).items()}


SECTIONS = _of_fields(Report)
ON_REQUEST = {
    name: SECTIONS[name]
    for name in (
        "addons",
        "apparmor_denies_signals",
        "dns",
        "etcd_events",
        "network",
        "outdated_pods",
        "overrides",
        "runtime_damage",
    )
}
WHOLE = {name: shape for name, shape in SECTIONS.items() if name not in (*ON_REQUEST, "restarts")}
"""Sections that the module host_facts always returns. Other modules return only the sections that they changed."""


def problem(observation: Any, *, whole: bool) -> str:
    """The first error in an observation; empty if it is valid. If not `whole`, sections may be missing."""
    shape = fields(WHOLE, ON_REQUEST) if whole else fields({}, SECTIONS)
    if found := next(shape("observation", observation), ""):
        return one_line(found)
    return (
        f"observation has more than {LARGEST // 2**20} MiB"
        if len(json.dumps(observation, default=str)) > LARGEST
        else ""
    )
