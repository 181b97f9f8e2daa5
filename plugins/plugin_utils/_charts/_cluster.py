# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and changes what a release has in the cluster, where Helm has no command for it."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _manifests_plan, _readiness
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts import _objects
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._history import History, Revision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._objects import Thing
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._charts._row import Chart

MANAGER = "quorate-charts"
SHORT_LIVED = ("Job", "Pod")


class Cluster:
    """One release in the API."""

    def __init__(self, client: _client.Client, chart: Chart) -> None:
        self._client, self._chart = client, chart

    def history(self) -> History:
        query = {"labelSelector": f"owner=helm,name={self._chart.release}"}
        secrets = self._client.collection(_client.SECRETS.path(namespace=self._chart.namespace), query=query)
        return History(sorted(map(Revision, secrets), key=lambda one: one.number))

    def serves(self, thing: Thing) -> bool:
        return self._path(thing) is not None

    def api_versions(self) -> list[str]:
        """Each group with its version, and with each of its kinds, as templates ask for them."""
        groups = self._client.request("GET", _client.ApiPath("apis"))["groups"]
        found = ["v1", *(version["groupVersion"] for group in groups for version in group["versions"])]
        for version in tuple(found):
            # An aggregated API may be down.
            with contextlib.suppress(_client.KubernetesError):
                listed = json.loads(self._client.text(_client.ApiPath.parse(_client.group_prefix(version))))
                found += sorted({f"{version}/{one['kind']}" for one in listed.get("resources") or ()})
        return found

    def live(self, thing: Thing) -> Thing | None:
        return self._client.get(path) if (path := self._path(thing)) else None

    def missing(self, things: Iterable[Thing]) -> list[Thing]:
        return [
            thing
            for thing in things
            if thing["kind"] not in SHORT_LIVED and self.serves(thing) and not self.live(thing)
        ]

    def owned(self, revisions: Iterable[Revision]) -> Iterator[tuple[Thing, Thing]]:
        """The objects of some revisions that exist and still belong to the release, each as rendered and as it is."""
        for thing in _objects.by_key(
            (thing for one in revisions for thing in one.objects), self._chart.namespace
        ).values():
            if (live := self.live(thing)) and _objects.has(live, _objects.ownership(self._chart)):
                yield thing, live

    def protect(self, history: History) -> None:
        """An upgrade or a rollback deletes no object that has the annotation."""
        things = (thing for one in history.in_effect for thing in one.objects if thing["kind"] in _objects.KEPT_KINDS)
        for path in dict.fromkeys(filter(None, map(self._path, things))):
            if (live := self._client.get(path)) and not _objects.has(live, _objects.KEEP):
                self._client.merge(path, {"metadata": {"annotations": _objects.KEEP}}, manager=MANAGER)

    def delete(self, live: Thing) -> None:
        if path := self._path(live):
            self._client.delete(path, uid=live["metadata"]["uid"])

    def amend(self, revision: Revision, patch: Mapping[str, Any]) -> None:
        path = _client.SECRETS.path(name=revision.secret["metadata"]["name"], namespace=self._chart.namespace)
        self._client.merge(path, patch, manager=MANAGER)

    def create_namespace(self, things: Iterable[Thing]) -> None:
        """Helm needs it before it applies anything. If the chart has this Namespace too, Helm must find it to be its own."""
        metadata: dict[str, Any] = {"name": self._chart.namespace}
        if any(thing["kind"] == "Namespace" and thing["metadata"]["name"] == self._chart.namespace for thing in things):
            metadata |= {
                "labels": {"app.kubernetes.io/managed-by": "Helm"},
                "annotations": _objects.ownership(self._chart),
            }
        if not self._client.get(path := _client.NAMESPACES.path(name=self._chart.namespace)):
            self._client.apply(path, {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}, manager=MANAGER)

    def causes(self, things: Iterable[Thing]) -> list[str]:
        """Why objects are not ready, or not gone, as far as the API tells."""
        found = []
        with contextlib.suppress(_client.KubernetesError):
            for live in filter(None, map(self.live, things)):
                state = (
                    _readiness.deletion_status(live)
                    if live["metadata"].get("deletionTimestamp")
                    else _readiness.readiness(live)
                )
                if not state.ready:
                    found.append(
                        f"{_objects.title(live)}: "
                        + "; ".join([state.reason, *_readiness.pod_problems(self._pods(live))])
                    )
        return found

    def _pods(self, owner: Thing) -> list[dict[str, Any]]:
        if not (selector := _readiness.pod_selector(owner)):
            return []
        return self._client.collection(
            _client.PODS.path(namespace=owner["metadata"].get("namespace", "")), query={"labelSelector": selector}
        )

    def _path(self, thing: Thing) -> _client.ApiPath | None:
        name = _manifests_plan.identity(thing)
        # A failed revision may have a name that no object can have.
        resource = (
            self._client.resource(name.api_version, name.kind)
            if not re.search(r"[/%]", name.namespace + name.name)
            else None
        )
        return resource.path(name=name.name, namespace=name.namespace or self._chart.namespace) if resource else None
