# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: hides the old values in a diff, unless they are known to be harmless.

A host does not know where an old value came from, and the vault no longer has it. So in a run that uses Ansible Vault,
an old value is shown only if it is short, a default of a role, or a part of the new content but for a version.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Collection, Iterable

from ...module_utils import _redaction
from ...module_utils._components._setting_changes import UNSET
from .._common._formats._text_mask import MIN_LENGTH
from .._settings._variables import _expressions, _vaulted_values

HIDDEN = "(hidden)"

# The indentation and the name of a setting in YAML, JSON, TOML or a unit.
_NAME = re.compile(r"""\s*(?:(?:- )*"?[\w./-]+"?:(?: |$)|"?[\w./-]+"? ?= ?(?=[^=\s])|(?:- )*)""")
_ITEM = re.compile(r"""[^\s,"'\[\]{}\\](?:[^,"'\[\]{}]*[^\s,"'\[\]{}\\])?""")
_VERSION = re.compile(r"(?<![\d.])\d+\.\d+\.\d+(?!\.?\d)")


def hide_in_file(before: str, *, after: str) -> str:
    """Return the old text of a file or an object. C(after) is the new one, as the diff shows it."""
    new_lines = set(after.splitlines())
    shown = _collect_items(_split_name(line)[1] for line in new_lines)
    lines = []
    for line in before.splitlines():
        name, value = _split_name(line)
        lines.append(line if line in new_lines else name + _hide_unknown(value, shown=shown))
    return "\n".join(lines) + ("\n" if before.endswith("\n") else "")


def hide_in_setting(line: str) -> str:
    """Return a line such as "maxPods: 110 -> 150"."""
    name, colon, values = line.partition(": ")
    old, arrow, new = values.rpartition(" -> ")
    return f"{name}{colon}{_hide_unknown(old, shown=_collect_items([new]))}{arrow}{new}"


def _split_name(line: str) -> tuple[str, str]:
    match = _NAME.match(line)
    length = match.end() if match else 0
    return line[:length], line[length:]


def _hide_unknown(value: str, *, shown: Collection[str]) -> str:
    """Hide a value from its first unknown item to its last one."""
    items = list(_ITEM.finditer(value))
    if not items or items[-1].end() - items[0].start() < MIN_LENGTH:
        return value
    unknown = [item for item in items if not _is_known(item[0], shown=shown)]
    if not unknown:
        return value
    return value[: unknown[0].start()] + HIDDEN + value[unknown[-1].end() :]


def _is_known(item: str, *, shown: Collection[str]) -> bool:
    return _VERSION.sub("", item) in shown or _VERSION.sub("", item) in _load_harmless_items()


def _collect_items(values: Iterable[str]) -> set[str]:
    return {_VERSION.sub("", item) for value in values for item in _ITEM.findall(value)}


@functools.cache
def _load_harmless_items() -> set[str]:
    values = _vaulted_values.list_texts(_expressions.load_all_role_variables())
    return _collect_items([*values, UNSET, _redaction.MASK])
