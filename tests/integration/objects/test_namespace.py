"""A namespace is deleted and restored. Each test continues from the state that the previous one left."""

from __future__ import annotations

import base64
import re
import socket
import subprocess
from pathlib import Path

import pytest
import yaml

from tests.cluster.secrets import TEST_SECRET
from tests.integration.api.harness import wait_for

from .control_node import ControlNode

pytestmark = pytest.mark.long

SHOP = Path(__file__).with_name("shop.yml").read_text(encoding="utf-8")
KINDS = "all,configmaps,databases,endpoints,ingresses,pvc,quota,secrets,serviceaccounts"
VOLUMES = "/api/v1/persistentvolumes"
SETTINGS = "/api/v1/namespaces/shop/configmaps/settings"
DEFINITION = "customresourcedefinition/databases.example.com"


def build(api_version, kind, name, *, metadata=None, **fields):
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, **(metadata or {})}, **fields}


def build_in_shop(kind, name, **fields):
    return build("v1", kind, name, metadata={"namespace": "shop"}, **fields)


def read_shop(cluster):
    items = cluster.get(KINDS, "--namespace=shop", "--show-managed-fields")["items"]
    return {f"{item['kind'].lower()}/{item['metadata']['name']}": item for item in items}


def apply(cluster, text):
    cluster.kubectl("apply", "--server-side", "--namespace=shop", "--filename=-", stdin=text)


def create_definition(cluster):
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    spec = {
        "group": "example.com",
        "names": {"kind": "Database", "plural": "databases"},
        "scope": "Namespaced",
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        "conversion": {
            "strategy": "Webhook",
            "webhook": {
                "conversionReviewVersions": ["v1"],
                "clientConfig": {"service": {"namespace": "shop", "name": "gone"}},
            },
        },
    }
    cluster.create(build("apiextensions.k8s.io/v1", "CustomResourceDefinition", "databases.example.com", spec=spec))
    cluster.kubectl("wait", "--for=condition=Established", DEFINITION)


def create_volumes(cluster):
    objects = []
    for name, policy in {"released": "Retain", "deleted": "Retain", "erased": "Delete", "taken": "Retain"}.items():
        common = {"storageClassName": name, "accessModes": ["ReadWriteOnce"]}
        source = {"csi": {"driver": "example.com", "volumeHandle": name}, "capacity": {"storage": "1Mi"}}
        objects.append(
            build("v1", "PersistentVolume", name, spec={**common, **source, "persistentVolumeReclaimPolicy": policy})
        )
        # The StatefulSet makes the claim of the first one.
        if name != "released":
            objects.append(
                build_in_shop(
                    "PersistentVolumeClaim", name, spec={**common, "resources": {"requests": {"storage": "1Mi"}}}
                )
            )
    cluster.create(*objects)


@pytest.fixture(scope="module", autouse=True)
def before(cluster):
    """The objects of the shop at the time of its backup."""
    create_definition(cluster)
    cluster.create(build("v1", "Namespace", "shop", metadata={"labels": {"team": "sales"}}))
    create_volumes(cluster)
    apply(cluster, SHOP)
    uid = read_shop(cluster)["database/orders"]["metadata"]["uid"]
    password = build_in_shop("Secret", "password", stringData={"word": TEST_SECRET})
    password["metadata"]["ownerReferences"] = [
        {"apiVersion": "example.com/v1", "kind": "Database", "name": "orders", "uid": uid, "controller": True}
    ]
    cluster.create(password)
    wait_for(
        lambda: {volume["status"]["phase"] for volume in cluster.api.get(VOLUMES)["items"]} == {"Bound"},
        description="bound volumes",
        timeout=180,
    )
    cluster.kubectl("wait", "--namespace=shop", "--for=jsonpath={.status.phase}=Bound", "pvc", "--all")
    cluster.kubectl("wait", "--namespace=shop", "--for=condition=Complete", "job/finished")
    ControlNode(cluster).back_up()
    return read_shop(cluster)


def test_terminating_namespace_is_refused(cluster, control):
    cluster.patch(SETTINGS, {"metadata": {"finalizers": ["example.com/hold"]}})
    cluster.kubectl("delete", "namespace/shop", "--wait=false")
    run = control.run(namespace="shop")
    assert (run.code, "namespace/shop is still being deleted" in run.message) == (2, True), run.message
    cluster.patch(SETTINGS, {"metadata": {"finalizers": None}})
    wait_for(
        lambda: cluster.api.request("/api/v1/namespaces/shop").status == 404, description="the deletion", timeout=180
    )


def test_manifests_are_private_and_git_ignores_them(cluster):
    [secret] = cluster.folder.glob(".objects/shop-*/secret_password.yml")
    assert base64.b64encode(TEST_SECRET.encode()).decode() in secret.read_text()
    assert [path.stat().st_mode & 0o777 for path in (secret, secret.parent)] == [0o600, 0o700]
    subprocess.run(["git", "init", "--quiet"], cwd=cluster.folder, check=True)
    assert subprocess.check_output(["git", "status", "--short", ".objects"], cwd=cluster.folder) == b""


def test_missing_definition_is_refused_and_can_be_restored(cluster, control):
    spec = cluster.get(DEFINITION)["spec"]
    cluster.kubectl("delete", DEFINITION)
    refusal = control.run(namespace="shop").message
    assert "database/orders: the cluster does not serve" in refusal
    run = control.restore(names=re.search(r"restore_objects_names=([\w./]+)", refusal)[1])
    assert [note.endswith("namespaces: shop.") for note in run.result["notes"]] == [True]
    assert cluster.get(DEFINITION)["spec"] == spec


def test_volume_of_another_claim_and_one_that_is_being_erased_are_refused(cluster, control):
    cluster.patch(f"{VOLUMES}/taken", {"spec": {"claimRef": {"namespace": "default", "name": "other", "uid": None}}})
    run = control.run(namespace="shop")
    assert "persistentvolume/taken now belongs to the claim default/other" in run.message
    assert "persistentvolume/erased is about to be deleted" in run.message
    (run.directory / "persistentvolumeclaim_taken.yml").unlink()
    cluster.kubectl("delete", "persistentvolumes", "erased", "deleted")


def test_confirmation_holds_only_for_the_manifests_of_its_preview(cluster, control):
    spec = {"type": "NodePort", "clusterIP": "10.96.0.50", "ports": [{"port": 80, "nodePort": 30050}]}
    cluster.create(build("v1", "Service", "newcomer", spec=spec))
    preview = control.run(namespace="shop")
    for words in ("erased gets an EMPTY VOLUME", "10.96.0.50 is taken", "30050 is taken", "job/finished is left out"):
        assert words in preview.message
    manifest = preview.directory / "pod_alone.yml"
    manifest.write_text(manifest.read_text().replace("image: pod", "image: edited"))
    refused = control.run(namespace="shop", confirmed=preview.checksum)
    assert refused.code == 2
    check = control.run("--check", namespace="shop", confirmed=refused.checksum)
    assert (check.code, check.result["plan"][:2]) == (0, ["rebind persistentvolume/released", "create namespace/shop"])
    assert cluster.get("namespace/shop") is None
    assert cluster.api.get(f"{VOLUMES}/released")["status"]["phase"] == "Released"


def test_killed_run_is_finished_by_the_same_command_beside_a_dead_aggregated_api(cluster, control):
    checksum = control.run(namespace="shop").checksum
    with socket.create_server(("127.0.0.1", 0)) as listener:
        webhook = {
            "name": "silent.example.com",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "None",
            "timeoutSeconds": 1,
            "clientConfig": {"url": f"https://127.0.0.1:{listener.getsockname()[1]}"},
            "rules": [
                {"apiGroups": ["example.com"], "apiVersions": ["*"], "resources": ["*"], "operations": ["CREATE"]}
            ],
        }
        api = {"group": "dead.example.com", "version": "v1", "groupPriorityMinimum": 1, "versionPriority": 1}
        cluster.create(
            build("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "silent", webhooks=[webhook]),
            build(
                "apiregistration.k8s.io/v1",
                "APIService",
                "v1.dead.example.com",
                spec={**api, "service": {"namespace": "shop", "name": "gone"}},
            ),
        )
        listener.settimeout(180)
        with control.start(namespace="shop", confirmed=checksum):
            # The second call shows that the run waits for the webhook.
            for _call in range(2):
                listener.accept()[0].close()
    assert {"secret/password", "database/orders"}.intersection(read_shop(cluster)) == {"secret/password"}
    late = control.run(namespace="shop", confirmed=checksum, timeout=1)
    assert (late.code, "silent.example.com" in late.message) == (2, True), late.message

    cluster.kubectl("delete", "validatingwebhookconfiguration/silent")
    run = control.run(namespace="shop", confirmed=checksum)
    cluster.kubectl("delete", "apiservice/v1.dead.example.com")
    assert run.code == 0, run.message
    assert list(cluster.folder.glob(".objects/shop-*")) == []


def test_objects_have_their_content_and_their_owners(cluster, before):
    after = read_shop(cluster)
    same = (
        "configmap/settings",
        "database/orders",
        "deployment/web",
        "endpoints/displaced",
        "ingress/web",
        "resourcequota/exceeded",
        "secret/password",
        "service/web",
        "serviceaccount/default",
        "statefulset/store",
    )
    ignored = {"metadata": None, "status": None}
    assert {name: after[name] | ignored for name in same} == {name: before[name] | ignored for name in same}
    assert cluster.get("namespace/shop")["metadata"]["labels"]["team"] == "sales"
    assert after["pod/alone"]["spec"]["containers"][0]["image"] == "edited"
    assert after["service/displaced"]["spec"]["ports"][0]["nodePort"] != 30050
    owners = {"secret/password": "database/orders", "persistentvolumeclaim/data-store-0": "statefulset/store"}
    for name, owner in owners.items():
        assert [entry["uid"] for entry in after[name]["metadata"]["ownerReferences"]] == [
            after[owner]["metadata"]["uid"]
        ]


def test_controllers_make_pods_but_no_job_runs_again(cluster):
    after = read_shop(cluster)
    pods = sorted(name.partition("-")[0] for name in after if name.startswith("pod/"))
    assert pods == ["pod/alone", "pod/store", "pod/web", "pod/web"]
    assert [name for name in after if name.startswith("job/")] == ["job/running"]


def test_retained_volumes_are_bound_again(cluster):
    claims = cluster.get("pvc", "--namespace=shop")["items"]
    assert {
        claim["metadata"]["name"]: (claim["spec"].get("volumeName"), claim["status"]["phase"]) for claim in claims
    } == {"data-store-0": ("released", "Bound"), "deleted": ("deleted", "Bound"), "erased": (None, "Pending")}
    assert cluster.api.get(f"{VOLUMES}/taken")["spec"]["claimRef"]["name"] == "other"


def test_token_secret_has_a_token_that_works(cluster):
    token = base64.b64decode(read_shop(cluster)["secret/token"]["data"]["token"]).decode()
    review = cluster.api.request(
        "/apis/authentication.k8s.io/v1/tokenreviews", method="POST", body={"spec": {"token": token}}
    )
    assert "system:serviceaccount:shop:default" in review.text


def test_server_side_apply_has_no_conflict(cluster):
    [deployment] = [yaml.safe_dump(item) for item in yaml.safe_load(SHOP)["items"] if item["kind"] == "Deployment"]
    apply(cluster, deployment.replace("web:1", "web:2"))
    assert "quorate-restore" not in str(read_shop(cluster))


def test_one_object_returns_with_what_it_owned_and_nothing_is_overwritten(cluster, control, before):
    cluster.kubectl(
        "delete", "--namespace=shop", "database/orders", "secret/password", "ingress/web", "--ignore-not-found"
    )
    run = control.restore(namespace="shop", names="databases/orders,Deployment.apps/web")
    assert run.result["plan"] == ["create secret/password", "create database/orders"]
    assert run.result["notes"] == ["deployment/web exists with other content, and stays as it is."]
    after = read_shop(cluster)
    assert after["secret/password"]["data"] == before["secret/password"]["data"]
    assert after["deployment/web"]["spec"]["template"]["spec"]["containers"][0]["image"] == "web:2"
    assert "ingress/web" not in after
