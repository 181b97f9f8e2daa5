# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the reader of manifests takes and returns.

No message has a value of a manifest, which may be a secret.
"""

from __future__ import annotations

import dataclasses
from typing import Any

from ....module_utils._problem import MAX_SHOWN_PROBLEMS, Problem

MIB = 2**20

MAX_SOURCE_BYTES = 32 * MIB
"""Bytes of a file or text. Large sets of CustomResourceDefinitions have a few MiB."""

KeyPath = tuple[str | int, ...]
"""The keys and indexes that lead to a value."""


class ManifestReadError(Exception):
    """A part of a source cannot be read. C(line) is 0 if the code that raises it does not know it."""

    def __init__(self, what: str, remedy: str, *, line: int = 0) -> None:
        super().__init__(what)
        self.what = what
        self.remedy = remedy
        self.line = line


@dataclasses.dataclass(frozen=True)
class InputNames:
    """What messages call the three ways to give objects: the options of a task, or variables."""

    objects: str = "objects"
    text: str = "text"
    files: str = "files"


@dataclasses.dataclass(frozen=True)
class ManifestSource:
    """A file or a text with manifests. C(name) is for messages."""

    name: str
    content: bytes = dataclasses.field(repr=False)
    is_file: bool = False
    is_encrypted: bool = False

    @classmethod
    def from_text(cls, name: str, text: str) -> ManifestSource:
        # The lookup file escapes bytes that are not UTF-8.
        return cls(name, text.encode("utf-8", "surrogateescape"))


@dataclasses.dataclass(frozen=True)
class Document:
    """One value of a source, with the line where it begins, and the lines of its outer keys and items if they are
    known.
    """

    value: Any = dataclasses.field(repr=False)
    line: int
    lines: dict[KeyPath, int] = dataclasses.field(default_factory=dict, repr=False)


class Manifest(dict[str, Any]):
    """An object that knows where it is from. C(file) is empty unless that is a file."""

    place: str = ""
    file: str = ""
    is_encrypted: bool = False


@dataclasses.dataclass
class ReadResult:
    """The objects of some sources. They are complete only if there are no problems."""

    objects: list[Manifest] = dataclasses.field(default_factory=list, repr=False)
    problems: list[Problem] = dataclasses.field(default_factory=list)
    warnings: list[str] = dataclasses.field(default_factory=list)

    def format_problems(self) -> str:
        lines = [f"{problem.what}. {problem.remedy}." for problem in self.problems[:MAX_SHOWN_PROBLEMS]]
        if len(self.problems) > len(lines):
            lines.append(f"And {len(self.problems) - len(lines)} more.")
        return "\n".join(["No object was changed, because the manifests cannot be used:", *lines])

    def add_problem(self, place: str, what: str, remedy: str) -> None:
        self.problems.append(Problem(what=f"{place}: {what}", remedy=remedy))
