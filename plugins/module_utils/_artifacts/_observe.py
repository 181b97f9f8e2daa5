# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record of the artifacts on this host, and their observed state."""

from __future__ import annotations

import os.path
from collections.abc import Collection, Iterable, Mapping

from .._host import _files

RECORD = _files.STATE_DIRECTORY + "/artifacts.json"
# A cache of its own: processes that save the cache of the configuration files could overwrite these digests, which are
# slow to compute.
DIGESTS = _files.STATE_DIRECTORY + "/artifact_digests.json"
# The digest with which each file was installed.
# Hosts that earlier versions have built lack it until they get a program.
CONTENTS = _files.STATE_DIRECTORY + "/artifact_contents.json"
LINK = "link"
# Prefix of the names of bundles on the host. The rest of the name identifies the content.
BUNDLE_PREFIX = "quorate-artifacts-"


def observe_artifacts() -> dict[str, str]:
    """Return the SHA-256 of every installed artifact, by path. Missing files are left out.

    For a symbolic link the value is C(link:) and its target. If mode or owner of a file were changed, they are appended
    to its digest. The value then equals no digest, and the file is installed again.
    """
    digests = _files.DigestCache(DIGESTS).load()
    observed = read_states(read_record(), digests)
    digests.save()
    return observed


def read_record() -> dict[str, str]:
    """Return the mode of every installed artifact, by path; C(link) for symbolic links."""
    return _read_mapping(RECORD)


def add_to_record(entries: Mapping[str, str]) -> None:
    _update_mapping(RECORD, entries)


def remove_from_record(paths: Collection[str]) -> None:
    for file in (CONTENTS, RECORD):
        _files.write_json(file, {path: value for path, value in _read_mapping(file).items() if path not in paths})


def record_installed_digests(digests: Mapping[str, str]) -> None:
    _update_mapping(CONTENTS, digests)


def was_installed_with(path: str, digest: str) -> bool:
    """Whether the collection has installed this content at a path, whatever is there now."""
    return _read_mapping(CONTENTS).get(path) == digest


def _read_mapping(file: str) -> dict[str, str]:
    stored = _files.read_json(file)
    return stored if isinstance(stored, dict) else {}


def _update_mapping(file: str, entries: Mapping[str, str]) -> None:
    stored = _read_mapping(file)
    if any(stored.get(path) != value for path, value in entries.items()):
        _files.write_json(file, {**stored, **entries})


def read_states(modes: Mapping[str, str], digests: _files.DigestCache) -> dict[str, str]:
    """Return the state of each path, in the format of L(observe_artifacts)."""
    observed = {path: _read_state(path, mode, digests) for path, mode in modes.items()}
    return {path: state for path, state in observed.items() if state is not None}


def _read_state(path: str, mode: str, digests: _files.DigestCache) -> str | None:
    if mode == LINK:
        return _files.read_link_state(path)
    state = _files.read_file_state(path, digests)
    if state is None:
        return None
    if state.digest.startswith("link:") or (state.mode, state.owner) == (mode, "root"):
        return state.digest
    return f"{state.digest} {state.mode} {state.owner}"


def remove_leftovers(bundle: str) -> None:
    """Remove bundles that killed runs left on this host.

    A bundle of the same name has the same content, which is installed now, so it is not needed any more. Other bundles
    are removed after an hour, because a concurrent run may still use them.
    """
    temporary_root = os.path.dirname(os.path.dirname(bundle))
    name = os.path.basename(bundle)
    _files.remove_old_files(temporary_root, f"*/{name}", seconds=0)
    _files.remove_old_files(temporary_root, f"*/{BUNDLE_PREFIX}*", seconds=3600)


def list_parent_directories(paths: Iterable[str]) -> list[str]:
    """Return the parent directories of the paths, without duplicates."""
    return sorted({path.rpartition("/")[0] for path in paths})
