# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes what a release has in the cluster, where Helm has no command for it."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils._kubernetes import (
    _client,
    _crd_changes,
    _dry_run,
    _manifests_plan,
    _pod_events,
    _readiness,
    _refused_pods,
)
from ....module_utils._kubernetes._model import KubernetesObject
from . import _objects
from ._history import ReleaseHistory, Revision
from ._row import Chart

MANAGER = "quorate-charts"
HELM_MANAGER = "helm"
SHORT_LIVED_KINDS = ("Job", "Pod")
SYSTEM_NAMESPACES = ("default", "kube-node-lease", "kube-public", "kube-system")


class ReleaseClient:
    """Reads and changes the objects and the Helm Secrets of one release."""

    def __init__(self, client: _client.Client, chart: Chart, *, namespaces: Iterable[str] = ()) -> None:
        self.client = client
        self._chart = chart
        self._named_namespaces = {chart.namespace, *namespaces}

    def read_history(self) -> ReleaseHistory:
        query = {"labelSelector": f"owner=helm,name={self._chart.release}"}
        secrets = self.client.list_objects(_client.SECRETS.path(namespace=self._chart.namespace), query=query)
        revisions = [Revision(secret) for secret in secrets]
        return ReleaseHistory(sorted(revisions, key=lambda revision: revision.number))

    def is_served(self, manifest: KubernetesObject) -> bool:
        """Return whether the API serves the kind of an object."""
        return self._find_path(manifest) is not None

    def list_api_versions(self) -> list[str]:
        """Return each group with its version, and with each of its kinds, as templates ask for them."""
        groups = self.client.request("GET", _client.ApiPath("apis"))["groups"]
        versions = ["v1"]
        for group in groups:
            versions += [version["groupVersion"] for version in group["versions"]]
        kinds = []
        for version in versions:
            # An aggregated API may be down.
            with contextlib.suppress(_client.KubernetesError):
                path = _client.ApiPath.parse(_client.build_group_prefix(version))
                resources = json.loads(self.client.get_text(path)).get("resources") or ()
                kinds += sorted({f"{version}/{resource['kind']}" for resource in resources})
        return versions + kinds

    def read(self, manifest: KubernetesObject) -> KubernetesObject | None:
        """Return the object of a manifest as the cluster has it, or None."""
        path = self._find_path(manifest)
        return self.client.get(path) if path else None

    def count_objects(self, definition: KubernetesObject, *, version: str) -> int | None:
        """Count the objects of a CustomResourceDefinition. Return None if its webhook fails to convert one."""
        spec = definition["spec"]
        path = _client.ApiPath("apis", spec["group"], version, spec["names"]["plural"])
        try:
            return sum(len(page["items"]) for page in _client.list_pages(self.client, path, size=500))
        except _client.KubernetesError as error:
            if "conversion webhook" in str(error):
                return None
            raise

    def find_missing(self, manifests: Iterable[KubernetesObject]) -> list[KubernetesObject]:
        """Return the objects that should exist, but do not."""
        return [
            manifest
            for manifest in manifests
            if manifest["kind"] not in SHORT_LIVED_KINDS and self.is_served(manifest) and not self.read(manifest)
        ]

    def find_owned(self, revisions: Iterable[Revision]) -> Iterator[tuple[KubernetesObject, KubernetesObject]]:
        """Yield the manifest and the live object of all that these revisions have and the release still owns."""
        manifests = _list_objects(revisions)
        for manifest in _objects.index_by_key(manifests, self._chart.namespace).values():
            live = self.read(manifest)
            if live and _objects.has_annotations(live, _objects.build_owner_annotations(self._chart)):
                yield manifest, live

    def protect_data(self, history: ReleaseHistory) -> None:
        """Annotate the objects that hold data, so that no upgrade or rollback deletes them."""
        manifests = _list_objects(history.in_effect)
        paths = [self._find_path(manifest) for manifest in manifests if manifest["kind"] in _objects.KEPT_KINDS]
        for path in dict.fromkeys(paths):
            if not path:
                continue
            live = self.client.get(path)
            if live and not _objects.has_annotations(live, _objects.KEEP_ANNOTATION):
                self.client.merge(path, {"metadata": {"annotations": _objects.KEEP_ANNOTATION}}, manager=MANAGER)

    def belongs_to_other_release(self, live: KubernetesObject) -> bool:
        is_own = _objects.has_annotations(live, _objects.build_owner_annotations(self._chart))
        return _objects.has_release(live) and not is_own

    def would_change(self, manifest: KubernetesObject) -> bool:
        """Return whether L(apply_definitions) would change an object."""
        live = self.read(manifest)
        if not live:
            return True
        path = self._require_path(manifest)
        before, after = _dry_run.preview_apply(self.client, path, manifest, live=dict(live), manager=HELM_MANAGER)
        return not before or _manifests_plan.strip_server_fields(after) != _manifests_plan.strip_server_fields(before)

    def apply_definitions(self, manifests: Iterable[KubernetesObject]) -> None:
        """Apply objects of the directory crds as Helm does, and wait until their kinds are served."""
        applied = []
        for manifest in manifests:
            path = self._require_path(manifest)
            applied.append((path, self.client.apply(path, manifest, manager=HELM_MANAGER)))
        for path, live in applied:
            if live["kind"] == _crd_changes.KIND:
                _crd_changes.wait_until_served(self.client, path, live)

    def delete(self, live: KubernetesObject) -> None:
        path = self._find_path(live)
        if path:
            self.client.delete(path, uid=live["metadata"]["uid"])

    def patch_revision(self, revision: Revision, patch: Mapping[str, Any]) -> None:
        path = _client.SECRETS.path(name=revision.secret["metadata"]["name"], namespace=self._chart.namespace)
        self.client.merge(path, patch, manager=MANAGER)

    def is_namespace_free(self, name: str) -> bool:
        """Return whether a namespace of the inventory exists, and belongs neither to a release nor to Kubernetes."""
        if name not in self._named_namespaces or name in SYSTEM_NAMESPACES:
            return False
        live = self.client.get(_client.NAMESPACES.path(name=name))
        return bool(live and not _objects.has_release(live))

    def prepare_namespaces(self, manifests: Iterable[KubernetesObject]) -> None:
        """Create the namespace of the release, and let Helm take over the Namespaces among its objects.

        A run creates the namespaces of all entries first. Helm refuses an object that exists and is not its own.
        """
        path = _client.NAMESPACES.path(name=self._chart.namespace)
        if not self.client.get(path):
            namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self._chart.namespace}}
            self.client.apply(path, namespace, manager=MANAGER)
        ownership = {
            "labels": {"app.kubernetes.io/managed-by": "Helm"},
            "annotations": _objects.build_owner_annotations(self._chart) | _objects.KEEP_ANNOTATION,
        }
        for manifest in manifests:
            name = manifest["metadata"]["name"]
            if manifest["kind"] == "Namespace" and self.is_namespace_free(name):
                self.client.merge(_client.NAMESPACES.path(name=name), {"metadata": ownership}, manager=MANAGER)

    def explain_refused_pods(self, manifests: Iterable[KubernetesObject]) -> list[str]:
        """Return which workloads in the namespaces of the release cannot create pods, and why."""
        namespaces = [_manifests_plan.identify(manifest).namespace for manifest in manifests]
        return _refused_pods.explain(self.client, [self._chart.namespace, *namespaces])

    def explain_pending(self, manifests: Sequence[KubernetesObject]) -> list[str]:
        """Return why objects are not ready, or not gone, as far as the API tells."""
        causes = self.explain_refused_pods(manifests)
        with contextlib.suppress(_client.KubernetesError):
            for manifest in manifests:
                live = self.read(manifest)
                if not live:
                    continue
                is_terminating = live["metadata"].get("deletionTimestamp")
                state = _readiness.check_deletion(live) if is_terminating else _readiness.check_readiness(live)
                if not state.ready:
                    reasons = [state.reason, *_pod_events.describe_pod_problems(self.client, self._list_pods(live))]
                    causes.append(f"{_objects.describe(live)}: " + "; ".join(reasons))
        return causes

    def _list_pods(self, owner: KubernetesObject) -> list[dict[str, Any]]:
        selector = _readiness.build_pod_selector(owner)
        if not selector:
            return []
        path = _client.PODS.path(namespace=owner["metadata"].get("namespace", ""))
        return self.client.list_objects(path, query={"labelSelector": selector})

    def _require_path(self, manifest: KubernetesObject) -> _client.ApiPath:
        path = self._find_path(manifest)
        if not path:
            raise _client.KubernetesError(
                f"this cluster does not accept {_objects.describe(manifest)} of {manifest['apiVersion']}"
            )
        return path

    def _find_path(self, manifest: KubernetesObject) -> _client.ApiPath | None:
        name = _manifests_plan.identify(manifest)
        # A failed revision may have a name that no object can have.
        if re.search(r"[/%]", name.namespace + name.name):
            return None
        resource = self.client.find_resource(name.api_version, name.kind)
        if not resource:
            return None
        return resource.path(name=name.name, namespace=name.namespace or self._chart.namespace)


def _list_objects(revisions: Iterable[Revision]) -> list[KubernetesObject]:
    manifests = []
    for revision in revisions:
        manifests += revision.objects
    return manifests
