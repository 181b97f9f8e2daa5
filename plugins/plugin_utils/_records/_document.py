# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what masters and members of etcd store for the control nodes of their cluster.

It is signed with a secret that is derived from the key for tokens. So a run believes neither another cluster, nor a host that only runs etcd.
Runs of different versions read each other's documents, and so does roles/monitoring/files/host_metrics.py. A later version may only add fields.
"""

from __future__ import annotations

import contextlib
import dataclasses
import hmac
import json
from collections.abc import Iterable, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._records import _revision


@dataclasses.dataclass(frozen=True)
class Document:
    """Each part says how new it is, so the copies of several hosts can be merged.

    Attributes:
        records: the text of each record, by the name of its file.
        rotation: C(number), which grows with each change, and the C(stages) of unfinished rotations.
        backup: C(time) of the last good backup in seconds since the epoch, and whether it has the C(keys).
        drill: C(time) of the last drill that has passed, its C(snapshot), and when the last drill has C(begun). If that is later, it has not passed.
    """

    records: Mapping[str, str] = dataclasses.field(default_factory=dict)
    rotation: Mapping[str, Any] = dataclasses.field(default_factory=lambda: {"number": 0, "stages": {}})
    backup: Mapping[str, Any] = dataclasses.field(default_factory=lambda: {"time": 0, "keys": False})
    drill: Mapping[str, Any] = dataclasses.field(default_factory=lambda: {"time": 0, "snapshot": "", "begun": 0})


def merged(*documents: Document) -> Document:
    """The newest of each part."""
    records: dict[str, str] = {}
    for name, text in (item for one in documents for item in one.records.items()):
        records[name] = _revision.merged(name, records.get(name, text), text)
    return Document(
        records=records,
        rotation=max((one.rotation for one in documents), key=lambda one: one["number"]),
        backup=max((one.backup for one in documents), key=lambda one: one["time"]),
        drill={
            **max((one.drill for one in documents), key=lambda one: one["time"]),
            "begun": max(one.drill["begun"] for one in documents),
        },
    )


def with_drill_begun(document: Document, *, now: int) -> Document:
    """A drill counts as failed until it has passed, also if it is killed. The times only grow, because the clock of another control node may be ahead."""
    return dataclasses.replace(document, drill={**document.drill, "begun": max(now, document.drill["begun"], document.drill["time"] + 1)})


def with_drill_passed(document: Document, *, snapshot: str, now: int) -> Document:
    return dataclasses.replace(document, drill={**document.drill, "time": max(now, document.drill["begun"]), "snapshot": snapshot})


def signed(document: Document, *, secret: str) -> str:
    """One line of JSON."""
    content = dataclasses.asdict(document)
    return json.dumps({**content, "signature": _signature(content, secret)}, sort_keys=True)


def verified(text: str, *, secrets: Iterable[str]) -> Document | None:
    """None unless it was signed with one of the secrets. A host may have returned anything."""
    with contextlib.suppress(AttributeError, KeyError, RecursionError, TypeError, ValueError):
        content = json.loads(text)
        signature = content.pop("signature")
        if any(hmac.compare_digest(signature, _signature(content, secret)) for secret in secrets):
            # An earlier version has written fewer fields, and a later one more.
            return Document(**{field.name: content[field.name] for field in dataclasses.fields(Document) if field.name in content})
    return None


def _signature(content: Mapping[str, Any], secret: str) -> str:
    return hmac.new(secret.encode(), json.dumps(content, sort_keys=True).encode(), "sha256").hexdigest()
