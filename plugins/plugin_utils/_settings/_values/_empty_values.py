# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what an empty value of a variable means.

It is what an unset environment variable gives, so it never turns a guard off. Usually it means the default. The
description of a variable in its argument specification says where it does not. So the page of a role and the check
cannot disagree.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._problem import show

REFUSED = "An empty value is refused"
REFUSED_UNLESS_LITERAL = "An empty value from an expression or from C(-e) is refused."
HAS_MEANING = "Empty for "
HAS_OFF = "V(none) turns it off."

OFF = "none"

Spec = Mapping[str, Any]


def has_sentence(spec: Spec, sentence: str) -> bool:
    """Return whether the description of a variable contains this sentence."""
    description = spec.get("description") or ()
    lines = [description] if isinstance(description, str) else description
    return any(sentence in line for line in lines)


def is_empty(value: Any) -> bool:
    return value is None or (isinstance(value, str) and not value.strip())


def is_off(value: Any, spec: Spec) -> bool:
    """Return whether the value is the word none, and this turns the setting off."""
    return isinstance(value, str) and value == OFF and has_sentence(spec, HAS_OFF)


def check_value(name: str, value: Any, *, spec: Spec, is_literal: bool) -> tuple[str, str] | None:
    """Return why a value that is empty, or a word for that, is refused, and the remedy.

    C(is_literal) if it is not from an expression or a text after C(-e).
    """
    choices = spec.get("choices") or ()
    if value is None and OFF in choices and spec.get("default") != OFF:
        return (
            f"{name} is null, which could mean {OFF} or the default. An INI file reads None as null",
            f"Write one of {', '.join(choices)}",
        )
    if is_empty(value):
        if has_sentence(spec, REFUSED) or (has_sentence(spec, REFUSED_UNLESS_LITERAL) and not is_literal):
            what = f"{name} is empty, as from an environment variable that is not set. An empty value never disables a safety check"
            return what, _build_remedy(name, spec)
    elif isinstance(value, str) and not choices and not is_off(value, spec) and value in _list_null_words(spec):
        return f"{name} is the text {show(value)}, which would be taken literally", _build_remedy(name, spec)
    return None


def _list_null_words(spec: Spec) -> tuple[str, ...]:
    """Return the texts that people write when they mean null. Only YAML knows null, and only an INI file None."""
    type_name = spec.get("type", "str")
    if type_name == "str":
        # A text may really be "none", such as the name of a zone.
        return ("None", "null")
    if type_name in ("path", "list"):
        return ("None", "null", OFF)
    return ()


def _build_remedy(name: str, spec: Spec) -> str:
    remedy = f"Give {name} a value, or leave it out for its default"
    if has_sentence(spec, HAS_OFF):
        remedy += f". To turn it off, write {OFF}"
    return remedy
