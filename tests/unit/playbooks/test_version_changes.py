"""On played hosts, only upgrade gives a running host another version, and the command that others print does it."""

from __future__ import annotations

import re
import shlex

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL, VERSIONS
from tests.bench.played import update
from tests.bench.played.cluster import MINORS

pytestmark = pytest.mark.long

OLD = _component_table.versions(MINORS[0])
NEW = {package: update.raised(OLD[package]) for package in update.PACKAGES}
WORKER = "w0001"


@pytest.fixture(scope="module")
def built(build_cluster):
    cluster = build_cluster(masters=1, workers=1)
    update.add_programs(cluster.folder / "programs")
    cluster.variables["cluster_versions"] = {"runc": NEW["runc"]}
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path / "cluster")


def read_command(run):
    """Return the playbook and the options of the command that a refused run prints."""
    assert (run.code, run.changed) == (2, []), run.output[-3000:]
    command = re.findall(r"(?m)^ +ansible-playbook -i \S+ quorate\.kubernetes\.(upgrade.*)$", run.output)[-1]
    return shlex.split(command)


def read_runc(cluster, *names):
    return [cluster.host(name).versions()["runc"] for name in names]


def test_site_refuses_a_new_runc_and_its_command_installs_it(cluster):
    record = (cluster.inventory / "cluster_versions.txt").read_text()
    command = read_command(cluster.playbook("site"))
    assert (cluster.inventory / "cluster_versions.txt").read_text() == record
    cluster.playbook(*command).ok()
    assert read_runc(cluster, "m1", WORKER) == [NEW["runc"]] * 2


@pytest.mark.parametrize("arguments", [("site", "--check"), ("rotate_keys",)], ids=" ".join)
def test_previews_and_rotations_refuse_too(cluster, arguments):
    assert read_command(cluster.playbook(*arguments)) == ["upgrade", "-e", "upgrade_only=runc"]


def test_new_worker_joins_under_a_limit(cluster):
    [new] = cluster.add_workers(1)
    cluster.playbook("site", f"--limit={new}").ok()
    assert read_runc(cluster, WORKER, new) == [OLD["runc"], NEW["runc"]]


def test_host_comes_back_from_maintenance_with_its_runc(cluster):
    cluster.playbook("maintenance", f"--extra-vars=maintenance_take_out={WORKER}").ok()
    run = cluster.playbook("maintenance", f"--extra-vars=maintenance_bring_back={WORKER}").ok()
    assert read_runc(cluster, WORKER) == [OLD["runc"]]
    assert "run the playbook upgrade" in run.output


def test_pool_that_an_upgrade_has_not_reached_is_left_to_it(cluster):
    del cluster.variables["cluster_versions"]
    cluster.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    cluster.playbook("site").ok()
    del cluster.groups["workers"][cluster.add("workers", "web-1", "10.0.1.1")]
    model = cluster.host(WORKER).state
    metadata = {"name": "web-1", "labels": {POOL: "web"}, "annotations": {VERSIONS: "runc/1.0.0"}}
    cluster.change("web-1", components=model["components"], node={**model["node"], "metadata": metadata})
    run = cluster.playbook(*read_command(cluster.playbook("site"))).ok()
    assert [given["names"] for _host, module, given in run.calls if module == "pool_nodes"] == [["web-1"]]


def test_master_that_dies_during_a_patch_upgrade_is_removed_and_the_upgrade_goes_on(build_cluster):
    cluster = build_cluster(masters=3, workers=1)
    update.add_programs(cluster.folder / "programs")
    cluster.variables["cluster_version"] = NEW["kubernetes"]
    cluster.playbook("upgrade", "--limit=masters").ok()
    removal = ("remove", "--extra-vars=remove_hosts=m3 remove_force=true")
    assert read_command(cluster.playbook(*removal)) == ["upgrade", "-e", "upgrade_only=kubernetes"]
    cluster.change("m3", dead=True)
    run = cluster.playbook(*removal).ok()
    assert WORKER not in [given.get("name") for _host, _module, given in run.calls if given.get("state") == "drained"]
    assert cluster.host(WORKER).version("kubelet") == NEW["kubernetes"]
