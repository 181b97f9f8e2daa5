# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: takes secrets out of text, by their values if they are known, and otherwise by their form.

The text may come from a compromised host, so each repetition in a pattern is bounded, or ends its match.
"""

from __future__ import annotations

import base64
import json
import re
import urllib.parse
from collections.abc import Iterable, Iterator

MASK = "(secret)"

SHORTEST_WORD = 4
"""A shorter value occurs everywhere."""
SHORTEST_PART = 8
"""A shorter value is taken out only as a whole word."""

TRUTH_WORDS = ("true", "false", "True", "False")

_WORDS = (
    r"pass(?:word|wd|phrase)|(?<![a-z])(?:pass|auth|sig)(?![a-z])|[_-]pwd(?![a-z])|token|secret|credential|signature|authorization"
    r"|(?:api|access|account|private|client)[-_]?key"
)
_HARMLESS = r"(?:file|path|dir|directory|name|names|template|seconds|version|config|mode|ttl|expiration|ref|policy|strategy|\.go)"
_NAME = re.compile(rf"(?:{_WORDS})", re.IGNORECASE)
_HARMLESS_NAME = re.compile(rf"{_HARMLESS}$", re.IGNORECASE)

_VALUE = (
    r"""\\"(?:(?!\\")[^\n]){0,4096}|"(?:[^"\\\n]|\\.){0,4096}|'[^'\n]{0,4096}|(?:(?:Bearer|Basic|Token) )?[^\s"']+"""
)
_SETTING = re.compile(rf"""((?:{_WORDS})[\w.-]{{0,40}})(\\?["']?[ \t]?[=:][ \t]{{0,4}})({_VALUE})""", re.IGNORECASE)
_FLAG = re.compile(rf"""(?<!\S)(--[\w-]{{0,40}}(?:{_WORDS}))([ \t])(?!-)({_VALUE})""", re.IGNORECASE)
_LOGIN = re.compile(r"""(?<=://)[^\s/:"]{0,256}(?::[^\s"]{0,256})?(?=@(?!sha256:)[\w\[])""")
_PASSWORD_IN_URL = re.compile(r"://([^\s/:@]{1,256})(?::(\S{1,256}))?@[\w\[]")
_FORMS = re.compile(
    r"-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----(?:(?!-----BEGIN).){0,16000}?-----END [A-Z ]{0,20}PRIVATE KEY-----"
    r"|eyJ[\w-]{8,}(?:\.[\w-]*){0,4}"  # JSON Web Token
    r"|(?<![\w.-])[a-z0-9]{6}\.[a-z0-9]{16}(?![\w-])"  # bootstrap token
    r"|(?<=Bearer )[\w.~+/=-]{8,}",
    re.DOTALL,
)
_BASE64 = re.compile(r"[A-Za-z0-9+/]{40,}={0,2}")


def is_secret_name(name: str) -> bool:
    """Whether a variable, a flag or a key has the name of a secret, and not that of its file."""
    return bool(_NAME.search(name)) and not _HARMLESS_NAME.search(name)


def logins(text: str) -> Iterator[str]:
    """The passwords in the URLs of a text. A user without a password may be a token."""
    for user, password in _PASSWORD_IN_URL.findall(text):
        for value in (password or user, f"{user}:{password}"):
            yield from (value, urllib.parse.unquote(value))


class Redactor:
    """Takes these values out, also if they are escaped or in base64, and all that looks like a secret."""

    def __init__(self, secrets: Iterable[str] = ()) -> None:
        values = {
            one.strip()
            for secret in secrets
            for one in (secret, *(line for line in secret.splitlines() if len(line) >= SHORTEST_PART))
        }
        forms = {
            form
            for value in values
            if len(value) >= SHORTEST_WORD and value not in TRUTH_WORDS
            for form in _encodings(value)
        }
        # The longest first, because one may contain another.
        self._forms = sorted(forms, key=lambda form: (-len(form), form))

    def text(self, text: str) -> str:
        for form in self._forms:
            if form in text:
                text = (
                    text.replace(form, MASK)
                    if len(form) >= SHORTEST_PART
                    else re.sub(rf"(?<!\w){re.escape(form)}(?!\w)", MASK, text)
                )
        text = _LOGIN.sub(MASK, _FORMS.sub(MASK, text))
        text = _FLAG.sub(_without_value, _SETTING.sub(_without_value, text))
        return _BASE64.sub(lambda found: MASK if _is_random(found[0]) else found[0], text)


def _encodings(value: str) -> Iterator[str]:
    escaped, raw = json.dumps(value)[1:-1], value.encode("utf-8", "replace")
    yield from (
        value,
        escaped,
        json.dumps(escaped)[1:-1],
        value.replace("%", "%%"),
        urllib.parse.quote(raw, safe=""),
        raw.hex(),
    )
    # Within a longer text, its base64 depends on its position modulo 3. The first and the last character also encode its neighbours.
    for before in range(3):
        part = base64.b64encode(bytes(before) + raw).decode()[-(-before * 8 // 6) : (before + len(raw)) * 8 // 6]
        if len(part) >= SHORTEST_PART:
            yield part


def _without_value(found: re.Match[str]) -> str:
    name, separator, value = found.groups()
    if _HARMLESS_NAME.search(name) or value.strip('"\\,') in TRUTH_WORDS:
        # The value may be a whole command line.
        return f"{name}{separator}{_SETTING.sub(_masked, value)}"
    return _masked(found)


def _masked(found: re.Match[str]) -> str:
    name, separator, value = found.groups()
    quote = next((one for one in ('\\"', '"', "'") if value.startswith(one)), "")
    return f"{name}{separator}{quote}{MASK}"


def _is_random(word: str) -> bool:
    """Two in five characters of random base64 are capitals. Paths, digests and names in camel case have far fewer."""
    capitals = sum(map(str.isupper, word)) / len(word)
    return capitals >= (0.1 if sum(map(str.isdigit, word)) > 2 else 0.3 if word.isalpha() else 0.2)
