# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the PersistentVolumes whose data is on the disk of a node."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import TypedDict

from . import _client
from ._model import KubernetesObject

VOLUMES = _client.Resource("/api/v1", "persistentvolumes", namespaced=False)
HOSTNAME = "kubernetes.io/hostname"


class Volume(TypedDict):
    name: str
    claim: str  # NAMESPACE/NAME; empty if there is none, or it is unknown
    path: str  # empty if it is unknown


def group_by_node(volumes: Iterable[KubernetesObject], nodes: Iterable[KubernetesObject]) -> dict[str, list[Volume]]:
    """Return the local and hostPath volumes of each node that has some.

    A volume without a node affinity belongs to no node.
    """
    by_hostname: dict[str, list[KubernetesObject]] = {}
    for node in nodes:
        labels = node["metadata"].get("labels") or {}
        by_hostname.setdefault(labels.get(HOSTNAME, ""), []).append(node["metadata"])
    volumes_by_node: dict[str, list[Volume]] = {}
    for volume in volumes:
        spec = volume["spec"]
        source = spec.get("local") or spec.get("hostPath")
        if not source:
            continue
        reference = spec.get("claimRef")
        claim = f"{reference.get('namespace')}/{reference.get('name')}" if reference else ""
        affinity = (spec.get("nodeAffinity") or {}).get("required") or {}
        node_names: set[str] = set()
        for term in affinity.get("nodeSelectorTerms") or ():
            node_names.update(_select_nodes(term, by_hostname))
        for name in sorted(node_names):
            entry = Volume(name=volume["metadata"]["name"], claim=claim, path=source["path"])
            volumes_by_node.setdefault(name, []).append(entry)
    return volumes_by_node


def _select_nodes(term: KubernetesObject, by_hostname: Mapping[str, list[KubernetesObject]]) -> Iterator[str]:
    """Yield the nodes of a term.

    A host that the term names has the data, even if its Node is deleted or its other labels have changed.
    """
    labels = term.get("matchExpressions") or []
    fields = term.get("matchFields") or []
    node_names = _list_required_values(fields, "metadata.name")
    hostnames = _list_required_values(labels, HOSTNAME)
    if node_names:
        yield from node_names
    elif hostnames:
        for hostname in hostnames:
            for node in by_hostname.get(hostname, [{"name": hostname}]):
                yield node["name"]
    elif labels or fields:
        for node in itertools.chain.from_iterable(by_hostname.values()):
            if _matches_term(term, node):
                yield node["name"]


def matches_node(selector: KubernetesObject, node: KubernetesObject) -> bool:
    """Return whether a node meets the required node affinity of a volume or a pod."""
    return any(_matches_term(term, node["metadata"]) for term in selector.get("nodeSelectorTerms") or ())


def _matches_term(term: KubernetesObject, metadata: KubernetesObject) -> bool:
    values = {**(metadata.get("labels") or {}), "metadata.name": metadata["name"]}
    requirements = [*(term.get("matchExpressions") or ()), *(term.get("matchFields") or ())]
    results = [_meets(requirement, values.get(requirement["key"])) for requirement in requirements]
    # An empty term matches no node.
    return bool(results) and all(results)


def _list_required_values(requirements: Iterable[KubernetesObject], key: str) -> list[str]:
    values = []
    for requirement in requirements:
        if requirement["key"] == key and requirement["operator"] == "In":
            values += requirement["values"]
    return values


def _meets(requirement: KubernetesObject, value: str | None) -> bool:
    operator = requirement["operator"]
    values = requirement.get("values") or ()
    if operator == "In":
        return value in values
    if operator == "NotIn":
        return value not in values
    if operator in ("Gt", "Lt"):
        return any(compare_numbers(value or "", operator, limit) for limit in values)
    return (value is not None) == (operator == "Exists")


def compare_numbers(value: str, operator: str, limit: str) -> bool:
    """Apply the operator Gt or Lt. A text that is no integer meets neither."""
    if not all(re.fullmatch(r"[+-]?[0-9]{1,19}", text) for text in (value, limit)):
        return False
    return int(value) > int(limit) if operator == "Gt" else int(value) < int(limit)
