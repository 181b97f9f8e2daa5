# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds what the pods of a workload ask for that no isolation of pods can stop.

The same tables give the expression with which the API servers of the copy judge each new pod.
"""

from __future__ import annotations

import dataclasses
import itertools
import json
from collections.abc import Iterator

from ....module_utils._protobuf import parse_fields, read_field, read_integer, read_repeated_field
from . import _allowlist, _model
from ._model import SPEC, read_path, read_text

TEMPLATES = {
    "cronjobs": (SPEC, 5, SPEC, 6),
    "daemonsets": (SPEC, 2),
    "deployments": (SPEC, 3),
    "jobs": (SPEC, 6),
    "pods": (),
    "replicasets": (SPEC, 3),
    "replicationcontrollers": (SPEC, 3),
    "statefulsets": (SPEC, 3),
}
"""The nested fields in which each resource has its template of pods."""

_KINDS = ("CronJob", "DaemonSet", "Deployment", "Job", "ReplicaSet", "ReplicationController", "StatefulSet")
_LONGEST_GENERATED_PREFIX = 58

# Fields of the spec of a pod, and of what it has.
_VOLUMES, _SERVICE_ACCOUNT = 1, 8
_VOLUME_NAME, _VOLUME_SOURCE = 1, 2
_CONTAINERS = {"containers": 2, "initContainers": 20, "ephemeralContainers": 34}
_HOST_NAMESPACES = {"hostNetwork": 11, "hostPID": 12, "hostIPC": 13}
_SECURITY_CONTEXT, _CAPABILITIES, _PRIVILEGED, _ADDED = 15, 1, 2, 1

# kubelet connects to the host of a probe or hook from the network of the node.
_HANDLERS = {
    "livenessProbe": (10, 1),
    "readinessProbe": (11, 1),
    "startupProbe": (22, 1),
    "lifecycle.postStart": (12, 1),
    "lifecycle.preStop": (12, 2),
}
_HOSTS = {"httpGet.host": (2, 3), "tcpSocket.host": (3, 2)}


@dataclasses.dataclass(frozen=True)
class Workload:
    """An object that has pods, and is not part of another workload.

    Attributes:
        name: as the preview shows it.
        pods: how the NAMESPACE/NAME of its pods begins.
        account: NAMESPACE/NAME of their ServiceAccount.
        label: the value of their label L(_model.LABEL).
        risks: what they ask for that is not known to be harmless.
    """

    name: str
    pods: str
    account: str
    label: str
    risks: tuple[str, ...]

    @property
    def namespace(self) -> str:
        return self.pods.partition("/")[0]


def parse_workload(stored: _model.StoredObject) -> Workload | None:
    if stored.resource not in TEMPLATES or stored.find_controller() in _KINDS:
        return None
    template = read_path(stored.message, *TEMPLATES[stored.resource])
    spec = read_field(template, SPEC)
    prefix = stored.key.rpartition("/")[2]
    if stored.resource != "pods":
        prefix = f"{prefix}-"[:_LONGEST_GENERATED_PREFIX]
    return Workload(
        name=stored.name,
        pods=f"{stored.namespace}/{prefix}",
        account=f"{stored.namespace}/{read_text(spec, _SERVICE_ACCOUNT) or 'default'}",
        label=_model.read_label(template),
        risks=tuple(dict.fromkeys(_find_risks(spec))),
    )


def _find_risks(spec: bytes) -> Iterator[str]:
    yield from (name for name, field in _HOST_NAMESPACES.items() if read_integer(spec, field))
    for volume in read_repeated_field(spec, _VOLUMES):
        sources = {field for field, _value in parse_fields(read_field(volume, _VOLUME_SOURCE))}
        if not sources.issubset(_allowlist.VOLUMES.values()):
            yield f"volume {read_text(volume, _VOLUME_NAME)}"
    # A copy gets no ephemeral containers.
    for name in ("containers", "initContainers"):
        for container in read_repeated_field(spec, _CONTAINERS[name]):
            yield from _find_container_risks(container)


def _find_container_risks(container: bytes) -> Iterator[str]:
    context = read_field(container, _SECURITY_CONTEXT)
    if read_integer(context, _PRIVILEGED):
        yield "privileged"
    for capability in _model.read_texts(read_field(context, _CAPABILITIES), _ADDED):
        if capability not in _allowlist.CAPABILITIES:
            yield f"capability {capability}"
    for handler, host in itertools.product(_HANDLERS, _HOSTS):
        if read_path(container, *_HANDLERS[handler], *_HOSTS[host]):
            yield f"host of {handler}"


def build_expression() -> str:
    """Return CEL that is true for a pod without risks."""
    of_container = [
        "!container.?securityContext.?privileged.orValue(false)",
        f"container.?securityContext.?capabilities.?add.orValue([]).all(name, name in {json.dumps(_allowlist.CAPABILITIES)})",
    ]
    for handler, host in itertools.product(_HANDLERS, _HOSTS):
        path = f"container.{handler}.{host}".replace(".", ".?")
        of_container.append(f"{path}.orValue('') == ''")
    of_volume = " || ".join(f"has(volume.{source})" for source in _allowlist.VOLUMES)

    conditions = [f"!object.spec.?{name}.orValue(false)" for name in _HOST_NAMESPACES]
    conditions.append(f"object.spec.?volumes.orValue([]).all(volume, {of_volume})")
    conditions += [
        f"object.spec.?{name}.orValue([]).all(container, {' && '.join(of_container)})" for name in _CONTAINERS
    ]
    return " && ".join(conditions)
