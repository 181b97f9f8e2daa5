# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: records which objects were applied from this host, and checks whether they have
changed since.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping
from typing import Any, Optional

from .._host import _files
from . import _client, _manifests_plan, _readiness

RECORD = _files.STATE_DIRECTORY + "/objects.json"


def compute_wanted_digest(objects: Iterable[Mapping[str, Any]], *, manager: str) -> str:
    """Return the digest of the wanted objects and their field manager."""
    return _compute_digest([manager, list(objects)])


def compute_fingerprint(live: Mapping[str, Any], *, manager: str) -> str:
    """Return the digest of an object without its status and metadata of the server, and of the fields that the manager
    owns.
    """
    # Objects in a list response lack apiVersion and kind.
    kept = {
        key: value
        for key, value in _manifests_plan.strip_server_fields(live).items()
        if key not in ("apiVersion", "kind")
    }
    return _compute_digest([kept, _manifests_plan.list_owned_fields(live, manager)])


def write_record(name: str, *, wanted: str, manager: str, objects: Mapping[tuple[str, str], Mapping[str, Any]]) -> None:
    """Record a set of applied objects.

    Args:
        name: name of the set, unique on this host.
        wanted: result of L(compute_wanted_digest) for the set.
        manager: the field manager.
        objects: the current objects, by the path of their collection and their name.
    """
    rows = [
        [collection, object_name, compute_fingerprint(live, manager=manager)]
        for (collection, object_name), live in sorted(objects.items())
    ]
    record = _read()
    entry = {"wanted": wanted, "manager": manager, "objects": rows}
    if record.get(name) != entry:
        _files.write_json(RECORD, {**record, name: entry})


def observe(client: _client.Client) -> dict[str, Optional[str]]:
    """Return the wanted digest of each recorded set.

    It is None if an object of the set has changed, or is not available.
    """
    return {name: entry["wanted"] if _is_unchanged(entry, client) else None for name, entry in _read().items()}


def exists() -> bool:
    """Return whether objects were ever applied from this host."""
    return bool(_read())


def _is_unchanged(entry: Mapping[str, Any], client: _client.Client) -> bool:
    for collection, name, digest in entry["objects"]:
        # List the collection instead of a get: the user of this client may list all objects, but get only a few.
        # The collection is gone if somebody has deleted its CustomResourceDefinition.
        listing = (
            client.get(_client.ApiPath.parse(collection), query=_client.select_by_field("metadata.name", name)) or {}
        )
        matches = listing.get("items") or []
        if len(matches) != 1:
            return False
        live = matches[0]
        if compute_fingerprint(live, manager=entry["manager"]) != digest or _readiness.is_unavailable(live):
            return False
    return True


def _read() -> dict[str, Any]:
    record = _files.read_json(RECORD)
    return record if isinstance(record, dict) else {}


def _compute_digest(value: Any) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()
