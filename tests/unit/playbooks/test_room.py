"""On played hosts, whatever makes room for pods comes before the first drain, and whatever takes it stays behind."""

from __future__ import annotations

import copy
import json
import re

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._kubernetes._node_plan import APPLIED, CORDONED_BY
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools._model import POOL
from tests.bench.played.cluster import Cluster

pytestmark = pytest.mark.long

W1, W2 = "w0001", "w0002"
CONTROL_PLANE = "node-role.kubernetes.io/control-plane"
OPENED = {"node_labels": {"coming": "yes"}, "node_taints": ["coming:NoSchedule"]}


@pytest.fixture(scope="module")
def built(tmp_path_factory):
    cluster = Cluster(tmp_path_factory.mktemp("played") / "cluster", masters=1)
    cluster.add_workers(2)
    cluster.groups["workers"][W2] |= {"node_labels": {"going": "yes"}, "node_taints": ["going:NoSchedule"]}
    cluster.playbook("site").ok()
    return cluster


@pytest.fixture
def cluster(built, tmp_path):
    return built.copy(tmp_path / "cluster")


def run_until_drain(cluster, *arguments):
    """Return the run, and the Nodes as they were at its first drain."""
    nodes = {}

    def watch(_host, _module, given, _answer):
        if given.get("state") == "drained" and not nodes:
            nodes.update(copy.deepcopy(cluster.host("m1").nodes()))

    cluster.watch = watch
    return cluster.playbook(*arguments).ok(), nodes


def read_keys(node):
    """Return the labels and the taints that these tests change."""
    labels = sorted(node["metadata"]["labels"].keys() & {"coming", "going"})
    return labels, [taint["key"] for taint in node["spec"]["taints"] or ()]


def list_drains(run):
    return [given.get("name") for _host, _module, given in run.calls if given.get("state") == "drained"]


def restart_with_drain(cluster, *names):
    for name in names:
        cluster.groups["workers"][name] |= {"workers_kubelet_flags": {"v": 3}, "workers_drain": True}


def test_site_gives_before_its_drain_as_the_approved_preview_says(cluster, tmp_path):
    [new] = cluster.add_workers(1)
    cluster.groups["workers"][new]["node_labels"] = {"coming": "yes"}
    cluster.groups["workers"][W2] |= OPENED
    restart_with_drain(cluster, W1)
    plan = tmp_path / "plan.json"
    preview = cluster.playbook("site", "--check", f"--extra-vars=cluster_plan_json={plan}").ok()
    assert [line.partition(";")[0] for line in json.loads(plan.read_text())["order"]] == [
        f"1. {W2}: add the label coming, remove the taint going:NoSchedule",
        f"2. {new}: start the node",
        f"3. {W1}: restart kubelet",
        f"4. {W2}: restart kubelet",
    ]
    summary = preview.output.partition("A run would make these changes")[2]
    assert re.findall(r"\(new\)|add labels|drain the node|set labels", summary) == [
        "(new)",
        "add labels",
        "drain the node",
        "set labels",
    ]

    run, nodes = run_until_drain(cluster, "site", f"--extra-vars=cluster_plan_approved={plan}")
    assert (read_keys(nodes[W2]), read_keys(nodes[new])) == ((["coming", "going"], []), (["coming"], []))
    assert read_keys(cluster.host(W2).state["node"]) == (["coming"], ["coming"])
    steps = [given.get("stage") or given.get("state") for _host, _module, given in run.calls]
    assert steps.index("network") < steps.index("drained")


def test_nodes_pull_their_images_before_the_first_drain(cluster, tmp_path):
    pause = {"plugins": {"io.containerd.cri.v1.images": {"pinned_images": {"sandbox": "example.com/pause:3"}}}}
    cluster.variables["artifacts_images"] = "registry"
    cluster.groups["workers"][W2]["container_runtime_config"] = pause
    restart_with_drain(cluster, W1, W2)
    plan = tmp_path / "plan.json"
    cluster.playbook("site", "--limit=workers", "--check", f"--extra-vars=cluster_plan_json={plan}").ok()
    run = cluster.playbook("site", "--limit=workers", f"--extra-vars=cluster_plan_approved={plan}").ok()
    steps = [given.get("state") or module for _host, module, given in run.calls]
    assert steps[: steps.index("drained")].count("images") == 2
    pulled = {host: given["names"] for host, module, given in run.calls if module == "images"}
    assert [re.split("[@:]", name)[0] for name in pulled[W1]] == [
        "registry.k8s.io/pause",
        "registry.k8s.io/coredns/coredns",
    ]
    assert pulled[W2][0] == "example.com/pause:3"


@pytest.mark.parametrize("runtime", ["crio", "docker"])
def test_other_runtimes_pull_pause_too(cluster, runtime):
    cluster.variables["artifacts_images"] = "registry"
    [new] = cluster.add_workers(1)
    cluster.groups["workers"][new]["container_runtime_name"] = runtime
    cluster.playbook("site", f"--limit={new}").ok()
    restart_with_drain(cluster, new)
    run = cluster.playbook("site", f"--limit={new}").ok()
    [names] = [given["names"] for _host, module, given in run.calls if module == "images"]
    assert names[0].startswith("registry.k8s.io/pause")


def test_new_worker_that_fails_stops_the_drains(cluster):
    [new] = cluster.add_workers(1)
    cluster.change(new, fails=["components"])
    restart_with_drain(cluster, W1)
    run = cluster.playbook("site")
    assert (run.code, list_drains(run)) == (2, []), run.output[-3000:]


def test_remove_starts_the_replacement_before_the_drain(cluster):
    [new] = cluster.add_workers(1)
    cluster.groups["workers"][W2] |= OPENED
    _run, nodes = run_until_drain(cluster, "remove", f"--extra-vars=remove_hosts={W1}")
    assert (new in nodes, read_keys(nodes[W2])) == (True, (["coming", "going"], []))


def test_master_takes_the_pods_of_the_last_workers(cluster):
    assert read_keys(cluster.host("m1").state["node"]) == ([], [CONTROL_PLANE])
    cluster.groups["workers"]["m1"] = {}
    _run, nodes = run_until_drain(cluster, "remove", f"--extra-vars=remove_hosts={W1},{W2}")
    assert read_keys(nodes["m1"]) == ([], [])


def test_reboot_finishes_the_node_that_a_run_has_left_cordoned_first(cluster):
    node = cluster.host(W2).state["node"]
    node["spec"]["unschedulable"] = True
    node["metadata"]["annotations"][CORDONED_BY] = "quorate"
    cluster.change(W2, node=node)
    assert list_drains(cluster.playbook("reboot", "--extra-vars=reboot_all=true").ok()) == [W2, "m1", W1]


@pytest.mark.parametrize("restarted", [[W1], []], ids=["host is drained first", "only the pool is drained"])
def test_pools_and_hosts_make_room_for_each_other(cluster, restarted):
    cluster.variables["cluster_pools"] = {"web": {"network": "10.0.1.0/24", "maximum": 5}}
    cluster.variables["artifacts_mirror"] = "https://mirror.example.com"
    cluster.playbook("site").ok()
    del cluster.groups["workers"][cluster.add("workers", "web-1", "10.0.1.1")]
    model = cluster.host(W2).state
    annotations = {APPLIED: json.dumps({"taints": ["going:NoSchedule"]})}
    metadata = {"name": "web-1", "labels": {POOL: "web"}, "annotations": annotations}
    cluster.change("web-1", components=model["components"], node={**model["node"], "metadata": metadata})
    cluster.groups["workers"][W2] |= OPENED
    restart_with_drain(cluster, *restarted)
    _run, nodes = run_until_drain(cluster, "upgrade")
    assert (read_keys(nodes["web-1"]), read_keys(nodes[W2])) == (([], []), (["coming", "going"], []))
