"""Outdated checkouts, with played hosts. The scenario together has real ones, and the simulation searches for further cases."""

from __future__ import annotations

import json
import shutil
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._adoption import _model as adoption
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from tests.bench.played.cluster import ROOT, Cluster
from tests.bench.played.host import Host

# These only start other playbooks, or install a timer that does. An outdated checkout has to be able to remove its timers.
STARTERS = {"heal_by_event", "watch_etcd", *(path.stem for path in ROOT.glob("playbooks/schedule_*.yml"))}
# These contact no host.
LOCAL = {"bundle", "check_bundle", "pin"}
# It reads a cluster of kubeadm.
SURVEY = {"adopt_survey"}
PLAYBOOKS = sorted({path.stem for path in ROOT.glob("playbooks/*.yml")} - STARTERS - LOCAL - SURVEY)
REPORTS = ("diagnose", "history", "status")
OPTIONS = {"remove": ["--extra-vars=remove_hosts=w0002"], "maintenance": ["--extra-vars=maintenance_take_out=w0001"]}
LACKS = "The inventory lacks masters and etcd members that are running: m2 (198.18.0.11), m3 (198.18.0.12)"


@pytest.fixture(scope="module")
def built(build_cluster):
    return build_cluster(masters=3, workers=1)


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def state(cluster):
    """All of the hosts and of pki."""
    paths = [
        *cluster.folder.glob("hosts/*.json"),
        *cluster.folder.glob("hosts/**/records.json"),
        *cluster.inventory.glob("pki/**/*"),
    ]
    return {path: path.read_bytes() for path in paths if path.is_file()}


def refusal(cluster, playbook, *options):
    before, run = state(cluster), cluster.playbook(playbook, *options)
    assert (run.code, {module for _name, module, _arguments in run.calls}) == (2, {"witness"}), run.output[-3000:]
    assert state(cluster) == before
    return " ".join(run.output.split())


def stages(path: Path):
    for play in yaml.safe_load(path.read_text()):
        if "import_playbook" in play:
            yield Path(play["import_playbook"]).stem
            yield from stages(path.parent / play["import_playbook"])


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_playbook_has_the_stage_that_asks_the_witness(playbook):
    """The cheap half of the next test."""
    assert "begin" in stages(ROOT / f"playbooks/{playbook}.yml")


@pytest.mark.parametrize(
    "playbook",
    [pytest.param(name, marks=() if name == "site" else pytest.mark.long) for name in PLAYBOOKS if name not in REPORTS],
)
def test_inventory_that_lacks_masters_is_refused(cluster, playbook):
    del cluster.groups["masters"]["m2"], cluster.groups["masters"]["m3"]
    assert LACKS in refusal(cluster, playbook, *OPTIONS.get(playbook, ()))


@pytest.mark.parametrize(
    "command",
    [
        "backup",
        *(
            pytest.param(one, marks=pytest.mark.long)
            for one in ("renew_certificates", "restore", "rotate_keys", "site --limit=w0001")
        ),
    ],
)
def test_copy_of_pki_from_before_a_rotation_is_refused(cluster, command):
    for name in cluster.groups["masters"]:
        master = cluster.host(name)
        master.state["components"]["kube-apiserver"]["named_keys"] = ["key-of-the-rotation"]
        master.save()
    assert "is older than the cluster: on m1, m2, m3, another key encrypts Secrets" in refusal(
        cluster, *command.split()
    )


def in_adoption(cluster, stage):
    for name in cluster.groups["masters"]:
        master = cluster.host(name)
        master.state["contents"][adoption.RECORD] = json.dumps({"stage": stage})
        master.save()
    return cluster


@pytest.mark.parametrize(
    "command",
    [
        "site --limit=w0001",
        *(pytest.param(one, marks=pytest.mark.long) for one in PLAYBOOKS if not one.startswith(("adopt", *REPORTS))),
    ],
)
def test_half_adopted_cluster_is_refused(cluster, command):
    assert "half adopted" in refusal(in_adoption(cluster, adoption.BEGUN), *command.split(), *OPTIONS.get(command, ()))


@pytest.mark.parametrize(
    "playbook", ["upgrade", *(pytest.param(one, marks=pytest.mark.long) for one in ("reset", "rotate_keys", "site"))]
)
def test_way_back_to_kubeadm_is_not_cut_off(cluster, playbook):
    assert "adopt_finish" in refusal(in_adoption(cluster, adoption.ADOPTED), playbook)


@pytest.mark.long
def test_status_reports_what_others_refuse(cluster):
    del cluster.groups["masters"]["m2"], cluster.groups["masters"]["m3"]
    assert LACKS in " ".join(cluster.playbook("status").output.split())


def test_run_on_a_worker_asks_a_master_that_is_not_empty(cluster):
    cluster.host("m1").empty()
    shutil.rmtree(cluster.inventory / "pki/encryption")
    assert "lacks encryption/keys.json, which is in use on m2, m3" in refusal(cluster, "site", "--limit=w0001")


def test_run_on_a_worker_gives_no_certificates_to_a_host_that_the_masters_refuse(cluster):
    (new,) = cluster.add_workers(1)
    master = cluster.host("m1")
    master.state["contents"][_authorization.PATH] = (
        f"# {new} expelled at 2026-11-21T12:00:00Z, its certificates end by 2999-11-21T12:00:00Z\n"
    )
    master.save()
    assert "The masters ban hosts of the inventory" in cluster.playbook("site", f"--limit={new}").output
    assert cluster.host(new).state["certificates"] == {}


def test_run_on_a_new_worker_compares_the_fixed_settings_with_a_master(cluster):
    (new,) = cluster.add_workers(1)
    cluster.variables |= {"cluster_pod_network": "10.128.0.0/14", "flannel_backend": {"Type": "host-gw"}}
    run = cluster.playbook("site", f"--limit={new}")
    assert (run.code, run.changed) == (2, []), run.output[-3000:]
    for words in ("m1: The cluster was built with other settings", "to 10.128.0.0/14", "host-gw"):
        assert words in " ".join(run.output.partition("SUMMARY")[2].split())


@pytest.mark.long
def test_dead_master_leaves_by_remove_and_is_confirmed_until_then(cluster):
    cluster.change("m3", dead=True)
    del cluster.groups["masters"]["m3"]
    cluster.variables["cluster_allow_even_etcd"] = True
    assert "-e cluster_lost_hosts=m3" in refusal(cluster, "site", "--limit=w0001")
    cluster.playbook("site", "--limit=w0001", "--extra-vars=cluster_lost_hosts=m3").ok()
    cluster.playbook("remove", "--extra-vars=remove_hosts=m3").ok()
    assert cluster.playbook("site").ok().changed == []


@pytest.mark.long
def test_site_builds_no_empty_cluster_for_workers_that_have_lost_their_masters(cluster):
    for name in cluster.groups["masters"]:
        cluster.host(name).empty()
    assert "although a cluster has run on w0001" in refusal(cluster, "site", "--limit=masters")
    cluster.playbook(
        "site", "--limit=masters", "--extra-vars=cluster_lost_hosts=m1,m2,m3 cluster_start_empty=true"
    ).ok()


@pytest.mark.long
def test_slice_of_awx_builds_no_cluster(tmp_path):
    job = {"awx_job_id": 7, "awx_job_template_name": "Build", "awx_workflow_job_name": "Build"}
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    assert "looks like a slice" in refusal(cluster, "site", f"--extra-vars={json.dumps(job)}")


@pytest.mark.long
def test_empty_member_that_cannot_join_under_a_limit_gets_nothing(tmp_path):
    cluster = Cluster(tmp_path)
    cluster.groups["workers"]["m1"] = {}
    cluster.playbook("site").ok()
    Host.create(tmp_path / "hosts", "m3", cluster.groups["masters"]["m3"]["node_address"])
    run = cluster.playbook("site", "--limit=m3")
    assert (run.code, run.changed) == (2, []), run.output[-4000:]


@pytest.mark.long
def test_member_that_cannot_bootstrap_the_etcd_for_events_under_a_limit_gets_nothing(tmp_path):
    cluster = Cluster(tmp_path)
    cluster.groups["workers"]["m1"] = {}
    cluster.playbook("site").ok()
    cluster.variables["cluster_events_store"] = "separate"
    cluster.change("m3", certificates={})
    run = cluster.playbook("site", "--limit=m3")
    assert (run.code, run.changed) == (2, []), run.output[-4000:]
    assert "has to be bootstrapped on all etcd nodes together" in " ".join(run.output.split())
