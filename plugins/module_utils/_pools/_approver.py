# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the program pool-approver. It runs on each master, and the one with the Lease decides on signing requests."""

from __future__ import annotations

import argparse
import time
from collections.abc import Mapping, Sequence
from typing import Any, Optional

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host, _http
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _lease
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _approval_plan, _model, _request

SETTINGS = f"/api/v1/namespaces/{_model.NAMESPACE}/configmaps/{_model.APPROVER_OBJECT}"
REQUESTS = {"labelSelector": _request.POOL_LABEL}

KEEP_SECONDS = 120
"""How long a decided request stays, so that its agent can read it."""
SWEEP_SECONDS = 15
CERTIFICATE_SECONDS = 600
"""How often the certificate is read again, which a run may have renewed."""


class Approver:
    """Decides on the requests of all pools, and deletes the Nodes of machines that are gone."""

    def __init__(self, client: _client.Client) -> None:
        self._client = client
        self._lease = _lease.Lease(client, namespace=_model.NAMESPACE, name=_model.APPROVER_OBJECT)
        self._swept = float("-inf")

    def step(self) -> None:
        """Do what is due, and wait until there may be more."""
        if not self._lease.is_held():
            time.sleep(_lease.RENEW_SECONDS)
            return
        listed = self._client.request("GET", _request.PATH, query=REQUESTS)
        requests = listed.get("items") or []
        if pending := [request for request in requests if not request["status"].get("conditions")]:
            self._decide(sorted(pending, key=lambda request: str(request["metadata"]["creationTimestamp"])))
        if time.monotonic() - self._swept > SWEEP_SECONDS:
            self._swept = time.monotonic()
            self._sweep([request for request in requests if request["status"].get("conditions")])
        self._client.await_change(_request.PATH, query=REQUESTS, since=listed["metadata"]["resourceVersion"], seconds=_lease.RENEW_SECONDS)

    def _settings(self) -> _approval_plan.Settings:
        return _approval_plan.settings(self._client.request("GET", SETTINGS)["data"]["settings.json"])

    def _decide(self, requests: Sequence[Mapping[str, Any]]) -> None:
        wanted = self._settings()
        nodes = {node["metadata"]["name"]: node for node in self._client.collection(_client.NODES.path())}
        for request in requests:
            if not self._lease.is_held():
                return
            decision = _approval_plan.decide(request, wanted=wanted, nodes=nodes)
            refusal = decision.refusal
            if decision.node:
                try:
                    nodes[decision.node["metadata"]["name"]] = self._client.request("POST", _client.NODES.path(), body=decision.node)
                except _client.KubernetesError as error:
                    # After other errors the Node may exist, so the list is outdated.
                    if not 400 <= error.status < 500:
                        raise
                    refusal = f"its Node cannot be created: {error}"
            self._answer(request, refusal)

    def _answer(self, request: Mapping[str, Any], refusal: str) -> None:
        name = request["metadata"]["name"]
        condition = {"type": "Denied" if refusal else "Approved", "status": "True", "reason": "PoolApprover", "message": refusal}
        try:
            self._client.request("PUT", f"{_request.PATH}/{name}/approval", body={**request, "status": {"conditions": [condition]}})
        except _client.KubernetesError as error:
            # One request that cannot be answered must not hold up the others.
            if not 400 <= error.status < 500:
                raise
            self._client.delete(f"{_request.PATH}/{name}", uid=request["metadata"]["uid"])
            _host.say(f"Deleted the request {name}: {error}")
        else:
            _host.say(f"Denied the request {name}: {refusal}." if refusal else f"Approved the request {name}.")

    def _sweep(self, decided: Sequence[Mapping[str, Any]]) -> None:
        for about in (request["metadata"] for request in decided):
            if _approval_plan.age(about["creationTimestamp"], now=time.time()) > KEEP_SECONDS and self._lease.is_held():
                self._client.delete(f"{_request.PATH}/{about['name']}", uid=about["uid"])
        nodes = self._client.collection(_client.NODES.path(), query={"labelSelector": _model.POOL})
        for about in (node["metadata"] for node in _approval_plan.vanished(nodes, wanted=self._settings(), now=time.time())):
            if self._lease.is_held() and self._client.delete(_client.NODES.path(name=about["name"]), uid=about["uid"]):
                _host.say(f"Deleted the Node {about['name']}, which has been silent for too long.")


def main(arguments: Optional[Sequence[str]] = None) -> None:
    parser = argparse.ArgumentParser(prog=_model.APPROVER, description="Decides which machines may join the pools of a cluster.")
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
