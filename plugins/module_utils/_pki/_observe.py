# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the certificates and CA bundles of a host."""

from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Certificate, Sections

RECORD = _files.STATE_DIRECTORY + "/certificates.json"


def read_record() -> dict[str, Any]:
    """What the collection installed on this host: certificates by path, paths of CA bundles, and paths of retired files, which are not in use."""
    record = _files.read_json(RECORD)
    record = record if isinstance(record, dict) else {}
    return {
        "certificates": dict(record.get("certificates") or {}),
        "trust": list(record.get("trust") or []),
        "retired": list(record.get("retired") or []),
    }


def observe_certificates(digests: Optional[_files.Digests] = None) -> dict[str, Certificate]:
    """The section C(certificates) of an observation. The record has the digest of each key, so openssl is not needed to check the pair."""
    found: dict[str, Certificate] = {}
    for path, entry in read_record()["certificates"].items():
        content = _files.read_file(path)
        key = _files.file_state(entry["key"], digests)
        found[path] = {
            "pem": None if content is None else content.decode("utf-8", "replace"),
            "key": entry["key"],
            "key_matches": key is not None and key.digest == entry["key_digest"],
            "public_key": entry["public_key"],
            "authority": entry["authority"],
        }
    return found


def observe_files(digests: Optional[_files.Digests] = None) -> dict[str, Any]:
    """The section C(files) of an observation, for certificates, keys and bundles."""
    record = read_record()
    paths = [
        *record["certificates"],
        *(entry["key"] for entry in record["certificates"].values()),
        *record["trust"],
        *record["retired"],
    ]
    states = {path: _files.file_state(path, digests) for path in paths}
    return {path: None if state is None else dataclasses.asdict(state) for path, state in states.items()}


def observe(digests: Optional[_files.Digests] = None) -> Sections:
    """The sections C(certificates) and C(files) of an observation."""
    return {"certificates": observe_certificates(digests), "files": observe_files(digests)}
