# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: mappings that record which of their keys an expression reads.

They record a key at the moment of the access, so the filter default and the test defined cannot hide it.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible.errors import AnsibleError

from .._common._plain import to_plain
from .._settings._variables import _expressions


class _View(Mapping[str, Any]):
    """The base of these mappings. Their attributes are private, because Jinja would find them in place of keys."""

    def __len__(self) -> int:
        return len(list(iter(self)))

    def __repr__(self) -> str:
        return repr(to_plain(self))


class PartialMapping(_View):
    """A mapping of which only some keys are known. L(find_missing_keys) names what else it was asked for."""

    def __init__(self, known: Mapping[str, Any]) -> None:
        self._known = known
        self._missing_keys: set[str] = set()

    def __getitem__(self, key: str) -> Any:
        if key not in self._known:
            self._missing_keys.add(str(key))
        return self._known[key]

    def __iter__(self) -> Iterator[str]:
        self._missing_keys.add("*")
        return iter(self._known)

    def __bool__(self) -> bool:
        return bool(self._known) or len(self) > 0


def find_missing_keys(value: Any, *, name: str) -> Iterator[str]:
    """Yield the unknown keys that the partial mappings in the value of a variable were asked for, as paths."""
    if isinstance(value, PartialMapping):
        yield from (f"{name}.{key}" for key in sorted(value._missing_keys))
        value = value._known
    if isinstance(value, dict):
        for key, item in value.items():
            yield from find_missing_keys(item, name=f"{name}.{key}")


class Question(NamedTuple):
    """One read of an expression: of the value at a path, or of the keys of the mapping there."""

    path: tuple[str, ...]
    for_keys: bool = False

    def answer(self, data: Any) -> str:
        """Return what this read finds in some data, as text.

        Data with the same answers to all questions of an expression give it the same value.
        """
        for key in self.path:
            if not isinstance(data, Mapping) or key not in data:
                return "absent"
            data = data[key]
        if isinstance(data, Mapping):
            return f"keys {[*data]}" if self.for_keys else "mapping"
        return json.dumps(to_plain(data))


class RecordingMapping(_View):
    """A complete mapping that adds each read of it, and of the mappings in it, to a set of questions."""

    def __init__(self, data: Mapping[str, Any], questions: set[Question], path: tuple[str, ...] = ()) -> None:
        self._data = data
        self._questions = questions
        self._path = path

    def __getitem__(self, key: str) -> Any:
        path = (*self._path, key)
        self._questions.add(Question(path))
        value = self._data[key]
        if isinstance(value, Mapping):
            return RecordingMapping(value, self._questions, path)
        return _copy_without_expressions(value)

    def __iter__(self) -> Iterator[str]:
        self._questions.add(Question(self._path, for_keys=True))
        return iter(_copy_without_expressions([*self._data]))


def _copy_without_expressions(value: Any) -> Any:
    """Copy a value from a host. Refuse it if it contains Jinja, which would run on the control node."""
    copy = to_plain(value)
    if not _expressions.is_plain(json.dumps(copy)):
        raise AnsibleError("The host has reported an expression.")
    return copy
