# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: takes secret values out of the diff of a release, and out of Helm's errors."""

from __future__ import annotations

import base64
import dataclasses
import functools
import json
import re
import urllib.parse
from collections.abc import Collection, Iterator

from ....module_utils._kubernetes._object_text import MIN_HIDDEN_LENGTH
from ....module_utils._problem import strip_unprintable

HIDDEN = "(hidden)"
MAX_MESSAGE_LENGTH = 1500

_WORD = re.compile(r"[^\W_]+")
# Base64 with both cases and a digit, or with padding. Helm names an object KIND/NAMESPACE/NAME.
_BASE64 = re.compile(
    r"(?<![\w+/])(?![A-Z][A-Za-z]+/[a-z0-9]+[/-])(?:(?=[\w+/]*[A-Z])(?=[\w+/]*\d)[\w+/]{24,}=*|[\w+/]{6,}=+(?=[\\\"']*(?:[\s,}\]]|$)))"
)
# Of YAML, of Helm, and of common errors. Hiding these would tell more about a secret than showing them.
_COMMON_WORDS = "hidden true false null n Helm Secret Invalid value values label name must failed error ready"


@dataclasses.dataclass(frozen=True)
class SecretMask:
    """Hides the secret values of a release in text.

    Attributes:
        secrets: the values to hide.
        public: text that is not a secret, such as the files of the chart.
    """

    secrets: Collection[str] = dataclasses.field(default=(), repr=False)
    public: str = ""

    def redact_manifest_line(self, text: str) -> str:
        """Redact a line of a manifest.

        A template can encode, hash or generate a secret, so only known words are shown.
        """

        def hide_unknown(match: re.Match[str]) -> str:
            return match[0] if self._is_public(match[0]) else HIDDEN

        return strip_unprintable(re.sub(r"\S+", hide_unknown, self.redact(text)))

    def redact(self, text: str) -> str:
        """Return a text without the secrets in their usual encodings."""
        return self._pattern.sub(HIDDEN, text)

    def redact_error(self, text: str) -> str:
        """Redact an error, and shorten it to one line.

        Parsers quote pieces of a value, and the API server may quote a whole Secret.
        """
        all_secrets = "\n".join(self.secrets).lower()

        def hide_piece(match: re.Match[str]) -> str:
            # Go prints a large number with an exponent.
            piece = re.sub(r"(?<=\d)e\Z", "", match[0].lower())
            is_piece = len(match[0]) >= MIN_HIDDEN_LENGTH and piece in all_secrets
            return HIDDEN if is_piece and match[0] not in self._public_words else match[0]

        redacted = self.redact(text)
        redacted = _BASE64.sub(HIDDEN, redacted)
        redacted = _WORD.sub(hide_piece, redacted)
        line = strip_unprintable(" ".join(redacted.split())).rstrip(".")
        if len(line) <= MAX_MESSAGE_LENGTH:
            return line
        return f"{line[: MAX_MESSAGE_LENGTH // 2]} ... {line[-MAX_MESSAGE_LENGTH // 2 :]}"

    def _is_public(self, text: str) -> bool:
        return all(
            word in self._public_words or (word.isdigit() and len(word) < MIN_HIDDEN_LENGTH)
            for word in _WORD.findall(text)
        )

    @functools.cached_property
    def _public_words(self) -> frozenset[str]:
        return frozenset(_WORD.findall(f"{self.public} {_COMMON_WORDS}"))

    @functools.cached_property
    def _pattern(self) -> re.Pattern[str]:
        """The pattern for all encodings of all secrets. Without any, it matches nothing."""
        forms: set[str] = set()
        for secret in self.secrets:
            if len(secret) >= MIN_HIDDEN_LENGTH:
                forms.update(form for form in _list_encodings(secret) if len(form) >= MIN_HIDDEN_LENGTH)
        alternatives = [re.escape(form) for form in sorted(forms, key=len, reverse=True)]
        return re.compile("|".join(alternatives) or "(?!)", re.IGNORECASE)


def _list_encodings(secret: str) -> Iterator[str]:
    """Yield a secret in base64, and each of its lines as JSON, YAML, URLs and Go write it."""
    yield base64.b64encode(secret.encode("utf-8", "replace")).decode()
    for line in map(str.strip, secret.splitlines()):
        quoted = json.dumps(line, ensure_ascii=False)[1:-1]
        yield line
        yield quoted
        yield json.dumps(quoted)[1:-1]
        yield line.replace("'", "''")
        yield urllib.parse.quote_plus(line, errors="replace")
        yield re.sub("[<>&]", lambda match: f"\\u{ord(match[0]):04x}", quoted)
