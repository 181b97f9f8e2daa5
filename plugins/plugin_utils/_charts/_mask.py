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

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._object_text import SHORTEST_HIDDEN
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import printable

HIDDEN = "(hidden)"
LONGEST_MESSAGE = 1500

_WORD = re.compile(r"[^\W_]+")
# Base64 with both cases and a digit, or with padding. Helm names an object KIND/NAMESPACE/NAME.
_ENCODED = re.compile(
    r"(?<![\w+/])(?![A-Z][A-Za-z]+/[a-z0-9]+[/-])(?:(?=[\w+/]*[A-Z])(?=[\w+/]*\d)[\w+/]{24,}=*|[\w+/]{6,}=+(?=[\\\"']*(?:[\s,}\]]|$)))"
)
# Of YAML, of Helm, and of common errors. Hiding these would tell more about a secret than showing them.
_OWN_WORDS = "hidden true false null n Helm Secret Invalid value values label name must failed error ready"


@dataclasses.dataclass(frozen=True)
class Mask:
    """What may be shown.

    Attributes:
        secrets: the values that may not.
        public: text that is no secret, such as the files of the chart.
    """

    secrets: Collection[str] = dataclasses.field(default=(), repr=False)
    public: str = ""

    def line(self, text: str) -> str:
        """A line of a manifest. A template can encode, hash or generate a secret, so only known words are shown."""
        return printable(
            re.sub(r"\S+", lambda found: found[0] if self._is_public(found[0]) else HIDDEN, self.name(text))
        )

    def name(self, text: str) -> str:
        """A text without the secrets in their usual encodings."""
        return self._pattern.sub(HIDDEN, text)

    def message(self, text: str) -> str:
        """An error on one line. Parsers quote pieces of a value, and the API server may quote a whole Secret."""
        whole = "\n".join(self.secrets).lower()

        def shown(found: re.Match[str]) -> str:
            # Go prints a large number with an exponent.
            is_piece = len(found[0]) >= SHORTEST_HIDDEN and re.sub(r"(?<=\d)e\Z", "", found[0].lower()) in whole
            return HIDDEN if is_piece and found[0] not in self._words else found[0]

        line = printable(" ".join(_WORD.sub(shown, _ENCODED.sub(HIDDEN, self.name(text))).split())).rstrip(".")
        return (
            line
            if len(line) <= LONGEST_MESSAGE
            else f"{line[: LONGEST_MESSAGE // 2]} ... {line[-LONGEST_MESSAGE // 2 :]}"
        )

    def _is_public(self, text: str) -> bool:
        return all(
            word in self._words or (word.isdigit() and len(word) < SHORTEST_HIDDEN) for word in _WORD.findall(text)
        )

    @functools.cached_property
    def _words(self) -> frozenset[str]:
        return frozenset(_WORD.findall(f"{self.public} {_OWN_WORDS}"))

    @functools.cached_property
    def _pattern(self) -> re.Pattern[str]:
        forms = {
            form for secret in self.secrets for form in _forms(secret) if min(len(form), len(secret)) >= SHORTEST_HIDDEN
        }
        return re.compile("|".join(map(re.escape, sorted(forms, key=len, reverse=True))) or "(?!)", re.IGNORECASE)


def _forms(secret: str) -> Iterator[str]:
    yield base64.b64encode(secret.encode("utf-8", "replace")).decode()
    for line in map(str.strip, secret.splitlines()):
        quoted = json.dumps(line, ensure_ascii=False)[1:-1]
        yield from (
            line,
            quoted,
            json.dumps(quoted)[1:-1],
            line.replace("'", "''"),
            urllib.parse.quote_plus(line, errors="replace"),
        )
        yield re.sub("[<>&]", lambda found: f"\\u{ord(found[0]):04x}", quoted)
