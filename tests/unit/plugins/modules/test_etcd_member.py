"""How long the module etcd_member waits for a new voter. Tests on real members cover the membership changes."""

from __future__ import annotations

import itertools
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    EtcdCluster,
    EtcdError,
    Member,
    MemberHealth,
    MemberStatus,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host
from ansible_collections.quorate.kubernetes.plugins.modules import etcd_member
from tests.clock import Clock

MEMBERS = tuple(Member(number, f"m{number}", (f"p{number}",), (f"c{number}",)) for number in (1, 2))
STATUS = MemberStatus(
    identity=1, version="3.7.3", storage="", leader=1, term=2, index=1, size=1, used=1, quota=1, learner=False
)
HEALTHY = MemberHealth(live=True, ready=True, status=STATUS)
UNHEALTHY = MemberHealth(live=False, ready=False, cause="connection refused")


class FakeClient:
    """A cluster whose second member has these states, in turn. None stands for a cluster without quorum."""

    def __init__(self, *states: MemberHealth | None) -> None:
        self._states = itertools.cycle(states)
        self.clock = Clock()
        self.requests: list[tuple[float, bool]] = []

    def read_cluster(self) -> EtcdCluster:
        state = next(self._states)
        self.requests.append((self.clock.monotonic(), state is HEALTHY))
        if state is None:
            raise EtcdError("No etcd member answers through the quorum.")
        return EtcdCluster(1, MEMBERS, {1: HEALTHY, 2: state})

    wait_for = _client.EtcdClient.wait_for

    def retry(self, *_arguments: Any, **_options: Any) -> None:
        """etcd accepts the change at once."""


def member(
    client: FakeClient, monkeypatch: pytest.MonkeyPatch, *, timeout: float, members: list[str] | None = None
) -> etcd_member.EtcdMember:
    monkeypatch.setattr(_client, "POLL_SECONDS", 0.005)
    monkeypatch.setattr(_host, "time", client.clock)
    connection = dict.fromkeys(("endpoint", "ca", "certificate", "key", "etcdctl"), "")
    params: dict[str, Any] = {**connection, "endpoints": [], "timeout": timeout, "members": members}
    module = etcd_member.EtcdMember(params)
    module._client = client  # type: ignore[assignment]
    return module


def test_new_voter_must_be_ready_without_interruption(monkeypatch: pytest.MonkeyPatch) -> None:
    client = FakeClient(HEALTHY, HEALTHY, UNHEALTHY, HEALTHY, None, *[HEALTHY] * 50)
    member(client, monkeypatch, timeout=5)._wait_until_stable("m2", 0.1)
    last_failure = max(at for at, healthy in client.requests if not healthy)
    assert client.requests[-1][0] - last_failure >= 0.1
    assert len(client.requests) > 6


def test_last_voter_must_be_ready_once(monkeypatch: pytest.MonkeyPatch) -> None:
    client = FakeClient(UNHEALTHY, HEALTHY)
    member(client, monkeypatch, timeout=5)._wait_until_stable("m2", 0)
    assert len(client.requests) == 2


@pytest.mark.parametrize(
    ("members", "seconds"),
    [
        pytest.param(["m1", "m2", "m3"], 5, id="another member follows"),
        pytest.param(None, 5, id="another member may follow"),
        pytest.param(["m1", "m2"], 0, id="last member"),
    ],
)
def test_promotion_waits_only_as_long_as_etcd_requires(
    monkeypatch: pytest.MonkeyPatch, members: list[str] | None, seconds: float
) -> None:
    """etcd accepts a membership change only after all voters have been connected for 5 s."""
    client = FakeClient(HEALTHY)
    member(client, monkeypatch, timeout=60, members=members)._promote(2)
    assert client.clock.monotonic() == pytest.approx(seconds, abs=0.01)


@pytest.mark.parametrize(
    ("states", "seconds", "words"),
    [
        pytest.param(
            [UNHEALTHY],
            0.0,
            r"within 0\.05 s it was not ready\. Seen last: m2 has not come back.*connection refused",
            id="never ready",
        ),
        pytest.param(
            [HEALTHY, UNHEALTHY],
            0.05,
            r"not ready for 0\.05 s without a break\. Seen last:.*connection refused",
            id="repeatedly not ready",
        ),
        pytest.param([HEALTHY, None], 0.05, r"Seen last: No etcd member answers", id="without quorum"),
    ],
)
def test_voter_that_does_not_stay_ready_is_an_error(
    monkeypatch: pytest.MonkeyPatch, states: list[MemberHealth | None], seconds: float, words: str
) -> None:
    with pytest.raises(EtcdError, match=f"m2 was promoted, but.*{words}"):
        member(FakeClient(*states), monkeypatch, timeout=0.05)._wait_until_stable("m2", seconds)
