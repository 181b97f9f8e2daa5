"""The record of applied objects, which shows whether they have changed since."""

from __future__ import annotations

import copy
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _users
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _object_record

MAPS = "/api/v1/namespaces/default/configmaps"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
MAP: dict[str, Any] = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {
        "name": "settings",
        "uid": "1",
        "resourceVersion": "7",
        "managedFields": [{"manager": "quorate", "operation": "Apply", "apiVersion": "v1", "fieldsV1": {"f:data": {}}}],
    },
    "data": {"a": "1"},
}
DEPLOYMENT: dict[str, Any] = {
    "apiVersion": "apps/v1",
    "kind": "Deployment",
    "metadata": {"name": "web", "generation": 1},
    "spec": {"replicas": 2},
    "status": {"conditions": [{"type": "Available", "status": "True"}]},
}


@pytest.fixture(autouse=True)
def _temporary_record(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_object_record, "RECORD", str(tmp_path / "state/objects.json"))
    monkeypatch.setattr(_users, "get_user_id", lambda _name: -1)
    monkeypatch.setattr(_users, "get_group_id", lambda _name: -1)


class Server:
    """A fake API server. Like a real one, it returns list items without apiVersion and kind."""

    def __init__(self, *objects: tuple[str, Mapping[str, Any]]) -> None:
        self.objects = objects

    def get(self, path: str, *, query: Mapping[str, str]) -> dict[str, Any]:
        found = [
            entry
            for location, entry in self.objects
            if location == path and f"metadata.name={entry['metadata']['name']}" == query["fieldSelector"]
        ]
        return {
            "items": [
                {key: value for key, value in entry.items() if key not in ("apiVersion", "kind")} for entry in found
            ]
        }


def changed(entry: Mapping[str, Any], *path: str, to: Any) -> dict[str, Any]:
    """A copy with another value at a path."""
    result: dict[str, Any] = copy.deepcopy(dict(entry))
    parent = result
    for key in path[:-1]:
        parent = parent[key]
    parent[path[-1]] = to
    return result


def observed(*objects: tuple[str, Mapping[str, Any]]) -> dict[str, str | None]:
    _object_record.write_record(
        "addons", wanted="w", manager="quorate", objects={(MAPS, "settings"): MAP, (DEPLOYMENTS, "web"): DEPLOYMENT}
    )
    return _object_record.observe(Server(*objects))  # type: ignore[arg-type]


def test_host_without_a_record() -> None:
    assert not _object_record.exists()
    assert _object_record.observe(Server()) == {}  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("settings", "web", "same"),
    [
        pytest.param(MAP, DEPLOYMENT, True, id="unchanged"),
        pytest.param(changed(MAP, "metadata", "resourceVersion", to="9"), DEPLOYMENT, True, id="new resource version"),
        pytest.param(MAP, changed(DEPLOYMENT, "status", "replicas", to=2), True, id="changed status"),
        pytest.param(changed(MAP, "data", "a", to="2"), DEPLOYMENT, False, id="changed value"),
        pytest.param(changed(MAP, "data", "b", to="2"), DEPLOYMENT, False, id="added value"),
        pytest.param(changed(MAP, "metadata", "labels", to={"x": "y"}), DEPLOYMENT, False, id="added label"),
        pytest.param(changed(MAP, "metadata", "managedFields", to=[]), DEPLOYMENT, False, id="changed field ownership"),
        pytest.param(MAP, changed(DEPLOYMENT, "spec", "replicas", to=0), False, id="scaled manually"),
        pytest.param(
            MAP,
            changed(DEPLOYMENT, "status", "conditions", to=[{"type": "Available", "status": "False"}]),
            False,
            id="not available",
        ),
        pytest.param(changed(MAP, "metadata", "name", to="other"), DEPLOYMENT, False, id="deleted"),
    ],
)
def test_changes_are_detected(settings: Mapping[str, Any], web: Mapping[str, Any], *, same: bool) -> None:
    assert observed((MAPS, settings), (DEPLOYMENTS, web)) == {"addons": "w" if same else None}


def test_other_records_remain() -> None:
    assert observed((MAPS, MAP), (DEPLOYMENTS, DEPLOYMENT)) == {"addons": "w"}
    _object_record.write_record("mine", wanted="m", manager="me", objects={(MAPS, "settings"): MAP})
    assert _object_record.observe(Server((MAPS, MAP))) == {"addons": None, "mine": "m"}  # type: ignore[arg-type]


@pytest.mark.parametrize(
    ("first", "second", "same"),
    [
        pytest.param(([{"a": 1, "b": 2}], "x"), ([{"b": 2, "a": 1}], "x"), True, id="order of keys"),
        pytest.param(([{"a": 1}], "x"), ([{"a": 2}], "x"), False, id="changed value"),
        pytest.param(([{"a": 1}], "x"), ([{"a": 1}], "y"), False, id="another manager"),
    ],
)
def test_wanted_digest(first: tuple[Any, str], second: tuple[Any, str], *, same: bool) -> None:
    digests = [_object_record.compute_wanted_digest(objects, manager=manager) for objects, manager in (first, second)]
    assert (digests[0] == digests[1]) is same
