# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: redacts known secrets in text, and everything that has the form of a secret.

The text may come from a compromised host, so each repetition in a pattern is bounded, or ends its match.
"""

from __future__ import annotations

import base64
import json
import math
import re
import urllib.parse
from collections.abc import Iterable, Iterator

MASK = "(secret)"

MIN_SECRET_LENGTH = 4
"""A shorter value occurs everywhere."""
MIN_SUBSTRING_LENGTH = 8
"""A shorter value is redacted only as a whole word."""

BOOLEAN_WORDS = ("true", "false", "True", "False")

_WORDS = (
    r"pass(?:word|wd|phrase)|(?<![a-z])(?:pass|auth|sig)(?![a-z])|[_-]pwd(?![a-z])|token|secret|credential|signature|authorization"
    r"|(?:api|access|account|private|client)[-_]?key"
)
_HARMLESS = r"(?:file|path|dir|directory|name|names|template|seconds|version|config|mode|ttl|expiration|ref|policy|strategy|\.go)"
_SECRET_NAME = re.compile(rf"(?:{_WORDS})", re.IGNORECASE)
_HARMLESS_NAME = re.compile(rf"{_HARMLESS}$", re.IGNORECASE)

_VALUE = (
    r"""\\"(?:(?!\\")[^\n]){0,4096}|"(?:[^"\\\n]|\\.){0,4096}|'[^'\n]{0,4096}|(?:(?:Bearer|Basic|Token) )?[^\s"']+"""
)
_SETTING = re.compile(rf"""((?:{_WORDS})[\w.-]{{0,40}})(\\?["']?[ \t]?[=:][ \t]{{0,4}})({_VALUE})""", re.IGNORECASE)
_FLAG = re.compile(rf"""(?<!\S)(--[\w-]{{0,40}}(?:{_WORDS}))([ \t])(?!-)({_VALUE})""", re.IGNORECASE)
_LOGIN = re.compile(r"""(?<=://)[^\s/:"]{0,256}(?::[^\s"]{0,256})?(?=@(?!sha256:)[\w\[])""")
_PASSWORD_IN_URL = re.compile(r"://([^\s/:@]{1,256})(?::(\S{1,256}))?@[\w\[]")
_KEY_OR_TOKEN = re.compile(
    r"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?:(?!-----BEGIN).){0,16000}?-----END [A-Z ]{0,20}PRIVATE KEY-----"
    r"|eyJ[\w-]{8,}(?:\.[\w-]*){0,4}"  # JSON Web Token
    r"|(?<![\w.-])[a-z0-9]{6}\.[a-z0-9]{16}(?![\w-])"  # bootstrap token
    r"|(?<=Bearer )[\w.~+/=-]{8,}",
    re.DOTALL,
)
_BASE64 = re.compile(r"[A-Za-z0-9+/]{40,}={0,2}")


def is_secret_name(name: str) -> bool:
    """Whether a variable, a flag or a key has the name of a secret, and not that of its file."""
    return bool(_SECRET_NAME.search(name)) and not _HARMLESS_NAME.search(name)


def find_url_credentials(text: str) -> Iterator[str]:
    """Yield the passwords in the URLs of a text. A user without a password may be a token."""
    for user, password in _PASSWORD_IN_URL.findall(text):
        for value in (password or user, f"{user}:{password}"):
            yield value
            yield urllib.parse.unquote(value)


class Redactor:
    """Masks the given secrets, also if they are escaped or in base64, and everything that looks like a secret."""

    def __init__(self, secrets: Iterable[str] = ()) -> None:
        values = set()
        for secret in secrets:
            values.add(secret.strip())
            values.update(line.strip() for line in secret.splitlines() if len(line) >= MIN_SUBSTRING_LENGTH)
        encodings: set[str] = set()
        for value in values:
            if len(value) >= MIN_SECRET_LENGTH and value not in BOOLEAN_WORDS:
                encodings.update(list_encodings(value))
        # The longest first, because one may contain another.
        self._secrets = sorted(encodings, key=lambda secret: (-len(secret), secret))

    def redact(self, text: str) -> str:
        for secret in self._secrets:
            if secret not in text:
                continue
            if len(secret) >= MIN_SUBSTRING_LENGTH:
                text = text.replace(secret, MASK)
            else:
                whole_word = rf"(?<!\w){re.escape(secret)}(?!\w)"
                text = re.sub(whole_word, MASK, text)
        text = _KEY_OR_TOKEN.sub(MASK, text)
        text = _LOGIN.sub(MASK, text)
        text = _SETTING.sub(_mask_unless_harmless, text)
        text = _FLAG.sub(_mask_unless_harmless, text)
        return _BASE64.sub(_mask_if_random, text)


def list_encodings(value: str) -> Iterator[str]:
    """Yield the forms in which a value may appear in a log or a unit file."""
    json_escaped = json.dumps(value)[1:-1]
    raw = value.encode("utf-8", "replace")
    yield value
    yield json_escaped
    yield json.dumps(json_escaped)[1:-1]
    yield value.replace("%", "%%")
    yield urllib.parse.quote(raw, safe="")
    yield raw.hex()
    # Within a longer text, the base64 of a value depends on its offset modulo 3.
    for offset in range(3):
        encoded = base64.b64encode(bytes(offset) + raw).decode()
        # A character has 6 bits. Leave out those that also encode the neighbouring bytes.
        start = math.ceil(offset * 8 / 6)
        end = (offset + len(raw)) * 8 // 6
        if end - start >= MIN_SUBSTRING_LENGTH:
            yield encoded[start:end]


def _mask_unless_harmless(setting: re.Match[str]) -> str:
    name, separator, value = setting.groups()
    if _HARMLESS_NAME.search(name) or value.strip('"\\,') in BOOLEAN_WORDS:
        # The value may be a whole command line.
        return name + separator + _SETTING.sub(_mask_value, value)
    return _mask_value(setting)


def _mask_value(setting: re.Match[str]) -> str:
    name, separator, value = setting.groups()
    for quote in ('\\"', '"', "'"):
        if value.startswith(quote):
            return f"{name}{separator}{quote}{MASK}"
    return f"{name}{separator}{MASK}"


def _mask_if_random(match: re.Match[str]) -> str:
    return MASK if _is_random(match[0]) else match[0]


def _is_random(word: str) -> bool:
    """Two in five characters of random base64 are capitals. Paths, digests and names in camel case have far fewer."""
    capital_share = sum(character.isupper() for character in word) / len(word)
    digit_count = sum(character.isdigit() for character in word)
    if digit_count > 2:
        return capital_share >= 0.1
    if word.isalpha():
        return capital_share >= 0.3
    return capital_share >= 0.2
