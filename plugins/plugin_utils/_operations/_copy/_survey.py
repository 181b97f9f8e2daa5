# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads what the plan has to know of other objects before it decides about one."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from pathlib import Path

from .._backup import _encryption, _objects, _snapshot
from . import _access, _edits, _model, _workloads

BOOTSTRAP_TOKENS = "secrets/kube-system/bootstrap-token-"

_API_SERVICE = "default/kubernetes"


@dataclasses.dataclass
class Survey:
    """What a snapshot has.

    Attributes:
        tokens: its bootstrap tokens. An autoscaler may have one in the user data of a pool.
        external_services: NAMESPACE/NAME of the Services whose endpoints need not be pods.
        namespace_labels: the value of L(_model.LABEL) for each namespace.
        workloads: by their names.
    """

    tokens: set[bytes] = dataclasses.field(default_factory=set, repr=False)
    external_services: set[str] = dataclasses.field(default_factory=set)
    namespace_labels: dict[str, str] = dataclasses.field(default_factory=dict)
    workloads: dict[str, _workloads.Workload] = dataclasses.field(default_factory=dict)
    access: _access.AccessRules = dataclasses.field(default_factory=_access.AccessRules)

    def add(self, stored: _model.StoredObject) -> None:
        if stored.name.startswith(BOOTSTRAP_TOKENS):
            data = _objects.parse_data(stored.content)
            if data.get("token-secret"):
                self.tokens.add(data.get("token-id", b"") + b"." + data["token-secret"])
        elif stored.resource == "services":
            if stored.key != _API_SERVICE and not _edits.selects_pods(stored.message):
                self.external_services.add(stored.key)
        elif stored.resource == "namespaces":
            self.namespace_labels[stored.key] = stored.read_label()
        elif stored.resource in _access.RESOURCES:
            self.access.add(stored)
        elif workload := _workloads.parse_workload(stored):
            self.workloads[workload.name] = workload


def read_survey(
    path: Path, keys: Mapping[str, _encryption.EncryptionKey], *, progress: _snapshot.OnProgress = None
) -> Survey:
    survey = Survey()
    for stored in _iter_objects(path, keys, progress):
        try:
            survey.add(stored)
        except _model.DAMAGE:
            raise _model.build_damage_error(stored) from None
    return survey


def _iter_objects(
    path: Path, keys: Mapping[str, _encryption.EncryptionKey], progress: _snapshot.OnProgress
) -> Iterator[_model.StoredObject]:
    """Leave out what no key decrypts, as the plan does."""
    for value in _snapshot.read_values(path, progress=progress):
        plain: bytes | None = value.content
        if encryption := _encryption.parse_prefix(value.content):
            key = keys.get(encryption[1])
            plain = _encryption.decrypt(value.content, key) if key else None
        if value.resource and plain is not None:
            yield _model.parse_object(value, plain)
