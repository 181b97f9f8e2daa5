# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the kinds that a minor version of Kubernetes can serve, with all APIs turned on.

tests/new_version/apis.py generates the tables. They lack the core group, which has only a stable version.
"""

from __future__ import annotations

import dataclasses
import functools
import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from ....module_utils import _version

DIRECTORY = Path(__file__).parent / "apis"

CORE_RESOURCES = (
    "configmaps",
    "endpoints",
    "events",
    "limitranges",
    "namespaces",
    "nodes",
    "persistentvolumeclaims",
    "persistentvolumes",
    "pods",
    "podtemplates",
    "replicationcontrollers",
    "resourcequotas",
    "secrets",
    "serviceaccounts",
    "services",
)
"""The tables leave this group out, because it does not change."""


@dataclasses.dataclass(frozen=True)
class ApiTable:
    """C(kinds) has the kinds of each apiVersion. The preferred version of a group comes first."""

    kinds: Mapping[str, Sequence[str]]

    def has(self, api_version: str, kind: str) -> bool:
        return kind in self.kinds.get(api_version, ())

    def is_built_in(self, api_version: str) -> bool:
        """Return whether its group is or was one of Kubernetes. That of a custom resource needs a dot."""
        return "." not in api_version or bool(self._list_versions(api_version))

    def find_successor(self, api_version: str, kind: str) -> str:
        """Return the best apiVersion of the same group that has the kind; empty if there is none."""
        return next((other for other in self._list_versions(api_version) if self.has(other, kind)), "")

    def _list_versions(self, api_version: str) -> list[str]:
        group = api_version.partition("/")[0]
        return [other for other in self.kinds if other.startswith(f"{group}/")]


def get_path(version: str) -> Path:
    return DIRECTORY / f"kubernetes-{_version.parse(version).minor_version}.json"


def load(version: str) -> ApiTable | None:
    """Return the table of this minor version, if the collection has one."""
    path = get_path(version)
    return ApiTable(json.loads(path.read_bytes())) if path.is_file() else None


@functools.cache
def list_resources() -> frozenset[str]:
    """Return the resources that any version with a table stores, as PLURAL or PLURAL.GROUP."""
    resources = set(CORE_RESOURCES)
    for path in DIRECTORY.glob("*.json"):
        for api_version, kinds in json.loads(path.read_bytes()).items():
            group = api_version.partition("/")[0]
            resources.update(f"{_pluralize(kind.lower())}.{group}" for kind in kinds)
    # Both groups store their Events under the name of the core group.
    return frozenset(resources - {"events.events.k8s.io"})


def _pluralize(kind: str) -> str:
    if kind.endswith("y"):
        return kind[:-1] + "ies"
    return kind + ("es" if kind.endswith("s") else "s")
