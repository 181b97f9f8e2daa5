"""The trial begins, and the cluster is operated as usual."""

from tests.cluster.playbook import assert_ok, assert_unchanged
from tests.cluster.trial import BEFORE, IN_TRIAL, NEW, OLD


def test_application_runs_on_the_old_version(cluster):
    assert cluster.read_versions() == BEFORE
    cluster.notebook.deploy()
    cluster.notebook.write("before")


def test_trial_changes_only_the_control_plane(cluster):
    with cluster.assert_only_control_plane_restarts():
        assert_ok(cluster.play("upgrade", "--limit=all:!w2", upgrade_trial=NEW))
    assert cluster.read_versions() == IN_TRIAL


def test_new_worker_gets_the_old_version(cluster):
    assert_ok(cluster.play("site"))
    assert cluster.read_nodes()["w2"] == (OLD, "schedulable")
    assert cluster.read_versions() == IN_TRIAL


def test_site_changes_nothing(cluster):
    assert_unchanged(assert_ok(cluster.play("site")))
