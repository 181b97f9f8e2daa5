# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the signed document in which masters and members of etcd store the records.

The secret for the signature is derived from the key for tokens. So a run believes neither another cluster, nor a host
that only runs etcd. Runs of different versions read each other's documents, and so does
roles/monitoring/files/host_metrics.py. A later version may only add fields.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hmac
import json
from collections.abc import Iterable, Mapping
from typing import Any, NotRequired, TypedDict

from ..._settings._hosts import _expulsion
from .._pki import _key_copy
from . import _access, _applied, _revision


class RotationStatus(TypedDict):
    """The C(stages) of the unfinished rotations, and a C(number) that grows with each change of them."""

    number: int
    stages: Mapping[str, Mapping[str, str]]


class PassphraseStatus(TypedDict):
    """The ID of the last C(change) of the passphrases, and a C(number) that grows with each one."""

    number: int
    change: str


class ScaleCopy(TypedDict):
    """The text of the C(record) scale.json, for a lost pki, and a C(number) that grows with each change of it."""

    number: int
    record: str


class BackupStatus(TypedDict):
    """The C(time) of the last good backup, and whether it includes the C(keys).

    C(volumes) says when Velero had last saved some claims at that time, by NAMESPACE/NAME; 0 for never.
    """

    time: int
    keys: bool
    volumes: NotRequired[dict[str, int]]


class DrillStatus(TypedDict):
    """The C(time) and the C(snapshot) of the last drill that has passed, and when the last drill has C(begun).

    If C(begun) is later than C(time), the last drill has not passed.
    """

    time: int
    snapshot: str
    begun: int


@dataclasses.dataclass(frozen=True)
class Document:
    """What a host stores. C(records) has the text of each record, by the name of its file.

    Each part says how new it is, so the copies of several hosts can be merged. Times are seconds since the epoch.
    C(rejoined) has the removed hosts that may have got new certificates, each with the time in the line of that removal.
    """

    records: Mapping[str, str] = dataclasses.field(default_factory=dict)
    rotation: RotationStatus = dataclasses.field(default_factory=lambda: RotationStatus(number=0, stages={}))
    backup: BackupStatus = dataclasses.field(default_factory=lambda: BackupStatus(time=0, keys=False))
    drill: DrillStatus = dataclasses.field(default_factory=lambda: DrillStatus(time=0, snapshot="", begun=0))
    passphrases: PassphraseStatus = dataclasses.field(default_factory=lambda: PassphraseStatus(number=0, change=""))
    scale: ScaleCopy = dataclasses.field(default_factory=lambda: ScaleCopy(number=0, record=""))
    applied: _applied.Applied | None = None
    access: _access.Access = dataclasses.field(default_factory=dict)
    rejoined: Mapping[str, str] = dataclasses.field(default_factory=dict)
    key_copy: _key_copy.KeyCopy = dataclasses.field(default_factory=_key_copy.create_empty)


def merge(*documents: Document) -> Document:
    """Return a document with the newest version of each part."""
    records: dict[str, str] = {}
    for document in documents:
        for name, text in document.records.items():
            records[name] = _revision.merge(name, records.get(name, text), text)
    rotation = max(documents, key=lambda document: document.rotation["number"]).rotation
    backup = max(documents, key=lambda document: document.backup["time"]).backup
    drill = max(documents, key=lambda document: document.drill["time"]).drill
    last_begun = max(document.drill["begun"] for document in documents)
    passphrases = max(documents, key=lambda document: document.passphrases["number"]).passphrases
    scale = max(documents, key=lambda document: document.scale["number"]).scale
    all_applied = [document.applied for document in documents if document.applied]
    rejoined = sorted(entry for document in documents for entry in document.rejoined.items())
    return Document(
        records=records,
        rotation=rotation,
        backup=backup,
        drill={**drill, "begun": last_begun},
        passphrases=passphrases,
        scale=scale,
        applied=max(all_applied, key=lambda applied: applied["number"], default=None),
        access=_access.merge(document.access for document in documents),
        rejoined=dict(rejoined),
        key_copy=max(documents, key=lambda document: document.key_copy["number"]).key_copy,
    )


def with_rejoined(document: Document, nodes: Iterable[str]) -> Document:
    """Return a copy in which these nodes may have certificates that are newer than their last removal."""
    removals = _list_removals(document)
    rejoined = {name: removals[name] for name in nodes if name in removals}
    return dataclasses.replace(document, rejoined={**document.rejoined, **rejoined})


def list_rejoined(document: Document) -> list[str]:
    """Return the removed hosts that need another ban when they leave, also if the API no longer has their Node."""
    return [name for name, time in _list_removals(document).items() if document.rejoined.get(name, "") >= time]


def _list_removals(document: Document) -> dict[str, str]:
    """Return the time of the last removal of each host."""
    bans = _expulsion.parse(document.records.get(_expulsion.FILE, ""))
    return dict(sorted((ban.host, ban.time) for ban in bans if ban.verb == _expulsion.REMOVED))


def with_drill_begun(document: Document, *, now: int) -> Document:
    """Return a copy in which a drill has begun. It counts as failed until it has passed, also if it is killed."""
    drill = document.drill.copy()
    # The times only grow, because the clock of another control node may be ahead.
    drill["begun"] = max(now, drill["begun"], drill["time"] + 1)
    return dataclasses.replace(document, drill=drill)


def with_drill_passed(document: Document, *, snapshot: str, now: int) -> Document:
    """Return a copy in which the last drill has passed."""
    drill = document.drill.copy()
    drill["time"] = max(now, drill["begun"])
    drill["snapshot"] = snapshot
    return dataclasses.replace(document, drill=drill)


def sign(document: Document, *, secret: str) -> str:
    """Return the document with its signature, as one line of JSON."""
    content = dataclasses.asdict(document)
    signature = _compute_signature(content, secret)
    return json.dumps({**content, "signature": signature}, sort_keys=True)


def verify(text: str, *, secrets: Iterable[str]) -> Document | None:
    """Parse a document. Return None unless one of the secrets has signed it. A host may have returned anything."""
    with contextlib.suppress(AttributeError, KeyError, RecursionError, TypeError, ValueError):
        content = json.loads(text)
        signature = content.pop("signature")
        if any(hmac.compare_digest(signature, _compute_signature(content, secret)) for secret in secrets):
            # An earlier version has written fewer fields, and a later one more.
            known_names = {field.name for field in dataclasses.fields(Document)}
            return Document(**{name: value for name, value in content.items() if name in known_names})
    return None


def _compute_signature(content: Mapping[str, Any], secret: str) -> str:
    message = json.dumps(content, sort_keys=True)
    return hmac.new(secret.encode(), message.encode(), "sha256").hexdigest()
