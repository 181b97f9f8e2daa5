# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the program pool-approver. It runs on each master, and the one with the Lease decides on signing requests."""

from __future__ import annotations

import argparse
import collections
import contextlib
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _lease
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _approval_plan, _model, _request
from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import one_line, show_name

SETTINGS = _client.CONFIG_MAPS.path(name=_model.APPROVER_OBJECT, namespace=_model.NAMESPACE)
REQUESTS = {"labelSelector": _request.POOL_LABEL}

PAGE = 50
"""Requests in memory at once. A token can send any number, each of more than a megabyte."""
SHARE = 50
"""Requests of one sender that a round works on. The others wait for the next round, so a flood delays only its own pool."""
RETRY_SECONDS = 15
"""How long a request is left alone that is still there after its turn. The API accepts some that can be neither answered nor deleted."""
KEEP_SECONDS = 120
"""How long a decided request stays, so that its agent can read it."""
SWEEP_SECONDS = 15
CERTIFICATE_SECONDS = 600
"""How often the certificate is read again, which a run may have renewed."""

Request = Mapping[str, Any]


@contextlib.contextmanager
def _alone(kind: str, thing: Mapping[str, Any]) -> Iterator[None]:
    """Keep the failure of the work on one object from the others. Its author chooses its content, so any exception may follow from it."""
    try:
        yield
    except Exception as error:
        _host.say(
            f"Skipped the {kind} {show_name(thing['metadata']['name'])}: {type(error).__name__}: {one_line(str(error))}"
        )


class Approver:
    """Decides on the requests of all pools, and deletes the Nodes of machines that are gone."""

    def __init__(self, client: _client.Client) -> None:
        self._client = client
        self._lease = _lease.Lease(client, namespace=_model.NAMESPACE, name=_model.APPROVER_OBJECT)
        self._swept = float("-inf")
        self._tried: dict[str, float] = {}
        self._known: Optional[tuple[_approval_plan.Settings, dict[str, _model.Node]]] = None

    def step(self) -> None:
        """Do one round, and wait until there may be more."""
        if not self._lease.is_held():
            time.sleep(_lease.RENEW_SECONDS)
            return
        self._tried = {uid: at for uid, at in self._tried.items() if time.monotonic() - at < RETRY_SECONDS}
        self._known, since = None, ""
        turns: collections.Counter[str] = collections.Counter()
        for page in _client.pages(self._client, _request.PATH, size=PAGE, query=REQUESTS):
            since = since or page["metadata"]["resourceVersion"]
            for request in page.get("items") or ():
                if not self._lease.is_held():
                    return
                # The API server writes this field.
                sender = request["spec"].get("username", "")
                if turns[sender] < SHARE and self._is_due(request):
                    turns[sender] += 1
                    self._work_on(request)
        if time.monotonic() - self._swept > SWEEP_SECONDS:
            self._swept = time.monotonic()
            self._forget_nodes()
        self._client.await_change(_request.PATH, query=REQUESTS, since=since, seconds=_lease.RENEW_SECONDS)

    def _is_due(self, request: Request) -> bool:
        about = request["metadata"]
        # A finalizer of its sender keeps a deleted request.
        if about["uid"] in self._tried or about.get("deletionTimestamp"):
            return False
        return (
            not _is_decided(request) or _approval_plan.age(about["creationTimestamp"], now=time.time()) > KEEP_SECONDS
        )

    def _work_on(self, request: Request) -> None:
        if _is_decided(request):
            with _alone("request", request):
                self._delete(request)
        else:
            # If these cannot be read, no request can be decided.
            wanted, nodes = self._known = self._known or (self._settings(), self._nodes())
            with _alone("request", request):
                self._answer(request, self._decide(request, wanted=wanted, nodes=nodes))
        self._tried[request["metadata"]["uid"]] = time.monotonic()

    def _settings(self) -> _approval_plan.Settings:
        return _approval_plan.settings(self._client.request("GET", SETTINGS)["data"]["settings.json"])

    def _nodes(self) -> dict[str, _model.Node]:
        return {node["metadata"]["name"]: node for node in self._client.collection(_client.NODES.path())}

    def _decide(self, request: Request, *, wanted: _approval_plan.Settings, nodes: dict[str, _model.Node]) -> str:
        """Why a request is denied. Empty if it is not, and its Node exists."""
        decision = _approval_plan.decide(request, wanted=wanted, nodes=nodes)
        # Reading the Nodes may have taken longer than the Lease lasts.
        if not self._lease.is_held():
            raise _client.KubernetesError("Another approver has the Lease now.")
        if decision.node:
            try:
                nodes[decision.node["metadata"]["name"]] = self._client.request(
                    "POST", _client.NODES.path(), body=decision.node
                )
            except _client.KubernetesError as error:
                if 400 <= error.status < 500:
                    return f"its Node cannot be created: {error}"
                # The Node may exist, so the list is outdated.
                self._known = None
                raise
        return decision.refusal

    def _answer(self, request: Request, refusal: str) -> None:
        name = request["metadata"]["name"]
        condition = {
            "type": "Denied" if refusal else "Approved",
            "status": "True",
            "reason": "PoolApprover",
            "message": refusal,
        }
        try:
            self._client.request(
                "PUT", _request.PATH / name / "approval", body={**request, "status": {"conditions": [condition]}}
            )
        except _client.KubernetesError as error:
            if not refusal and not 400 <= error.status < 500:
                raise
            self._delete(request)
            _host.say(f"Deleted the request {show_name(name)}: {one_line(str(error))}")
        else:
            _host.say(
                f"Denied the request {show_name(name)}: {refusal}."
                if refusal
                else f"Approved the request {show_name(name)}."
            )

    def _delete(self, request: Request) -> None:
        self._client.delete(_request.PATH / request["metadata"]["name"], uid=request["metadata"]["uid"])

    def _forget_nodes(self) -> None:
        wanted = self._settings()
        for node in self._client.collection(_client.NODES.path(), query={"labelSelector": _model.POOL}):
            if not self._lease.is_held():
                return
            with _alone("Node", node):
                name, uid = node["metadata"]["name"], node["metadata"]["uid"]
                if _approval_plan.vanished([node], wanted=wanted, now=time.time()) and self._client.delete(
                    _client.NODES.path(name=name), uid=uid
                ):
                    _host.say(f"Deleted the Node {name}, which has been silent for too long.")


def _is_decided(request: Request) -> bool:
    return bool((request.get("status") or {}).get("conditions"))


def main(arguments: Optional[Sequence[str]] = None) -> None:
    parser = argparse.ArgumentParser(
        prog=_model.APPROVER, description="Decides which machines may join the pools of a cluster."
    )
    for name in ("server", "ca", "certificate", "key"):
        parser.add_argument(f"--{name}", required=True)
    given = parser.parse_args(arguments)
    client = _client.Client(given.server, context=None, timeout=_lease.SECONDS / 4, patience=0)
    approver, loaded, said = Approver(client), float("-inf"), ""
    while True:
        try:
            if time.monotonic() - loaded > CERTIFICATE_SECONDS:
                client.use(_http.tls_context(ca=given.ca, certificate=given.certificate, key=given.key))
                loaded = time.monotonic()
            approver.step()
            said = ""
        except (_client.KubernetesError, _host.HostError) as error:
            # On a new cluster its rights and settings come later in the run.
            if str(error) != said:
                _host.say(f"{error} Trying again.")
            said, loaded = str(error), float("-inf")
            time.sleep(1)
