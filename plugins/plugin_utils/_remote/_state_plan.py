# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which parts of the state of a cluster a control node takes from the remote.

The parts are the folder pki as a whole, and each record. A part is compared with its base: what the remote had when this folder last saw it.
"""

from __future__ import annotations

import dataclasses
import hashlib
from collections.abc import Mapping

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _addresses, _expulsion, _replacement

PKI = "pki"
PINS = "artifacts.lock.txt"
RECORDS = (PINS, _addresses.FILE, _expulsion.FILE, _replacement.FILE)

Files = Mapping[str, bytes]
"""The content of files, by their path below the folder of the cluster."""


@dataclasses.dataclass(frozen=True)
class Fetch:
    """The parts that the remote has changed.

    Attributes:
        taken: this folder has not changed them.
        conflicting: it has, or it has never seen the remote.
    """

    taken: tuple[str, ...] = ()
    conflicting: tuple[str, ...] = ()


def part(files: Files, name: str) -> dict[str, bytes]:
    return {path: content for path, content in files.items() if path.partition("/")[0] == name}


def digests(files: Files) -> dict[str, str]:
    """A digest of each part that exists."""
    parts = {name: sorted(part(files, name).items()) for name in (PKI, *RECORDS)}
    return {name: hashlib.sha256(repr(found).encode()).hexdigest() for name, found in parts.items() if found}


def fetch(*, local: Mapping[str, str], base: Mapping[str, str], remote: Mapping[str, str]) -> Fetch:
    """Compare the digests of the parts."""
    # A folder that has lost its CAs has not deleted anything on purpose.
    base = base if PKI in local else {}
    changed = [name for name in (PKI, *RECORDS) if remote.get(name) not in (base.get(name), local.get(name))]
    conflicting = tuple(name for name in changed if local.get(name) not in (None, base.get(name)))
    return Fetch(taken=tuple(name for name in changed if name not in conflicting), conflicting=conflicting)


def merged_pins(*, local: bytes, remote: bytes) -> bytes:
    """The pins of the remote, and those of other files that somebody has added to the checkout."""
    lines = {line.split()[-1]: line for line in (*local.splitlines(), *remote.splitlines()) if line.strip()}
    return b"".join(lines[key] + b"\n" for key in sorted(lines))
