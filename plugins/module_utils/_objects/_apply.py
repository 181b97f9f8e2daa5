# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: takes the steps that restore the objects of a snapshot."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from .._kubernetes import _client, _object_text
from ._model import (
    MANAGER,
    Manifest,
    RestoreError,
    describe,
    get_type,
    is_empty_default_account,
    list_owners,
)

CONFLICT = 409
MAX_ATTEMPTS = 10


class Restorer:
    """Restores objects of one namespace, and cluster-scoped ones.

    Attributes:
        warnings: those of the API server, without the values of Secrets.
    """

    def __init__(self, client: _client.Client, *, namespace: str) -> None:
        self._client = client
        self._namespace = namespace
        self.warnings: list[str] = []

    def take(self, step: Mapping[str, Any]) -> None:
        """Take one step. An error of the API names the object, and hides its values if it is a Secret."""
        manifest = step["manifest"]
        try:
            if step["verb"] == "rebind":
                self._reserve(manifest, step["claim"])
            elif step["verb"] == "create":
                self._create(manifest, manager=step["manager"])
            elif step["verb"] == "finish":
                self._finish(manifest)
            else:
                self._verify(manifest)
        except _client.KubernetesError as error:
            cause = _object_text.redact_secret_values(str(error).split(" failed: ", 1)[-1], manifest)
            message = f"{describe(manifest)}: {cause}"
            raise _client.KubernetesError(message, status=error.status, reason=error.reason) from None
        finally:
            self.warnings += [_object_text.redact_secret_values(text, manifest) for text in self._client.warnings]
            self._client.warnings.clear()

    def read(self, manifest: Manifest) -> Manifest | None:
        """Return an object as the cluster has it now."""
        return self._client.get(self._locate(manifest))

    def _reserve(self, volume: Manifest, claim: str) -> None:
        """Point a volume to a claim by its name alone. So it is never free for other claims."""
        reference = {"namespace": self._namespace, "name": claim, "uid": None, "resourceVersion": None}
        # Another manager, because this volume is not an unfinished object.
        self._patch(volume, {"spec": {"claimRef": reference}}, manager=f"{MANAGER}-volumes")

    def _create(self, manifest: Manifest, *, manager: str) -> None:
        # The garbage collector would delete an object whose owner does not exist yet.
        metadata = {**manifest["metadata"], "ownerReferences": self._resolve_owners(manifest)}
        metadata.pop("managedFields", None)
        body = {**manifest, "metadata": metadata}
        collection = self._find_resource(manifest).path(namespace=self._namespace)
        try:
            self._client.request("POST", collection, query={"fieldManager": manager}, body=body)
        except _client.KubernetesError as error:
            live = self.read(manifest) if error.status == CONFLICT else None
            if live is None or not is_empty_default_account(live):
                raise
            # Kubernetes was faster. Pods would lack the imagePullSecrets of the former account.
            self._patch(live, body)

    def _finish(self, manifest: Manifest) -> None:
        """Give a new object its owners and field managers. Its controller may write its status at the same time."""
        owners = self._resolve_owners(manifest)
        for attempt in range(1, MAX_ATTEMPTS + 1):
            try:
                live = self.read(manifest)
                if live is None:
                    return  # The last step finds that it is missing.
                all_owners = merge_owners(live, owners)
                if all_owners != list_owners(live):
                    live = self._patch(live, {"metadata": {"ownerReferences": all_owners}})
                self._patch(live, {"metadata": {"managedFields": merge_managers(live, manifest)}})
                return
            except _client.KubernetesError as error:
                if error.status != CONFLICT or attempt == MAX_ATTEMPTS:
                    raise

    def _verify(self, manifest: Manifest) -> None:
        metadata = self._client.get_metadata(self._locate(manifest))
        if metadata is None or metadata.get("deletionTimestamp"):
            raise RestoreError(f"Something has deleted {describe(manifest)} again.")

    def _resolve_owners(self, manifest: Manifest) -> list[dict[str, Any]]:
        """Return the references to the owners that exist, with the UIDs that they have now."""
        references = []
        for owner in list_owners(manifest):
            resource = self._client.find_resource(owner["apiVersion"], owner["kind"])
            if resource is None:
                continue
            metadata = self._client.get_metadata(resource.path(name=owner["name"], namespace=self._namespace))
            if metadata:
                references.append({**owner, "uid": metadata["uid"]})
        return references

    def _patch(self, live: Manifest, patch: dict[str, Any], *, manager: str = MANAGER) -> Manifest:
        """Change an object, unless somebody else has changed it since it was read."""
        metadata = {**patch.get("metadata", {}), "resourceVersion": live["metadata"]["resourceVersion"]}
        return self._client.merge(self._locate(live), {**patch, "metadata": metadata}, manager=manager)

    def _locate(self, manifest: Manifest) -> _client.ApiPath:
        return self._find_resource(manifest).path(name=manifest["metadata"]["name"], namespace=self._namespace)

    def _find_resource(self, manifest: Manifest) -> _client.Resource:
        resource = self._client.find_resource(manifest["apiVersion"], manifest["kind"])
        if resource is None:
            raise _client.KubernetesError(f"The cluster does not serve {get_type(manifest)}.", status=404)
        return resource


def merge_owners(live: Manifest, owners: Sequence[dict[str, Any]]) -> list[dict[str, Any]]:
    """Add the former owners to those of an object. A controller that has adopted it meanwhile stays the only one."""
    current = list_owners(live)
    known_uids = {owner["uid"] for owner in current}
    has_controller = any(owner.get("controller") for owner in current)
    missing = [owner for owner in owners if owner["uid"] not in known_uids]
    return current + [owner for owner in missing if not (has_controller and owner.get("controller"))]


def merge_managers(live: Manifest, manifest: Manifest) -> list[dict[str, Any]]:
    """Give the fields back to their former managers. Otherwise server-side apply, as by Helm, would have conflicts."""
    entries = {}
    for source in (manifest, live):
        for entry in source["metadata"].get("managedFields") or []:
            if entry.get("manager") != MANAGER:
                entries[entry.get("manager"), entry.get("operation"), entry.get("subresource")] = entry
    # The API server ignores an empty list. One empty entry clears the field.
    return list(entries.values()) or [{}]
