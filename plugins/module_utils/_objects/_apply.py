# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads which objects of a snapshot a cluster has, and creates the others."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _object_text, _volumes
from ansible_collections.quorate.kubernetes.plugins.module_utils._objects import _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._objects._model import (
    MANAGER,
    Manifest,
    describe,
    get_key,
    get_owner_key,
    get_type,
    get_volume_name,
    list_owners,
)

CONFLICT = 409
MAX_ATTEMPTS = 10


class Restorer:
    """Restores the manifests of one namespace, and cluster-scoped ones.

    It asks only for their own API groups, so an aggregated API that is down does not stop it.

    Attributes:
        done: the steps that it has taken.
    """

    def __init__(self, client: _client.Client, manifests: Sequence[Manifest], *, namespace: str) -> None:
        self._client = client
        self._manifests = manifests
        self._versions = {get_key(manifest): manifest["apiVersion"] for manifest in manifests}
        self._namespace = namespace
        self.done: list[str] = []

    def observe(self) -> _plan.ClusterState:
        found: dict[_plan.Key, Manifest | None] = {}
        unserved = []
        for manifest in self._manifests:
            if not self._client.find_resource(manifest["apiVersion"], manifest["kind"]):
                unserved.append(get_key(manifest))
                continue
            found[get_key(manifest)] = self._client.get(self._locate(manifest))
            for owner in list_owners(manifest):
                if get_owner_key(owner) not in found:
                    found[get_owner_key(owner)] = self._read_owner(owner)
            volume = get_volume_name(manifest)
            if volume:
                found[_plan.VOLUME, volume] = self._client.get(_volumes.VOLUMES.path(name=volume))

        objects = {key: live for key, live in found.items() if live}
        missing = [manifest for manifest in self._manifests if get_key(manifest) not in objects]
        services = []
        if any(get_type(manifest) == "Service" for manifest in missing):
            services = self._client.list_objects(_client.SERVICES.path())
        releases = []
        if any(_plan.get_release(manifest) for manifest in missing):
            secrets = _client.SECRETS.path(namespace=self._namespace)
            releases = self._client.list_objects(secrets, query={"labelSelector": "owner=helm"})
        return _plan.ClusterState(objects, unserved=unserved, services=services, releases=releases)

    def apply(self, plan: _plan.Plan) -> None:
        """Take the steps, and stop at the first error: a workload must not start without its Secret or its PVC."""
        for volume, claim in plan.reserve:
            with self._take_step("rebind", volume):
                self._reserve(volume, claim)
        for manifest in plan.create:
            with self._take_step("create", manifest):
                self._create(manifest)
        for manifest in plan.create:
            with _explain_failure(manifest):
                self._finish(manifest)
        for manifest in plan.finish:
            with self._take_step("finish", manifest):
                self._finish(manifest)

    def list_unbound_claims(self) -> list[str]:
        """Describe each PVC that names its former volume, and is not bound to it yet."""
        causes = []
        for manifest in self._manifests:
            volume = get_volume_name(manifest)
            live = self._client.get(self._locate(manifest)) if volume else None
            if live and get_volume_name(live) == volume and live["status"].get("phase") != "Bound":
                causes.append(f"{describe(manifest)} is not bound to {volume}")
        return causes

    @contextlib.contextmanager
    def _take_step(self, verb: str, manifest: Manifest) -> Iterator[None]:
        with _explain_failure(manifest):
            yield
        self.done.append(f"{verb} {describe(manifest)}")

    def _reserve(self, volume: Manifest, claim: Manifest) -> None:
        """Point a volume to a claim by its name alone. So it is never free for other claims."""
        reference = {
            "namespace": self._namespace,
            "name": claim["metadata"]["name"],
            "uid": None,
            "resourceVersion": None,
        }
        # Another manager, because this volume is not an unfinished object.
        self._patch(volume, {"spec": {"claimRef": reference}}, manager=f"{MANAGER}-volumes")

    def _create(self, manifest: Manifest) -> None:
        # The garbage collector would delete an object whose owner does not exist yet.
        metadata = {**manifest["metadata"], "ownerReferences": self._resolve_owners(manifest)}
        metadata.pop("managedFields", None)
        body = {**manifest, "metadata": metadata}
        collection = self._find_resource(manifest).path(namespace=self._namespace)
        try:
            self._client.request("POST", collection, query={"fieldManager": MANAGER}, body=body)
        except _client.KubernetesError as error:
            live = self._client.get(self._locate(manifest)) if error.status == CONFLICT else None
            if live is None or not _plan.is_empty_default_account(live):
                raise
            # Kubernetes was faster. Pods would lack the imagePullSecrets of the former account.
            self._patch(live, body)

    def _finish(self, manifest: Manifest) -> None:
        """Give a new object its owners and field managers. Its controller may write its status at the same time."""
        owners = self._resolve_owners(manifest)
        for attempt in range(1, MAX_ATTEMPTS + 1):
            try:
                live = self._client.get(self._locate(manifest))
                if live is None:
                    return  # The next plan shows that it is missing.
                all_owners = _plan.merge_owners(live, owners)
                if all_owners != list_owners(live):
                    live = self._patch(live, {"metadata": {"ownerReferences": all_owners}})
                self._patch(live, {"metadata": {"managedFields": _plan.merge_managers(live, manifest)}})
                return
            except _client.KubernetesError as error:
                if error.status != CONFLICT or attempt == MAX_ATTEMPTS:
                    raise

    def _resolve_owners(self, manifest: Manifest) -> list[dict[str, Any]]:
        """Return the references to the owners that exist, with the UIDs that they have now."""
        references = []
        for owner in list_owners(manifest):
            live = self._read_owner(owner)
            if live:
                references.append({**owner, "apiVersion": live["apiVersion"], "uid": live["metadata"]["uid"]})
        return references

    def _read_owner(self, owner: dict[str, Any]) -> Manifest | None:
        # A reference may name a version that is no longer served, or that needs a conversion webhook.
        version = self._versions.get(get_owner_key(owner), owner["apiVersion"])
        resource = self._client.find_resource(version, owner["kind"])
        if resource is None:
            return None
        return self._client.get(resource.path(name=owner["name"], namespace=self._namespace))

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


@contextlib.contextmanager
def _explain_failure(manifest: Manifest) -> Iterator[None]:
    """Name the object in an error of the API, and hide its values if it is a Secret."""
    try:
        yield
    except _client.KubernetesError as error:
        cause = _object_text.redact_secret_values(str(error).split(" failed: ", 1)[-1], manifest)
        message = f"{describe(manifest)}: {cause}"
        raise _client.KubernetesError(message, status=error.status, reason=error.reason) from None
