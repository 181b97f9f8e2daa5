# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the blocks of PEM in a text. It does not judge their content."""

from __future__ import annotations

import re
from typing import NamedTuple

CERTIFICATE = "CERTIFICATE"
PUBLIC_KEY = "PUBLIC KEY"

_BLOCK = re.compile(r"-----BEGIN ([A-Z ]+)-----([^-]*)-----END \1-----")


class PemBlock(NamedTuple):
    """A block. C(body) is all between its first and its last line, with the white space."""

    label: str
    body: str

    @property
    def text(self) -> str:
        return f"-----BEGIN {self.label}-----{self.body}-----END {self.label}-----"


def find_blocks(content: str | bytes, *labels: str) -> list[PemBlock]:
    """Return the complete blocks in their order: all, or those with one of these labels. Other content may surround them."""
    text = content.decode("ascii", "replace") if isinstance(content, bytes) else content
    return [PemBlock(label, body) for label, body in _BLOCK.findall(text) if label in labels or not labels]
