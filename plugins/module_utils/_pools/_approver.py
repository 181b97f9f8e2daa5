# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the program pool-approver.

It runs on each master, and the one with the Lease decides on signing requests.
"""

from __future__ import annotations

import argparse
import collections
import contextlib
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Optional

from .._host import _host, _http
from .._kubernetes import _client, _lease
from .._problem import show_name, to_one_line
from .._timestamp import parse_api_time
from . import _approval_plan, _model, _request

SETTINGS_PATH = _client.CONFIG_MAPS.path(name=_model.APPROVER_OBJECT, namespace=_model.NAMESPACE)
REQUEST_QUERY = {"labelSelector": _request.POOL_LABEL}

PAGE_SIZE = 50
"""Requests in memory at once. A token can send any number, each of more than a megabyte."""
MAX_REQUESTS_PER_SENDER = 50
"""Requests of one sender that a round works on.

The others wait for the next round, so a flood delays only its own pool.
"""
RETRY_SECONDS = 15
"""How long a request is left alone that is still there after its turn.

The API accepts some that can be neither answered nor deleted.
"""
KEEP_SECONDS = 120
"""How long a decided request stays, so that its agent can read it."""
SWEEP_SECONDS = 15
CERTIFICATE_SECONDS = 600
"""How often the certificate is read again, which a run may have renewed."""

Request = Mapping[str, Any]


@contextlib.contextmanager
def _skip_on_error(kind: str, api_object: Mapping[str, Any]) -> Iterator[None]:
    """Log a failure of the work on one object, so that the others are still served.

    Its author chooses its content, so any exception may follow from it.
    """
    try:
        yield
    except Exception as error:
        name = show_name(api_object["metadata"]["name"])
        _host.log(f"Skipped the {kind} {name}: {type(error).__name__}: {to_one_line(str(error))}")


class Approver:
    """Decides on the requests of all pools, and deletes the Nodes of machines that are gone."""

    def __init__(self, client: _client.Client) -> None:
        self._client = client
        self._lease = _lease.Lease(client, namespace=_model.NAMESPACE, name=_model.APPROVER_OBJECT)
        self._swept_at = float("-inf")
        self._tried_at: dict[str, float] = {}
        self._round_cache: Optional[tuple[_approval_plan.ApproverSettings, dict[str, _model.Node]]] = None

    def step(self) -> None:
        """Do one round, and wait until there may be more."""
        if not self._lease.is_held():
            time.sleep(_lease.RENEW_SECONDS)
            return
        self._tried_at = {uid: at for uid, at in self._tried_at.items() if time.monotonic() - at < RETRY_SECONDS}
        self._round_cache = None
        since = ""
        requests_by_sender: collections.Counter[str] = collections.Counter()
        for page in _client.list_pages(self._client, _request.PATH, size=PAGE_SIZE, query=REQUEST_QUERY):
            since = since or page["metadata"]["resourceVersion"]
            for request in page.get("items") or ():
                if not self._lease.is_held():
                    return
                # The API server writes this field.
                sender = request["spec"].get("username", "")
                if requests_by_sender[sender] < MAX_REQUESTS_PER_SENDER and self._is_due(request):
                    requests_by_sender[sender] += 1
                    self._process(request)
        if time.monotonic() - self._swept_at > SWEEP_SECONDS:
            self._swept_at = time.monotonic()
            self._delete_silent_nodes()
        self._client.await_change(_request.PATH, query=REQUEST_QUERY, since=since, seconds=_lease.RENEW_SECONDS)

    def _is_due(self, request: Request) -> bool:
        """Whether a request has to be answered, or is old enough to be deleted."""
        metadata = request["metadata"]
        # A finalizer of its sender keeps a deleted request.
        if metadata["uid"] in self._tried_at or metadata.get("deletionTimestamp"):
            return False
        if not _is_decided(request):
            return True
        return time.time() - parse_api_time(metadata["creationTimestamp"]) > KEEP_SECONDS

    def _process(self, request: Request) -> None:
        if _is_decided(request):
            with _skip_on_error("request", request):
                self._delete(request)
        else:
            # If these cannot be read, no request can be decided.
            if self._round_cache is None:
                self._round_cache = (self._read_settings(), self._read_nodes())
            wanted, nodes = self._round_cache
            with _skip_on_error("request", request):
                refusal = self._decide(request, wanted=wanted, nodes=nodes)
                self._answer(request, refusal)
        self._tried_at[request["metadata"]["uid"]] = time.monotonic()

    def _read_settings(self) -> _approval_plan.ApproverSettings:
        config_map = self._client.request("GET", SETTINGS_PATH)
        return _approval_plan.parse_settings(config_map["data"]["settings.json"])

    def _read_nodes(self) -> dict[str, _model.Node]:
        return {node["metadata"]["name"]: node for node in self._client.list_objects(_client.NODES.path())}

    def _decide(
        self, request: Request, *, wanted: _approval_plan.ApproverSettings, nodes: dict[str, _model.Node]
    ) -> str:
        """Return why a request is denied. If it is not, see that its Node exists, and return an empty string."""
        decision = _approval_plan.decide(request, wanted=wanted, nodes=nodes)
        # Reading the Nodes may have taken longer than the Lease lasts.
        if not self._lease.is_held():
            raise _client.KubernetesError("Another approver has the Lease now.")
        if decision.node:
            name = decision.node["metadata"]["name"]
            try:
                nodes[name] = self._client.request("POST", _client.NODES.path(), body=decision.node)
            except _client.KubernetesError as error:
                if 400 <= error.status < 500:
                    return f"its Node cannot be created: {error}"
                # The Node may exist, so the list is outdated.
                self._round_cache = None
                raise
        return decision.refusal

    def _answer(self, request: Request, refusal: str) -> None:
        """Approve or deny a request. Delete it if the API does not take the answer."""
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
            _host.log(f"Deleted the request {show_name(name)}: {to_one_line(str(error))}")
            return
        if refusal:
            _host.log(f"Denied the request {show_name(name)}: {refusal}.")
        else:
            _host.log(f"Approved the request {show_name(name)}.")

    def _delete(self, request: Request) -> None:
        self._client.delete(_request.PATH / request["metadata"]["name"], uid=request["metadata"]["uid"])

    def _delete_silent_nodes(self) -> None:
        wanted = self._read_settings()
        for node in self._client.list_objects(_client.NODES.path(), query={"labelSelector": _model.POOL}):
            if not self._lease.is_held():
                return
            with _skip_on_error("Node", node):
                name = node["metadata"]["name"]
                uid = node["metadata"]["uid"]
                if not _approval_plan.select_silent_nodes([node], wanted=wanted, now=time.time()):
                    continue
                if self._client.delete(_client.NODES.path(name=name), uid=uid):
                    _host.log(f"Deleted the Node {name}, which has been silent for too long.")


def _is_decided(request: Request) -> bool:
    return bool((request.get("status") or {}).get("conditions"))


def main(arguments: Optional[Sequence[str]] = None) -> None:
    parser = argparse.ArgumentParser(
        prog=_model.APPROVER, description="Decides which machines may join the pools of a cluster."
    )
    for name in ("server", "ca", "certificate", "key"):
        parser.add_argument(f"--{name}", required=True)
    options = parser.parse_args(arguments)
    client = _client.Client(options.server, context=None, timeout=_lease.DURATION_SECONDS / 4, retry_seconds=0)
    approver = Approver(client)
    loaded_at = float("-inf")
    last_error = ""
    while True:
        try:
            if time.monotonic() - loaded_at > CERTIFICATE_SECONDS:
                client.use(_http.create_tls_context(ca=options.ca, certificate=options.certificate, key=options.key))
                loaded_at = time.monotonic()
            approver.step()
            last_error = ""
        except (_client.KubernetesError, _host.HostError) as error:
            # On a new cluster its rights and settings come later in the run.
            if str(error) != last_error:
                _host.log(f"{error} Trying again.")
            last_error = str(error)
            loaded_at = float("-inf")
            time.sleep(1)
