# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the problems that a master finds in the API, for the playbook status.

A B(probe) checks one subject, such as webhooks, and returns a B(symptom) for each problem. The objects stay on the
master. Only the symptoms travel to the control node, which turns them into findings.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time

# The names of the probes.
CONDITIONS = "conditions"
TAINTS = "taints"
KUBELETS = "kubelets"
LEADERS = "leaders"
AGGREGATED_APIS = "aggregated_apis"
WEBHOOKS = "webhooks"
POD_CREATION = "pod_creation"
CONTROLLERS = "controllers"
SCHEDULING = "scheduling"
SANDBOXES = "sandboxes"
TERMINATING = "terminating"
DNS = "dns"
ADDONS = "addons"
EXTERNAL_DNS = "external_dns"
VOLUMES = "volumes"
SIGNING_REQUESTS = "signing_requests"
ENDED_PODS = "ended_pods"
APPLICATIONS = "applications"
WEBHOOK_PODS = "webhook_pods"
LATENCY = "latency"
VOLUME_BACKUPS = "volume_backups"

CLOUD_CONTROLLER = "cloud-controller-manager"

SILENT = "does not answer"
"""What the cause says if a DNS server or a kubelet is silent."""
OTHER_ADDRESS = "does not have the address"
"""How it begins if the Service for DNS is not where pods usually ask."""

# What makes the API slow. It is the kind of a symptom of the probe LATENCY.
SLOW_ETCD = "etcd"
SLOW_WEBHOOK = "webhook"
THROTTLED = "flowschema"
SLOW_SERVER = "server"

LAST_BACKUP = "was last saved"
"""The cause of a symptom that only says when Velero has saved a claim, because the control node knows what is too old.

Its time is 0 for never. Its object is a schedule of Velero, if there is one.
"""

DRY_RUN_NAME = "quorate-status"
DRY_RUN_IMAGE = "registry.k8s.io/pause:3.10"
"""Nothing pulls it."""
DRY_RUN_USER = "system:serviceaccount:kube-system:replicaset-controller"
"""Policies often exempt administrators, so the dry run acts as the controller that creates most pods."""


@dataclasses.dataclass(frozen=True)
class Symptom:
    """Something that is wrong in the cluster.

    Attributes:
        subject: who or what has the trouble, such as a webhook or the type of a condition.
        cause: why, in the words of the cluster if it has any.
        is_serious: whether something does not work because of it.
        kind: resource of the object that shows more, as kubectl names it; empty if there is none.
        namespace: its namespace.
        name: its name.
        node: the node that is affected.
        since: when it began, in seconds since the epoch; 0 if unknown.
    """

    subject: str
    cause: str
    is_serious: bool = False
    kind: str = ""
    namespace: str = ""
    name: str = ""
    node: str = ""
    since: float = 0.0


@dataclasses.dataclass(frozen=True)
class ProbeResult:
    """What one probe has found.

    Attributes:
        symptoms: what is wrong.
        failure: why a request has failed, so that symptoms may be missing.
        limits: what was left out because the cluster has too much of it, a phrase each.
    """

    symptoms: tuple[Symptom, ...] = ()
    failure: str = ""
    limits: tuple[str, ...] = ()


def get_creation_time(obj: KubernetesObject) -> float:
    return parse_api_time(obj["metadata"].get("creationTimestamp"))


def is_terminating(obj: KubernetesObject) -> bool:
    return bool(obj["metadata"].get("deletionTimestamp"))


def get_field(obj: KubernetesObject, *keys: str) -> Any:
    """Return a nested field of an object, or None if it is missing."""
    value: Any = obj
    for key in keys:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def format_name(obj: KubernetesObject) -> str:
    """Return C(NAMESPACE/NAME), or only the name if the object has no namespace."""
    namespace = obj["metadata"].get("namespace")
    name = obj["metadata"]["name"]
    return f"{namespace}/{name}" if namespace else name


def attach_object(symptom: Symptom, kind: str, obj: KubernetesObject) -> Symptom:
    """Return the symptom with a reference to the object that the user should inspect."""
    return dataclasses.replace(
        symptom, kind=kind, namespace=obj["metadata"].get("namespace", ""), name=obj["metadata"]["name"]
    )
