"""Two drains that judge at the same moment, which a real API server cannot be made to show."""

from __future__ import annotations

import uuid
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _replica_guard

from .test_replicas import owned_by, pod


class FakeApi:
    """A StatefulSet whose pods are all ready. It serves one pod on a page."""

    def __init__(self, replicas: int) -> None:
        ready = {"type": "Ready", "status": "True"}
        self.pods = [pod(ready, uid=str(number), **owned_by("StatefulSet", "web")) for number in range(replicas)]
        self.workload = {"metadata": {"uid": uuid.uuid4().hex}, "spec": {"replicas": replicas, "selector": {}}}
        self.pages = 0

    def get(self, _path: str) -> Any:
        return self.workload

    def request(self, _method: str, _path: str, *, query: Any) -> Any:
        self.pages += 1
        number = int(query.get("continue", 0))
        return {"items": [self.pods[number]], "metadata": {"continue": str(number + 1)}}


def build_guard(api: Any) -> _replica_guard.ReplicaGuard:
    return _replica_guard.ReplicaGuard(api, last_replica="wait", surge=False, seconds=0, since=0)


def test_second_drain_waits_until_the_first_has_evicted() -> None:
    api = FakeApi(2)
    with build_guard(api).judge(api.pods[0]) as first, build_guard(api).judge(api.pods[1]) as second:
        assert (first.hold, second.hold) == ("", "another drain works on StatefulSet shop/web")
    with build_guard(api).judge(api.pods[1]) as second:
        assert not second.hold


def test_large_workload_is_read_only_up_to_another_ready_pod() -> None:
    api = FakeApi(2000)
    with build_guard(api).judge(api.pods[0]) as verdict:
        assert (verdict, api.pages) == (_replica_guard.Verdict(), 2)
