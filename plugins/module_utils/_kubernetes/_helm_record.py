# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the record that Helm 3 and 4 store for each revision of a release."""

from __future__ import annotations

import base64
import json
import re
import textwrap
import zlib
from collections.abc import Iterator
from typing import Any

MAX_BYTES = 100 * 2**20
ERRORS = (AttributeError, KeyError, RecursionError, TypeError, ValueError, zlib.error)
"""What a damaged record raises."""

_TYPE_FIELD = re.compile(r"""^["']?(apiVersion|kind)["']? *: +["']?([\w./-]{1,253})""", re.MULTILINE)


def decode(text: str | bytes) -> Any:
    """Decode gzipped JSON in base64. A Secret has a second base64 around it."""
    decompressor = zlib.decompressobj(zlib.MAX_WBITS | 16)
    return json.loads(decompressor.decompress(base64.b64decode(text), MAX_BYTES))


def list_types(manifest: str) -> Iterator[tuple[str, str]]:
    """Yield apiVersion and kind of each document.

    Hosts have no YAML parser, and the manifest must not leave them, because it has the Secrets of the release.
    """
    for document in re.split(r"(?m)^---", manifest):
        lines = [line for line in document.splitlines() if not line.lstrip().startswith("#")]
        text = textwrap.dedent("\n".join(lines))
        try:
            fields = dict(json.loads(text))
        except ERRORS:
            fields = dict(_TYPE_FIELD.findall(text))
        if "apiVersion" in fields and "kind" in fields:
            yield str(fields["apiVersion"]), str(fields["kind"])
