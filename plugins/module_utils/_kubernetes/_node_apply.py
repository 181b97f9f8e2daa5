# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads, changes and waits for the Node objects of one task of the module node."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from . import _client, _drain_apply, _node_plan

POLL_SECONDS = 0.25
MAX_POLL_SECONDS = 5.0
FINALIZER_SECONDS = 30.0
MAX_SINGLE_READS = 3
"""Up to so many nodes are read one by one, and more with a list."""


class NodeEditor:
    """Node objects of a cluster, and the changes that were made to them.

    Attributes:
        client: the client of the API.
        options: the options of the module.
        wanted: the nodes that the options name. With C(skip_missing), each read drops those that are gone.
        timeout: the seconds that this call may wait. The action splits a long wait into several calls.
        is_last_call: whether the task fails if this time is over.
        done: the changes so far.
    """

    def __init__(self, client: _client.Client, options: Mapping[str, Any]) -> None:
        self.client = client
        self.options = options
        self.wanted = _node_plan.parse_nodes(options)
        self.timeout, self.is_last_call = _client.read_wait_part(options)
        self.done: list[_node_plan.NodeChange] = []

    def read(self) -> dict[str, dict[str, Any]]:
        """Return the nodes of the task. If one is missing, all nodes, because the error names them."""
        live = self._fetch_nodes()
        if self.options["skip_missing"]:
            self.wanted = [node for node in self.wanted if node.name in live]
        return live

    def _fetch_nodes(self) -> dict[str, dict[str, Any]]:
        wanted_names = {node.name for node in self.wanted}
        names = sorted(wanted_names.union(self.options["wait_ready"]))
        if len(names) <= MAX_SINGLE_READS:
            existing = {}
            for name in names:
                node = self.client.get(_client.NODES.path(name=name))
                if node:
                    existing[name] = node
            if len(existing) == len(names) or self.options["state"] in ("present", "initialized", "absent"):
                return existing
        return {node["metadata"]["name"]: node for node in self.client.list_objects(_client.NODES.path())}

    def plan(self, live: Mapping[str, Mapping[str, Any]], *, state: str = "") -> list[_node_plan.NodeChange]:
        """Plan the changes for the state of the task, or for another state."""
        force = self.options["force"] and not state  # after a failed drain, remove only our own cordon
        return _node_plan.plan_changes(
            state or self.options["state"], self.wanted, live, by=self.options["cordoned_by"], force=force
        )

    def apply(self, changes: Iterable[_node_plan.NodeChange], *, state: str = "") -> None:
        for change in changes:
            try:
                self.client.merge(_client.NODES.path(name=change.name), change.patch, manager=_node_plan.MANAGER)
            except _client.KubernetesError as error:
                if error.status == 404 and self.options["skip_missing"]:
                    continue
                # On a conflict, compute the change again from the current object.
                if error.status != 409:
                    raise
                replanned = self.plan(self.read(), state=state)
                retries = [retry for retry in replanned if retry.name == change.name]
                self.apply(retries, state=state)
            else:
                self.done.append(change)

    def change(self, *, state: str = "") -> None:
        """Bring the nodes into the state of the task, or into another state."""
        self.apply(self.plan(self.read(), state=state), state=state)

    def change_registered(self) -> dict[str, dict[str, Any]]:
        """Change those nodes that exist. Return them as they were before."""
        live = self.read()
        self.apply(change for change in self.plan(live) if change.before is not None)
        return live

    def delete(self) -> None:
        """Delete the Node objects, and the pods that are left on them.

        Otherwise Kubernetes replaces these pods only a minute later.
        """
        for change in self.plan(self.read()):
            self.client.delete(_client.NODES.path(name=change.name))
            self.done.append(change)
        # After the nodes, or DaemonSets would create new pods on them.
        for pod in _drain_apply.list_pods_on_nodes(self.client, [change.name for change in self.done]):
            metadata = pod["metadata"]
            # If it fails, Kubernetes does it later.
            with contextlib.suppress(_client.KubernetesError):
                path = _client.PODS.path(name=metadata["name"], namespace=metadata["namespace"])
                self.client.delete(path, grace_period=0, uid=metadata["uid"])
        self.wait(self._list_finalizing, timeout=min(self.timeout, FINALIZER_SECONDS))

    def _list_finalizing(self) -> list[str]:
        """Return the deleted nodes for which a controller is still cleaning up."""
        live = self.read()
        deleted = [change.name for change in self.done if change.name in live]
        return [name for name in deleted if live[name]["metadata"].get("deletionTimestamp")]

    def wait(self, pending: Callable[[], list[str]], *, timeout: float | None = None) -> list[str]:
        """Wait until nothing is pending, also through transient errors of the API.

        Return what still is when the time is over.
        """
        deadline = time.monotonic() + (self.timeout if timeout is None else timeout)
        last_known: list[str] = []
        while True:
            began = time.monotonic()
            try:
                lines = self._poll(pending)
                last_known = lines
            except _client.KubernetesError as error:
                if not error.is_transient:
                    raise
                lines = [str(error), *last_known]
            if not lines or time.monotonic() >= deadline:
                return lines
            # A list of thousands of nodes must not keep the API server busy.
            poll_duration = time.monotonic() - began
            pause = min(2 * poll_duration, deadline - time.monotonic(), MAX_POLL_SECONDS)
            time.sleep(max(POLL_SECONDS, pause))

    def _poll(self, pending: Callable[[], list[str]]) -> list[str]:
        """Return what is pending.

        An API server that starts forbids requests until it has read the RBAC objects. So only the refusal of a ready
        one counts.
        """
        try:
            return pending()
        except _client.KubernetesError as error:
            if error.status != 403:
                raise
        try:
            self.client.wait_ready(0)
        except _client.KubernetesError as error:
            raise _client.KubernetesError(
                f"The API server {self.client.server} forbids requests, and is not ready", status=503
            ) from error
        return pending()

    def change_with_retries(self) -> list[str]:
        """Like L(change), but through transient errors. Return the last one when the time is over."""

        def try_change() -> list[str]:
            self.change()
            return []

        return self.wait(try_change)

    def build_result(self, waiting: Iterable[str] = ()) -> dict[str, Any]:
        return {**_node_plan.build_result(self.done), "waiting": list(waiting)}
