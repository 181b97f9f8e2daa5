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


def exposed_by(pods: Iterable[Mapping[str, Any]]) -> ExposedSecrets:
    """What some pods could read. The kubelet of their node can read the same."""
    accounts: set[str] = set()
    secrets: set[str] = set()
    for pod in pods:
        namespace, spec = pod["metadata"]["namespace"], pod.get("spec") or {}
        accounts.add(f"{namespace}/{spec.get('serviceAccountName') or 'default'}")
        secrets.update(f"{namespace}/{name}" for name in _secrets(spec))
    return ExposedSecrets(tuple(sorted(accounts)), tuple(sorted(secrets)))


def _secrets(part: Any) -> Iterator[str]:
    """Names of the Secrets in a part of a pod spec. The name of the field differs between kinds of volumes."""
    for key, value in part.items() if isinstance(part, Mapping) else ():
        if key == "secretName":
            yield str(value)
        elif isinstance(value, Mapping) and key.lower().endswith(("secret", "secretref", "secretkeyref")):
            yield from [str(value["name"])] if value.get("name") else _secrets(value)
        elif key == "imagePullSecrets":
            yield from (str(entry["name"]) for entry in value)
        else:
            yield from _secrets(value)
    for entry in part if isinstance(part, (list, tuple)) else ():
        yield from _secrets(entry)
