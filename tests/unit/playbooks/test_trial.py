"""A played cluster tries the next minor version. Each test continues from the state that the previous one left."""

from __future__ import annotations

import json
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.bench.played.cluster import MINORS, Cluster

pytestmark = pytest.mark.long

RECORD = "cluster_versions.txt"
OLD, NEW = (_component_table.versions(minor)["kubernetes"] for minor in MINORS)
CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
ON_TRIAL = (NEW, MINORS[0])


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    found = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    found.groups["etcd"] = dict(found.groups["masters"])
    found.groups["workers"] = dict(found.groups["masters"])
    found.playbook("site").ok()
    return found


def upgrade(cluster, request, **options):
    return cluster.playbook("upgrade", f"--extra-vars=upgrade_trial={request}", **options)


def control_planes(cluster):
    """The versions that the control planes run and emulate."""
    hosts = [cluster.host(name) for name in cluster.groups["masters"]]
    return {(host.version(name), host.emulated(name)) for host in hosts for name in CONTROL_PLANE}


def other_units(cluster):
    components = cluster.host("m1").state["components"]
    return {name: component["unit"] for name, component in components.items() if name not in CONTROL_PLANE}


def test_trial_changes_only_the_control_plane(cluster):
    units, record = other_units(cluster), (cluster.inventory / RECORD).read_text()
    output = upgrade(cluster, NEW).ok().output
    assert control_planes(cluster) == {ON_TRIAL}
    assert other_units(cluster) == units
    assert "upgrade_trial=rollback" in output
    (cluster.inventory / RECORD).write_text(record)


def test_outdated_checkout_keeps_the_trial_and_gives_it_to_a_new_master(cluster):
    cluster.add("masters", "m2")
    cluster.playbook("site").ok()
    assert control_planes(cluster) == {ON_TRIAL}
    assert cluster.host("m2").version("kubelet") == OLD


def test_status_names_both_ways_out(cluster):
    cluster.playbook("status").ok()
    report = json.loads((cluster.inventory / "status/status.json").read_text())
    notes = " ".join(note["what"] for note in report["notes"])
    assert report["categories"]["versions"] == "healthy"
    assert all(f"upgrade_trial={request}" in notes for request in ("rollback", "complete"))


def test_new_version_in_the_inventory_does_not_complete_it(cluster):
    run = cluster.playbook("upgrade", f"--extra-vars=cluster_version={NEW}")
    assert (run.code, run.changed, "upgrade_trial=complete" in run.output) == (2, [], True)


def test_killed_rollback_is_repeated_and_changes_only_the_control_plane(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "back")
    units = other_units(cluster)
    assert upgrade(cluster, "rollback", kill_after=("m2", 1)).code < 0
    assert control_planes(cluster) == {ON_TRIAL, (OLD, "")}
    upgrade(cluster, "rollback").ok()
    assert control_planes(cluster) == {(OLD, "")}
    assert other_units(cluster) == units


def test_restore_starts_the_old_binaries_if_the_record_is_marked_as_rolled_back(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "restored")
    del cluster.variables["etcd_snapshot_destination"]
    record = cluster.inventory / RECORD
    record.write_text(record.read_text().replace(f"kubernetes_trial {NEW}", f"kubernetes_trial {NEW}+rolled-back"))
    cluster.playbook("restore", "--extra-vars=restore_from=members restore_confirmed=kubernetes").ok()
    assert control_planes(cluster) == {(OLD, "")}


def test_killed_completion_can_only_be_repeated(cluster):
    record = (cluster.inventory / RECORD).read_text()
    (cluster.folder / "record-of-the-trial").write_text(record)
    del cluster.variables["cluster_version"]
    assert upgrade(cluster, "complete", kill_after=("m2", 2)).code < 0
    assert control_planes(cluster) == {ON_TRIAL, (NEW, "")}
    (cluster.inventory / RECORD).write_text(record)
    run = upgrade(cluster, "rollback")
    assert (run.code, run.changed, "cannot be rolled back" in run.output) == (2, [], True)
    upgrade(cluster, "complete").ok()
    assert control_planes(cluster) == {(NEW, "")}
    assert cluster.host("m2").version("kubelet") == NEW


def test_lost_masters_get_the_new_version_once_the_record_of_the_trial_is_corrected(cluster, tmp_path):
    cluster.allow_backups()
    cluster.variables["cluster_version"] = NEW
    cluster.playbook("backup").ok()
    for name in cluster.groups["masters"]:
        cluster.host(name).empty()
    outdated = (cluster.folder / "record-of-the-trial").read_text()
    (cluster.inventory / RECORD).write_text(outdated)
    options = "--extra-vars=restore_snapshot=latest restore_confirmed=kubernetes"
    with_archive = cluster.copy(tmp_path / "with_archive")
    with_archive.playbook("restore", options).ok()
    assert control_planes(with_archive) == {(NEW, "")}

    [archive] = cluster.inventory.glob("snapshots/*.pki.vault")
    archive.unlink()
    run = cluster.playbook("restore", options)
    assert (run.code, run.changed, "#restore-with-an-outdated-record" in run.output) == (2, [], True)

    corrected = outdated.replace(f"kubernetes {OLD}", f"kubernetes {NEW}")
    (cluster.inventory / RECORD).write_text(re.sub(r"(?m)^(etcd|coredns|crio) .*\n", "", corrected))
    cluster.playbook("restore", options).ok()
    assert control_planes(cluster) == {(NEW, "")}
    assert cluster.host("m1").version("etcd") == _component_table.versions(MINORS[1])["etcd"]
