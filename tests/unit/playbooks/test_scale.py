"""Runs on played hosts: what a worker without changes costs, what still reaches it, and what a few broken ones do to the others."""

from __future__ import annotations

import json
import re
import shutil

import pytest

from tests import checkout
from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

WORKERS = 10
KUBELET = "/etc/kubernetes/kubelet/config.yaml"


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    """The folder of the cluster, and a copy from which each test begins."""
    folder = tmp_path_factory.mktemp("played") / "cluster"
    Cluster(folder, masters=1).build(WORKERS)
    return folder, shutil.copytree(folder, folder.with_name("copy"))


@pytest.fixture
def cluster(built):
    folder, copy = built
    shutil.rmtree(folder)
    found = Cluster(shutil.copytree(copy, folder), masters=1)
    found.add_workers(WORKERS)
    return found


def tasks(run) -> dict[str, int]:
    """How many tasks each worker has had."""
    rows = re.findall(r"(?m)^(w\d+) +: ok=(\d+) .* skipped=(\d+)", run.output)
    return {name: int(ok) + int(skipped) for name, ok, skipped in rows}


def edit(cluster, name, change):
    host = cluster.host(name)
    change(host.state)
    host.save()


def test_worker_without_changes_has_one_task(cluster):
    cluster.variables["workers_ready_timeout"] = "{{ 100 + 80 }}"
    cluster.groups["workers"]["w0003"]["workers_drain"] = True
    cluster.variables["cluster_state_directory"] = str(cluster.folder / "state")
    (cluster.folder / "state").mkdir()
    for path in cluster.inventory.iterdir():
        path.rename(cluster.folder / "state" / path.name)
    run = cluster.playbook("site").ok()
    assert run.changed == []
    # No other worker is like this one, so the tasks of the roles compare it, and agree.
    assert {name for name, number in tasks(run).items() if number != 1} == {"w0003"}
    assert [(name, module) for name, module, _arguments in run.calls if module != "host_facts"] == [("m1", "witness")]


def test_each_difference_of_a_single_worker_is_found(cluster):
    edit(cluster, "w0001", lambda state: state["files"][KUBELET].update(digest="0"))
    edit(cluster, "w0002", lambda state: state["components"]["flanneld"]["unit"].update(active="failed"))
    kubelet = f"/opt/quorate/kubernetes/{cluster.variables['cluster_version']}/kubelet"
    edit(cluster, "w0003", lambda state: state["artifacts"].update({kubelet: "0"}))
    other = cluster.host("w0010").state["certificates"]["/etc/kubernetes/flanneld/client.crt"]
    edit(cluster, "w0004", lambda state: state["certificates"].update({"/etc/kubernetes/flanneld/client.crt": other}))
    edit(cluster, "w0005", lambda state: state["certificates"].update({"/etc/kubernetes/kube-proxy/client.crt": other}))
    cluster.groups["workers"]["w0006"]["node_zone"] = "b"
    # An expression that differs by host, through a variable that the collection does not know.
    cluster.variables["node_sysctls"] = "{{ {'vm.swappiness': 1} if rack | default(0) == 7 else {} }}"
    cluster.groups["workers"]["w0007"]["rack"] = 7
    run = cluster.playbook("site", "--check", "--limit=workers").ok()
    assert run.changed == [f"w000{number}" for number in range(1, 8)]
    assert [tasks(run)[name] for name in ("w0008", "w0009", "w0010")] == [1, 1, 1]


NEW_READS = """cgroupDriver: >-
    {{ 'cgroupfs' if __workers_self.labels.gpu | default('')
    or ansible_facts.host_observation.platform.kernel == '6.6.0' else 'systemd' }}"""
WITHOUT_ALIKE = """
_unchanged = find_unchanged


def find_unchanged(*arguments, **keywords):
    with open({path!r}, "w") as file:
        json.dump(sorted(_unchanged(*arguments, **keywords)), file)
    return set()
"""


def test_alike_workers_agree_with_the_tasks_whatever_the_roles_read(cluster, tmp_path):
    """A role reads further keys, and nothing else is edited. The stand-in gives its verdict, and then the tasks compare all workers."""
    cluster.collection = checkout.copy(tmp_path / "checkout")
    checkout.edit(cluster.collection, "roles/workers/vars/main/kubelet.yml", "cgroupDriver: systemd", NEW_READS)
    checkout.append(
        cluster.collection,
        "plugins/plugin_utils/_plan/_run/_identical_workers.py",
        WITHOUT_ALIKE.format(path=str(tmp_path / "verdict")),
    )
    workers = cluster.groups["workers"]
    # The first worker is the model of the first stand-in, which stops reading at the label.
    workers["w0001"]["node_labels"] = workers["w0002"]["node_labels"] = {"gpu": "a100"}
    workers["w0003"]["node_taints"] = ["dedicated=batch:NoSchedule"]
    workers["w0010"]["node_labels"] = {"rack": "7"}
    reported = {
        "w0004": ("platform", {"kernel": "6.6.0"}),
        "w0005": ("commands", {"haproxy": "/opt/haproxy"}),
        "w0006": ("probes", {"/etc/NetworkManager": "filled"}),
        "w0007": ("system", {"resolver": {"path": "/run/resolv.conf", "loopback": "", "without_wildcards": ""}}),
        "w0008": ("kernel", {"modules": False}),
        "w0010": ("platform", {"python": "3.9.2"}),
    }

    def report(name, module, _arguments, answer):
        if module == "host_facts" and name in reported:
            answer["ansible_facts"]["host_observation"][reported[name][0]].update(reported[name][1])

    cluster.watch = report
    by_tasks = set(workers).difference(cluster.playbook("site", "--check").ok().changed)
    # A component that a kernel without modules does not need stays as it is. This worker is like no other, so only the tasks can tell.
    assert by_tasks == {"w0008", "w0009", "w0010"}
    assert json.loads((tmp_path / "verdict").read_text()) == ["w0009", "w0010"]


def test_setting_of_another_role_reaches_the_workers(cluster):
    cluster.variables["node_metrics"] = True
    limit = "--limit=w0001,w0002"
    cluster.playbook("site", limit).ok()
    cluster.variables["etcd_snapshot_directory"] = "/srv/snapshots"
    assert cluster.playbook("site", "--check", limit).ok().changed == ["w0001", "w0002"]


def test_template_of_the_user_is_rendered_for_each_worker(cluster, tmp_path, request):
    ours = (request.config.rootpath / "roles/node/templates/sysctl.conf.j2").read_text()
    (template := tmp_path / "mine.j2").write_text(
        ours + "{% if inventory_hostname == 'w0002' %}\nvm.swappiness = 1\n{% endif %}"
    )
    cluster.variables["node_sysctl_template"] = str(template)
    assert cluster.playbook("site", "--check", "--limit=w0001,w0002,w0003").ok().changed == ["w0002"]


@pytest.mark.parametrize(
    "broken",
    [{"fails": ["host_facts"]}, {"hangs": True}, {"fails": ["certificates"]}, {"fails": ["components"]}],
    ids=str,
)
def test_one_broken_worker_of_eleven_does_not_stop_the_others(cluster, broken):
    (new,) = cluster.add_workers(1)
    cluster.change(new, **broken)
    cluster.change("w0002", dead=True)
    cluster.groups["workers"][new]["node_answer_timeout"] = 2 if "hangs" in broken else 300
    cluster.groups["workers"]["w0001"]["workers_kubelet_config"] = {"maxPods": 50}
    before = cluster.host("w0001").state["files"][KUBELET]
    run = cluster.playbook("site", f"--limit=m1,w0001,w0002,{new}")
    assert run.code == 4, run.output
    assert cluster.host("w0001").state["files"][KUBELET] != before
    summary = run.output.partition("SUMMARY")[2]
    assert re.findall(r"(?m)^  (w\d+): ", summary) == ["w0002", new]
    assert "hangs" in broken or "No space left on device" in summary


@pytest.mark.parametrize(("hosts", "code"), [(["w0002"], 4), (["w0002", "w0003"], 2), (["m1"], 2)], ids=str)
def test_only_a_few_workers_that_are_not_ready_do_not_hold_up_the_add_ons(cluster, hosts, code):
    for name in hosts:
        edit(
            cluster,
            name,
            lambda state: state["node"]["status"]["conditions"][-1].update(
                status="False", message="PLEG is not healthy"
            ),
        )
    cluster.variables["addons_coredns_replicas"] = 3
    run = cluster.playbook("site", "--limit=m1,w0002,w0003")
    assert run.code == code, run.output
    assert ("manifests" in {module for _name, module, _arguments in run.calls}) == (code == 4)
    assert re.search(rf"{hosts[0]}: .*PLEG is not healthy", run.output.partition("SUMMARY")[2])


@pytest.mark.parametrize("hosts", [["m1"], ["w0002", "w0003"]], ids=["a master", "too many workers"])
def test_other_failures_stop_the_run_before_a_restart(cluster, hosts):
    for name in hosts:
        edit(
            cluster,
            name,
            lambda state: state.update(fails=["certificates"], certificates=dict([*state["certificates"].items()][1:])),
        )
    cluster.groups["workers"]["w0001"]["workers_kubelet_config"] = {"maxPods": 50}
    run = cluster.playbook("site", "--limit=m1,w0001,w0002,w0003")
    assert run.code == 2
    assert "No space left on device" in run.output.partition("SUMMARY")[2]
    assert "components" not in {module for _name, module, _arguments in run.calls}


def test_settings_follow_the_size_and_stay(cluster):
    def units(run):
        return json.dumps([arguments for _name, module, arguments in run.calls if module == "components"])

    cluster.variables["masters_controller_manager_flags"] = {"kube-api-burst": 77}
    added = cluster.add_workers(90)
    preview = cluster.playbook("site", "--check", "--diff", "--limit=m1").ok()
    assert "the settings are those for up to 200 nodes" in preview.output
    assert json.loads((cluster.inventory / "pki/scale.json").read_text())["size"] == 100
    sent = units(cluster.playbook("site", "--limit=m1").ok())
    expected = (
        "--kube-api-qps=500",
        "--kube-api-burst=77",
        "--max-requests-inflight=440",
        "qps: 100",
        "8589934592",
        "gc_thresh3 = 100000",
    )
    assert [text for text in expected if text not in sent] == []
    assert "goaway" not in sent
    del cluster.groups["workers"][added[-1]]
    assert cluster.playbook("site", "--limit=m1").ok().changed == []


def test_etcd_for_events_runs_whenever_an_api_server_needs_it(cluster):
    def changed(run):
        names = [
            one["name"]
            for _name, module, arguments in run.calls
            if module == "components"
            for one in arguments["components"]
        ]
        return list(dict.fromkeys(names))

    cluster.variables["cluster_events_store"] = "separate"
    assert changed(cluster.playbook("site", "--limit=m1").ok()) == ["etcd-events", "kube-apiserver"]
    assert cluster.playbook("site", "--limit=m1").ok().changed == []
    cluster.variables["cluster_events_store"] = "shared"
    assert changed(cluster.playbook("site", "--limit=m1").ok()) == ["kube-apiserver", "etcd-events"]
    assert "etcd-events" not in cluster.host("m1").state["components"]
