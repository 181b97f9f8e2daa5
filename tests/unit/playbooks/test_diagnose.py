"""The playbook diagnose, on played hosts."""

from __future__ import annotations

import json
import shutil

import pytest

from tests.cluster.diagnosis import texts
from tests.cluster.secrets import TEST_SECRET, control_node_secrets, secrets_in_text
from tests.unit.playbooks.test_witness import state


@pytest.fixture(scope="module")
def built(build_cluster):
    return build_cluster(masters=1, workers=3)


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path)


def diagnose(cluster, *options):
    before, run = state(cluster), cluster.playbook("diagnose", *options).ok()
    assert (state(cluster), run.changed) == (before, [])
    [path] = cluster.inventory.glob("status/[!.]*")
    assert str(path) in run.output
    return run, texts(cluster.inventory / "status")


@pytest.mark.long
def test_archive_has_what_the_hosts_could_give_and_no_secret(cluster):
    secrets = {**control_node_secrets(cluster.inventory), "registry": TEST_SECRET, "Secret": "value of an object"}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a"}, "stringData": {"a": secrets["Secret"]}}
    cluster.variables |= {
        "of_my_company": TEST_SECRET,
        "container_runtime_registries": {
            "registry.example.com": {"username": "anna", "password": "{{ of_my_company }}"}
        },
        "addons_objects": [secret],
        "masters_scheduler_flags": {"v": 3},
    }
    cluster.change("w0001", journal="\n".join(["first line", *secrets.values(), "last line"]))
    cluster.change("w0002", dead=True)
    cluster.change("w0003", fails=["host_facts"])
    run, files = diagnose(cluster, "--extra-vars=diagnose_hosts=w0001")
    assert secrets_in_text("\n".join([*files.values(), run.output]), secrets) == set()
    assert {path.split("/")[1] for path in files if "/" in path} == {"m1", "w0001", "w0003"}
    assert files["hosts/w0001/kubelet.log"].splitlines()[:: len(files["hosts/w0001/kubelet.log"].splitlines()) - 1] == [
        "first line",
        "last line",
    ]
    assert json.loads(files["status.json"])["state"] == "broken"
    plan = json.loads(files["plan.json"])
    assert plan["not_compared"] == ["w0002", "w0003"]
    assert {("kube-scheduler", "m1"), ("containerd", "w0001")} <= {
        (one["name"], host) for one in plan["changes"] for host in one["hosts"]
    }
    assert "Secret a" in files["plan.md"]
    assert "site, by " in files["history.txt"]
    versions = json.loads(files["versions.json"])
    assert {"collection", "ansible-core", "python"} <= versions["control_node"].keys()
    assert {one["components"]["kubelet"] for one in versions["hosts"]} == {cluster.variables["cluster_version"]}
    assert ("w0002" in files["README.txt"], "of w0003: No space left" in files["README.txt"]) == (True, True), files[
        "README.txt"
    ]


@pytest.mark.long
def test_healthy_cluster_has_no_drift_and_no_journals(cluster):
    _run, files = diagnose(cluster)
    assert (json.loads(files["plan.json"])["result"], "It lacks" in files["README.txt"]) == ("no_drift", False)


@pytest.mark.long
def test_host_whose_comparison_fails_is_named(cluster):
    cluster.groups["workers"]["w0001"]["workers_kubelet_unit_template"] = str(cluster.folder / "broken.j2")
    (cluster.folder / "broken.j2").write_text("{{ not_defined_anywhere }}")
    cluster.variables["masters_scheduler_flags"] = {"v": 3}
    _run, files = diagnose(cluster)
    plan = json.loads(files["plan.json"])
    assert (plan["result"], plan["not_compared"]) == ("drift", ["w0001"])
    assert "plan of w0001: " in files["README.txt"]


@pytest.mark.long
@pytest.mark.parametrize("dead", [["m1"], ["m1", "w0001", "w0002", "w0003"]], ids=["master", "all"])
def test_archive_is_written_without_a_master(cluster, dead):
    for name in dead:
        cluster.change(name, dead=True)
    _run, files = diagnose(cluster)
    assert (json.loads(files["status.json"])["state"], {"plan.json", "history.txt"} & files.keys()) == ("broken", set())
    assert "plan: no master" in files["README.txt"]


@pytest.mark.long
def test_refusal_for_all_hosts_is_named(build_cluster):
    """An empty member cannot join under this limit. The task that finds this runs once, so Ansible drops the worker too."""
    cluster = build_cluster(masters=3, workers=1)
    cluster.host("m3").empty()
    cluster.variables["workers_kubelet_flags"] = {"v": 3}
    _run, files = diagnose(cluster, "--limit=m3,w0001")
    assert ("plan of m3: " in files["README.txt"], "all of m1, m2: outside" in files["README.txt"]) == (True, True), (
        files["README.txt"]
    )


@pytest.mark.long
def test_outdated_checkout_sends_hosts_only_questions(cluster):
    shutil.rmtree(cluster.inventory / "pki")
    run, files = diagnose(cluster, "--extra-vars=diagnose_hosts=w0001")
    assert {module for _host, module, _arguments in run.calls} <= {
        "witness",
        "host_facts",
        "cluster_info",
        "etcd_info",
        "history_info",
        "units_info",
    }
    assert ("plan: site would refuse" in files["README.txt"], "hosts/w0001/kubelet.log" in files) == (True, True), (
        files["README.txt"]
    )


@pytest.mark.long
def test_unknown_host_is_refused(cluster):
    run = cluster.playbook("diagnose", "--extra-vars=diagnose_hosts=w9")
    assert (run.code, "diagnose_hosts has w9" in run.output, {module for _host, module, _arguments in run.calls}) == (
        2,
        True,
        {"witness"},
    )
