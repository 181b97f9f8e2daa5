# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: how objects that are restored from a snapshot are named, in etcd and by each other."""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

Manifest = dict[str, Any]

MANAGER = "quorate-restore"
"""The field manager that creates the objects.

It is replaced by the original ones in the last step. So an object that has it is one that a run has not finished.
"""

BATCH_BYTES = 8 << 20
"""What one execution of a module gets or returns. So its memory on a master does not depend on the user's data."""

POSTGRES_CLUSTER = "Cluster.postgresql.cnpg.io"
"""The operator CloudNativePG takes the PVCs of a new one over only if they have no owner, and replaces its Services."""

_PLURALS = {
    "controllers": "replicationcontrollers",
    "ingress": "ingresses",
    "minions": "nodes",
    "services/endpoints": "endpoints",
    "services/specs": "services",
}
_BUILT_IN_GROUPS = ("", "apiextensions.k8s.io", "apiregistration.k8s.io")


class RestoreError(Exception):
    """The objects cannot be restored. The message says why, and what to do."""


@dataclasses.dataclass(frozen=True)
class StoredName:
    """What the path of a value in etcd says about its object. Most built-in resources have no group there."""

    group: str
    plural: str
    namespace: str
    name: str

    @classmethod
    def parse(cls, path: str) -> StoredName | None:
        if not path.startswith("/registry/"):
            return None
        segments = path.split("/")[2:]
        group = segments.pop(0) if "." in segments[0] else ""
        if not group and segments[0] == "services":
            segments[:2] = ["/".join(segments[:2])]
        if len(segments) not in (2, 3):
            return None
        plural = segments[0] if group else _PLURALS.get(segments[0], segments[0])
        namespace = segments[1] if len(segments) == 3 else ""
        return cls(group, plural, namespace, segments[-1])

    @property
    def is_custom(self) -> bool:
        return self.group not in _BUILT_IN_GROUPS

    @property
    def resource(self) -> str:
        return f"{self.plural}.{self.group}" if self.group else self.plural


def get_type(manifest: Mapping[str, Any]) -> str:
    """Return the kind with its group, such as C(Job.batch) or C(Secret), of an object or an owner reference."""
    group = manifest["apiVersion"].rpartition("/")[0]
    return f"{manifest['kind']}.{group}" if group else str(manifest["kind"])


def get_key(manifest: Manifest) -> tuple[str, str]:
    """Return what tells the objects of one namespace apart."""
    return get_type(manifest), manifest["metadata"]["name"]


def get_owner_key(reference: Mapping[str, Any]) -> tuple[str, str]:
    return get_type(reference), reference["name"]


def list_owners(manifest: Manifest) -> list[dict[str, Any]]:
    return manifest["metadata"].get("ownerReferences") or []


def get_volume_name(manifest: Manifest) -> str:
    """Return the volume of a PVC. It is empty for any other object."""
    if get_type(manifest) != "PersistentVolumeClaim":
        return ""
    return str(manifest.get("spec", {}).get("volumeName", ""))


def describe_unbound(claim: Manifest, live: Manifest | None) -> str:
    """Describe a PVC that names its former volume, and is not bound to it yet. The text is empty for all others."""
    volume = get_volume_name(claim)
    if volume and live and get_volume_name(live) == volume and live["status"].get("phase") != "Bound":
        return f"{describe(claim)} is not bound to {volume}"
    return ""


def is_unfinished(live: Manifest) -> bool:
    return any(entry.get("manager") == MANAGER for entry in live["metadata"].get("managedFields", []))


def is_empty_default_account(live: Manifest) -> bool:
    """Whether this is the ServiceAccount that each namespace gets, and nobody has set a field of it."""
    has_fields = set(live) - {"apiVersion", "kind", "metadata"} or live["metadata"].get("managedFields")
    return get_key(live) == ("ServiceAccount", "default") and not has_fields


def describe(manifest: Manifest) -> str:
    """Name an object as the user does, such as C(deployment/web)."""
    return f"{manifest['kind'].lower()}/{manifest['metadata']['name']}"
