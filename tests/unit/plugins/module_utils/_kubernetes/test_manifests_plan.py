"""Validation, order and plans of Kubernetes objects to apply or delete."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _manifests_plan


def kube_object(kind: str = "ConfigMap", name: str = "x", version: str = "v1", **more: Any) -> dict[str, Any]:
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, **more.pop("metadata", {})}, **more}


@pytest.mark.parametrize(
    ("objects", "problem"),
    [
        pytest.param([{"kind": "Pod", "metadata": {"name": "x"}}], "object 1: Pod has no apiVersion", id="no version"),
        pytest.param(
            [{"apiVersion": "v1", "metadata": {"name": "x"}}], "object 1: the object has no kind", id="no kind"
        ),
        pytest.param([{"apiVersion": "v1", "kind": "Pod"}], "has no metadata.name", id="no metadata"),
        pytest.param([kube_object(name="")], "has no metadata.name", id="empty name"),
        pytest.param(
            [{}, kube_object(name="")],
            "has no apiVersion, kind, metadata.name; object 2: ConfigMap has",
            id="several problems",
        ),
    ],
)
def test_invalid_objects(objects: list[Any], problem: str) -> None:
    with pytest.raises(_manifests_plan.ManifestError) as error:
        _manifests_plan.require_identities(objects)
    assert problem in str(error.value)


@pytest.mark.parametrize(
    ("given", "ordered"),
    [
        pytest.param(["Deployment", "Namespace"], ["Namespace", "Deployment"], id="namespace first"),
        pytest.param(
            ["Ship", "CustomResourceDefinition"],
            ["CustomResourceDefinition", "Ship"],
            id="definition before its objects",
        ),
        pytest.param(["RoleBinding", "Role", "ServiceAccount"], ["ServiceAccount", "Role", "RoleBinding"], id="roles"),
        pytest.param(
            ["ValidatingWebhookConfiguration", "Deployment", "Ship"],
            ["Deployment", "Ship", "ValidatingWebhookConfiguration"],
            id="webhook configuration last",
        ),
        pytest.param(["Ship", "Boat"], ["Ship", "Boat"], id="unknown kinds keep their order"),
    ],
)
def test_order(given: list[str], ordered: list[str]) -> None:
    assert [
        entry["kind"] for entry in _manifests_plan.sort_by_dependencies([kube_object(kind) for kind in given])
    ] == ordered


def owned(fields: dict[str, Any], manager: str = "quorate", operation: str = "Apply") -> dict[str, Any]:
    return {
        "managedFields": [
            {"manager": manager, "operation": operation, "apiVersion": "v1", "fieldsV1": fields, "time": "now"}
        ]
    }


LIVE = kube_object(
    data={"a": "1"}, metadata={**owned({"f:data": {}}), "resourceVersion": "7", "uid": "u", "generation": 3}
)


@pytest.mark.parametrize(
    ("live", "result", "action"),
    [
        pytest.param(None, kube_object(data={"a": "1"}), "created", id="missing"),
        pytest.param(None, None, "created", id="missing, without a dry run"),
        pytest.param(LIVE, {**LIVE, "metadata": {**LIVE["metadata"], "resourceVersion": "8"}}, "unchanged", id="same"),
        pytest.param(LIVE, {**LIVE, "status": {"phase": "x"}}, "unchanged", id="changed status"),
        pytest.param(LIVE, {**LIVE, "data": {"a": "2"}}, "updated", id="changed value"),
        pytest.param(
            LIVE,
            {**LIVE, "metadata": {"name": "x", **owned({"f:data": {"f:a": {}}})}},
            "updated",
            id="changed field ownership",
        ),
        pytest.param(LIVE, None, "unchanged", id="without a dry run, up to date"),
        pytest.param({**LIVE, "data": {"a": "2"}}, None, "updated", id="without a dry run, changed value"),
    ],
)
def test_plan_present(live: Any, result: Any, action: str) -> None:
    step = _manifests_plan.plan_present(kube_object(data={"a": "1"}), live=live, result=result, manager="quorate")
    assert step.action == action


def test_plan_absent() -> None:
    name = _manifests_plan.identify(kube_object())
    assert _manifests_plan.plan_absent(name, live=None).action == "unchanged"
    assert _manifests_plan.plan_absent(name, live=LIVE).action == "deleted"


def test_essence_has_no_server_managed_fields() -> None:
    assert _manifests_plan.strip_server_fields({**LIVE, "status": {"a": 1}}) == kube_object(data={"a": "1"})


@pytest.mark.parametrize(
    ("metadata", "count"),
    [
        pytest.param(owned({}), 1, id="own manager"),
        pytest.param(owned({}, manager="kubectl"), 0, id="other manager"),
        pytest.param(owned({}, operation="Update"), 0, id="other operation"),
        pytest.param({}, 0, id="no managed fields"),
    ],
)
def test_owned_fields(metadata: dict[str, Any], count: int) -> None:
    assert len(_manifests_plan.list_owned_fields({"metadata": metadata}, "quorate")) == count


@pytest.mark.parametrize(
    ("live", "wanted", "expected"),
    [
        pytest.param({"a": 1, "b": 2}, {"a": 1}, True, id="additional field"),
        pytest.param({"a": 1}, {"a": 1, "b": 2}, False, id="missing field"),
        pytest.param({"a": [{"b": 1, "c": 2}]}, {"a": [{"b": 1}]}, True, id="list of dicts"),
        pytest.param({"a": [1, 2]}, {"a": [1]}, False, id="longer list"),
        pytest.param({"a": "1"}, {"a": 1}, False, id="other type"),
    ],
)
def test_contains(live: Any, wanted: Any, expected: bool) -> None:
    assert _manifests_plan.contains(live, wanted) is expected


def test_defined_kinds() -> None:
    spec = {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"kind": "Ship", "plural": "ships"},
        "versions": [{"name": "v1"}, {"name": "v2"}],
    }
    definition = kube_object("CustomResourceDefinition", spec=spec)
    assert _manifests_plan.find_defined_kinds([definition, kube_object()]) == {
        ("example.com/v1", "Ship"): ("ships", True),
        ("example.com/v2", "Ship"): ("ships", True),
    }


def test_report_lists_all_objects_and_the_diff_of_changed_ones() -> None:
    steps = [
        _manifests_plan.plan_present(kube_object(name="a", data={"k": "v"}), live=None, result=None, manager="q"),
        _manifests_plan.plan_present(kube_object(name="x", data={"a": "1"}), live=LIVE, result=None, manager="q"),
    ]
    report = _manifests_plan.build_result(steps)
    assert report["changed"]
    assert [entry["action"] for entry in report["objects"]] == ["created", "unchanged"]
    assert [entry["after_header"] for entry in report["diff"]] == ["ConfigMap a"]
    assert "k: v" in report["diff"][0]["after"]
    assert not _manifests_plan.build_result(steps[1:])["changed"]


@pytest.mark.parametrize(
    ("present", "terminal", "text"),
    [
        pytest.param(True, False, "Not ready within 7 s: because", id="ready"),
        pytest.param(False, False, "Not gone within 7 s: because", id="deleted"),
        pytest.param(True, True, "Not ready and waiting longer cannot help: because", id="terminal"),
    ],
)
def test_error_after_the_timeout(present: bool, terminal: bool, text: str) -> None:
    assert _manifests_plan.format_wait_failure(
        _manifests_plan.PendingObjects(("because",), terminal), present=present, seconds=7
    ).startswith(text)


def test_new_namespaces() -> None:
    steps = [
        _manifests_plan.plan_present(kube_object("Namespace", "new"), live=None, result=None, manager="q"),
        _manifests_plan.plan_present(
            kube_object("Namespace", "old"), live=kube_object("Namespace", "old"), result=None, manager="q"
        ),
    ]
    assert _manifests_plan.find_new_namespaces(steps) == {"new"}


def test_plan_without_an_api_server() -> None:
    assert [step.action for step in _manifests_plan.plan_without_server([kube_object()], present=True)] == ["created"]
    assert [step.action for step in _manifests_plan.plan_without_server([kube_object()], present=False)] == [
        "unchanged"
    ]
