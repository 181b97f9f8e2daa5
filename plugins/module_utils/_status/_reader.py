# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads lists of the API with a bounded number of requests, and notes what it leaves out."""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import ssl
import threading
import time
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Optional, TypeVar

from .._kubernetes import _client
from .._kubernetes._model import KubernetesObject
from ._model import get_field

ANSWER_SECONDS = 15.0
TOTAL_SECONDS = 90.0
"""After this time no further list is read."""
MAX_PAGES = 5
METADATA_ONLY = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
SELECTED_NODE = "volume.kubernetes.io/selected-node"
"""With this annotation of a claim, the scheduler asks for its volume."""
EXCLUDED_VOLUMES = "backup.velero.io/backup-volumes-excludes"
"""This annotation of a pod lists the volumes whose files Velero does not copy."""

Entry = TypeVar("Entry")


@dataclasses.dataclass(frozen=True)
class Listing:
    """A request for the objects of one resource, by default in all namespaces.

    Attributes:
        prefix: path of the group and version.
        plural: name of the collection.
        fields: a field selector.
        labels: a label selector.
        metadata_only: whether the API server leaves out everything else.
        page: objects in one request.
        namespace: the only namespace to read.
    """

    prefix: str
    plural: str
    fields: str = ""
    labels: str = ""
    metadata_only: bool = False
    page: int = 1000
    namespace: str = ""

    def path(self, *, name: str = "", namespace: str = "") -> _client.ApiPath:
        return _client.Resource(self.prefix, self.plural, namespaced=True).path(name=name, namespace=namespace)


SERVICES = Listing("/api/v1", "services")
CLAIMS = Listing("/api/v1", "persistentvolumeclaims")
DEPLOYMENTS = Listing("/apis/apps/v1", "deployments", page=500)
STATEFUL_SETS = Listing("/apis/apps/v1", "statefulsets", page=500)
DAEMON_SETS = Listing("/apis/apps/v1", "daemonsets", page=500)
WORKLOADS = {"DaemonSet": DAEMON_SETS, "Deployment": DEPLOYMENTS, "StatefulSet": STATEFUL_SETS}
CRDS = Listing("/apis/apiextensions.k8s.io/v1", "customresourcedefinitions", page=100)


def select_endpoint_slices(services: Iterable[str]) -> Listing:
    """Select the EndpointSlices of the Services with these names."""
    return Listing(
        "/apis/discovery.k8s.io/v1",
        "endpointslices",
        labels=f"kubernetes.io/service-name in ({','.join(sorted(services))})",
    )


def select_events(reason: str) -> Listing:
    """Select Events by reason. The API server reads all Events for it, so use it only if something else looks wrong."""
    return Listing("/api/v1", "events", fields=f"reason={reason}")


class ApiReader:
    """Reads from the ready API servers. The threads of all probes share it, so each list is read once."""

    def __init__(self, servers: Mapping[str, str], *, context: ssl.SSLContext) -> None:
        self.servers = servers
        self._context = context
        self._deadline = time.monotonic() + TOTAL_SECONDS
        self._lists: dict[Listing, tuple[list[KubernetesObject], bool]] = {}
        self._locks: dict[Listing, threading.Lock] = {}

    def connect(
        self, server: str = "", *, headers: Optional[Mapping[str, str]] = None, timeout: float = ANSWER_SECONDS
    ) -> contextlib.closing[_client.Client]:
        """Return a client for the API server of a master, or for the first one."""
        url = self.servers[server or next(iter(self.servers))]
        return contextlib.closing(
            _client.Client(url, context=self._context, timeout=timeout, retry_seconds=2, headers=headers)
        )

    def list_objects(self, listing: Listing, *, fresh: bool) -> tuple[list[KubernetesObject], bool]:
        """Return the first objects of a list, and whether these are all."""
        with self._locks.setdefault(listing, threading.Lock()):
            if fresh or listing not in self._lists:
                self._lists[listing] = self._read(listing)
            return self._lists[listing]

    def _read(self, listing: Listing) -> tuple[list[KubernetesObject], bool]:
        query = {}
        if listing.fields:
            query["fieldSelector"] = listing.fields
        if listing.labels:
            query["labelSelector"] = listing.labels
        objects: list[KubernetesObject] = []
        with self.connect(headers=METADATA_ONLY if listing.metadata_only else None) as client:
            path = listing.path(namespace=listing.namespace)
            pages = _client.list_pages(client, path, size=listing.page, query=query)
            for _number in range(MAX_PAGES):
                if time.monotonic() > self._deadline:
                    raise _client.KubernetesError(
                        f"the API server is so slow that {TOTAL_SECONDS:g} s were over before the {listing.plural}"
                    )
                page = next(pages)
                objects.extend(_trim(item) for item in page.get("items") or [])
                if not get_field(page, "metadata", "continue"):
                    return objects, True
        return objects, False


def _trim(obj: dict[str, Any]) -> KubernetesObject:
    """Remove the largest parts of an object, which no probe needs."""
    obj["metadata"].pop("managedFields", None)
    annotations = obj["metadata"].pop("annotations", None) or {}
    needed = {name: annotations[name] for name in (SELECTED_NODE, EXCLUDED_VOLUMES) if name in annotations}
    if needed:
        obj["metadata"]["annotations"] = needed
    for version in get_field(obj, "spec", "versions") or []:
        version.pop("schema", None)
    return obj


@dataclasses.dataclass
class ProbeContext:
    """What one run of a probe can read, and what it has left out.

    Attributes:
        reader: the access to the API servers.
        now: the time, in seconds since the epoch.
        domain: the domain of the cluster; empty if DNS is not asked.
        nodes: all Nodes.
        fresh: whether lists are read again.
        limits: what was left out, a phrase each.
        dns_address: the address that the Service for DNS should have; empty if any will do.
        name_servers: those that the kubelet of this master gives CoreDNS.
    """

    reader: ApiReader
    now: float
    domain: str
    nodes: Sequence[KubernetesObject]
    fresh: bool = False
    limits: list[str] = dataclasses.field(default_factory=list)
    dns_address: str = ""
    name_servers: Sequence[str] = ()

    def list_objects(self, listing: Listing) -> list[KubernetesObject]:
        objects, is_complete = self.reader.list_objects(listing, fresh=self.fresh)
        if not is_complete:
            self.limits.append(f"the {listing.plural} after the first {len(objects)}")
        return objects

    def get(self, listing: Listing, *, name: str, namespace: str) -> Optional[KubernetesObject]:
        with self.reader.connect() as client:
            return client.get(listing.path(name=name, namespace=namespace))

    def take_first(self, limit: int, entries: Iterable[Entry], *, noun: str) -> list[Entry]:
        """Return the first entries, and note if there are more. Use it for work that needs a request for each entry."""
        taken = list(itertools.islice(entries, limit + 1))
        if len(taken) > limit:
            self.limits.append(f"the {noun} after the first {limit}")
        return taken[:limit]
