"""What the smoke test does with answers of the API that the integration tests cannot cause."""

from __future__ import annotations

from unittest import mock

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _client
from ansible_collections.quorate.kubernetes.plugins.module_utils._smoke import _cluster

POD = {"kind": "Pod", "metadata": {"name": "a"}}


@pytest.fixture
def client(monkeypatch: pytest.MonkeyPatch) -> mock.Mock:
    monkeypatch.setattr(_cluster, "POLL_SECONDS", 0)
    return mock.create_autospec(_client.Client, instance=True)


def test_pod_is_sent_again_until_admission_knows_its_priority_class(client: mock.Mock) -> None:
    client.apply.side_effect = [_client.KubernetesError("no PriorityClass with name", status=403), POD]
    assert _cluster.SmokeTestClient(client, "test").apply(POD) == POD


def test_lasting_refusal_is_an_error(client: mock.Mock, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_cluster, "ADMISSION_SECONDS", 0.01)
    client.apply.side_effect = _client.KubernetesError("a policy denies it", status=403)
    with pytest.raises(_client.KubernetesError, match="a policy denies it"):
        _cluster.SmokeTestClient(client, "test").apply(POD)


def test_deleted_pod_is_an_error(client: mock.Mock) -> None:
    client.list_objects.return_value = [POD]
    with pytest.raises(_client.KubernetesError, match="The pod b "):
        _cluster.SmokeTestClient(client, "test").list_pods("server", names=["a", "b"])


def test_only_ready_dns_servers_are_asked(client: mock.Mock) -> None:
    endpoints = [
        {"addresses": [f"10.244.{number}.2"], "nodeName": f"m{number}", "conditions": {"ready": number == 1}}
        for number in (1, 2)
    ]
    ports = [{"port": 9153, "protocol": "TCP"}, {"port": 1053, "protocol": "UDP"}]
    client.list_objects.return_value = [{"ports": ports, "endpoints": endpoints}, {"ports": None, "endpoints": None}]
    assert _cluster.SmokeTestClient(client, "test").list_dns_servers() == [("m1", "10.244.1.2", 1053)]
