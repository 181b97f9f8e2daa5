# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: mappings for variables, which note what expressions ask them.

They note a question when it is asked. So the filter default, and the test defined, cannot hide it.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible.errors import AnsibleError

from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions


class _View(_ansible.LazyMapping):
    """Its attributes are private, because Jinja would find them in place of keys."""

    def __len__(self) -> int:
        return len(list(iter(self)))

    def __repr__(self) -> str:
        return repr(plain(self))


class Partial(_View):
    """A mapping of which only some keys are known. L(lacking) names what else it was asked for."""

    def __init__(self, known: Mapping[str, Any]) -> None:
        self._known = known
        self._lacking: set[str] = set()

    def __getitem__(self, key: str) -> Any:
        if key not in self._known:
            self._lacking.add(str(key))
        return self._known[key]

    def __iter__(self) -> Iterator[str]:
        self._lacking.add("*")
        return iter(self._known)

    def __bool__(self) -> bool:
        return bool(self._known) or len(self) > 0


def lacking(value: Any, *, name: str) -> Iterator[str]:
    """The unknown keys that the partial mappings in the value of a variable were asked for, as paths."""
    if isinstance(value, Partial):
        yield from (f"{name}.{key}" for key in sorted(value._lacking))
        value = value._known
    if isinstance(value, dict):
        for key, item in value.items():
            yield from lacking(item, name=f"{name}.{key}")


class Question(NamedTuple):
    """Asks for what is at a path, or for the keys of the mapping there."""

    path: tuple[str, ...]
    for_keys: bool = False

    def answer(self, data: Any) -> str:
        """Data with the same answers to all questions of an expression give it the same value."""
        for key in self.path:
            if not isinstance(data, Mapping) or key not in data:
                return "absent"
            data = data[key]
        if isinstance(data, Mapping):
            return f"keys {[*data]}" if self.for_keys else "mapping"
        return json.dumps(plain(data))


class Watched(_View):
    """A whole mapping. It adds the questions to it, and to the mappings in it, to a set."""

    def __init__(self, data: Mapping[str, Any], questions: set[Question], path: tuple[str, ...] = ()) -> None:
        self._data = data
        self._questions = questions
        self._path = path

    def __getitem__(self, key: str) -> Any:
        path = (*self._path, key)
        self._questions.add(Question(path))
        value = self._data[key]
        return Watched(value, self._questions, path) if isinstance(value, Mapping) else _harmless(value)

    def __iter__(self) -> Iterator[str]:
        self._questions.add(Question(self._path, for_keys=True))
        return iter(_harmless([*self._data]))


def _harmless(value: Any) -> Any:
    if not _expressions.is_plain(json.dumps(copy := plain(value))):
        raise AnsibleError("The host has reported an expression.")
    return copy
