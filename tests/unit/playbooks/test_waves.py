"""Waves of workers with the default settings, on played hosts."""

from __future__ import annotations

import json

import pytest

from tests.bench.played.cluster import Cluster
from tests.cluster.window import WINDOW_ENDED, write_window

pytestmark = pytest.mark.long

WORKERS = 15
"""A wave has up to three."""
LIMIT = "--limit=~w000[1-7]"
REBOOT = ("reboot", LIMIT, "--extra-vars=reboot_all=true")


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played"), masters=1)
    cluster.build(WORKERS)
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path / "copy")


def name(number):
    return f"w{number:04}"


def place_database(cluster, *numbers):
    limit = {"name": "StatefulSet shop/database", "most": 1, "uses": {name(number): 1 for number in numbers}}
    cluster.host("m1").path("/wave_limits.json").write_text(json.dumps([limit]))


def after_first_drain(cluster, change):
    def watch(_host, module, given, _answer):
        if module == "node" and given.get("state") == "drained":
            change()

    cluster.watch = watch


def list_waves(run):
    """Return the workers that were drained at the same time, by their numbers."""
    return [[int(host[1:]) for host in wave] for wave in run.waves]


def count_reads(run):
    return sum(bool(given.get("wave_limits")) for _host, _module, given in run.calls)


def test_preview_shows_the_waves_that_the_run_takes(cluster):
    place_database(cluster, 2, 3)
    preview = cluster.playbook(*REBOOT, "--check").ok()
    assert "Hosts in each wave: 1, 3 (2 times); nodes are kept apart for StatefulSet shop/database." in preview.output
    assert list_waves(cluster.playbook(*REBOOT).ok()) == [[1], [2, 4, 5], [3, 6, 7]]


def test_batch_of_the_user_wins_and_reads_no_pods(cluster):
    place_database(cluster, 2, 3)
    run = cluster.playbook(*REBOOT, "--extra-vars=upgrade_batch=6").ok()
    assert (list_waves(run), count_reads(run)) == ([[1], [2, 3, 4, 5, 6, 7]], 0)


def test_restart_without_a_drain_takes_full_waves_and_reads_no_pods(cluster):
    place_database(cluster, 2, 3)
    cluster.variables["workers_kubelet_flags"] = {"v": 3}
    run = cluster.playbook("site", LIMIT).ok()
    assert "Hosts in each wave: 1, 3 (2 times)." in run.output
    assert count_reads(run) == 0


def test_approved_plan_holds_although_pods_move_before_and_during_the_run(cluster):
    plan = cluster.folder / "plan.json"
    cluster.variables |= {"workers_kubelet_flags": {"v": 3}, "workers_drain": True}
    cluster.playbook("site", LIMIT, "--check", f"--extra-vars=cluster_plan_json={plan}").ok()
    place_database(cluster, 1, 2, 3)
    after_first_drain(cluster, lambda: place_database(cluster, 2, 3, 4))
    run = cluster.playbook("site", LIMIT, f"--extra-vars=cluster_plan_approved={plan}").ok()
    assert list_waves(run) == [[1], [2, 5], [4], [3, 6, 7]]


def test_one_at_a_time_after_a_pending_pod(cluster):
    def leave_pod_pending(_host, _module, given, answer):
        if (given.get("state"), given.get("name")) == ("drained", name(2)):
            answer.update(moved=["Deployment shop/web"], pending=["Deployment shop/web"])

    cluster.watch = leave_pod_pending
    assert list_waves(cluster.playbook(*REBOOT).ok()) == [[1], [2, 3, 4], [5], [6], [7]]


def test_one_at_a_time_if_the_pods_cannot_be_read(cluster):
    after_first_drain(cluster, lambda: cluster.change("m1", fails=["nodes_info"]))
    assert list_waves(cluster.playbook(*REBOOT).ok()) == [[number] for number in range(1, 8)]


@pytest.mark.parametrize(
    ("allowed", "waves"),
    [
        pytest.param(0, [[1], [2, 4]], id="stops"),
        pytest.param(1, [[1], [2, 4], [3], [5, 6, 7]], id="is tolerated"),
    ],
)
def test_failure_in_the_first_turn_of_a_wave(cluster, allowed, waves):
    after_first_drain(cluster, lambda: place_database(cluster, 2, 3))
    cluster.change(name(2), fails=["shutdown"])
    cluster.groups["workers"][name(2)]["reboot_timeout"] = 1
    run = cluster.playbook(*REBOOT, f"--extra-vars=upgrade_max_failures={allowed}")
    assert (run.code, list_waves(run)) == (2, waves), run.output[-4000:]


def test_window_ends_between_the_turns_of_a_wave(cluster):
    after_first_drain(cluster, lambda: place_database(cluster, 2, 3))
    result = cluster.folder / "window.json"
    cluster.variables["cluster_window_file"] = str(result)
    run = cluster.playbook(*REBOOT, f"--extra-vars=@{write_window(cluster.folder, ends_at=name(2))}")
    assert (run.code, list_waves(run)) == (WINDOW_ENDED, [[1], [2, 4]]), run.output[-4000:]
    assert json.loads(result.read_text())["left"] == [name(number) for number in (3, 5, 6, 7)]
