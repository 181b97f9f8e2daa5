# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the record that lists what a cluster has of an add-on.

It is a ConfigMap, so a restore returns it together with the objects that it lists.
"""

from __future__ import annotations

import dataclasses
import json
from typing import Any, Optional

from .._kubernetes._manifests_plan import ObjectIdentity

EXCLUDE_FROM_LOAD_BALANCERS = "node.kubernetes.io/exclude-from-external-load-balancers"
"""MetalLB announces no address from a node with this label."""

NAMESPACE = "kube-system"
PREFIX = "quorate-addon-"
LABEL = "quorate.io/addon"
KEY = "record.json"
MANAGER = "quorate"

KEPT_KINDS = ("CustomResourceDefinition", "Namespace", "PersistentVolume", "PersistentVolumeClaim")
"""Deleting one of these kinds would delete data."""


@dataclasses.dataclass(frozen=True)
class HealthCondition:
    """An object that shows the health of an add-on.

    Without a condition, it has to be ready by the rule for its kind.
    """

    identity: ObjectIdentity
    condition: str = ""


@dataclasses.dataclass(frozen=True)
class AddonRecord:
    """What a cluster has of an add-on.

    Attributes:
        objects: the objects that may have been applied, without the kinds that are kept.
        releases: the Helm releases that may have been installed, as NAMESPACE/NAME. There are several only until a
            former one is uninstalled.
        health: the conditions that it has to meet, besides its workloads.
        needs: the add-ons that are removed after it.
        prune: whether its objects and releases are deleted when it leaves.
        origin: the checkout that had all of this in its inventory, as MACHINE:DIRECTORY. Empty if none is known.
        version: the version of its chart, if the inventory names one.
    """

    objects: tuple[ObjectIdentity, ...] = ()
    releases: tuple[str, ...] = ()
    health: tuple[HealthCondition, ...] = ()
    needs: tuple[str, ...] = ()
    prune: bool = True
    origin: str = dataclasses.field(default="", compare=False)
    version: str = ""

    @property
    def namespaces(self) -> set[str]:
        """The namespaces that its objects, releases and health conditions name."""
        identities = [*self.objects, *(health.identity for health in self.health)]
        of_releases = {release.partition("/")[0] for release in self.releases}
        return of_releases | {identity.namespace for identity in identities if identity.namespace}


def serialize_record(record: AddonRecord) -> str:
    return json.dumps(dataclasses.asdict(record), sort_keys=True)


def parse_record(text: str) -> Optional[AddonRecord]:
    """Parse the text of a record, or return None if it is damaged. Keys of later versions are ignored."""
    try:
        data = json.loads(text)
        return AddonRecord(
            objects=tuple(map(parse_identity, data["objects"])),
            releases=tuple(map(str, data["releases"])),
            health=tuple(map(_parse_health_condition, data["health"])),
            needs=tuple(map(str, data["needs"])),
            prune=data["prune"] is True,
            origin=str(data["origin"]),
            version=str(data["version"]),
        )
    except (KeyError, TypeError, ValueError, RecursionError):
        return None


def parse_identity(data: Any) -> ObjectIdentity:
    """Parse the key of an object, as records and module options store it."""
    return ObjectIdentity(
        api_version=str(data["api_version"]),
        kind=str(data["kind"]),
        namespace=str(data["namespace"]),
        name=str(data["name"]),
    )


def _parse_health_condition(data: Any) -> HealthCondition:
    return HealthCondition(parse_identity(data["identity"]), str(data["condition"]))


def build_config_map(name: str, text: str) -> dict[str, Any]:
    """Build the ConfigMap that stores the record of an add-on."""
    metadata = {"name": PREFIX + name, "namespace": NAMESPACE, "labels": {LABEL: name}}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {KEY: text}}
