# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: deletes an object that no update can repair, so that it can be created again."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .._host import _files
from . import _client, _manifests_plan

COPIES = f"{_files.STATE_DIRECTORY}/replaced"

REPLACEABLE_KINDS = (
    "ClusterRoleBinding",
    "ConfigMap",
    "DaemonSet",
    "Deployment",
    "GatewayClass",
    "IngressClass",
    "PriorityClass",
    "RoleBinding",
    "Service",
    "StorageClass",
)
"""A copy of such an object has all that its deletion loses."""

IP_ADDRESSES = _client.Resource("/apis/networking.k8s.io/v1", "ipaddresses", namespaced=False)
MANAGED_BY = "app.kubernetes.io/managed-by"

# The API has no code for this, and each kind has its own words.
_IMMUTABLE = re.compile(r"immutable|(may not|cannot|can not) (be )?change|updates to .* are forbidden")


def find_stuck_fields(error: _client.KubernetesError, *, kind: str) -> list[str]:
    """Return the fields that an update cannot set.

    Empty if it has failed for another reason, such as an admission policy.
    """
    if error.status != 422:
        return []
    causes = [cause for cause in error.details.get("causes") or [] if cause.get("field")]
    return sorted({cause["field"] for cause in causes if _is_stuck(cause.get("message", ""), kind=kind)})


def _is_stuck(message: str, *, kind: str) -> bool:
    # Server-side apply keeps the type, ports and IP families of somebody else, which may exclude the wanted ones.
    if kind == "Service" and re.search(
        r"^Duplicate value|for ExternalName services|not configured for dual-stack", message
    ):
        return True
    return bool(_IMMUTABLE.search(message))


def advise(name: _manifests_plan.ObjectIdentity) -> str:
    """Return what a user can do about an object that is not replaced."""
    if name.kind not in REPLACEABLE_KINDS:
        return (
            "Give the manifest the values of the existing object, or another name. Deleting the object may delete data."
        )
    namespace = f" --namespace={name.namespace}" if name.namespace else ""
    command = f"kubectl{namespace} delete {name.kind.lower()} {name.name}"
    return f"Give the manifest the values of the existing object, or delete that and run again: {command}"


def find_obstacle(
    client: _client.Client, resource: _client.Resource, *, wanted: Mapping[str, Any], live: Mapping[str, Any]
) -> str:
    """Return why an object must not be replaced; empty if it may be."""
    metadata = live["metadata"]
    if wanted["kind"] not in REPLACEABLE_KINDS:
        return "it may hold data"
    if metadata.get("finalizers"):
        return f"it has the finalizer {metadata['finalizers'][0]}"
    if metadata.get("ownerReferences"):
        return f"it belongs to a {metadata['ownerReferences'][0]['kind']}"
    if _read_manager(live) not in ("", _read_manager(wanted)):
        return f"{_read_manager(live)} manages it"
    return _find_taken_address(client, wanted) or _rehearse(client, resource, wanted)


def _read_manager(manifest: Mapping[str, Any]) -> str:
    return str((manifest["metadata"].get("labels") or {}).get(MANAGED_BY, ""))


def _find_taken_address(client: _client.Client, wanted: Mapping[str, Any]) -> str:
    """Describe the Service that has a wanted address, if there is one. A dry run does not notice that."""
    name = _manifests_plan.identify(wanted)
    spec = wanted.get("spec") or {}
    for address in filter(None, spec.get("clusterIPs") or [spec.get("clusterIP")]):
        allocation = client.get(IP_ADDRESSES.path(name=address))
        owner = allocation["spec"]["parentRef"] if allocation else None
        if owner and (owner.get("namespace"), owner["name"]) != (name.namespace, name.name):
            return f"the Service {owner.get('namespace')}/{owner['name']} has its address {address}"
    return ""


def _rehearse(client: _client.Client, resource: _client.Resource, wanted: Mapping[str, Any]) -> str:
    """Delete and create the object in a dry run. Return why that fails; empty if it does not."""
    name = _manifests_plan.identify(wanted)
    dry_run = {"dryRun": "All"}
    try:
        client.request("DELETE", resource.path(name=name.name, namespace=name.namespace), query=dry_run)
        client.request("POST", resource.path(namespace=name.namespace), query=dry_run, body=wanted)
    except _client.KubernetesError as error:
        # The API server finds that the name is taken only after validation and admission.
        if error.reason != "AlreadyExists":
            return f"a dry run of that fails: {error}"
    return ""


def delete_with_copy(client: _client.Client, path: _client.ApiPath, live: Mapping[str, Any]) -> str:
    """Save the object on this host, and delete it. Returns the path of the copy."""
    metadata = live["metadata"]
    copy = f"{COPIES}/{live['kind']}-{metadata['uid']}.json"
    _files.write_json(copy, _manifests_plan.strip_server_fields(live))
    client.delete(path, uid=metadata["uid"])
    return copy
