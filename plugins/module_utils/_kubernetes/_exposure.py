# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the Secrets and service accounts that pods can read."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping
from typing import Any


@dataclasses.dataclass(frozen=True)
class ExposedSecrets:
    """What the pods of a node could read, each as namespace/name."""

    service_accounts: tuple[str, ...] = ()
    secrets: tuple[str, ...] = ()


def find_exposed_secrets(pods: Iterable[Mapping[str, Any]]) -> ExposedSecrets:
    """Return what some pods could read. The kubelet of their node can read the same."""
    accounts: set[str] = set()
    secrets: set[str] = set()
    for pod in pods:
        namespace = pod["metadata"]["namespace"]
        spec = pod.get("spec") or {}
        accounts.add(f"{namespace}/{spec.get('serviceAccountName') or 'default'}")
        secrets.update(f"{namespace}/{name}" for name in _find_secrets(spec))
    return ExposedSecrets(tuple(sorted(accounts)), tuple(sorted(secrets)))


def _find_secrets(part: Any) -> Iterator[str]:
    """Yield the names of the Secrets in a part of a pod spec.

    The name of the field differs between kinds of volumes.
    """
    if isinstance(part, Mapping):
        for key, value in part.items():
            yield from _find_secrets_in_field(key, value)
    elif isinstance(part, (list, tuple)):
        for entry in part:
            yield from _find_secrets(entry)


def _find_secrets_in_field(key: str, value: Any) -> Iterator[str]:
    is_reference = isinstance(value, Mapping) and key.lower().endswith(("secret", "secretref", "secretkeyref"))
    if key == "secretName":
        yield str(value)
    elif is_reference and value.get("name"):
        yield str(value["name"])
    elif key == "imagePullSecrets":
        for entry in value:
            yield str(entry["name"])
    else:
        yield from _find_secrets(value)
