"""Where snapshots, keys and binaries come from, the sandbox, and the chart of another project."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot
from lab import helm, paths
from tests.catalog import sources
from tests.cluster.secrets import TEST_SECRET
from tests.integration.api import harness

from .control_node import ControlNode, list_descendants

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def snapshot(cluster):
    """It has two Secrets and a LimitRange, which are deleted afterwards."""
    cluster.kubectl("create", "namespace", "office")
    for name in ("first", "second"):
        cluster.kubectl("create", "secret", "generic", name, "--namespace=office", f"--from-literal=a={TEST_SECRET}")
    cluster.create({"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "own", "namespace": "office"}})
    path = ControlNode(cluster).back_up()
    cluster.kubectl("delete", "secrets,limitranges", "--all", "--namespace=office")
    return path


def test_unreadable_objects_are_left_out_only_on_request(cluster, control, snapshot, tmp_path):
    def damage(value):
        return value.content[:-1] if value.path == "/registry/secrets/office/second" else value.content

    _snapshot.copy(snapshot, tmp_path / "damaged.db", change=damage)
    control.variables["restore_snapshot"] = tmp_path / "damaged.db"
    refused = control.run(namespace="office")
    assert "secrets/second CANNOT BE READ: it is damaged" in refused.message
    assert "limitranges/own CANNOT BE READ: no key own" in refused.message
    check = control.run("--check", namespace="office", skip_unreadable=True)
    assert (check.result["plan"], len(check.result["notes"])) == (["create secret/first"], 2)
    assert list(cluster.folder.glob(".objects/office-*")) == []


def test_upload_of_a_member_is_read_and_named(control, snapshot, tmp_path):
    upload = "members/m1/20250102T000000Z.db"
    (tmp_path / upload).parent.mkdir(parents=True)
    (tmp_path / upload).write_bytes(snapshot.read_bytes())
    control.topology = {"remote": {"path": tmp_path, "uploads": {"m1": Path(upload).name}}}
    assert (
        f"-e restore_objects_namespace=office -e restore_snapshot={upload}" in control.run(namespace="office").message
    )
    control.variables["restore_snapshot"] = upload
    assert f"objects in {upload} cannot be read" in control.run(namespace="office").message
    check = control.run("--check", namespace="office", skip_unreadable=True)
    assert check.result["plan"] == ["create secret/first", "create secret/second"]
    assert check.result["notes"][0].startswith(f"{upload} is a snapshot of a member")


def test_newer_snapshot_on_a_member_stops_the_run_and_is_fetched_by_its_name(cluster, control, snapshot, tmp_path):
    (tmp_path / "20260201T000000Z.db").write_bytes(snapshot.read_bytes())
    name = "members/localhost/20260201T000000Z.db"
    control.topology = {"etcd": ["localhost"]}
    control.variables["etcd_snapshot_directory"] = tmp_path
    offered = re.findall(r"restore_snapshot=(\S+)", control.run(namespace="office").message)
    assert offered == [f"snapshots/{snapshot.name}", name]

    control.variables["restore_snapshot"] = name
    check = control.run("--check", namespace="office", skip_unreadable=True)
    assert check.result["plan"] == ["create secret/first", "create secret/second"]
    assert list(cluster.folder.rglob("20260201T000000Z.db")) == []


def test_backup_storage_own_encryption_and_a_master_without_etcd(cluster, control, snapshot, tmp_path):
    (tmp_path / "snapshots").mkdir()
    (tmp_path / "snapshots/20250101T000000Z.db").write_bytes(snapshot.read_bytes())
    _snapshot.copy(
        snapshot,
        tmp_path / "snapshots/20250102T000000Z.db",
        change=lambda value: None if "/office" in value.path else value.content,
    )
    control.topology = {
        "remote": {"path": tmp_path},
        "hosts": {"localhost": {"kinds": ["master"]}},
        "binaries": {"kubernetes": harness.program("kubernetes", "any").parent},
        "versions": dict(harness.VERSIONS),
    }
    control.variables = {
        "inventory_dir": cluster.folder,
        "etcd_snapshot_destination": tmp_path / "fetched",
        "artifacts_source": "directory",
        "artifacts_directory": paths.cache().artifacts,
        "artifacts_cache": tmp_path / "cache",
        "masters_api_server_flags": {"encryption-provider-config": cluster.folder / "encryption.json"},
    }
    too_new = control.run(namespace="office")
    assert "It has no namespace office" in too_new.message
    assert "20250101T000000Z.db" in too_new.message

    control.variables["restore_snapshot"] = "snapshots/20250101T000000Z.db"
    control.restore(namespace="office")
    assert len(cluster.get("secrets,limitranges", "--namespace=office")["items"]) == 3


@pytest.mark.usefixtures("snapshot")
def test_throwaway_servers_have_no_network_or_disk_and_end_with_a_killed_module(control):
    servers: dict[str, Path] = {}

    def find_servers(pid):
        for child in list_descendants(pid):
            with contextlib.suppress(OSError):
                name = Path(f"/proc/{child}/comm").read_text().strip()
                if name.startswith("throwaway-"):
                    servers[name] = Path(f"/proc/{child}")
        return len(servers) == 2

    with control.start(namespace="default") as process:
        harness.wait_for(lambda: find_servers(process.pid), description="both servers", timeout=180)
        for server in servers.values():
            assert (server / "ns/net").readlink() != Path("/proc/self/ns/net").readlink()
            assert (server / "net/route").read_text().splitlines()[1:] == []
            assert (server / "cwd/tokens.csv").exists()
            assert not ((server / "cwd").readlink() / "tokens.csv").exists()
        module = int((servers["throwaway-api"] / "stat").read_text().split()[3])
        os.kill(module, signal.SIGKILL)
        assert process.wait(180) == 2
        harness.wait_for(
            lambda: not any((server / "exe").exists() for server in servers.values()), description="their end"
        )


@pytest.mark.skipif(not os.environ.get(sources.VARIABLE), reason=f"{sources.VARIABLE} names no directory of charts")
def test_helm_upgrades_and_rolls_back_a_restored_release_of_cert_manager(cluster, control):
    def run_helm(*arguments):
        command = [helm.install(paths.cache()), f"--kubeconfig={cluster.kubeconfig}", "--namespace=certs", *arguments]
        return subprocess.check_output(command, text=True)

    def read_objects():
        items = cluster.get("deployments,services,serviceaccounts,roles,rolebindings,secrets", "--namespace=certs")[
            "items"
        ]
        return [item | {"metadata": item["metadata"]["name"], "status": None} for item in items]

    release = ["cert-manager", sources.find_local("cert-manager"), "--no-hooks", "--set=crds.enabled=true"]
    run_helm("install", *release, "--create-namespace")
    before = read_objects()
    control.back_up()
    cluster.kubectl("delete", "namespace/certs")

    control.restore(namespace="certs")

    assert read_objects() == before
    run_helm("upgrade", *release, "--set=replicaCount=2")
    assert cluster.get("deployment/cert-manager", "--namespace=certs")["spec"]["replicas"] == 2
    run_helm("rollback", "cert-manager", "1", "--no-hooks")
    history = json.loads(run_helm("history", "cert-manager", "--output=json"))
    assert [entry["status"] for entry in history] == ["superseded", "superseded", "deployed"]
