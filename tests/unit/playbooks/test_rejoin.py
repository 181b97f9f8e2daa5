"""Members of etcd with damaged data, on played hosts."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.bench.played.cluster import Cluster
from tests.bench.played.etcd import EVENTS, OBJECTS

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Cluster:
    cluster = Cluster(tmp_path_factory.mktemp("built"))
    cluster.variables["cluster_events_store"] = "separate"
    cluster.add_workers(1)
    cluster.playbook("site").ok()
    return cluster


@pytest.fixture
def cluster(built: Cluster, tmp_path: Path) -> Cluster:
    found = built.copy(tmp_path)
    for instance in (OBJECTS, EVENTS):
        found.host("m2").damage_data(instance.unit)
    return found


def voters(cluster: Cluster) -> list[list[str]]:
    return [
        sorted(host.name for host in cluster.host("m1").store(instance).ready().values())
        for instance in (OBJECTS, EVENTS)
    ]


def test_command_that_site_names_continues_after_a_kill(cluster: Cluster) -> None:
    refused = cluster.playbook("site")
    assert refused.code != 0
    assert "-e etcd_corrupt_member=m2" in " ".join(refused.output.split()), refused.output[-2000:]
    cluster.playbook("maintain_etcd", "-e", "etcd_corrupt_member=m2", "--check", "--diff").ok()
    assert cluster.host("m2").damage("etcd")
    assert cluster.playbook("maintain_etcd", "-e", "etcd_corrupt_member=m2", kill_after=("m2", 2)).code != 0
    cluster.playbook("maintain_etcd", "-e", "etcd_corrupt_member=m2").ok()
    assert voters(cluster) == [["m1", "m2", "m3"]] * 2


def test_heal_needs_no_spare_and_continues_after_a_kill(cluster: Cluster) -> None:
    assert cluster.playbook("heal", kill_after=("m2", 1)).code != 0
    run = cluster.playbook("heal").ok()
    assert voters(cluster) == [["m1", "m2", "m3"]] * 2
    assert {host for host, module, _arguments in run.calls if module in ("components", "etcd_member")} == {"m2"}
    assert "nothing: All voters" in cluster.playbook("heal").ok().output
