# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the records of the add-ons, and their health.

It sends only list requests, because the certificate of the controller manager may list all kinds.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Optional

from .._kubernetes import _client, _manifests_plan, _readiness
from . import _model

if TYPE_CHECKING:
    from .._host_observation import Addons

MISSING = "it does not exist"


def observe(client: _client.Client) -> Addons:
    """Return the section C(addons) of a master's observation."""
    texts = read_records(client)
    deployments = client.list_objects(
        _client.DEPLOYMENTS.path(namespace=_model.NAMESPACE), query={"labelSelector": "k8s-app"}
    )
    unhealthy = {}
    for name, text in texts.items():
        record = _model.parse_record(text)
        if record is None:
            continue
        health_problems = find_health_problems(client, record.health)
        if health_problems:
            unhealthy[name] = health_problems
    managed_deployments = [
        deployment["metadata"]["name"]
        for deployment in deployments
        if _manifests_plan.list_owned_fields(deployment, _model.MANAGER)
    ]
    return {"records": texts, "unhealthy": unhealthy, "deployments": managed_deployments}


def read_records(client: _client.Client) -> dict[str, str]:
    """Return the text of each record, by add-on."""
    path = _client.CONFIG_MAPS.path(namespace=_model.NAMESPACE)
    texts = {}
    for config_map in client.list_objects(path, query={"labelSelector": _model.LABEL}):
        metadata = config_map["metadata"]
        addon_name = metadata["labels"][_model.LABEL]
        if metadata["name"] == _model.PREFIX + addon_name:
            data = config_map.get("data") or {}
            texts[addon_name] = data.get(_model.KEY, "")
    return texts


def find_health_problems(client: _client.Client, health_conditions: Iterable[_model.HealthCondition]) -> list[str]:
    """Return a line for each health condition that is not met."""
    lines = []
    for health in health_conditions:
        try:
            cause = explain_unhealthy(health, find_object(client, health.identity))
        except _client.KubernetesError as error:
            cause = str(error)
        if cause:
            lines.append(f"{health.identity}: {cause}")
    return lines


def find_object(client: _client.Client, name: _manifests_plan.ObjectIdentity) -> Optional[dict[str, Any]]:
    """Read an object with a list request. Return None if it or its kind does not exist."""
    resource = client.find_resource(name.api_version, name.kind)
    if not resource:
        # An operator may still define the kind.
        client.forget(name.api_version)
        return None
    path = resource.path(namespace=name.namespace or "default")
    matches = client.list_objects(path, query=_client.select_by_field("metadata.name", name.name))
    return {**matches[0], "kind": name.kind} if matches else None


def explain_unhealthy(health: _model.HealthCondition, live: Optional[dict[str, Any]]) -> str:
    """Return why an object is not healthy; empty if it is."""
    if live is None:
        return MISSING
    spec = live.get("spec") or {}
    is_service = health.identity.api_version == "v1" and health.identity.kind == "Service"
    if is_service and spec.get("type") == "LoadBalancer":
        addresses = live["status"]["loadBalancer"].get("ingress")
        return "" if addresses else "it has no address; its Events say why"
    if not health.condition:
        return _readiness.check_readiness(live).reason
    entry = _readiness.get_condition(live, health.condition)
    generation = live["metadata"].get("generation", 0)
    if entry.get("status") != "True":
        return f"not {health.condition}: {_readiness.explain_condition(entry, absent='nothing has reported this condition')}"
    if entry.get("observedGeneration", generation) != generation:
        return "its controller has not processed the last change"
    return ""
