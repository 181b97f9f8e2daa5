# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: gives a flag once for each of its values, if its program does not split them at commas.

The type of a flag follows from its name alone, because unit templates do not name their program.
A test checks that all programs and versions agree on the repeated ones.
"""

from __future__ import annotations

import functools
from collections.abc import Mapping
from typing import Any

from ..._common._formats._unit_arguments import format_flag_value
from . import _schema, _text_formats

LIST = "list"  # is split at commas
REPEATED = "repeated"
REPEATED_PAIR = "repeated pair"  # takes one NAME=VALUE each time
TYPES = (LIST, REPEATED, REPEATED_PAIR)


@functools.cache
def _index_types() -> dict[str, str]:
    types: dict[str, str] = {}
    for schema in _schema.load_all():
        for flags in schema.flags.values():
            for name, kind in flags.items():
                # authorization-mode is a list for the API server, and one word for kubelet.
                types[name] = kind if kind in TYPES and types.get(name, kind) == kind else ""
    return types


def _get_type(name: str) -> str:
    return _index_types().get(name.replace("_", "-"), "")


def adds_up(name: str) -> bool:
    """Return whether a program takes all values of a flag that it gets several times."""
    return bool(_get_type(name))


def list_values(name: str, value: Any) -> list[str]:
    """Return the text of a flag for each time that its program has to get it."""
    if value is None:
        return []
    joined = [format_flag_value(value)]
    if not isinstance(value, (Mapping, list, tuple)):
        return joined
    kind = _get_type(name)
    if isinstance(value, Mapping):
        return [format_flag_value({key: item}) for key, item in value.items()] if kind == REPEATED_PAIR else joined
    if kind not in (REPEATED, REPEATED_PAIR):
        return joined
    texts = [format_flag_value(item) for item in value]
    # One value may have commas too, so a list such as [CERTIFICATE, KEY] has its parts.
    text_format = _text_formats.PAIR if kind == REPEATED_PAIR else _text_formats.FLAGS.get(name.replace("_", "-"))
    if isinstance(text_format, _text_formats.TextFormat) and not all(map(text_format.accepts, texts)):
        return joined
    return list(dict.fromkeys(texts))
