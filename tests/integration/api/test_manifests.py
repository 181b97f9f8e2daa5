"""Tests of the module manifests with a real API server."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes import _object_record
from ansible_collections.quorate.kubernetes.plugins.modules import manifests

from . import harness

CRD: dict[str, Any] = {
    "apiVersion": "apiextensions.k8s.io/v1",
    "kind": "CustomResourceDefinition",
    "metadata": {"name": "ships.example.com"},
    "spec": {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"plural": "ships", "singular": "ship", "kind": "Ship"},
        "versions": [
            {
                "name": "v1",
                "served": True,
                "storage": True,
                "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
            }
        ],
    },
}


def config_map(namespace: str, data: dict[str, str]) -> dict[str, Any]:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "settings", "namespace": namespace},
        "data": data,
    }


def namespace(name: str) -> dict[str, Any]:
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}}


def deployment(namespace: str) -> dict[str, Any]:
    labels = {"app": "web"}
    pod = {"containers": [{"name": "web", "image": "example.com/web:1"}]}
    spec = {
        "replicas": 2,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": pod},
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "web", "namespace": namespace},
        "spec": spec,
    }


def actions(outcome: dict[str, Any]) -> dict[str, str]:
    return {entry["kind"]: entry["action"] for entry in outcome["objects"]}


def test_create_update_and_delete_objects(cluster: harness.Cluster) -> None:
    objects = [config_map("shop", {"a": "1", "b": "2"}), namespace("shop")]

    predicted = cluster.run_module("manifests", objects=objects, check_mode=True)
    assert predicted["changed"]
    assert cluster.get("namespace", "shop") is None

    created = cluster.run_module("manifests", objects=objects)
    assert created["changed"]
    assert actions(created) == actions(predicted) == {"Namespace": "created", "ConfigMap": "created"}
    assert cluster.get("configmap", "settings", "--namespace", "shop")["data"] == {"a": "1", "b": "2"}

    unchanged = cluster.run_module("manifests", objects=objects)
    assert not unchanged["changed"]
    assert unchanged["diff"] == []

    changed = cluster.run_module("manifests", objects=[config_map("shop", {"a": "3"})])
    assert changed["changed"]
    assert cluster.get("configmap", "settings", "--namespace", "shop")["data"] == {"a": "3"}
    assert "b: " in changed["diff"][0]["before"]
    assert "b: " not in changed["diff"][0]["after"]

    deleted = cluster.run_module("manifests", objects=objects, state="absent", wait=True, wait_timeout=60)
    assert actions(deleted) == {"ConfigMap": "deleted", "Namespace": "deleted"}
    assert cluster.get("namespace", "shop") is None
    assert not cluster.run_module("manifests", objects=objects, state="absent", wait=True)["changed"]


def test_only_managed_fields_are_reset(cluster: harness.Cluster) -> None:
    cluster.run_module("manifests", objects=[config_map("default", {"managed": "1"})])
    cluster.kubectl(
        "patch", "configmap", "settings", "--type", "merge", "--patch", '{"data": {"managed": "2", "unmanaged": "3"}}'
    )
    assert cluster.run_module("manifests", objects=[config_map("default", {"managed": "1"})])["changed"]
    assert cluster.get("configmap", "settings")["data"] == {"managed": "1", "unmanaged": "3"}
    cluster.kubectl("delete", "configmap", "settings")


def test_existing_objects_become_managed(cluster: harness.Cluster) -> None:
    cluster.create(config_map("default", {"a": "1", "b": "1"}))
    assert cluster.run_module("manifests", objects=[config_map("default", {"a": "1", "b": "1"})])["changed"]
    assert not cluster.run_module("manifests", objects=[config_map("default", {"a": "1", "b": "1"})])["changed"]
    cluster.kubectl("delete", "configmap", "settings")


def test_custom_resource_and_its_definition_can_be_created_in_one_call(cluster: harness.Cluster) -> None:
    ship = {"apiVersion": "example.com/v1", "kind": "Ship", "metadata": {"name": "beagle"}, "sails": 3}
    assert actions(cluster.run_module("manifests", objects=[ship, CRD], check_mode=True)) == {
        "CustomResourceDefinition": "created",
        "Ship": "created",
    }
    assert cluster.run_module("manifests", objects=[ship, CRD])["changed"]
    assert cluster.get("ships", "beagle")["sails"] == 3
    assert not cluster.run_module("manifests", objects=[ship, CRD])["changed"]
    assert cluster.run_module("manifests", objects=[ship, CRD], state="absent", wait=True)["changed"]
    assert not cluster.run_module("manifests", objects=[ship, CRD], state="absent")["changed"]


def test_all_invalid_objects_are_reported_and_nothing_is_changed(cluster: harness.Cluster) -> None:
    invalid = {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": "wrong"},
        "spec": {"ports": [{"port": 99999}]},
    }
    unknown = {"apiVersion": "example.com/v7", "kind": "Unknown", "metadata": {"name": "unknown"}}
    failed = cluster.run_module("manifests", objects=[config_map("default", {"a": "1"}), invalid, unknown])
    assert failed["failed"]
    assert "Service default/wrong" in failed["msg"] or "Service wrong" in failed["msg"]
    assert "knows no kind Unknown of example.com/v7" in failed["msg"]
    assert cluster.get("configmap", "settings") is None


def test_wait_for_a_deployment(cluster: harness.Cluster) -> None:
    cluster.create_node("wait-1")
    objects = [namespace("wait"), deployment("wait")]
    with harness.SimulatedKubelets(cluster, "wait", nodes=["wait-1"]):
        done = cluster.run_module("manifests", objects=objects, wait=True, wait_timeout=60)
        assert done["changed"]
        assert done["waiting"] == []
        assert cluster.get("deployment", "web", "--namespace", "wait")["status"]["availableReplicas"] == 2
        assert cluster.run_module("manifests", objects=objects, state="absent", wait=True, wait_timeout=60)["changed"]


def test_timeout_reports_the_cause(cluster: harness.Cluster) -> None:
    objects = [namespace("timeout"), deployment("timeout")]
    failed = cluster.run_module("manifests", objects=objects, wait=True, wait_timeout=3)
    assert failed["failed"]
    assert failed["changed"]
    assert "Deployment timeout/web: 0 of 2 replicas available" in failed["msg"]
    assert "within 3 s" in failed["msg"]
    assert cluster.get("deployment", "web", "--namespace", "timeout") is not None
    # The next run changes nothing, but must fail too, because the Deployment is still not available.
    second_run = cluster.run_module("manifests", objects=objects, wait=True, wait_timeout=1)
    assert second_run["failed"]
    assert not second_run["changed"]
    cluster.kubectl("delete", "namespace", "timeout", "--wait=false")


def test_record_shows_whether_objects_are_up_to_date(
    cluster: harness.Cluster, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(_object_record, "RECORD", str(tmp_path / "state/objects.json"))
    cluster.create_node("record-1")
    objects = [namespace("record"), config_map("record", {"a": "1"}), deployment("record"), CRD]
    parameters = {
        "documents": json.dumps(objects),
        "state": "present",
        "field_manager": "quorate",
        "record": "test",
        "wait_part": None,
    }
    parameters = {name: option.get("default") for name, option in manifests.ARGUMENT_SPEC.items()} | parameters

    def apply(*, wait: bool = False) -> bool:
        return bool(
            manifests.run({**parameters, **cluster.access(), "wait": wait, "wait_timeout": 60}, check_mode=False)[
                "changed"
            ]
        )

    def is_up_to_date() -> bool:
        return _object_record.observe(cluster.client()) == {
            "test": _object_record.compute_wanted_digest(objects, manager="quorate")
        }

    with harness.SimulatedKubelets(cluster, "record", nodes=["record-1"]):
        assert apply(wait=True)
        assert is_up_to_date()
        cluster.kubectl("label", "configmap", "settings", "--namespace", "record", "a=b")
        assert not is_up_to_date()
        assert not apply(), "a label that is not managed was changed"
        assert is_up_to_date()
        cluster.kubectl("delete", "configmap", "settings", "--namespace", "record")
        assert not is_up_to_date()
        assert apply()
        assert is_up_to_date()
        manifests.run(
            {**parameters, **cluster.access(), "state": "absent", "wait": True, "wait_timeout": 60}, check_mode=False
        )
        assert not is_up_to_date()


def test_check_mode_without_an_api_server(cluster: harness.Cluster) -> None:
    predicted = cluster.run_module(
        "manifests", objects=[namespace("new")], server="https://127.0.0.1:1", check_mode=True
    )
    assert predicted["changed"]
    assert "127.0.0.1:1" in predicted["msg"]


# --- with the action ---------------------------------------------------------------------------------------------------


def test_secrets_are_not_in_the_output(cluster: harness.Cluster) -> None:
    text = """
apiVersion: v1
kind: Secret
metadata: {name: token, annotations: {date: 2026-01-02}}
stringData: {word: %s}
---
"""
    objects = [config_map("default", {"a": "1"})]
    created = cluster.run_playbook("manifests", objects=objects, text=text % "sesame-open-1")
    unchanged = cluster.run_playbook("manifests", objects=objects, text=text % "sesame-open-1")
    changed = cluster.run_playbook("manifests", objects=objects, text=text % "sesame-open-2")
    assert [created["changed"], unchanged["changed"], changed["changed"]] == [True, False, True]
    assert [created["executions"], unchanged["executions"]] == [1, 1]
    assert actions(changed) == {"Secret": "updated", "ConfigMap": "unchanged"}
    assert cluster.get("secret", "token")["metadata"]["annotations"] == {"date": "2026-01-02"}
    for outcome in (created, unchanged, changed):
        for secret in ("sesame", "c2VzYW1l", "PRIVATE KEY"):
            assert secret not in outcome["output"]
    assert "(secret, changed)" in changed["output"]
    cluster.kubectl("delete", "secret/token", "configmap/settings")


def test_files_become_the_objects_that_kubectl_makes(cluster: harness.Cluster, tmp_path: Path) -> None:
    (tmp_path / "a.yaml").write_text(
        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: read}\ndata:\n  start: 22:30\n  match: =\n  rule: '{{ $labels.pod }} 🔥'\n"
        '  odd: "\\N\\L\\P\\_\\x7f\\0\\ufeff é"\n  no: |\n    last',
        encoding="utf-16",
    )
    theirs = json.loads(cluster.kubectl("apply", f"--filename={tmp_path}", "--dry-run=server", "--output=json"))
    created = cluster.run_playbook("manifests", files=[str(tmp_path)])
    assert (created["changed"], cluster.get("configmap", "read")["data"]) == (True, theirs["data"]), created.get("msg")
    cluster.kubectl("delete", "configmap", "read")


def test_exported_object_is_applied_again(cluster: harness.Cluster) -> None:
    cluster.kubectl("create", "configmap", "exported", "--from-literal=a=1")
    exported = cluster.get("configmap", "exported", "--show-managed-fields")
    cluster.kubectl("delete", "configmap", "exported")
    assert actions(cluster.run_module("manifests", objects=[exported])) == {"ConfigMap": "created"}
    assert actions(cluster.run_module("manifests", objects=[exported])) == {"ConfigMap": "unchanged"}
    cluster.kubectl("delete", "configmap", "exported")


def test_refusal_of_a_secret_does_not_quote_it(cluster: harness.Cluster) -> None:
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "quoted"}, "stringData": ["sesame-open"]}
    assert "sesame" not in cluster.run_playbook("manifests", objects=[secret])["output"]
    # The API server quotes an invalid label, as a webhook may quote anything.
    secret.update(stringData={"word": "sesame open"}, metadata={"name": "quoted", "labels": {"word": "sesame open"}})
    message = cluster.run_module("manifests", objects=[secret])["msg"]
    assert ("sesame" in message, 'Invalid value: "(secret)"' in message) == (False, True), message


def test_long_wait_prints_its_progress(cluster: harness.Cluster) -> None:
    objects = [namespace("progress"), deployment("progress")]
    failed = cluster.run_playbook("manifests", objects=objects, wait=True, wait_timeout=16)
    assert failed["failed"]
    assert failed["changed"]
    assert failed["executions"] == 2
    assert "localhost: waiting for 1" in failed["output"]
    assert "within 16 s: Deployment progress/web: 0 of 2 replicas available" in failed["msg"]
    cluster.kubectl("delete", "namespace", "progress", "--wait=false")


def test_check_mode_without_a_ca(cluster: harness.Cluster) -> None:
    predicted = cluster.run_playbook(
        "manifests", objects=[namespace("new")], pki_directory="/nonexistent", check_mode=True
    )
    assert predicted["changed"]
    assert predicted["executions"] == 0
    assert (
        "There is no CA kubernetes in /nonexistent"
        in cluster.run_playbook("manifests", objects=[namespace("new")], pki_directory="/nonexistent")["msg"]
    )
