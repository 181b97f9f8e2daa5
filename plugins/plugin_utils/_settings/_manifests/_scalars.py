# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a scalar of YAML means to Kubernetes.

Kubernetes reads YAML with version 2 of go-yaml, which follows neither YAML 1.1 nor 1.2, and converts the result to JSON
with sigs.k8s.io/yaml.
"""

from __future__ import annotations

import base64
import decimal
import math
import re
import struct
from typing import Any

from ._model import ManifestReadError

STANDARD_TAG_PREFIX = "tag:yaml.org,2002:"
QUOTE_REMEDY = "Put it in quotes"

_KEYWORDS: dict[str, Any] = {
    **dict.fromkeys(("y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"), True),
    **dict.fromkeys(("n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"), False),
    **dict.fromkeys(("", "~", "null", "Null", "NULL")),
    **dict.fromkeys((".nan", ".NaN", ".NAN"), math.nan),
    **dict.fromkeys((".inf", ".Inf", ".INF", "+.inf", "+.Inf", "+.INF"), math.inf),
    **dict.fromkeys(("-.inf", "-.Inf", "-.INF"), -math.inf),
}
_INT64 = range(-(2**63), 2**63)
_UINT64 = range(2**64)
# The lengths only keep huge numbers from being computed. The ranges above decide.
_INTEGER_PATTERNS = {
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


def parse_plain(text: str) -> Any:
    """Return the value of a scalar without quotes and without a tag. Dates and times of day are text."""
    if text in _KEYWORDS:
        return _KEYWORDS[text]
    if text[0] == ".":
        return _parse_float(text, text) if _FRACTION.fullmatch(text) else text
    if text[0] not in "0123456789+-":
        return text
    bare = text.replace("_", "")
    integer = _parse_integer(_SIGN_AFTER_BASE.sub(r"\g<1>0b", bare))
    if integer is not None:
        return integer
    return _parse_float(bare, text) if _FLOAT.fullmatch(bare) else text


def _parse_integer(text: str) -> int | None:
    for base, pattern in _INTEGER_PATTERNS.items():
        match = pattern.fullmatch(text)
        if match:
            sign, digits = match.groups()
            number = int(sign + digits, base)
            valid_range = _INT64 if sign else _UINT64
            return number if number in valid_range else None
    return None


def _parse_float(digits: str, text: str) -> float | str:
    """Return the number, or the original text if it is too large for a float."""
    number = float(digits)
    return text if math.isinf(number) else number


def parse_tagged(text: str, tag: str) -> Any:
    """Return the value of a scalar with a tag. Unknown tags make it text."""
    if tag == "!vault":
        raise ManifestReadError(
            "a value has the tag !vault, but single values are not decrypted here",
            "Encrypt the whole file with ansible-vault",
        )
    name = tag.removeprefix(STANDARD_TAG_PREFIX) if tag.startswith(STANDARD_TAG_PREFIX) else ""
    if name == "binary":
        decoded = decode_base64(text)
        if decoded is None:
            raise ManifestReadError("a value with the tag !!binary is not base64", "Correct the value")
        return replace_surrogates(decoded.decode("utf-8", "surrogateescape"))
    value = parse_plain(text) if name in _TYPES else text
    is_too_large = name == "float" and isinstance(value, int) and value not in _INT64
    has_wrong_type = type(value) not in _TYPES.get(name, (str,))
    is_invalid_timestamp = name == "timestamp" and not _TIMESTAMP.fullmatch(text)
    if has_wrong_type or is_too_large or is_invalid_timestamp:
        raise ManifestReadError(f"a value does not fit its tag !!{name}", "Correct the value, or remove the tag")
    return float(value) if name == "float" else value


def decode_base64(text: str) -> bytes | None:
    """Return the bytes that Go decodes. It allows line ends, but no spaces and no missing padding."""
    bare = text.replace("\n", "").replace("\r", "")
    return base64.b64decode(bare) if len(bare) % 4 == 0 and _BASE64.fullmatch(bare) else None


def replace_surrogates(text: str) -> str:
    """Return a text in which each part that is not a character is replaced, as the JSON of Go does it."""
    return _SURROGATE.sub("\ufffd", text)


def convert_to_json(value: Any) -> Any:
    """Return a value after its way through JSON. There 1.0 is 1, and whole numbers beyond 64 bits lose digits."""
    if isinstance(value, int) and value not in _INT64:
        return float(value)
    if not isinstance(value, float):
        return value
    if not math.isfinite(value):
        raise ManifestReadError("a value is infinite or not a number, which JSON cannot express", QUOTE_REMEDY)
    integer = int(decimal.Decimal(repr(value)))
    return integer if value.is_integer() and integer in _INT64 else value


def convert_to_key(value: Any) -> str:
    """Return the key of JSON for a key of YAML."""
    if isinstance(value, str):
        return value
    if isinstance(value, (dict, list)):
        raise ManifestReadError(
            "a key is a mapping or a list",
            "If this is {{ }}, put the value in quotes. Manifests are not rendered as templates",
        )
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, float):
        return _format_float_key(value)
    if value is None or value not in _INT64:
        raise ManifestReadError("a key is null, or too large a number", QUOTE_REMEDY)
    return str(value)


def _round_to_float32(number: float) -> float:
    try:
        return float(struct.unpack("<f", struct.pack("<f", number))[0])
    except OverflowError:
        return math.copysign(math.inf, number)


def _format_float_key(value: float) -> str:
    """Return the fewest digits that tell the number from other floats of 32 bits."""
    number = _round_to_float32(value)
    if math.isnan(number):
        return ".nan"
    if math.isinf(number):
        return ".inf" if number > 0 else "-.inf"
    candidates = (f"{number:.{digits}e}" for digits in range(9))
    shortest = next(text for text in candidates if _round_to_float32(float(text)) == number)
    exponent = int(shortest.partition("e")[2])
    if -4 <= exponent < 6:
        return format(decimal.Decimal(shortest), "f")
    return shortest
