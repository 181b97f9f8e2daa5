"""Playbooks that take a host with a volume out of the cluster, with played hosts."""

from __future__ import annotations

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from tests.bench.played.cluster import ROOT

WORKER = "w0001"
PATH = "/srv/{{ 6 * 7 }}"
NAMED = f"{WORKER}: volume pvc-1 of the PVC shop/data, in {PATH}"
REMOVE = ("remove", f"--extra-vars=remove_hosts={WORKER}")
RESET = ("reset", "--extra-vars=reset_confirmed=true")
LONG = pytest.mark.long


@pytest.fixture(scope="module")
def built(build_cluster):
    cluster = build_cluster(masters=1, workers=2)
    cluster.change(WORKER, volumes=[{"name": "pvc-1", "claim": "shop/data", "path": PATH}])
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def refusal(cluster, *command):
    before = [host.state for host in cluster.host(WORKER).everyone()]
    run = cluster.playbook(*command)
    assert run.code == 2, run.output
    assert NAMED in run.output
    assert [host.state for host in cluster.host(WORKER).everyone()] == before
    return run.output


@LONG
@pytest.mark.parametrize(
    "command",
    [
        pytest.param(REMOVE, id="remove"),
        pytest.param(RESET, id="reset"),
        pytest.param((*RESET, f"--limit={WORKER}"), id="limit"),
    ],
)
def test_run_asks_and_then_keeps_the_volume(cluster, command):
    answer = f"{command[0]}_abandon_volumes=true"
    assert f"-e {answer}" in refusal(cluster, *command)
    calls = cluster.playbook(*command, f"--extra-vars={answer}").ok().calls
    assert [given["volume_paths"] for host, module, given in calls if (host, module) == (WORKER, "host_reset")] == [
        [PATH]
    ]


@LONG
@pytest.mark.parametrize(
    "master", [pytest.param({"fails": ["nodes_info"]}, id="API"), pytest.param({"dead": True}, id="master")]
)
def test_reset_reads_the_disk_without_an_answer(cluster, master):
    cluster.change("m1", **master)
    refusal(cluster, *RESET, "--limit=workers", "--extra-vars=reset_force=true")


def test_reset_knows_the_default_directory_of_the_addon():
    directory = yaml.safe_load((ROOT / "roles/addons/defaults/main.yml").read_text())["addons_storage_directory"]
    assert f"addons_storage_directory | default('{directory}')" in (ROOT / "roles/reset/vars/main.yml").read_text()


@LONG
def test_volumes_of_other_hosts_do_not_count(cluster):
    assert "pvc-1" not in cluster.playbook(*RESET, "--limit=w0002").ok().output


@LONG
def test_second_reset_does_not_ask(cluster):
    cluster.playbook(*RESET, "--extra-vars=reset_abandon_volumes=true", "--extra-vars=reset_delete_pki=true").ok()
    cluster.change(WORKER, volumes=[{"name": "pvc-1"}])
    assert not cluster.playbook(*RESET).ok().changed


@LONG
def test_expulsion_names_the_volume_and_does_not_ask(cluster):
    assert NAMED in cluster.playbook(*REMOVE, "--extra-vars=remove_compromised=true").ok().output


@LONG
def test_deleted_pool_names_the_volumes_of_its_nodes(cluster):
    cluster.variables |= {
        "cluster_pools": {"web": {"network": "10.0.1.0/24", "maximum": 5}},
        "artifacts_mirror": "https://mirror.example.com",
    }
    cluster.playbook("site").ok()
    node = cluster.host(WORKER).state["node"]
    node["metadata"]["labels"][POOL] = "web"
    cluster.change(WORKER, node=node)
    del cluster.groups["workers"][WORKER], cluster.variables["cluster_pools"]
    assert "lost with the machines" in refusal(cluster, "site")
