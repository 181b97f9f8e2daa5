"""Which workloads have pods that started before their namespace had the current CA bundle."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.modules import api_clients_info

WRITTEN = {"shop": "2027-01-02T12:00:00Z"}
BEFORE, AFTER = "2027-01-02T11:59:59Z", "2027-01-02T12:00:01Z"


def pod(
    *started: str | None, namespace: str = "shop", bundle: str | None = "kube-root-ca.crt", **metadata: Any
) -> dict[str, Any]:
    """A pod with a container for each start. None is a container that does not run."""
    sources: list[dict[str, Any]] = [{"serviceAccountToken": {"path": "token"}}]
    if bundle:
        sources.append({"configMap": {"name": bundle}})
    states: list[dict[str, Any]] = [
        {"running": {"startedAt": start}} if start else {"terminated": {}} for start in started
    ]
    return {
        "metadata": {"name": "web-1", "namespace": namespace, **metadata},
        "spec": {"volumes": [{"emptyDir": {}}, {"projected": {"sources": sources}}]},
        "status": {"containerStatuses": [{"state": state} for state in states]},
    }


def owned(kind: str, name: str, **labels: str) -> dict[str, Any]:
    return {"ownerReferences": [{"kind": kind, "name": name}], "labels": labels}


@pytest.mark.parametrize(
    ("pods", "expected"),
    [
        pytest.param([pod(BEFORE)], ["shop/pod/web-1"], id="started before"),
        pytest.param([pod(AFTER)], [], id="started after"),
        pytest.param([pod(AFTER, BEFORE)], ["shop/pod/web-1"], id="one container started before"),
        pytest.param([pod(None)], [], id="does not run"),
        pytest.param([pod(BEFORE, bundle=None)], [], id="has no bundle"),
        pytest.param([pod(BEFORE, bundle="settings")], [], id="has another ConfigMap"),
        pytest.param([pod(BEFORE, namespace="new")], [], id="namespace without a bundle"),
        pytest.param([{**pod(BEFORE), "spec": {}, "status": {}}], [], id="no volumes"),
        pytest.param(
            [pod(BEFORE, **owned("DaemonSet", "agent")), pod(BEFORE, **owned("DaemonSet", "agent"))],
            ["shop/daemonset/agent"],
            id="two pods of one workload",
        ),
    ],
)
def test_outdated_workloads(pods: list[dict[str, Any]], expected: list[str]) -> None:
    assert api_clients_info.find_outdated_workloads(pods, WRITTEN) == expected


@pytest.mark.parametrize(
    ("metadata", "expected"),
    [
        pytest.param({}, "shop/pod/web-1", id="pod without an owner"),
        pytest.param(owned("StatefulSet", "db"), "shop/statefulset/db", id="StatefulSet"),
        pytest.param(
            owned("ReplicaSet", "web-5d", **{"pod-template-hash": "5d"}), "shop/deployment/web", id="Deployment"
        ),
        pytest.param(owned("ReplicaSet", "web-5d"), "shop/replicaset/web-5d", id="ReplicaSet without a Deployment"),
    ],
)
def test_workload_of_a_pod(metadata: dict[str, Any], expected: str) -> None:
    assert api_clients_info.format_workload(pod(**metadata)) == expected


class Client:
    """Returns ConfigMaps as the API does."""

    def __init__(self, *config_maps: dict[str, Any]) -> None:
        self._config_maps = list(config_maps)

    def request(self, _method: str, _path: str, *, query: dict[str, str]) -> dict[str, Any]:
        assert query["fieldSelector"] == "metadata.name=kube-root-ca.crt"
        return {"items": self._config_maps}


@pytest.mark.parametrize(
    ("managed", "expected"),
    [
        pytest.param([{"time": BEFORE}, {"time": AFTER}], AFTER, id="last change"),
        pytest.param([{}], "2026-01-01T00:00:00Z", id="change without a time"),
        pytest.param(None, "2026-01-01T00:00:00Z", id="never changed"),
    ],
)
def test_time_at_which_a_bundle_was_written(managed: list[dict[str, str]] | None, expected: str) -> None:
    metadata = {"namespace": "shop", "creationTimestamp": "2026-01-01T00:00:00Z", "managedFields": managed}
    client: Any = Client({"metadata": metadata, "data": {"ca.crt": "pem"}})
    assert api_clients_info.read_bundles(client) == {"shop": ("pem", expected)}
