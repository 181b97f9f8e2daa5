"""The rounds of the approver, with failures that a real API server does not have on demand."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client, _lease
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import (
    _approval_plan,
    _approver,
    _model,
    _request,
)

OLD = "2020-01-01T00:00:00Z"


def request(name, sender="web", *, decided=False, **metadata):
    status = {"conditions": [{"type": "Denied"}]} if decided else {}
    return {
        "metadata": {"name": name, "uid": name, "creationTimestamp": OLD, **metadata},
        "spec": {"username": sender},
        "status": status,
    }


def silent_node(name):
    return {"metadata": {"name": name, "uid": name, "creationTimestamp": OLD, "labels": {_model.POOL: "web"}}}


class Api(_client.Client):
    """Serves requests in pages, and notes each change. One fails if its path has the word bad."""

    def __init__(self, requests, *, nodes=(), error=None):
        super().__init__("", context=None)
        self.requests, self.nodes, self.error, self.changes = requests, list(nodes), error, []

    def request(self, method, path, *, query=None, **_options):
        if method != "GET":
            self.changes.append((method, path.split("/")[-2 if method == "PUT" else -1]))
            if "bad" in path:
                raise self.error
            return {}
        if path == _request.PATH:
            end = (start := int(query.get("continue", 0))) + int(query["limit"])
            return {
                "items": self.requests[start:end],
                "metadata": {"resourceVersion": "1", "continue": self.requests[end:] and str(end)},
            }
        return {"items": self.nodes, "data": {"settings.json": '{"pools": {}, "forget_after": 30}'}}

    def await_change(self, *_arguments, **_options):
        pass


@pytest.fixture(autouse=True)
def _has_lease(monkeypatch):
    monkeypatch.setattr(_lease.Lease, "is_held", lambda _self: True)


@pytest.mark.parametrize(
    "error", [_client.KubernetesError("no", status=500), _client.KubernetesError("no"), UnicodeError(), KeyError()]
)
def test_failure_with_one_object_does_not_end_the_round(error):
    requests = [request("bad"), request("bad-old", decided=True), request("good"), request("old", decided=True)]
    api = Api(requests, nodes=[silent_node("bad-node"), silent_node("gone")], error=error)
    _approver.Approver(api).step()
    assert [one for one in api.changes if "bad" not in one[1]] == [
        ("PUT", "good"),
        ("DELETE", "old"),
        ("DELETE", "gone"),
    ]


def test_flood_of_one_token_does_not_delay_another():
    api = Api([*(request(f"flood-{number}") for number in range(500)), request("other", "db")])
    _approver.Approver(api).step()
    assert api.changes[_approver.MAX_REQUESTS_PER_SENDER :] == [("PUT", "other")]


def test_requests_that_stay_do_not_use_up_the_share_of_their_token():
    stuck = [request(f"bad-{number}") for number in range(_approver.MAX_REQUESTS_PER_SENDER)]
    api = Api(
        [*stuck, request("kept", decided=True, deletionTimestamp=OLD), request("good")],
        error=_client.KubernetesError("no"),
    )
    approver = _approver.Approver(api)
    approver.step()
    api.changes.clear()
    approver.step()
    assert api.changes == [("PUT", "good")]


def test_nodes_are_read_again_if_one_may_have_been_created(monkeypatch):
    api = Api([request("first"), request("second")])
    served, seen = api.request, []

    def lose_the_answer(method, path, **options):
        if method == "POST":
            api.nodes.append(options["body"])
            raise _client.KubernetesError("no answer")
        return served(method, path, **options)

    def decide(_request, *, nodes, **_options):
        seen.append(list(nodes))
        return (
            _approval_plan.ApprovalDecision("full")
            if nodes
            else _approval_plan.ApprovalDecision(node={"metadata": {"name": "web-1", "uid": "1"}})
        )

    monkeypatch.setattr(_approval_plan, "decide", decide)
    with mock.patch.object(api, "request", lose_the_answer):
        _approver.Approver(api).step()
    assert (seen, api.changes) == ([[], ["web-1"]], [("PUT", "second")])
