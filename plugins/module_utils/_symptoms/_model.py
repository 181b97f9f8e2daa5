# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the signs of trouble that a master finds in the API, for the playbook status.

Objects stay on the master. Only what is wrong travels to the control node, which words the findings.
"""

from __future__ import annotations

import dataclasses
import datetime
from collections.abc import Mapping
from typing import Any

Thing = Mapping[str, Any]

CONDITIONS, TAINTS, LEADERS, AGGREGATED_APIS = "conditions", "taints", "leaders", "aggregated_apis"
WEBHOOKS, POD_CREATION, CONTROLLERS, SCHEDULING = "webhooks", "pod_creation", "controllers", "scheduling"
SANDBOXES, TERMINATING, DNS, ADDONS = "sandboxes", "terminating", "dns", "addons"
QUESTIONS = (
    CONDITIONS,
    TAINTS,
    LEADERS,
    AGGREGATED_APIS,
    WEBHOOKS,
    POD_CREATION,
    CONTROLLERS,
    SCHEDULING,
    SANDBOXES,
    TERMINATING,
    DNS,
    ADDONS,
)

CLOUD_CONTROLLER = "cloud-controller-manager"

SILENT = "does not answer"
"""How the cause begins if a DNS server is silent."""
OTHER_ADDRESS = "does not have the address"
"""How it begins if the Service for DNS is not where pods usually ask."""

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
class Answer:
    """The answer to one question.

    Attributes:
        symptoms: what is wrong.
        failure: why a request has failed, so that symptoms may be missing.
        limits: what was left out because the cluster has too much of it, a phrase each.
    """

    symptoms: tuple[Symptom, ...] = ()
    failure: str = ""
    limits: tuple[str, ...] = ()


def seconds_of(time: Any) -> float:
    """A time of the API in seconds since the epoch; 0 if there is none."""
    try:
        return (
            datetime.datetime.strptime(str(time)[:19], "%Y-%m-%dT%H:%M:%S")
            .replace(tzinfo=datetime.timezone.utc)
            .timestamp()
        )
    except ValueError:
        return 0.0


def field(thing: Thing, *keys: str) -> Any:
    """A nested field of an object; None if it is missing."""
    value: Any = thing
    for key in keys:
        value = value.get(key) if isinstance(value, Mapping) else None
    return value


def called(thing: Thing) -> str:
    """The name of an object, after its namespace if it has one."""
    return "/".join(filter(None, (thing["metadata"].get("namespace"), thing["metadata"]["name"])))


def about(symptom: Symptom, kind: str, thing: Thing) -> Symptom:
    """The symptom with the object that shows more."""
    return dataclasses.replace(
        symptom, kind=kind, namespace=thing["metadata"].get("namespace", ""), name=thing["metadata"]["name"]
    )
