# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a scalar of YAML means to Kubernetes.

Kubernetes reads YAML with version 2 of go-yaml, which follows neither YAML 1.1 nor 1.2, and converts the result to JSON with sigs.k8s.io/yaml.
"""

from __future__ import annotations

import base64
import decimal
import math
import re
import struct
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._manifests._model import Unreadable

STANDARD = "tag:yaml.org,2002:"
QUOTE = "Put it in quotes"

_WORDS: dict[str, Any] = {
    **dict.fromkeys(("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"), True),
    **dict.fromkeys(("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"), False),
    **dict.fromkeys(("", "~", "null", "Null", "NULL")),
    **dict.fromkeys((".nan", ".NaN", ".NAN"), math.nan),
    **{f"{sign}.{word}": float(f"{sign}inf") for sign in ("", "+", "-") for word in ("inf", "Inf", "INF")},
}
_SIGNED, _UNSIGNED = range(-(2**63), 2**63), range(2**64)
# The lengths only keep huge numbers from being computed. The ranges above decide.
_WHOLE = {
    10: re.compile(r"([-+]?)([1-9][0-9]{0,20})"),
    8: re.compile(r"([-+]?)(?:0[oO]|(?=0))0*([0-7]{1,23})"),
    16: re.compile(r"([-+]?)0[xX]0*([0-9a-fA-F]{1,17})"),
    2: re.compile(r"([-+]?)0[bB]0*([01]{1,65})"),
}
_SIGN_AFTER_BASE = re.compile(r"\A0b([-+])")
_FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?")
_FRACTION = re.compile(r"\.[0-9]+(_[0-9]+)*([eE][-+]?[0-9]+(_[0-9]+)*)?")
_TIMESTAMP = re.compile(r"[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt ].+)?")
_BASE64 = re.compile(r"[A-Za-z0-9+/]*={0,2}")
_SURROGATE = re.compile("[\ud800-\udfff]")
_TYPES: dict[str, tuple[type, ...]] = {"bool": (bool,), "int": (int,), "float": (int, float), "null": (type(None),)}


def plain(text: str) -> Any:
    """The value of a scalar without quotes and without a tag. Dates and times of day are text."""
    if text in _WORDS:
        return _WORDS[text]
    if text[0] == ".":
        return _finite(text, text) if _FRACTION.fullmatch(text) else text
    if text[0] not in "0123456789+-":
        return text
    bare = text.replace("_", "")
    if (whole := _whole(_SIGN_AFTER_BASE.sub(r"\g<1>0b", bare))) is not None:
        return whole
    return _finite(bare, text) if _FLOAT.fullmatch(bare) else text


def _whole(text: str) -> int | None:
    for base, pattern in _WHOLE.items():
        if found := pattern.fullmatch(text):
            number = int(found[1] + found[2], base)
            return number if number in (_SIGNED if found[1] else _UNSIGNED) else None
    return None


def _finite(digits: str, text: str) -> float | str:
    return text if math.isinf(number := float(digits)) else number


def tagged(text: str, tag: str) -> Any:
    """The value of a scalar with a tag. Unknown tags make it text."""
    if tag == "!vault":
        raise Unreadable(
            "a value has the tag !vault, but single values are not decrypted here",
            "Encrypt the whole file with ansible-vault",
        )
    name = tag.removeprefix(STANDARD) if tag.startswith(STANDARD) else ""
    if name == "binary":
        if (decoded := from_base64(text)) is None:
            raise Unreadable("a value with the tag !!binary is not base64", "Correct the value")
        return valid_text(decoded.decode("utf-8", "surrogateescape"))
    value = plain(text) if name in _TYPES else text
    is_too_large = name == "float" and isinstance(value, int) and value not in _SIGNED
    if (
        type(value) not in _TYPES.get(name, (str,))
        or is_too_large
        or (name == "timestamp" and not _TIMESTAMP.fullmatch(text))
    ):
        raise Unreadable(f"a value does not fit its tag !!{name}", "Correct the value, or remove the tag")
    return float(value) if name == "float" else value


def from_base64(text: str) -> bytes | None:
    """The bytes that Go decodes. It allows line ends, but no spaces and no missing padding."""
    bare = text.replace("\n", "").replace("\r", "")
    return base64.b64decode(bare) if len(bare) % 4 == 0 and _BASE64.fullmatch(bare) else None


def valid_text(text: str) -> str:
    """A text in which each part that is no character is replaced, as the JSON of Go does it."""
    return _SURROGATE.sub("\ufffd", text)


def in_json(value: Any) -> Any:
    """A value after its way through JSON. There 1.0 is 1, and whole numbers beyond 64 bits lose digits."""
    if isinstance(value, int) and value not in _SIGNED:
        return float(value)
    if not isinstance(value, float):
        return value
    if not math.isfinite(value):
        raise Unreadable("a value is infinite or not a number, which JSON cannot express", QUOTE)
    whole = int(decimal.Decimal(repr(value)))
    return whole if value.is_integer() and whole in _SIGNED else value


def as_key(value: Any) -> str:
    """The key of JSON for a key of YAML."""
    if isinstance(value, str):
        return value
    if isinstance(value, (dict, list)):
        raise Unreadable(
            "a key is a mapping or a list", "If this is {{ }}, put the value in quotes. Nothing here renders it"
        )
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, float):
        return _float_key(value)
    if value is None or value not in _SIGNED:
        raise Unreadable("a key is null, or too large a number", QUOTE)
    return str(value)


def _single(number: float) -> float:
    try:
        return float(struct.unpack("<f", struct.pack("<f", number))[0])
    except OverflowError:
        return math.copysign(math.inf, number)


def _float_key(value: float) -> str:
    """The fewest digits that tell the number from other floats of 32 bits."""
    number = _single(value)
    if not math.isfinite(number):
        return ".nan" if math.isnan(number) else ".inf" if number > 0 else "-.inf"
    text = next(text for digits in range(9) if _single(float(text := f"{number:.{digits}e}")) == number)
    return format(decimal.Decimal(text), "f") if -4 <= int(text.partition("e")[2]) < 6 else text
