"""Records, deletion and health of add-ons, with a real API server."""

from __future__ import annotations

import dataclasses
import json

from ansible_collections.quorate.kubernetes.plugins.module_utils._addons import _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._manifests_plan import identify


def thing(kind, name, version="v1", **rest):
    return {"apiVersion": version, "kind": kind, **rest, "metadata": {"name": name, **rest.get("metadata", {})}}


def names(*things):
    return [dataclasses.asdict(identify(one)) for one in things]


def apply(cluster, *things):
    assert not cluster.run_module("manifests", objects=things).get("failed")


def record(cluster, name, **fields):
    assert cluster.run_module("addon_records", records={name: _model.serialize_record(_model.AddonRecord(**fields))})[
        "changed"
    ]


def test_only_own_objects_without_data_are_deleted(cluster):
    own, foreign = (
        thing("Secret", "own", stringData={"a": "hunter22"}),
        thing("ConfigMap", "foreign", data={"a": "theirs"}),
    )
    claim = thing(
        "PersistentVolumeClaim",
        "data",
        spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
    )
    role, old = (thing("ClusterRole", name, "rbac.authorization.k8s.io/v1") for name in ("still-wanted", "old-version"))
    apply(cluster, own, claim, role, old)
    cluster.create(foreign)
    record(cluster, "leaves")
    former = [
        {**names(role)[0], "namespace": "ignored"},
        {**names(old)[0], "api_version": "rbac.authorization.k8s.io/v1beta1"},
    ]
    arguments = {"delete": [*names(own, foreign, claim), *former], "spare": names(role), "records": {"leaves": ""}}

    preview = cluster.run_module("addon_records", check_mode=True, **arguments)
    assert [one["name"] for one in preview["objects"]] == ["old-version", "own"]
    assert cluster.get("secret", "own")["data"]["a"] not in json.dumps(preview)
    assert cluster.run_module("addon_records", **arguments)["objects"] == preview["objects"]
    existing = cluster.kubectl("get", "secret,configmap,pvc,clusterrole", "--all-namespaces", "--output=name").split()
    asked = {"own", "foreign", "data", "still-wanted", "old-version", "quorate-addon-leaves"}
    assert {one.partition("/")[2] for one in existing} & asked == {"foreign", "data", "still-wanted"}
    assert not cluster.run_module("addon_records", **arguments)["changed"]


def test_finalizer_keeps_the_record_and_what_its_controller_needs(cluster):
    held, account = (
        thing("ConfigMap", "held", metadata={"finalizers": ["example.com/hold"]}),
        thing("ServiceAccount", "controller"),
    )
    apply(cluster, held, account)
    record(cluster, "held")
    arguments = {"delete": names(account, held), "records": {"held": ""}, "wait_timeout": 1}
    result = cluster.run_module("addon_records", **arguments)
    assert result["failed"]
    assert "example.com/hold" in result["msg"]
    assert "held" in result["observation"]["addons"]["records"]
    assert cluster.get("serviceaccount", "controller")
    cluster.patch("/api/v1/namespaces/default/configmaps/held", {"metadata": {"finalizers": None}})
    assert "held" not in cluster.run_module("addon_records", **arguments)["observation"]["addons"]["records"]
    assert cluster.get("serviceaccount", "controller") is None


def test_shared_definition_of_somebody_else_stays(cluster):
    def definition(description):
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "description": description}},
        }
        spec = {
            "group": "example.org",
            "scope": "Cluster",
            "names": {"kind": "Route", "plural": "routes"},
            "versions": [version],
        }
        return thing("CustomResourceDefinition", "routes.example.org", "apiextensions.k8s.io/v1", spec=spec)

    cluster.create(definition("theirs"))
    ours = [definition("ours")]
    assert not cluster.run_module("manifests", objects=ours, shared=["routes.example.org"])["changed"]
    assert cluster.run_module("manifests", objects=ours)["changed"]


def test_load_balancer_needs_an_address(cluster):
    apply(cluster, service := thing("Service", "pending", spec={"type": "LoadBalancer", "ports": [{"port": 80}]}))
    record(cluster, "address", health=(_model.HealthCondition(identify(service)),))
    assert "it has no address" in cluster.run_module("addon_records", healthy="address", wait_timeout=1)["msg"]
    cluster.patch(
        "/api/v1/namespaces/default/services/pending/status",
        {"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]}}},
    )
    assert not cluster.run_module("addon_records", healthy="address").get("failed")


def symptoms(cluster, addon):
    answer = cluster.run_module("cluster_info", servers={"m1": cluster.server}, gather=[], symptoms=True)["symptoms"][
        "addons"
    ]
    assert not answer["failure"]
    return [
        (one["cause"].partition(":")[0], one["is_serious"]) for one in answer["symptoms"] if one["subject"] == addon
    ]


def test_health_is_awaited_and_reported(cluster):
    cluster.create_node("sign", ready=False)
    cluster.create(
        thing(
            "Secret",
            "release",
            metadata={"labels": {"owner": "helm", "name": "web", "version": "1", "status": "pending-install"}},
        )
    )
    sign, lost = (
        _model.HealthCondition(identify(thing("Node", "sign")), "Ready"),
        identify(thing("Deployment", "lost", "apps/v1")),
    )
    record(cluster, "signs", health=(sign,), objects=(lost,), releases=("default/web",))
    result = cluster.run_module("addon_records", healthy="signs", wait_timeout=1)
    assert result["failed"]
    assert "Node sign: not Ready" in result["msg"]
    assert "signs" in result["observation"]["addons"]["unhealthy"]
    assert symptoms(cluster, "signs") == [
        ("Deployment lost", True),
        ("Node sign", True),
        ("the release default/web is pending-install", True),
    ]
    cluster.set_node_status("sign", ready=True)
    assert not cluster.run_module("addon_records", healthy="signs").get("failed")
    cluster.run_module("addon_records", records={"signs": ""})
    cluster.kubectl("delete", "node", "sign")


def test_only_a_preview_accepts_what_earlier_add_ons_would_create(cluster):
    things = [thing("Issuer", "a", "example.com/v1"), thing("ConfigMap", "a", metadata={"namespace": "not-yet"})]
    result = cluster.run_module("manifests", check_mode=True, after_changes=True, objects=things)
    assert [one["action"] for one in result["objects"]] == ["created"] * 2
    for option in ("check_mode", "after_changes"):
        result = cluster.run_module("manifests", objects=things, **{option: True})
        assert (result["failed"], "not-yet" in result["msg"], "knows no kind Issuer" in result["msg"]) == (
            True,
            True,
            True,
        )


def test_status_counts_a_record_but_no_other_config_map_with_its_label(cluster):
    cluster.run_module("addon_records", records={"real": _model.serialize_record(_model.AddonRecord())})
    cluster.kubectl("create", "configmap", "copy", f"--namespace={_model.NAMESPACE}")
    cluster.kubectl("label", "configmap", "copy", f"{_model.LABEL}=copied", f"--namespace={_model.NAMESPACE}")
    found = cluster.run_module("cluster_info", servers={"m1": cluster.server}, gather=["addons"])["addon_records"]
    cluster.run_module("addon_records", records={"real": ""})
    assert {"real", "copied"}.intersection(found) == {"real"}
