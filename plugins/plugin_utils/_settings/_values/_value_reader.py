# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads a value by its declared type, at every depth.

C(ArgumentSpecValidator) is not used. It accepts a list as text, and splits the text C([a, b]) at its comma. Its
messages also have the values of secrets, and no position in a list.

A specification has the keys of an argument specification, and may have these:

    entries   the specification of each value of a mapping whose names the user chooses
    unit      what a number counts. A text with another unit of the same quantity is converted
    prepare   a function that turns other notations into the usual one, and returns any other value as it is
    refuses   the empty values that are an error for an option. The others mean its default
    switch    the option that turns a mapping off. Its other options are then not read
    exact     whether a fraction is refused for a text, because YAML reads 1.10 as 1.1
    verbatim  whether a text keeps the line break at its end
    synonyms  other words for choices
    hints     advice for keys that other tools have
    example   a valid value for messages, in YAML
"""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ansible.module_utils.parsing.convert_bool import BOOLEANS, boolean

from ....module_utils._names import find_closest_name
from ....module_utils._problem import Problem, show, show_name
from ..._common._plain import to_plain
from . import _text_values
from ._empty_values import Spec, is_empty

TYPE_NAMES = {
    "str": "text",
    "path": "a path",
    "bool": "true or false",
    "int": "a whole number",
    "float": "a number",
    "list": "a list",
    "dict": "a mapping of names to values",
}
EXAMPLE_VALUES = {
    "path": "/path/to/it",
    "bool": "true",
    "int": "3",
    "float": "1.5",
    "list": "[a, b]",
    "dict": "{NAME: VALUE}",
    "seconds": "300 or 5m",
    "milliseconds": "2000 or 2s",
    "days": "30 or 30d",
    "bytes": "4294967296 or 4Gi",
}


class VariableError(Exception):
    """A value does not match its specification."""

    def __init__(self, *problems: Problem) -> None:
        super().__init__(" ".join(f"{problem.what}. {problem.remedy.rstrip('.')}." for problem in problems))
        self.problems = problems


def read(value: Any, spec: Spec, *, place: str) -> Any:
    """Convert a value to its type.

    C(place) is what messages call it. A result can be read again, and stays the same.
    """
    if value is None:
        if spec.get("default") is None and not spec.get("required"):
            return None
        raise _make_error(f"{place} has no value (null)", spec)
    kind = spec.get("type", "str")
    if kind not in _READERS:
        return value
    if not isinstance(value, (Mapping, list, tuple)):
        value = to_plain(value)
    if "prepare" in spec:
        try:
            value = spec["prepare"](value)
        except _text_values.NotationError as error:
            raise VariableError(Problem(what=f"{place} {error.what}", remedy=error.remedy)) from None
    if spec.get("choices") and kind != "list":
        return _read_choice(value, spec, place)
    return _READERS[kind](value, spec, place)


def suggest_example(spec: Spec) -> str:
    """Return the remedy that shows a valid value."""
    if "example" in spec:
        example = spec["example"]
    elif "unit" in spec:
        example = EXAMPLE_VALUES[spec["unit"]]
    elif spec.get("default") and "{{" not in str(spec["default"]):
        example = json.dumps(spec["default"])
    elif spec.get("choices"):
        example = spec["choices"][0]
    else:
        example = EXAMPLE_VALUES.get(spec.get("type", "str"), '"text in quotes"')
    return f"Write it like {example}"


def _make_error(what: str, spec: Spec) -> VariableError:
    return VariableError(Problem(what=what, remedy=suggest_example(spec)))


def _show(value: Any, spec: Spec) -> str:
    return "(secret)" if spec.get("no_log") else show(value)


def _make_type_error(value: Any, spec: Spec, place: str) -> VariableError:
    kind = spec.get("type", "str")
    remedy = suggest_example(spec)
    if kind in ("list", "dict") and isinstance(value, str):
        remedy += ". With -e, quote a value that has spaces"
    return VariableError(
        Problem(what=f"{place} is {_show(value, spec)}, but {TYPE_NAMES[kind]} is needed", remedy=remedy)
    )


def _read_choice(value: Any, spec: Spec, place: str) -> Any:
    written = str(_text_values.convert_whole_floats(value)).strip().lower()
    written = spec.get("synonyms", {}).get(written, written)
    for choice in spec["choices"]:
        if _fold(str(choice)) == _fold(written):
            return choice
    choices = ", ".join(map(str, spec["choices"]))
    raise _make_error(f"{place} is {_show(value, spec)}, but only {choices} are possible", spec)


def _fold(choice: str) -> str:
    """Return a choice without case and without separators between its words, so that CRI-O is crio."""
    return re.sub(r"(?<=[a-z])[-_]", "", choice.lower())


def _read_text(value: Any, spec: Spec, place: str) -> str:
    is_misread = isinstance(value, bool) or (isinstance(value, float) and spec.get("exact"))
    if is_misread or not isinstance(value, (str, int, float)):
        raise _make_type_error(value, spec, place)
    return str(value if spec.get("verbatim") else _text_values.strip_line_break(value))


def _read_boolean(value: Any, spec: Spec, place: str) -> bool:
    text = str(value).strip().lower()
    if text not in BOOLEANS:
        raise _make_type_error(value, spec, place)
    return bool(boolean(text))


def _read_number(value: Any, spec: Spec, place: str) -> int | float:
    number = _text_values.as_number(value, unit=spec.get("unit", ""))
    if number is None or (spec["type"] == "int" and not isinstance(number, int)):
        raise _make_type_error(value, spec, place)
    return number if spec["type"] == "int" else float(str(number))


def _parse_text(value: Any, parse: Callable[[Any], Any], spec: Spec, place: str) -> Any:
    parsed = parse(value)
    if isinstance(value, str) and (reason := _text_values.check_size(parsed)):
        raise _make_error(f"{place} {reason}", spec)
    return parsed


def _read_parts(parts: Sequence[tuple[Any, Spec, str]], *, parent: Spec) -> list[Any]:
    """Read values, each with its specification and place. One error has the problems of all."""
    results = []
    problems: list[Problem] = []
    for value, spec, place in parts:
        try:
            results.append(read(value, {"no_log": parent.get("no_log"), **spec}, place=place))
        except VariableError as error:
            problems += error.problems
    if problems:
        raise VariableError(*problems)
    return results


def _is_file_content(item: Any) -> bool:
    """Whether a value is several lines, or one line of YAML. It may be secret, so no error may show it as a path."""
    return isinstance(item, str) and "\n" in item and ("\n" in item.rstrip() or ": " in item)


def _read_list(value: Any, spec: Spec, place: str) -> list[Any]:
    kind = spec.get("elements", "raw")
    items = _parse_text(value, _text_values.as_list, spec, place)
    if kind == "dict" and isinstance(items, Mapping):
        items = [items] if items else []
    if not isinstance(items, list):
        raise _make_type_error(value, spec, place)
    if kind == "path" and any(_is_file_content(item) for item in items):
        raise VariableError(
            Problem(what=f"{place} has something other than a path", remedy="Name the file, and not its content")
        )
    inherited = {
        key: spec[key] for key in ("choices", "synonyms", "verbatim", "options", "hints", "example") if key in spec
    }
    element = {**inherited, "type": kind, "required": True}
    # The filter from_yaml_all gives null for an empty document.
    parts = [
        (item, element, f"{place}[{index}]") for index, item in enumerate(items) if item is not None or kind != "dict"
    ]
    return _read_parts(parts, parent=spec)


def _read_mapping(value: Any, spec: Spec, place: str) -> dict[str, Any]:
    parsed = _parse_text(value, _text_values.as_mapping, spec, place)
    if not isinstance(parsed, Mapping):
        raise _make_type_error(value, spec, place)
    given = {str(key): item for key, item in parsed.items()}
    if "entries" in spec:
        return _read_entries(given, spec, place)
    if "options" in spec:
        return _read_options(given, spec, place)
    return given


def _read_entries(given: Mapping[str, Any], spec: Spec, place: str) -> dict[str, Any]:
    if spec["entries"]["type"] == "dict":
        # Without its entry, an add-on or a pool would be deleted.
        entries: dict[str, Any] = {name: {} if is_empty(item) else item for name, item in given.items()}
    else:
        entries = {name: item for name, item in given.items() if not is_empty(item)}
    parts = [(item, spec["entries"], f"{place}.{show_name(name)}") for name, item in entries.items()]
    return dict(zip(entries, _read_parts(parts, parent=spec)))


def _read_options(given: Mapping[str, Any], spec: Spec, place: str) -> dict[str, Any]:
    options = spec["options"]
    if spec.get("switch") in given:
        with contextlib.suppress(VariableError):
            if not _read_boolean(given[spec["switch"]], options[spec["switch"]], place):
                return {spec["switch"]: False}
    if unknown := [key for key in given if key not in options]:
        problems = [Problem(f"{place} has an unknown key {show(key)}", _advise(key, given, spec)) for key in unknown]
        raise VariableError(*problems)
    filled = {key: item for key, item in given.items() if not is_empty(item)}
    for key, option in options.items():
        if key in filled:
            continue
        if option.get("required"):
            raise _make_error(f"{place} has no {key}", spec)
        empty_value = None if given.get(key) is None else ""
        if key in given and empty_value in option.get("refuses", ()):
            what = f"{place}.{key} is empty, as from an environment variable that is not set"
            raise VariableError(Problem(what=what, remedy=f"{suggest_example(option)}, or remove the key"))
    parts = [(item, options[key], f"{place}.{key}") for key, item in filled.items()]
    return dict(zip(filled, _read_parts(parts, parent=spec)))


def _advise(key: str, given: Mapping[str, Any], spec: Spec) -> str:
    """Return what to do with an unknown key. Its meaning counts before its spelling."""
    written = re.sub(r"(?<=[a-z])(?=[A-Z])|-", "_", key).lower()
    for advice, keys in spec.get("hints", {}).items():
        if written in keys.split():
            return str(advice)
    unused = [option for option in spec["options"] if option not in given]
    if intended := find_closest_name(written, unused):
        return f"Did you mean {intended}?"
    return f"Remove it. The keys are {', '.join(spec['options'])}"


_READERS: Mapping[str, Callable[[Any, Spec, str], Any]] = {
    "str": _read_text,
    "path": _read_text,
    "bool": _read_boolean,
    "int": _read_number,
    "float": _read_number,
    "list": _read_list,
    "dict": _read_mapping,
}
