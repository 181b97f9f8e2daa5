"""A played cluster keeps its versions through an update of the collection. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import shutil

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._versions._versions import LEGACY_DEFAULTS
from tests.bench.played import update
from tests.bench.played.cluster import MINORS, ROOT

pytestmark = pytest.mark.long

RECORD = "cluster_versions.txt"
OLD = {package: _component_table.versions(MINORS[0])[package] for package in update.PACKAGES}
NEW = {package: update.raised(version) for package, version in OLD.items()}


def has(cluster, name, versions):
    """Whether a host runs these versions, as far as it has the packages."""
    found = cluster.host(name).versions()
    return {package: found[package] for package in versions if package in found} == {
        package: version for package, version in versions.items() if package != "etcd" or name.startswith("m")
    }


@pytest.fixture(scope="module")
def cluster(build_cluster):
    """It has the previous minor version, which was named only for its build."""
    found = build_cluster(masters=1, workers=1)
    del found.variables["cluster_version"]
    found.collection = update.collection(found.folder / "update")
    update.add_programs(found.folder / "programs")
    return found


def test_cluster_without_a_record_gives_its_versions_to_a_new_worker_under_a_limit(cluster, tmp_path):
    """The checkout lacks the checksum file too, so the master is asked only after the records are up to date."""
    former = cluster.copy(tmp_path / "former")
    former.host("m1").path("/var/lib/quorate/records.json").unlink()
    (former.inventory / RECORD).unlink()
    former.playbook("renew_certificates").ok()
    (former.inventory / "artifacts.lock.txt").unlink()
    # No master reports CoreDNS, so it gets the default of the last format without a record.
    images = former.folder / "programs/coredns"
    shutil.copytree(
        images / _component_table.versions(MINORS[0])["coredns"], images / LEGACY_DEFAULTS[MINORS[0]]["coredns"]
    )
    [new] = former.add_workers(1)
    former.playbook("site", f"--limit={new}").ok()
    assert has(former, new, OLD)
    assert f"kubernetes {OLD['kubernetes']}\n" in (former.inventory / RECORD).read_text()


def test_site_changes_nothing_and_status_tells_of_the_update(cluster):
    (cluster.inventory / RECORD).unlink()
    assert cluster.playbook("site").ok().changed == []
    cluster.playbook("status").ok()
    report = json.loads((cluster.inventory / "status/status.json").read_text())
    assert report["categories"]["versions"] == "healthy"
    assert any(f"runc {OLD['runc']} -> {NEW['runc']}" in one["what"] for one in report["notes"])


def test_preview_and_limit_take_no_default(cluster):
    before = (cluster.inventory / RECORD).read_text()
    assert (
        f"kubernetes {OLD['kubernetes']} -> {NEW['kubernetes']}" in cluster.playbook("upgrade", "--check").ok().output
    )
    run = cluster.playbook("upgrade", "--limit=w0001").ok()
    assert (run.changed, "does not take the newer defaults" in run.output) == ([], True)
    assert (cluster.inventory / RECORD).read_text() == before


def test_one_package_is_upgraded_alone(cluster):
    cluster.playbook("upgrade", "--extra-vars=upgrade_only=runc").ok()
    assert [has(cluster, name, {**OLD, "runc": NEW["runc"]}) for name in ("m1", "w0001")] == [True, True]


def test_runc_is_not_patched_silently_on_docker_nodes(cluster, tmp_path):
    docker = cluster.copy(tmp_path / "docker")
    docker.groups["workers"]["w0001"]["container_runtime_name"] = "docker"
    only = "--extra-vars=upgrade_only=runc"
    refused = docker.playbook("upgrade", only, "--limit=w0001")
    assert (refused.code, refused.calls) == (2, [])
    assert "docker brings its own runc to w0001" in refused.output
    assert "Not in effect everywhere: runc" in docker.playbook("upgrade", only, "--check").ok().output


def test_older_collection_with_an_older_record_finishes_a_killed_upgrade(cluster):
    before = (cluster.inventory / RECORD).read_text()
    assert cluster.playbook("upgrade", kill_after=("m1", 2)).code < 0
    assert not has(cluster, "w0001", NEW)
    (cluster.inventory / RECORD).write_text(before)
    cluster.collection = ROOT
    assert cluster.playbook("site").code == 2
    cluster.playbook("upgrade").ok()
    assert [has(cluster, name, NEW) for name in ("m1", "w0001")] == [True, True]
    assert cluster.playbook("site").ok().changed == []


def test_master_that_is_lost_halfway_through_a_minor_upgrade_is_installed_by_upgrade(build_cluster):
    cluster = build_cluster(masters=3, workers=1)
    new = _component_table.versions(MINORS[1])["kubernetes"]
    cluster.variables["cluster_version"] = new
    # The masters get the new version, and the worker stays behind.
    cluster.playbook("upgrade", "--limit=masters").ok()
    cluster.host("m2").empty()
    assert cluster.playbook("site").code != 0
    cluster.playbook("upgrade").ok()
    assert {cluster.host(name).versions()["kubernetes"] for name in ("m1", "m2", "m3", "w0001")} == {new}
