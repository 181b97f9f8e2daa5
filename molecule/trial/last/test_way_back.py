"""The commands of docs/recover.md#undo-a-minor-upgrade-with-a-snapshot, with the snapshot of the completion. This file needs the directory complete."""

import dataclasses

import pytest

from tests.cluster.objects import CONFIG_MAPS, create_config_map
from tests.cluster.playbook import assert_unchanged, smoke_test_results
from tests.cluster.trial import BEFORE, OLD, UPGRADED


@pytest.fixture
def going_back(reader, trial_snapshot):
    """A reader who has set the old version, and has chosen the snapshot."""
    return reader.with_variables(cluster_version=OLD).replacing({"snapshots/20261121T120000Z.db": str(trial_snapshot)})


def test_clients_write_after_the_upgrade(cluster, api):
    assert cluster.read_versions() == UPGRADED
    create_config_map(api, "after")
    cluster.notebook.write("after")


def test_preview_accepts_the_snapshot(going_back):
    run = going_back.follow("undo-preview", fails=True)
    assert "restore_confirmed=kubernetes" in run.flat_output, run.last_lines
    assert "NEWER KUBERNETES" not in run.flat_output


def test_preview_warns_of_the_snapshot_of_the_repeated_upgrade(cluster):
    run = cluster.play("restore", cluster_version=OLD, restore_snapshot="latest")
    assert "NEWER KUBERNETES" in run.flat_output, run.last_lines


def test_reset_and_restore_bring_the_old_version_back(cluster, going_back):
    going_back.follow("undo")
    assert cluster.read_versions() == BEFORE


def test_objects_go_back_but_the_volume_does_not(cluster, api):
    assert api.request(f"{CONFIG_MAPS}/after").status == 404
    assert set(cluster.notebook.read()) == {"before", "after"}


def test_cluster_is_healthy_and_keeps_its_versions(cluster, reader):
    run = reader.follow("after-restore")
    # site is the first of the commands.
    recap_of_site = run.output.split("PLAY RECAP")[1]
    assert_unchanged(dataclasses.replace(run, output=recap_of_site))
    assert set(smoke_test_results(run)) == {"passed"}
    assert cluster.read_versions() == BEFORE
