# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the PersistentVolumes whose data is on the disk of a node."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, TypedDict

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client

VOLUMES = _client.Resource("/api/v1", "persistentvolumes", namespaced=False)
HOSTNAME = "kubernetes.io/hostname"

Object = Mapping[str, Any]


class Volume(TypedDict):
    name: str
    claim: str  # NAMESPACE/NAME; empty if there is none, or it is unknown
    path: str  # empty if it is unknown


def by_node(volumes: Iterable[Object], nodes: Iterable[Object]) -> dict[str, list[Volume]]:
    """The local and hostPath volumes of each node that has some. A volume without a node affinity belongs to no node."""
    by_hostname: dict[str, list[Object]] = {}
    for node in nodes:
        by_hostname.setdefault((node["metadata"].get("labels") or {}).get(HOSTNAME, ""), []).append(node["metadata"])
    found: dict[str, list[Volume]] = {}
    for volume in volumes:
        spec = volume["spec"]
        if source := spec.get("local") or spec.get("hostPath"):
            terms = ((spec.get("nodeAffinity") or {}).get("required") or {}).get("nodeSelectorTerms") or ()
            claim = (
                f"{spec['claimRef'].get('namespace')}/{spec['claimRef'].get('name')}" if spec.get("claimRef") else ""
            )
            for name in sorted({name for term in terms for name in _selected(term, by_hostname)}):
                found.setdefault(name, []).append(
                    Volume(name=volume["metadata"]["name"], claim=claim, path=source["path"])
                )
    return found


def _selected(term: Object, by_hostname: Mapping[str, list[Object]]) -> Iterator[str]:
    """The nodes of a term. A host that the term names has the data, even if its Node is deleted or its other labels have changed."""
    labels, fields = term.get("matchExpressions") or [], term.get("matchFields") or []
    if names := _named(fields, "metadata.name"):
        yield from names
    elif names := _named(labels, HOSTNAME):
        yield from (node["name"] for name in names for node in by_hostname.get(name, [{"name": name}]))
    elif labels or fields:
        for node in (node for some in by_hostname.values() for node in some):
            values = {**(node.get("labels") or {}), "metadata.name": node["name"]}
            if all(_may_match(one, values.get(one["key"])) for one in (*labels, *fields)):
                yield node["name"]


def _named(requirements: Iterable[Object], key: str) -> list[str]:
    return [value for one in requirements if (one["key"], one["operator"]) == (key, "In") for value in one["values"]]


def _may_match(requirement: Object, value: str | None) -> bool:
    """Gt and Lt count as Exists, because naming one volume too many does no harm."""
    is_listed = value in (requirement.get("values") or ())
    return {"In": is_listed, "NotIn": not is_listed, "DoesNotExist": value is None}.get(
        requirement["operator"], value is not None
    )
