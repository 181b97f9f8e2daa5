# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: validates the arguments of a task, by a dataclass or by the specification of a module."""

from __future__ import annotations

import dataclasses
import typing
from collections.abc import Mapping, Sequence
from typing import Annotated, Any, Literal, TypeVar

from ansible.errors import AnsibleActionFail
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator

from ._plain import to_plain

LocalPath = Annotated[str, "path"]
"""A path on the control node. Ansible expands ~ and environment variables in it."""
Secret = Annotated[str, "no_log"]
SecretSettings = Annotated[Mapping[str, Any], "no_log"]

TYPES: Mapping[Any, str] = {Any: "raw", Mapping: "dict", bool: "bool", float: "float", int: "int", str: "str"}

T = TypeVar("T")


class Choices(tuple[str, ...]):
    """The values of an argument, if a constant has them already: C(Annotated[str, Choices(KEY_TYPES)])."""


def validate(arguments: Mapping[str, Any], specification: Mapping[str, Any]) -> dict[str, Any]:
    """Return the arguments with their defaults. An invalid argument fails the task."""
    # Ansible copies them to validate them. With its own type of strings, that takes a sixth of the time of some tasks.
    result = ArgumentSpecValidator(specification).validate(to_plain(arguments))
    if result.error_messages:
        raise AnsibleActionFail(f"Invalid arguments: {'; '.join(result.error_messages)}")
    return dict(result.validated_parameters)


def parse(arguments: Mapping[str, Any], kind: type[T]) -> T:
    """Return the arguments as a dataclass, converted as Ansible converts those of a module."""
    return _construct(kind, validate(arguments, build_specification(kind)))


def build_specification(kind: Any) -> dict[str, dict[str, Any]]:
    """Describe the fields of a dataclass as the options of a module."""
    hints = typing.get_type_hints(kind, include_extras=True)
    return {
        field.name: _describe_type(hints[field.name]) | _describe_default(field) for field in dataclasses.fields(kind)
    }


def _describe_type(hint: Any) -> dict[str, Any]:
    origin = typing.get_origin(hint) or hint
    parameters = typing.get_args(hint)
    if origin is Annotated:
        return _describe_type(parameters[0]) | _describe_mark(parameters[1])
    if origin is Literal:
        return {"type": "str", "choices": list(parameters)}
    if origin is Sequence:
        element = _describe_type(parameters[0])
        return {**element, "type": "list", "elements": element["type"]}
    if dataclasses.is_dataclass(origin):
        return {"type": "dict", "options": build_specification(origin)}
    if type(None) in parameters:
        return _describe_type(parameters[0])
    return {"type": TYPES[origin]}


def _describe_mark(mark: str | Choices) -> dict[str, Any]:
    if isinstance(mark, Choices):
        return {"choices": list(mark)}
    return {"type": "path"} if mark == "path" else {"no_log": True}


def _describe_default(field: dataclasses.Field[Any]) -> dict[str, Any]:
    if field.default_factory is not dataclasses.MISSING:
        return {"default": {}}
    if field.default is dataclasses.MISSING:
        return {"required": True}
    return {} if field.default is None else {"default": to_plain(field.default)}


def _construct(kind: type[T], values: Mapping[str, Any]) -> T:
    """Create a dataclass, and those in its fields."""
    hints = typing.get_type_hints(kind)
    fields = {}
    for name, value in values.items():
        hint: Any = hints[name]
        fields[name] = _construct(hint, value) if isinstance(hint, type) and dataclasses.is_dataclass(hint) else value
    return kind(**fields)
