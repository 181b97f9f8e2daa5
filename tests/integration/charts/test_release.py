"""Releases with the real Helm and a real API server."""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._common._run_files import _journal
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._run import _plan_file
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._report import _summary
from tests.cluster.secrets import TEST_SECRET
from tests.integration.api.harness import wait_for

from . import shop
from .conftest import ControlNode

long = pytest.mark.long
VAULTED = "{{ vault_word }}"


def status_of(pid):
    """State and parent of a process."""
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[:2]
    except (FileNotFoundError, ProcessLookupError):
        return ["Z", ""]


def interrupt(node, process, when, *, with_task=True):
    """Kill Ansible. Its Helm has to end by itself, and its key has to go."""
    with process:
        try:
            wait_for(when, description="the moment of the kill", timeout=180)
            helm = node.calls()[-1][0]
            if with_task:
                os.kill(int(status_of(helm)[1]), signal.SIGKILL)
        finally:
            process.kill()
    wait_for(
        lambda: status_of(helm)[0] == "Z" and not [*node.folder.glob("tmp/*/quorate/helm-*")],
        description="the end of Helm",
    )


def test_life_of_a_release(node):
    values = {
        "word": VAULTED,
        "claims": ["data"],
        "unused": [None, 1.0, 2**60 + 1, "on", "\N{GRINNING FACE}", {}],
        "maps": None,
    }
    assert node.run(values)["changed"]
    settings, claim = node.settings(), node.objects("persistentvolumeclaims")["data"]["metadata"]["uid"]
    assert settings["url"] == f"sql://shop:{TEST_SECRET}@db"
    assert node.is_unchanged(values)

    preview = node.run({"greeting": "welcome"}, check=True)["output"]
    assert "+  greeting: welcome" in preview
    assert "keep PersistentVolumeClaim data" in preview
    assert "update Secret shop" in preview
    assert [key for key, value in settings.items() if value in preview] == ["greeting"]
    assert node.statuses() == ["deployed"]

    assert node.run(state="absent")["changed"]
    assert node.objects("secrets") == node.objects("configmaps") == {}
    assert node.objects("persistentvolumeclaims")["data"]["metadata"]["uid"] == claim


def test_failed_upgrade_is_rolled_back(node):
    node.run({"claims": ["old"], "maps": ["old"]})
    message = node.refusal(
        {"claims": ["new"], "maps": ["new"], "greeting": "welcome", "tier": f"{VAULTED} is no label"}
    )
    assert "Invalid value" in message
    assert "rolled back to revision 1" in message
    assert set(node.objects("persistentvolumeclaims")) == {"old", "new"}
    assert set(node.objects("configmaps")) == {"shop", "old"}
    assert node.is_unchanged({"claims": ["old"], "maps": ["old"]})


@pytest.mark.parametrize(
    ("action", "with_task"),
    [("upgrade", True), pytest.param("install", True, marks=long), pytest.param("upgrade", False, marks=long)],
)
def test_next_run_finishes_a_killed_one(node, action, with_task):
    if action == "upgrade":
        node.run()
    interrupt(
        node,
        node.start({"replicas": 1, "maps": ["left"], "claims": ["data"]}),
        lambda: node.objects("pods"),
        with_task=with_task,
    )
    assert node.statuses()[-1] == f"pending-{action}"

    node.run({"objects": [shop.thing("ConfigMap", "hook", hook=f"post-{action}")]})

    assert json.loads(node.helm("status", "shop", "--output=json"))["info"]["status"] == "deployed"
    assert set(node.objects("configmaps")) == {"shop", "hook"}
    assert set(node.objects("persistentvolumeclaims")) == {"data"}


@long
def test_killed_rollback(node):
    values = {"objects": [shop.endless_hook("pre-rollback")]}
    node.run(values)
    interrupt(node, node.start({"tier": "no label", "maps": ["left"]}), lambda: node.objects("pods"))
    assert node.statuses() == ["deployed", "failed", "pending-rollback"]
    assert node.run(values)["changed"]
    assert set(node.objects("configmaps")) == {"shop"}
    assert node.is_unchanged(values)


@long
@pytest.mark.parametrize("state", ["absent", "present"])
def test_killed_uninstall(node, state):
    node.run({"claims": ["data"]})
    path = f"/api/v1/namespaces/{node.namespace}/configmaps/shop"
    node.cluster.patch(path, {"metadata": {"finalizers": ["example.com/hold"]}})
    interrupt(node, node.start(state="absent"), lambda: not node.objects("configmaps"))
    assert node.statuses() == ["uninstalling"]
    node.cluster.patch(path, {"metadata": {"finalizers": None}})
    assert node.run(state=state)["changed"]
    assert set(node.objects("configmaps")) == ({"shop"} if state == "present" else set())
    assert set(node.objects("persistentvolumeclaims")) == {"data"}
    assert node.is_unchanged(state=state)


@long
def test_timeout_shows_its_cause_and_is_rolled_back(node):
    node.run({"claims": ["data"]})
    result = node.run({"replicas": 1, "greeting": "welcome"}, wait_timeout=20, fails=True)
    assert f" s: Deployment {node.namespace}/shop" in result["output"]
    assert "rolled back to revision 1" in result["msg"]
    assert node.settings()["greeting"] == "hello"
    assert node.run({"replicas": 1}, wait=False)["changed"]


@long
def test_data_survives_everything_and_is_taken_back(node):
    group = f"{node.namespace}.example.com"
    values = {"claims": ["data"], "objects": [shop.definition(group), shop.thing("Namespace", node.namespace)]}

    def kept():
        found = node.cluster.get(
            "-n", node.namespace, "pvc/data", f"pv/{node.namespace}-data", f"crd/carts.{group}", f"ns/{node.namespace}"
        )
        return {one["metadata"]["uid"] for one in found["items"] if not one["metadata"].get("deletionTimestamp")}

    assert "its objects stay" in node.refusal({**values, "replicas": 1}, wait_timeout=1)
    first = kept()
    assert len(first) == 4
    for given, state in [({}, "absent"), (values, "present"), ({}, "present"), (values, "present"), ({}, "absent")]:
        assert node.run(given, state=state)["changed"]
        assert kept() == first


@long
def test_hook_that_would_delete_data_is_refused(node):
    values = {"objects": [shop.thing("Namespace", f"{node.namespace}-data", hook="pre-install,pre-upgrade")]}
    node.run(values)
    assert f"would delete Namespace {node.namespace}-data" in node.refusal(
        {**values, "greeting": "welcome"}, stop_after="checks"
    )


@long
def test_early_check_of_an_uninstall_needs_helm_and_deletes_nothing(node):
    node.run()
    assert "was not found" in node.refusal(state="absent", stop_after="checks", helm="./nothing")
    assert not node.run(state="absent", stop_after="checks")["changed"]
    assert node.statuses() == ["deployed"]


@long
@pytest.mark.parametrize("server_side", ["true", "false"])
def test_changes_by_hand_are_undone(node, server_side):
    node.helm("install", "shop", "./shop", "--create-namespace", "--set=claims={data}", f"--server-side={server_side}")
    for change in [
        lambda: node.cluster.patch(
            f"/api/v1/namespaces/{node.namespace}/configmaps/shop", {"data": {"greeting": "edited"}}
        ),
        lambda: node.helm("upgrade", "shop", "./shop", "--set=greeting=manual"),
        lambda: node.helm("rollback", "shop", "3"),
        lambda: node.cluster.kubectl("delete", "-n", node.namespace, "configmap/shop"),
        lambda: node.helm("uninstall", "shop", "--keep-history"),
    ]:
        change()
        assert node.run()["changed"]
        assert node.settings()["greeting"] == "hello"
    assert set(node.objects("persistentvolumeclaims")) == {"data"}


@long
def test_helm_of_a_person_is_left_alone(node):
    node.run()
    with subprocess.Popen(
        node.command("upgrade", "shop", node.folder / "shop", "--set=replicas=1", "--wait"), env=node.environment
    ) as process:
        try:
            wait_for(lambda: node.objects("pods"), description="the upgrade")
            assert "Another Helm client has started revision 2" in node.refusal()
        finally:
            process.kill()


@long
def test_other_checkout_finds_no_change(node):
    node.run(row={"values_files": ["vault.yml"]})
    other = ControlNode(node.folder / "other", node.cluster)
    other.namespace = node.namespace
    assert other.is_unchanged({"word": VAULTED}, stop_after="checks")
    shop.write(other.folder / "shop", "1.1.0")
    assert "chart shop 1.0.0 -> shop 1.1.0 (another chart)" in other.run({"word": VAULTED})["output"]


@long
def test_only_a_server_of_the_inventory_is_used(node):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        node.servers = [down := f"https://127.0.0.1:{closed.getsockname()[1]}"]
        assert f"reaches no API server that is ready: {down}" in node.refusal(stop_after="checks")
        node.servers.append(node.cluster.server)
        (node.folder / "kubeconfig").write_text(node.cluster.kubeconfig.read_text().replace(node.cluster.server, down))
        node.environment |= {
            "KUBECONFIG": "kubeconfig",
            "HELM_KUBEAPISERVER": down,
            "HELM_KUBEASUSER": "nobody",
            "HELM_DRIVER": "memory",
        }
        node.run()
    assert node.statuses() == ["deployed"]


@long
def test_kind_that_the_cluster_lacks(node):
    group = f"{node.namespace}.example.com"
    values = {"objects": [shop.thing("Cart", "first", apiVersion=f"{group}/v1")]}
    assert 'no matches for kind "Cart"' in node.refusal(values, check=True)
    assert "create Cart first" in node.run(values, check=True, after_changes=True)["output"]
    (node.folder / "shop/crds").mkdir()
    (node.folder / "shop/crds/carts.yaml").write_text(json.dumps(shop.definition(group)))
    for state in ("present", "absent", "present"):
        node.run(values, state=state)
        assert bool(node.cluster.get("-n", node.namespace, f"carts.{group}/first")) == (state == "present")
    shutil.rmtree(node.folder / "shop")
    node.cluster.kubectl("delete", f"crd/carts.{group}")
    node.run(state="absent")
    assert node.statuses() == []


@long
def test_scaffold_of_helm_with_a_dependency(node):
    node.helm("create", "web")
    node.helm("package", "shop", "--destination=web/charts")
    with (node.folder / "web/Chart.yaml").open("a") as file:
        file.write("dependencies: [{name: shop, version: 1.0.0, condition: shop.enabled}]\n")
    values = {
        "replicaCount": 0,
        "livenessProbe": None,
        "global": {"a": 1},
        "shop": {"enabled": True, "word": VAULTED, "maps": None},
    }
    row = {"chart": "web"}
    node.run(values, row=row)
    assert node.is_unchanged(values, row=row)
    preview = node.run({**values, "image": {"tag": "stable"}}, row=row, check=True)
    assert "image: nginx:stable" in preview["output"]
    assert preview["plan"][1:] == ["update Secret shop", "update ConfigMap shop", "update Deployment shop-web"]


@long
def test_plan_depends_on_the_inputs_and_not_on_generated_values(node):
    node.run()
    node.variables["__cluster_phase"] = _journal.PREVIEW

    def plan(word):
        node.run(
            {"word": word}, then=[{"ansible.builtin.raw": f"cp {node.folder}/tmp/*/quorate/journal {node.folder}"}]
        )
        *_earlier, (_id, _task, changes) = _journal.parse(
            (node.folder / "journal").read_bytes().splitlines(keepends=True)
        )
        assert _summary.format_changes(_summary.Run(changes)) == [f"  cluster: upgrade release {node.namespace}/shop"]
        return _plan_file.build_document(changes, key=b"key", cluster="test", playbook="site", hooks={})

    approved = plan(VAULTED)
    assert approved == plan(VAULTED)
    assert TEST_SECRET not in str(approved)
    assert _plan_file.describe_differences(approved, plan(f"{VAULTED}2")) == [
        f'cluster: "release {node.namespace}/shop: upgrade" has other content'
    ]
    assert node.statuses() == ["deployed"]


@pytest.mark.long
def test_inspection_returns_the_kube_version_only_of_a_release_that_would_change(node):
    chart = node.folder / "shop/Chart.yaml"
    chart.write_text('apiVersion: v2\nname: shop\nversion: 1.0.0\nkubeVersion: "< 1.99.0-0"\n')
    assert node.run(stop_after="comparison")["kube_versions"] == {f"{node.namespace}/shop": "< 1.99.0-0"}
    assert node.statuses() == []
    node.run(wait=False)
    assert "kube_versions" not in node.run(stop_after="comparison")
