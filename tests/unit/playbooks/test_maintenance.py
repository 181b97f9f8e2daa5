"""The playbook maintenance, and the other playbooks while a host is out. The hosts are simulated."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings._hosts import _maintenance
from tests.bench.played.cluster import Cluster, Run
from tests.bench.played.etcd import EVENTS, OBJECTS
from tests.cluster.hooks import hook_calls, write_hooks

WORKER = "w0001"
MEMBERS = ["m1", "m2", "m3"]
long = pytest.mark.long


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    cluster = Cluster(tmp_path_factory.mktemp("built"))
    cluster.variables.update(cluster_events_store="separate", pki_archive_passphrase="a long passphrase for tests")
    del cluster.variables["etcd_snapshot_destination"]
    cluster.add_workers(2)
    cluster.groups["etcd"] = {name: {} for name in MEMBERS}
    cluster.groups["etcd_spares"] = {}
    cluster.add("etcd_spares", "s1")
    cluster.playbook("site").ok()
    return cluster


@pytest.fixture(scope="module")
def without_m1(built: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    """m1 is out, but still runs. Runs ask it first, so it is the hardest host to do without."""
    cluster = built.copy(tmp_path_factory.mktemp("out"))
    assert "m1 is out for maintenance. You may shut it down now." in take_out(cluster, "m1").ok().output
    return cluster


def take_out(cluster: Cluster, host: str, *arguments: str, **options) -> Run:
    return cluster.playbook("maintenance", "-e", f"maintenance_take_out={host}", *arguments, **options)


def bring_back(cluster: Cluster, host: str, *arguments: str, **options) -> Run:
    return cluster.playbook("maintenance", "-e", f"maintenance_bring_back={host}", *arguments, **options)


def read_out(cluster: Cluster) -> list[str]:
    record = cluster.inventory / _maintenance.FILE
    return list(_maintenance.parse(record.read_text())) if record.exists() else []


def is_cordoned(cluster: Cluster, host: str) -> bool:
    return bool(cluster.host("m3").nodes([host])[host]["spec"].get("unschedulable"))


def list_voters(cluster: Cluster) -> list[list[str]]:
    stores = [cluster.host("m3").store(instance) for instance in (OBJECTS, EVENTS)]
    return [sorted(host.name for host in store.ready().values()) for store in stores]


def list_changed_hosts(run: Run) -> set[str]:
    changing = ("artifacts", "certificates", "components", "etcd_member", "host_reset", "shutdown")
    return {host for host, module, given in run.calls if module in changing and not given.get("_ansible_check_mode")}


def read_words(run: Run) -> str:
    return " ".join(run.output.split())


def assert_refused(run: Run, message: str) -> None:
    assert run.code == 2, run.output[-3000:]
    assert message in read_words(run), run.output[-3000:]
    assert "shut it down" not in run.output


@long
def test_master_is_left_alone_and_comes_back_from_another_checkout(
    built: Cluster, without_m1: Cluster, tmp_path: Path
) -> None:
    cluster = without_m1.copy(tmp_path)
    assert is_cordoned(cluster, "m1")
    cluster.change("m1", dead=True)
    # The checkout from before knows nothing of it.
    shutil.rmtree(cluster.inventory)
    shutil.copytree(built.inventory, cluster.inventory)
    assert "m1 is out for maintenance since" in read_words(cluster.playbook("heal").ok())
    assert not cluster.host("s1").state["components"]

    cluster.change("m1", dead=False)
    cluster.host("m1").empty()
    run = bring_back(cluster, "m1").ok()
    assert "m1 is back in service." in run.output
    assert list_changed_hosts(run) == {"m1"}
    assert list_voters(cluster) == [MEMBERS, MEMBERS]
    assert not is_cordoned(cluster, "m1")
    assert read_out(cluster) == []


@long
@pytest.mark.parametrize("is_off", [True, False], ids=["off", "on"])
@pytest.mark.parametrize("playbook", ["site", "backup", "renew_certificates", "status"])
def test_playbook_works_without_the_host(playbook: str, is_off: bool, without_m1: Cluster, tmp_path: Path) -> None:
    cluster = without_m1.copy(tmp_path)
    cluster.change("m1", dead=is_off)
    run = cluster.playbook(playbook).ok()
    assert "m1 is out for maintenance since" in read_words(run)
    assert [module for host, module, _given in run.calls if host == "m1"] == []
    assert is_cordoned(cluster, "m1")


NEXT_MINOR = _component_table.versions("1.37")["kubernetes"]


@long
@pytest.mark.parametrize(
    ("playbook", "variables", "conflict"),
    [
        ("maintenance", {"maintenance_take_out": "m2"}, "the run would stop etcd on m2"),
        ("site", {"etcd_flags": {"snapshot-count": 10001}}, "the run would stop etcd on m2, m3"),
        ("site", {"masters_api_server_flags": {"event-ttl": "2h"}}, "the run would stop the API server on m2, m3"),
        ("reboot", {"reboot_all": True}, "the run would stop etcd on m2, m3"),
        ("upgrade", {"cluster_version": NEXT_MINOR}, "the run would change the version"),
        ("remove", {"remove_hosts": "m3"}, "the run would stop etcd on m3"),
        ("maintain_etcd", {}, "this playbook needs all etcd members"),
        ("rotate_ca", {}, "this playbook needs all hosts"),
    ],
)
def test_no_run_counts_on_a_master_that_is_out_but_still_runs(
    playbook: str, variables: dict, conflict: str, without_m1: Cluster, tmp_path: Path
) -> None:
    cluster = without_m1.copy(tmp_path)
    run = cluster.playbook(playbook, "-e", json.dumps(variables))
    assert_refused(run, f"UTC, and {conflict}")
    assert list_changed_hosts(run) == set()
    assert read_out(cluster) == ["m1"]


@long
def test_limit_with_only_the_host_that_is_out_is_refused(without_m1: Cluster, tmp_path: Path) -> None:
    assert_refused(without_m1.copy(tmp_path).playbook("site", "--limit=m1"), "has no other host to work on")


@long
def test_reset_of_another_member_is_refused_and_that_of_all_ends_the_maintenance(
    without_m1: Cluster, tmp_path: Path
) -> None:
    cluster = without_m1.copy(tmp_path)
    assert_refused(cluster.playbook("reset", "--limit=m3", "-e", "reset_confirmed=true"), "would stop etcd on m3")
    cluster.playbook("reset", "-e", "reset_confirmed=true").ok()
    assert read_out(cluster) == []


@long
def test_expulsion_bans_first_and_then_fails_for_the_master_that_lacks_the_ban(
    without_m1: Cluster, tmp_path: Path
) -> None:
    cluster = without_m1.copy(tmp_path)
    run = cluster.playbook("remove", "-e", f"remove_hosts={WORKER}", "-e", "remove_compromised=true")
    assert_refused(run, "an API server gets the ban only when its master is back")
    assert WORKER in cluster.host("m2").state["contents"]["/etc/kubernetes/kube-apiserver/authorization.yaml"]


@long
def test_host_that_never_returns_is_removed(without_m1: Cluster, tmp_path: Path) -> None:
    cluster = without_m1.copy(tmp_path)
    cluster.change("m1", dead=True)
    refused = bring_back(cluster, "m1")
    assert refused.code != 0
    assert "m1 does not answer" in refused.output
    assert read_out(cluster) == ["m1"]
    cluster.playbook("remove", "-e", "remove_hosts=m1").ok()
    assert read_out(cluster) == []


@long
def test_preview_changes_nothing_and_allows_nothing(built: Cluster, without_m1: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path / "in")
    run = take_out(cluster, "m2", "--check", "--diff").ok()
    assert "record that m2 is out for maintenance" in run.output
    assert "shut it down" not in run.output
    assert read_out(cluster) == []
    assert not is_cordoned(cluster, "m2")

    cluster = without_m1.copy(tmp_path / "out")
    cluster.host("m1").empty()
    assert list_changed_hosts(bring_back(cluster, "m1", "--check").ok()) == set()
    assert read_out(cluster) == ["m1"]


@long
def test_dead_master_is_not_taken_out_while_another_is_out(without_m1: Cluster, tmp_path: Path) -> None:
    cluster = without_m1.copy(tmp_path)
    cluster.change("m2", dead=True)
    run = take_out(cluster, "m2")
    assert (run.code, "keep the host that is out switched on" in run.output) == (4, True), run.output[-3000:]
    assert read_out(cluster) == ["m1"]
    status = cluster.playbook("status")
    assert (status.code != 0, "must stay on" in status.output) == (True, True), status.output[-3000:]


@long
def test_master_is_not_taken_out_while_another_is_down(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    cluster.change("m2", dead=True)
    run = take_out(cluster, "m1")
    assert run.code != 0
    assert "shut it down" not in run.output
    assert read_out(cluster) == []
    assert not is_cordoned(cluster, "m1")

    # The one that is down can be kept from the watcher, but nothing allows to switch it off.
    run = take_out(cluster, "m2")
    assert run.code == 4, run.output[-3000:]
    assert "it was neither checked nor drained" in run.output
    assert read_out(cluster) == ["m2"]
    assert is_cordoned(cluster, "m2")


@long
def test_worker_stays_out_through_an_upgrade_and_comes_back_with_its_version(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    take_out(cluster, WORKER).ok()
    assert take_out(cluster, WORKER).ok().changed == []
    old_version = cluster.host(WORKER).version("kubelet")
    cluster.variables["cluster_version"] = NEXT_MINOR
    assert WORKER not in list_changed_hosts(cluster.playbook("upgrade").ok())
    run = bring_back(cluster, WORKER).ok()
    assert "run the playbook upgrade" in run.output
    assert cluster.host(WORKER).version("kubelet") == old_version
    assert not is_cordoned(cluster, WORKER)


@long
def test_return_applies_the_inventory_only_to_the_host_and_continues_after_a_kill(
    without_m1: Cluster, tmp_path: Path
) -> None:
    cluster = without_m1.copy(tmp_path)
    cluster.variables["workers_kubelet_flags"] = {"v": 3}
    cluster.host("m1").empty()
    assert bring_back(cluster, "m1", kill_after=("m1", 4)).code != 0
    assert read_out(cluster) == ["m1"]
    assert list_changed_hosts(bring_back(cluster, "m1").ok()) == {"m1"}
    assert list_voters(cluster) == [MEMBERS, MEMBERS]
    assert bring_back(cluster, "m1").ok().changed == []
    assert cluster.playbook("site", "--check", "--limit=m1").ok().changed == []


@long
def test_node_stays_cordoned_until_its_components_are_ready(without_m1: Cluster, tmp_path: Path) -> None:
    cluster = without_m1.copy(tmp_path)
    run = bring_back(cluster, "m1").ok()
    steps = [given.get("state", module) for _host, module, given in run.calls if module in ("components_info", "node")]
    assert steps.index("uncordoned") > steps.index("components_info")


@long
def test_restore_of_an_earlier_snapshot_keeps_the_node_cordoned(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    cluster.playbook("backup").ok()
    take_out(cluster, WORKER).ok()
    cluster.playbook("restore", "-e", "restore_snapshot=latest restore_confirmed=kubernetes").ok()
    assert (is_cordoned(cluster, WORKER), read_out(cluster)) == (True, [WORKER])


@long
def test_worker_with_more_memory_gets_its_reservations_before_it_takes_pods(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    take_out(cluster, WORKER).ok()
    cluster.change(WORKER, memory_gib=64)
    run = bring_back(cluster, WORKER).ok()
    steps = [given.get("state", module) for _host, module, given in run.calls if module in ("components", "node")]
    assert (steps[0], steps[-1], steps.count("uncordoned")) == ("components", "uncordoned", 1)
    assert f"{WORKER}: restart kubelet" in run.output
    assert cluster.playbook("site", "--check").ok().changed == []


@long
def test_runtime_is_rebuilt_on_the_way_back(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    take_out(cluster, WORKER).ok()
    run = bring_back(cluster, WORKER, "-e", f"container_runtime_rebuild={WORKER}").ok()
    assert "rebuild the container runtime" in run.output
    assert read_out(cluster) == []


@long
def test_new_machine_of_a_master_may_have_another_address(without_m1: Cluster, tmp_path: Path) -> None:
    cluster = without_m1.copy(tmp_path)
    cluster.host("m1").empty()
    cluster.move({"m1": "198.18.0.99"})
    bring_back(cluster, "m1").ok()
    assert list_voters(cluster) == [MEMBERS, MEMBERS]
    cluster.playbook("site").ok()


@long
def test_hooks_enclose_the_maintenance(built: Cluster, tmp_path: Path) -> None:
    cluster = built.copy(tmp_path)
    hooks = write_hooks(tmp_path)
    runs = [take_out(cluster, WORKER, hooks).ok(), bring_back(cluster, WORKER, hooks).ok()]
    calls = [[call for call in hook_calls(run.output) if WORKER in call] for run in runs]
    assert calls == [
        [f"before_host maintenance {WORKER}", f"before_drain {WORKER}", f"after_drain {WORKER}"],
        [f"after_host maintenance {WORKER}"],
    ]


@long
def test_only_master_is_taken_out_with_a_warning(build_cluster) -> None:
    cluster = build_cluster(masters=1, workers=1)
    assert "The API is down while it is off." in take_out(cluster, "m1").ok().output
    assert_refused(cluster.playbook("site"), "the cluster has no other master")
    bring_back(cluster, "m1").ok()
    assert read_out(cluster) == []


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        pytest.param([], "-e maintenance_take_out=NAME", id="no host"),
        pytest.param(["-e", "maintenance_take_out=m1 maintenance_bring_back=m2"], "Either take", id="both", marks=long),
        pytest.param(["-e", "maintenance_take_out=m1,m2"], "has no host m1,m2", id="two hosts", marks=long),
        pytest.param(["-e", "maintenance_take_out=m1", "--limit=m1"], "Leave out --limit", id="limit", marks=long),
    ],
)
def test_wrong_command_is_refused_before_a_host_is_contacted(arguments: list, message: str, tmp_path: Path) -> None:
    run = Cluster(tmp_path).playbook("maintenance", *arguments)
    assert_refused(run, message)
    assert run.calls == []
