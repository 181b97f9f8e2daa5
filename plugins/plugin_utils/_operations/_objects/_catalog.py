# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what Kubernetes deletes with a cluster-scoped object, in a whole snapshot.

It reads only names and UIDs, so it needs no API server. It decrypts nothing.
"""

from __future__ import annotations

import collections
import dataclasses
import json
from collections.abc import Iterable

from ....module_utils._objects._model import StoredName
from .._backup import _objects, _snapshot


@dataclasses.dataclass
class Catalog:
    """The objects of a snapshot.

    Attributes:
        uids: the UID of each; empty if it cannot be read.
        children: the objects that each UID owns.
        cluster_scoped: the values of the objects that have no namespace.
    """

    uids: dict[StoredName, str] = dataclasses.field(default_factory=dict)
    children: dict[str, list[StoredName]] = dataclasses.field(default_factory=lambda: collections.defaultdict(list))
    cluster_scoped: dict[StoredName, _snapshot.StoredValue] = dataclasses.field(default_factory=dict)

    @classmethod
    def read(cls, values: Iterable[_snapshot.StoredValue]) -> Catalog:
        catalog = cls()
        for value in values:
            stored = StoredName.parse(value.path)
            if stored is None or stored.resource == "events":
                continue
            catalog.uids[stored], owners = _parse_ownership(value.content)
            for owner in filter(None, owners):
                catalog.children[owner].append(stored)
            if not stored.namespace:
                catalog.cluster_scoped[stored] = value
        return catalog

    def find_dependents(self, owners: Iterable[StoredName]) -> set[StoredName]:
        """Return what some objects own, also through others."""
        found: set[StoredName] = set()
        waiting = list(owners)
        while waiting:
            children = set(self.children.get(self.uids.get(waiting.pop(), ""), ())) - found
            found |= children
            waiting += children
        return found

    def list_instances(self, definition: str) -> list[StoredName]:
        """Return the objects of the CustomResourceDefinition with this name."""
        return [stored for stored in self.uids if stored.resource == definition]


def _parse_ownership(content: bytes) -> tuple[str, list[str]]:
    if not content.startswith(b"{"):
        return _objects.parse_ownership(content)
    try:
        metadata = json.loads(content)["metadata"]
        return str(metadata["uid"]), [str(owner["uid"]) for owner in metadata.get("ownerReferences") or []]
    except (ValueError, KeyError, TypeError):
        return "", []
