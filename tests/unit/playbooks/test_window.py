"""upgrade and reboot in several windows, on played hosts.

Each test continues from the state that the previous one left, unless it makes a copy.
"""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._components._reboot_observe import RECORD
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from tests.bench.played.cluster import MINORS
from tests.cluster.window import FAR_AWAY, LONG_AGO, WINDOW_ENDED, write_window

pytestmark = pytest.mark.long

OLD, NEW = (_component_table.versions(minor)["kubernetes"] for minor in MINORS)
W1, W2, W3 = WORKERS = ("w0001", "w0002", "w0003")


@pytest.fixture(scope="module")
def cluster(build_cluster):
    cluster = build_cluster(masters=1, workers=len(WORKERS))
    cluster.variables |= {"cluster_version": NEW, "cluster_window_file": str(cluster.folder / "window.json")}
    return cluster


def run_in_window(cluster, playbook, *arguments, **ending):
    return cluster.playbook(playbook, f"--extra-vars=@{write_window(cluster.folder, **ending)}", *arguments)


def read_left(cluster, run):
    assert run.code == WINDOW_ENDED, run.output[-4000:]
    return json.loads((cluster.folder / "window.json").read_text())["left"]


def list_upgraded(cluster):
    hosts = [*cluster.groups["masters"], *cluster.groups["workers"]]
    return [name for name in hosts if cluster.host(name).version("kubelet") == NEW]


def list_calls(run, module):
    return [(host, given) for host, name, given in run.calls if name == module and not given.get("_ansible_check_mode")]


def list_reboots(run):
    return [host for host, _given in list_calls(run, "shutdown")]


def remove_dead_worker(cluster, name):
    cluster.change(name, dead=True)
    run = cluster.playbook("remove", f"--extra-vars=remove_hosts={name}").ok()
    del cluster.groups["workers"][name]
    assert cluster.host(name).state["node"] is None
    return run


def test_time_that_has_passed_refuses_a_run_but_not_a_preview(cluster):
    before = (cluster.inventory / "cluster_versions.txt").read_text()
    run = cluster.playbook("upgrade", f"--extra-vars=cluster_window_end={LONG_AGO}")
    assert run.code == 2, run.output[-4000:]
    assert run.changed == []
    assert (cluster.inventory / "cluster_versions.txt").read_text() == before
    preview = cluster.playbook("upgrade", "--check", f"--extra-vars=cluster_window_end={LONG_AGO}").ok()
    assert set(preview.changed) >= {"m1", *WORKERS}


def test_worker_is_not_removed_with_a_version_that_no_upgrade_has_begun(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")
    cluster.change(W3, dead=True)
    run = cluster.playbook("remove", f"--extra-vars=remove_hosts={W3}")
    assert run.code != 0
    assert "Only the playbook upgrade changes the version" in run.output, run.output[-4000:]


def test_window_that_ends_before_the_control_plane_starts_nothing(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")
    [new] = cluster.add_workers(1)
    run = run_in_window(cluster, "upgrade", hook="before_upgrade")
    assert read_left(cluster, run) == ["m1", *WORKERS, new]
    assert list_calls(run, "components") == list_calls(run, "manifests") == []
    removal = remove_dead_worker(cluster, W3)
    assert list_calls(removal, "components") == list_calls(removal, "manifests") == []
    assert cluster.host("m1").version("kube-apiserver") == OLD


def test_master_is_finished_although_the_window_ends_with_its_etcd(cluster):
    run = run_in_window(cluster, "upgrade")
    assert read_left(cluster, run) == list(WORKERS)
    assert list_upgraded(cluster) == ["m1"]
    assert [name for name in WORKERS if cluster.host(name).state["node"]["spec"].get("unschedulable")] == []
    assert "A host took" in run.output
    assert "SUMMARY" not in run.output


@pytest.mark.parametrize(
    ("fault", "variable", "code"),
    [
        pytest.param({"dead": True}, "upgrade_max_failures=0", 4, id="unreachable"),
        pytest.param({"fails_smoke_test": True}, "upgrade_canary=true", 2, id="canary"),
        pytest.param({"fails": ["components"]}, "upgrade_max_failures=1", 2, id="tolerated failure"),
    ],
)
def test_file_is_missing_if_anything_else_went_wrong(cluster, tmp_path, fault, variable, code):
    cluster = cluster.copy(tmp_path / "copy")
    cluster.change(W1, **fault)
    run = run_in_window(cluster, "upgrade", f"--extra-vars={variable}")
    assert run.code == code, run.output[-4000:]
    assert W3 not in list_upgraded(cluster)
    assert not (cluster.folder / "window.json").exists()


def test_end_that_is_no_time_any_more_stops_the_run(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")

    def empty_the_file(_host, module, given, _answer):
        if module == "node" and given.get("state") == "drained":
            (cluster.folder / "window_end.txt").write_text("")

    cluster.watch = empty_the_file
    run = run_in_window(cluster, "upgrade", ends_at="nobody")
    assert (run.code, list_upgraded(cluster)) == (2, ["m1", W1]), run.output[-4000:]


def test_batch_is_finished_and_the_last_hook_knows_what_is_left(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")
    [last] = cluster.add_workers(1)
    cluster.playbook("upgrade", f"--limit={last}").ok()
    cluster.variables["workers_kubelet_flags"] = {"v": 3}
    hook = tmp_path / "after.yml"
    hook.write_text("- ansible.builtin.debug: {msg: \"<{{ hook_hosts_left | join(' ') }}>\"}")
    path = write_window(cluster.folder, ends_at=W2)
    variables = json.loads(path.read_text())
    variables["cluster_hooks"]["after_upgrade"] = str(hook)
    path.write_text(json.dumps(variables))
    run = cluster.playbook("upgrade", f"--extra-vars=@{path}", "--extra-vars=upgrade_batch=2")
    assert read_left(cluster, run) == [last]
    assert set(list_upgraded(cluster)) >= set(WORKERS)
    assert f"<{last}>" in run.output


def test_dead_worker_is_removed_and_no_other_host_changes(cluster):
    run = remove_dead_worker(cluster, W2)
    assert list_calls(run, "components") == list_calls(run, "artifacts") == []
    assert list_upgraded(cluster) == ["m1"]
    assert f"The upgrade of {W1}, {W3} is unfinished" in run.output


def test_history_tells_the_end_of_a_window(cluster):
    run = cluster.playbook("history").ok()
    assert (
        f"without {', '.join(WORKERS)}" in " ".join(run.output.split()).partition("stopped at the end of its window")[2]
    )


def test_approved_plan_is_applied_as_far_as_the_window_allows(cluster, tmp_path):
    plan = tmp_path / "plan.json"
    run_in_window(cluster, "upgrade", "--check", f"--extra-vars=cluster_plan_json={plan}").ok()
    run = run_in_window(cluster, "upgrade", f"--extra-vars=cluster_plan_approved={plan}")
    assert read_left(cluster, run) == [W3]
    assert list_upgraded(cluster) == ["m1", W1]


def test_window_that_ends_during_the_last_host_lets_the_run_finish(cluster):
    run_in_window(cluster, "upgrade", ends_at=W3).ok()
    assert list_upgraded(cluster) == ["m1", W1, W3]
    assert not (cluster.folder / "window.json").exists()
    assert cluster.playbook("site", "--check").ok().changed == []


def test_window_ends_between_the_batches_of_a_pool(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")
    cluster.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    model = cluster.host(W1).state
    status = {**model["node"]["status"], "nodeInfo": {"kubeletVersion": f"v{OLD}"}}
    for number in (1, 2, 3):
        name = cluster.add("workers", f"web-{number}", f"10.0.1.{number}")
        del cluster.groups["workers"][name]
        metadata = {"name": name, "labels": {POOL: "web"}, "annotations": {}}
        node = {**model["node"], "metadata": metadata, "status": status}
        cluster.change(name, components=model["components"], node=node)

    def end_window(_host, module, _given, _answer):
        if module == "pool_nodes":
            (cluster.folder / "window_end.txt").write_text(LONG_AGO)

    cluster.watch = end_window
    run = run_in_window(cluster, "upgrade", ends_at="nobody")
    assert read_left(cluster, run) == ["web-2", "web-3"]
    assert [given["names"] for _host, given in list_calls(run, "pool_nodes")] == [["web-1"]]
    assert "Apply the add-ons" not in run.output


def test_reboot_takes_each_host_once_although_it_needs_another_reboot(cluster, tmp_path):
    cluster = cluster.copy(tmp_path / "copy")
    hosts = ["m1", *cluster.groups["workers"]]
    for name in hosts:
        cluster.change(name, reboot_reasons=["/run/reboot-required exists"])
    first = run_in_window(cluster, "reboot", "--extra-vars=reboot_all=true", ends_at=W1)
    assert (list_reboots(first), read_left(cluster, first)) == (hosts[:2], hosts[2:])

    # No host that answers has a pending reboot now.
    for name in hosts[2:]:
        cluster.change(name, dead=True)
    assert list_reboots(run_in_window(cluster, "reboot", "--extra-vars=reboot_all=true")) == []
    for name in hosts[2:]:
        cluster.change(name, dead=False)

    last = cluster.playbook("reboot", f"--extra-vars=reboot_all=true cluster_window_end={FAR_AWAY}").ok()
    assert list_reboots(last) == hosts[2:]
    assert [name for name in hosts if cluster.host(name).path(RECORD).exists()] == []
