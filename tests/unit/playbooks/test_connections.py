"""A run that adds hosts ends with 0 only if they reach the others."""

from __future__ import annotations

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._host._tcp import SILENT
from tests.bench.played.cluster import Cluster
from tests.bench.played.connections import VXLAN

pytestmark = pytest.mark.long


def get_last_lines(run):
    assert run.code == 2, run.output[-4000:]
    return run.output.rpartition("SUMMARY")[2]


def list_probed(run):
    return sorted({host for host, module, _given in run.calls if module == "connection_probe"})


def test_build_finishes_only_when_all_ports_are_open(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    cluster.change("m1", blocks=[6443, VXLAN])

    run = cluster.playbook("site")
    assert "TCP port 6443 (Kubernetes API) is blocked from w0001 to m1." in get_last_lines(run)
    assert [cluster.host(name).state["components"] for name in ("m1", "w0001")] == [{}, {}]
    assert "listeners" not in cluster.host("m1").state

    cluster.change("m1", blocks=[VXLAN])
    for options in ([], ["--limit=w0001"]):
        run = cluster.playbook("site", *options)
        assert "UDP port 8472 (VXLAN of the pod network) is blocked between m1, w0001" in get_last_lines(run)

    cluster.change("m1", blocks=[])
    cluster.playbook("site").ok()
    assert list_probed(cluster.playbook("site").ok()) == []


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("built"), masters=1)
    cluster.build(10)
    return cluster


def test_limit_does_not_hide_a_worker_and_a_dead_one_is_not_blamed(built, tmp_path):
    cluster = built.copy(tmp_path)
    [new] = cluster.add_workers(1)
    cluster.change("w0001", dead=True)
    cluster.change("w0010", blocks=[VXLAN])

    # One of eleven workers may be left out.
    run = cluster.playbook("site", f"--limit=masters,{new}")
    assert run.code == 4, run.output[-4000:]
    assert f"Left out: UDP port 8472 (VXLAN of the pod network) is blocked between w0010, {new}" in run.output
    assert list_probed(run) == ["m1", "w0002", "w0009", "w0010", new]

    cluster.change("w0010", blocks=[])
    run = cluster.playbook("site", f"--limit={new}").ok()
    assert "when you have repaired w0001" in run.output
    assert not cluster.host(new).state["unchecked"]


def test_new_worker_waits_for_peers_whose_flanneld_backs_off(built, tmp_path):
    cluster = built.copy(tmp_path)
    [new] = cluster.add_workers(1)

    def answer_after_two_minutes(name, module, given, answer):
        if (name, module, given.get("step")) == (new, "connection_probe", "connect") and given["seconds"] <= 120:
            for attempt in answer["answer"]["pods"]:
                attempt.update(outcome=SILENT, from_host=SILENT)

    cluster.watch = answer_after_two_minutes
    cluster.playbook("site", f"--limit={new}").ok()
    assert not cluster.host(new).state["unchecked"]


def test_check_can_be_turned_off_and_no_preview_makes_it(built, tmp_path):
    cluster = built.copy(tmp_path)
    [new] = cluster.add_workers(1)
    cluster.change(new, blocks=[10250])
    for option in ("--check", "--extra-vars=cluster_network_check=false"):
        assert list_probed(cluster.playbook("site", f"--limit={new}", option).ok()) == []


def test_host_that_cannot_be_checked_does_not_pass(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)

    def lie(name, module, given, answer):
        if (name, module, given.get("stage"), given.get("step")) == ("w0001", "connection_probe", "network", "connect"):
            answer["answer"]["pods"] = []

    cluster.watch = lie
    assert "w0001 could not be checked: it has returned invalid data" in get_last_lines(cluster.playbook("site"))
    assert cluster.host("w0001").state["unchecked"]


def test_run_says_that_it_has_not_checked_the_cni_of_the_user(tmp_path):
    cluster = Cluster(tmp_path, masters=1)
    cluster.add_workers(1)
    cluster.variables["cluster_network"] = "none"
    assert "checked the ports of m1, w0001, but not the pod network" in cluster.playbook("site").ok().output
