# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether a control node takes the CAs and keys of the remote.

Both are compared with their base: what the remote had when this folder last saw it.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping
from typing import Literal

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision

PKI = "pki"
PARTS = (PKI, *_revision.SUBJECTS)

Files = Mapping[str, bytes]
"""The content of files, by their path below the folder of the cluster."""


def part(files: Files, name: str) -> dict[str, bytes]:
    return {path: content for path, content in files.items() if path.partition("/")[0] == name}


def digests(files: Files) -> dict[str, str]:
    """A digest of each part that exists."""
    parts = {name: sorted(part(files, name).items()) for name in PARTS}
    return {name: hashlib.sha256(repr(found).encode()).hexdigest() for name, found in parts.items() if found}


def keys(*, local: str | None, base: str | None, remote: str | None) -> Literal["keep", "take", "conflict"]:
    """Compare the digests of pki. None stands for a missing one."""
    if remote in (None, local):
        return "keep"
    if local in (None, base):
        return "take"
    return "keep" if remote == base else "conflict"
