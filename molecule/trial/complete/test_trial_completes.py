"""Another trial is completed, with a canary that fails at first."""

import shutil

from tests.cluster.playbook import assert_ok, smoke_test_results
from tests.cluster.trial import BEFORE, IN_TRIAL, NEW, OLD, UPGRADED

COMPLETE = f"--extra-vars=cluster_version={NEW} upgrade_trial=complete"


def test_preparation_and_preview_change_no_version(cluster, reader):
    assert set(smoke_test_results(reader.follow("before-upgrade"))) == {"passed"}
    reader.follow("trial-preview")
    assert cluster.read_versions() == BEFORE


def test_trial_begins_again(cluster, reader, inventory, trial_snapshot):
    with cluster.assert_only_control_plane_restarts():
        reader.follow("trial-begin")
    assert cluster.read_versions() == IN_TRIAL
    assert_ok(cluster.play("backup"))
    shutil.copy(max((inventory / "snapshots").glob("*.db")), trial_snapshot)


def test_failed_canary_stops_the_upgrade(cluster, reader):
    without_pods = {"smoke_test_image": "localhost/absent:1", "smoke_test_timeout": 10}
    reader = reader.with_variables(cluster_version=NEW, upgrade_max_failures=1, **without_pods)
    with cluster.assert_available():
        run = reader.follow("trial-complete", fails=True)
    assert run.code == 2, run.last_lines
    assert "FAILED" in smoke_test_results(run), run.last_lines
    nodes = cluster.read_nodes()
    assert (nodes["w1"], nodes["w2"]) == ((NEW, "cordoned"), (OLD, "schedulable"))


def test_next_run_tests_the_canary_again_and_finishes(cluster):
    with cluster.assert_available():
        run = assert_ok(cluster.play("upgrade", COMPLETE))
    assert set(smoke_test_results(run)) == {"passed"}
    assert set(cluster.read_nodes().values()) == {(NEW, "schedulable")}
    assert cluster.read_versions() == UPGRADED
    assert "before" in cluster.notebook.read()
