"""What the playbook drill records for status, with played hosts. tests/integration has real etcd, and the scenario together real hosts."""

from __future__ import annotations

import json

import pytest

from tests import limits
from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"))
    del found.variables["etcd_snapshot_destination"]
    found.variables["pki_archive_passphrase"] = "passphrase of the archives"
    found.add_workers(1)
    found.playbook("site").ok()
    found.playbook("backup").ok()
    return found


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def drilled_on(run):
    return [host for host, module, arguments in run.calls if module == "etcd_drill" and arguments["state"] == "drilled"]


def status(cluster):
    """The snapshot of the last passed drill, and the findings about backups."""
    cluster.playbook("status")
    report = json.loads((cluster.inventory / "status/status.json").read_text())
    return (report["last_passed_drill"] or {}).get("snapshot"), [
        one["what"] for one in report["findings"] if one["category"] == "backups"
    ]


def test_only_a_real_drill_of_the_latest_backup_counts(cluster):
    [snapshot] = (cluster.inventory / "snapshots").glob("*.db")
    assert drilled_on(cluster.playbook("drill", "--check").ok()) == []
    assert drilled_on(
        cluster.playbook("drill", "--limit=m3", f"--extra-vars=drill_snapshot=snapshots/{snapshot.name}").ok()
    ) == ["m3"]
    assert status(cluster) == (None, [])
    run = cluster.playbook("drill").ok()
    assert (drilled_on(run), run.changed) == (["m2"], [])
    assert status(cluster) == (snapshot.name, [])


def test_failure_after_a_pass_is_a_warning_until_the_next_pass(cluster):
    [snapshot] = (cluster.inventory / "snapshots").glob("*.db")
    [archive] = (cluster.inventory / "snapshots").glob("*.pki.vault")
    cluster.playbook("drill").ok()
    moved = archive.rename(cluster.folder / archive.name)
    assert cluster.playbook("drill").code == 2
    assert status(cluster) == (snapshot.name, ["the last drill has failed, or has not ended"])
    moved.rename(archive)
    cluster.playbook("drill").ok()
    assert status(cluster) == (snapshot.name, [])


def test_huge_archive_fails_the_drill_and_is_passed_over_by_backup(cluster):
    [archive] = (cluster.inventory / "snapshots").glob("*.pki.vault")
    limits.write_huge_file(archive)
    cluster.prefix = limits.CAPPED
    run = cluster.playbook("drill")
    assert (run.code, f"has failed. {archive} is larger than 64 MiB" in run.output) == (2, True), run.output
    cluster.playbook("backup").ok()
    cluster.playbook("drill").ok()


@pytest.mark.parametrize(("name", "playbook"), [("pki/notes", "backup"), ("artifacts.lock.txt", "site")])
def test_huge_file_beside_the_inventory_is_refused_by_its_name(cluster, name, playbook):
    limits.write_huge_file(cluster.inventory / name)
    cluster.prefix = limits.CAPPED
    run = cluster.playbook(playbook)
    assert (run.code, f"{name} is larger than 64 MiB" in run.output) == (2, True), run.output
