# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: observes the certificates and CA bundles of a host."""

from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, Any, Optional, TypedDict

from .._host import _files

if TYPE_CHECKING:
    from .._host_observation import Certificate, Sections

RECORD = _files.STATE_DIRECTORY + "/certificates.json"


class InstalledCertificate(TypedDict):
    """What a host records when it installs a certificate."""

    key: str  # path of the key file
    key_digest: str  # digest of that file
    public_key: str  # digest of the public key
    authority: str


class CertificateRecord(TypedDict):
    """The certificates and CA bundles that the collection has installed on a host."""

    certificates: dict[str, InstalledCertificate]  # by path
    trust: list[str]  # paths of CA bundles
    retired: list[str]  # paths of files that are no longer in use


def read_record() -> CertificateRecord:
    """Read the record of this host. It is empty if the file is missing or damaged."""
    record = _files.read_json(RECORD)
    if not isinstance(record, dict):
        record = {}
    return {
        "certificates": dict(record.get("certificates") or {}),
        "trust": list(record.get("trust") or []),
        "retired": list(record.get("retired") or []),
    }


def observe_certificates(digests: Optional[_files.DigestCache] = None) -> dict[str, Certificate]:
    """Return the section C(certificates) of an observation.

    The record has the digest of each key, so openssl is not needed to check the pair.
    """
    certificates: dict[str, Certificate] = {}
    for path, entry in read_record()["certificates"].items():
        content = _files.read_file(path)
        key = _files.read_file_state(entry["key"], digests)
        certificates[path] = {
            "pem": None if content is None else content.decode("utf-8", "replace"),
            "key": entry["key"],
            "key_matches": key is not None and key.digest == entry["key_digest"],
            "public_key": entry["public_key"],
            "authority": entry["authority"],
        }
    return certificates


def observe_files(digests: Optional[_files.DigestCache] = None) -> dict[str, Any]:
    """Return the section C(files) of an observation, for certificates, keys and bundles."""
    record = read_record()
    key_paths = [entry["key"] for entry in record["certificates"].values()]
    files = {}
    for path in [*record["certificates"], *key_paths, *record["trust"], *record["retired"]]:
        state = _files.read_file_state(path, digests)
        files[path] = None if state is None else dataclasses.asdict(state)
    return files


def observe(digests: Optional[_files.DigestCache] = None) -> Sections:
    """Return the sections C(certificates) and C(files) of an observation."""
    return {"certificates": observe_certificates(digests), "files": observe_files(digests)}
