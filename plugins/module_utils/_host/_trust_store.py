# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: keeps the CAs of node_trusted_cas in the trust store of the operating system.

The names of the files are the only record. So a host that has nothing else of the collection still counts as new.
"""

from __future__ import annotations

import dataclasses
import hashlib
import os
import re
import shutil
from collections.abc import Mapping

from . import _files, _host

FILE_NAME = re.compile(r"quorate-[a-z0-9-]+-[0-9a-f]{16}\.crt")

UNFINISHED = ".quorate-unfinished"
"""An empty file beside the CAs while they change. Nothing else would show that the bundle still has a deleted one."""

TEMPORARY = ".quorate-new"
UPDATE_SECONDS = 300


@dataclasses.dataclass(frozen=True)
class TrustStore:
    """The trust store of a family of distributions.

    Attributes:
        directory: where an administrator adds CAs.
        bundle: the file from which programs read all CAs.
        update: the command that writes the bundle.
        purge: the same command, if a CA was removed.
    """

    directory: str
    bundle: str
    update: tuple[str, ...]
    purge: tuple[str, ...]


STORES = (
    TrustStore(
        directory="/etc/pki/ca-trust/source/anchors",
        bundle="/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
        update=("update-ca-trust", "extract"),
        purge=("update-ca-trust", "extract"),
    ),
    TrustStore(
        directory="/usr/local/share/ca-certificates",
        bundle="/etc/ssl/certs/ca-certificates.crt",
        update=("update-ca-certificates",),
        # Without this option, the links to a removed CA stay.
        purge=("update-ca-certificates", "--fresh"),
    ),
)


def compute_digests(cas: Mapping[str, str]) -> dict[str, str]:
    """Return what L(observe) finds on a host that trusts these CAs."""
    return {name: hashlib.sha256(text.encode()).hexdigest() for name, text in cas.items()}


def observe() -> dict[str, str]:
    """Return the digest of each file of the collection in the store. It is empty if the bundle lacks that CA."""
    store = _find_store()
    names = [name for name in _files.list_directory(store.directory) if _is_own(name)] if store else []
    if not store or not names:
        return {}
    bundle = _strip_whitespace(_files.read_file(store.bundle) or b"")
    digests = {}
    for name in names:
        content = _files.read_file(os.path.join(store.directory, name)) or b""
        is_trusted = content and _strip_whitespace(content) in bundle
        digests[name] = hashlib.sha256(content).hexdigest() if is_trusted else ""
    return digests


def converge(cas: Mapping[str, str], *, apply: bool = True) -> list[str]:
    """Make the host trust these CAs, by file name, and no earlier ones. Return the steps."""
    observed = observe()
    wanted = compute_digests(cas)
    if observed == wanted:
        return []
    store = _find_store()
    if not store:
        raise _host.HostError(
            "This host has neither update-ca-certificates nor update-ca-trust, so it cannot trust node_trusted_cas. "
            "Install its package ca-certificates."
        )
    added = {name: text for name, text in cas.items() if observed.get(name) != wanted[name]}
    removed = [name for name in observed if name not in wanted and name != UNFINISHED]
    command = store.purge if observed.keys() - wanted.keys() else store.update
    if apply:
        _change(store, added=added, removed=removed, command=command)
        _check_bundle(store, wanted)
    steps = [f"write {os.path.join(store.directory, name)}" for name in added]
    steps += [f"remove {os.path.join(store.directory, name)}" for name in removed]
    return [*steps, f"run {' '.join(command)}"]


def _change(store: TrustStore, *, added: Mapping[str, str], removed: list[str], command: tuple[str, ...]) -> None:
    marker = os.path.join(store.directory, UNFINISHED)
    _files.make_parent_directory(marker)
    _files.write_file(marker, b"", temporary_name=TEMPORARY)
    for name in removed:
        _files.remove_file(os.path.join(store.directory, name))
    for name, text in added.items():
        _files.write_file(os.path.join(store.directory, name), text.encode(), temporary_name=TEMPORARY)
    _host.run(command, timeout=UPDATE_SECONDS)
    _files.remove_file(marker)


def _check_bundle(store: TrustStore, wanted: Mapping[str, str]) -> None:
    observed = observe()
    missing = [name for name, digest in wanted.items() if observed.get(name) != digest]
    if missing:
        raise _host.HostError(
            f"{store.update[0]} has left {', '.join(missing)} out of {store.bundle}. "
            "See whether this host blocks the CA, and whether the CA may sign the certificates of servers."
        )


def _find_store() -> TrustStore | None:
    return next((store for store in STORES if shutil.which(store.update[0], path=_host.SEARCH_PATH)), None)


def _is_own(name: str) -> bool:
    return name in (UNFINISHED, TEMPORARY) or FILE_NAME.fullmatch(name) is not None


def _strip_whitespace(content: bytes) -> bytes:
    return b"".join(content.split())
