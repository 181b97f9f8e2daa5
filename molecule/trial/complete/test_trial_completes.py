"""Another trial is completed, with a canary that fails at first."""

import shutil

from tests.cluster.hosts import run_command
from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_ok, smoke_test_results
from tests.cluster.trial import BEFORE, IN_TRIAL, NEW, OLD, UPGRADED

COMPLETE = f"--extra-vars=cluster_version={NEW} upgrade_trial=complete"


def test_preview_changes_no_version(cluster, reader):
    reader.follow("trial-preview")
    assert cluster.read_versions() == BEFORE


def test_restore_ends_a_trial_that_the_record_marks_as_rolled_back(cluster, reader, inventory, hosts, api):
    reader.follow("trial-begin")
    create_config_map(api, "in-the-trial")
    for name in ("m2", "m3"):
        run_command(hosts[name], "systemctl stop etcd && rm -r /var/lib/etcd/member")
    record = inventory / "cluster_versions.txt"
    record.write_text(record.read_text().replace(f"kubernetes_trial {NEW}", f"kubernetes_trial {NEW}+rolled-back"))
    reader.follow("trial-restore")
    assert cluster.read_versions() == BEFORE
    assert api.request(f"{CONFIG_MAPS}/in-the-trial").status == 200


def test_trial_begins_again(cluster, reader):
    with cluster.assert_only_control_plane_restarts():
        reader.follow("trial-begin")
    assert cluster.read_versions() == IN_TRIAL


def test_failed_canary_stops_the_upgrade(cluster, reader, inventory, trial_snapshot):
    """The snapshot of this run is the last one that the old version can use."""
    earlier_snapshots = set(inventory.glob("snapshots/*.db"))
    without_pods = {"smoke_test_image": "localhost/absent:1", "smoke_test_timeout": 10}
    reader = reader.with_variables(cluster_version=NEW, upgrade_max_failures=1, **without_pods)
    with cluster.assert_available():
        run = reader.follow("trial-complete", fails=True)
    assert run.code == 2, run.last_lines
    assert "FAILED" in smoke_test_results(run), run.last_lines
    nodes = cluster.read_nodes()
    assert (nodes["w1"], nodes["w2"]) == ((NEW, "cordoned"), (OLD, "schedulable"))
    [snapshot] = set(inventory.glob("snapshots/*.db")) - earlier_snapshots
    shutil.copy(snapshot, trial_snapshot)


def test_canary_is_accepted_without_its_annotation(cluster, reader, api, kubectl):
    """Only in a preview. The annotation returns for the next test."""
    value = api.get("/api/v1/nodes/w1")["metadata"]["annotations"]["quorate.io/canary"]
    test_of_the_canary = "w1: it is the canary"
    assert test_of_the_canary in assert_ok(cluster.play("upgrade", COMPLETE, "--check")).flat_output
    reader.follow("accept-canary")
    assert test_of_the_canary not in assert_ok(cluster.play("upgrade", COMPLETE, "--check")).flat_output
    kubectl("annotate", "node", "w1", f"quorate.io/canary={value}")


def test_next_run_tests_the_canary_again_and_finishes(cluster):
    with cluster.assert_available():
        run = assert_ok(cluster.play("upgrade", COMPLETE))
    assert set(smoke_test_results(run)) == {"passed"}
    assert set(cluster.read_nodes().values()) == {(NEW, "schedulable")}
    assert cluster.read_versions() == UPGRADED
    assert "before" in cluster.notebook.read()
