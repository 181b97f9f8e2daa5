"""Disarming of alarms. etcdctl disarms all alarms, so the module first checks for alarms raised since the plan."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _client, _defragment_plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._defragment_plan import MaintenanceRefused
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd._model import (
    Alarm,
    EtcdCluster,
    EtcdError,
    Member,
)
from ansible_collections.quorate.kubernetes.plugins.modules import etcd_maintenance

MEMBERS = tuple(Member(number, f"m{number}", (f"p{number}",), (f"c{number}",)) for number in (1, 2, 3))
NOSPACE, CORRUPT, REMOVED_MEMBER = Alarm(2, "NOSPACE"), Alarm(3, "CORRUPT"), Alarm(9, "CORRUPT")


class FakeClient:
    """A fake client.

    Args:
        alarms: alarms that each request reports, in this order. The last entry repeats.
        lost_responses: number of disarm requests that succeed without a response.
    """

    def __init__(self, alarms: list[list[Alarm]], *, lost_responses: int = 0) -> None:
        self._alarms = alarms
        self._lost_responses = lost_responses
        self.disarmed = 0

    def read_cluster(self) -> EtcdCluster:
        current = self._alarms.pop(0) if len(self._alarms) > 1 else self._alarms[0]
        return EtcdCluster(1, MEMBERS, {}, tuple(current))

    def retry(self, arguments: list[str], *, timeout: float, done: Callable[[], bool]) -> str:
        assert arguments == ["alarm", "disarm"]
        assert timeout == 1
        for _response in range(self._lost_responses):
            self.disarmed += 1
            if done():
                return ""
        self.disarmed += 1
        return "OK"


def maintain(client: FakeClient, monkeypatch: pytest.MonkeyPatch) -> etcd_maintenance.EtcdMaintenance:
    monkeypatch.setattr(_client, "EtcdClient", lambda _connection: client)
    params: dict[str, Any] = dict.fromkeys(("endpoint", "ca", "certificate", "key", "etcdctl"), "")
    params.update(
        endpoints=[],
        compact="never",
        defragment="never",
        threshold=45,
        minimum_bytes=1,
        retain_revisions=0,
        free={},
        wait=1,
    )
    return etcd_maintenance.EtcdMaintenance(params)


@pytest.mark.parametrize(
    ("alarms", "lost_responses", "disarmed"),
    [
        pytest.param([[NOSPACE], [NOSPACE], []], 0, 1, id="no space"),
        pytest.param([[REMOVED_MEMBER], [REMOVED_MEMBER], []], 0, 1, id="alarm of a removed member"),
        pytest.param([[NOSPACE], []], 0, 0, id="already disarmed"),
        pytest.param([[NOSPACE], [NOSPACE], []], 1, 1, id="response lost, alarm disarmed"),
        pytest.param([[NOSPACE], [NOSPACE], [NOSPACE], []], 1, 2, id="response lost, alarm still active"),
    ],
)
def test_alarms_are_disarmed(
    monkeypatch: pytest.MonkeyPatch, alarms: list[list[Alarm]], lost_responses: int, disarmed: int
) -> None:
    client = FakeClient(alarms, lost_responses=lost_responses)
    maintenance = maintain(client, monkeypatch)
    maintenance.apply()
    assert client.disarmed == disarmed
    assert maintenance.cluster.alarms == ()


@pytest.mark.parametrize(
    ("alarms", "lost_responses", "disarmed"),
    [
        pytest.param([[NOSPACE], [NOSPACE, CORRUPT]], 0, 0, id="raised since the plan"),
        pytest.param(
            [[REMOVED_MEMBER], [REMOVED_MEMBER, CORRUPT]], 0, 0, id="raised in addition to one of a removed member"
        ),
        pytest.param([[NOSPACE], [NOSPACE], [NOSPACE, CORRUPT]], 1, 1, id="raised between two attempts"),
    ],
)
def test_new_corruption_alarm_is_not_disarmed(
    monkeypatch: pytest.MonkeyPatch, alarms: list[list[Alarm]], lost_responses: int, disarmed: int
) -> None:
    client = FakeClient(alarms, lost_responses=lost_responses)
    maintenance = maintain(client, monkeypatch)
    with pytest.raises(MaintenanceRefused, match="The data of m3 differs"):
        maintenance.apply()
    assert client.disarmed == disarmed


def test_alarm_is_not_disarmed_if_the_database_is_still_full(monkeypatch: pytest.MonkeyPatch) -> None:
    client = FakeClient([[NOSPACE]])
    maintenance = maintain(client, monkeypatch)
    monkeypatch.setattr(_defragment_plan, "list_full_members", lambda _cluster: ["m2"])
    with pytest.raises(EtcdError, match="m2 is still full"):
        maintenance.apply()
    assert client.disarmed == 0
