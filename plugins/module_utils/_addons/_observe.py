# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads the records of the add-ons, and their health. It only lists, as the controller manager may."""

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan, _readiness

if TYPE_CHECKING:
    from ansible_collections.quorate.kubernetes.plugins.module_utils._host_observation import Addons

MISSING = "it does not exist"


def observe(client: _client.Client) -> Addons:
    texts = records(client)
    deployments = client.collection(
        _client.DEPLOYMENTS.path(namespace=_model.NAMESPACE), query={"labelSelector": "k8s-app"}
    )
    return {
        "records": texts,
        "unhealthy": {
            name: found
            for name, text in texts.items()
            if (one := _model.parse(text)) and (found := problems(client, one.health))
        },
        "deployments": [
            one["metadata"]["name"] for one in deployments if _manifests_plan.owned_fields(one, _model.MANAGER)
        ],
    }


def records(client: _client.Client) -> dict[str, str]:
    """The text of each record, by add-on."""
    found = client.collection(
        _client.CONFIG_MAPS.path(namespace=_model.NAMESPACE), query={"labelSelector": _model.LABEL}
    )
    named = ((one["metadata"]["labels"][_model.LABEL], one) for one in found)
    return {
        name: (one.get("data") or {}).get(_model.KEY, "")
        for name, one in named
        if one["metadata"]["name"] == _model.PREFIX + name
    }


def problems(client: _client.Client, signs: Iterable[_model.Sign]) -> list[str]:
    found = []
    for sign in signs:
        try:
            cause = problem(sign, find(client, sign.identity))
        except _client.KubernetesError as error:
            cause = str(error)
        if cause:
            found.append(f"{sign.identity}: {cause}")
    return found


def find(client: _client.Client, name: _manifests_plan.Identity) -> Optional[dict[str, Any]]:
    if not (resource := client.resource(name.api_version, name.kind)):
        # An operator may still define the kind.
        client.forget(name.api_version)
        return None
    found = client.collection(
        resource.path(namespace=name.namespace or "default"), query=_client.with_field("metadata.name", name.name)
    )
    return {**found[0], "kind": name.kind} if found else None


def problem(sign: _model.Sign, live: Optional[dict[str, Any]]) -> str:
    """Why an object is not healthy; empty if it is."""
    if live is None:
        return MISSING
    if (sign.identity.api_version, sign.identity.kind, (live.get("spec") or {}).get("type")) == (
        "v1",
        "Service",
        "LoadBalancer",
    ):
        return "" if live["status"]["loadBalancer"].get("ingress") else "it has no address; its Events say why"
    if not sign.condition:
        return _readiness.readiness(live).reason
    entry, generation = _readiness.condition(live, sign.condition), live["metadata"].get("generation", 0)
    if entry.get("status") != "True":
        return f"not {sign.condition}: {_readiness.explanation(entry, absent='nothing has reported this condition')}"
    return (
        ""
        if entry.get("observedGeneration", generation) == generation
        else "its controller has not processed the last change"
    )
