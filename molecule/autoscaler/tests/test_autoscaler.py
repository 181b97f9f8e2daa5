"""The cluster autoscaler grows and shrinks a pool. Each test first brings the pool to the size that it needs."""

from __future__ import annotations

import contextlib
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model
from lab.versions import CURRENT
from tests.cluster.hetzner import TOKEN
from tests.cluster.hosts import run_command
from tests.cluster.playbook import assert_unchanged
from tests.cluster.secrets import secrets_in_text
from tests.cluster.wait import wait_until
from tests.cluster.workload import is_ready
from tests.manual.reader import PLAYBOOK

WORKLOADS = Path(__file__).with_name("workloads.yml")
PODS = "/api/v1/namespaces/default/pods"
# Kubernetes needs a minute to notice that a machine is gone, and the next machine may have to wait for its address.
SETTLE_SECONDS = 360


class Pool:
    """The pool web, as the cloud and the cluster see it, and the workloads on it."""

    def __init__(self, pools, *, hetzner, kubectl):
        self.api, self.nodes, self.host = pools.api, pools.nodes, pools.host
        self._hetzner = hetzner
        self._kubectl = kubectl

    def list_servers(self):
        return set(self._hetzner.list_servers()) - {"m1"}

    def list_pods(self, app):
        pods = self.api.get(PODS, query={"labelSelector": f"app={app}"})["items"]
        return [pod for pod in pods if "deletionTimestamp" not in pod["metadata"]]

    def locate_ready_pods(self, app):
        """Return the node of each ready pod."""
        return sorted(pod["spec"]["nodeName"] for pod in self.list_pods(app) if is_ready(pod))

    def scale(self, app, replicas):
        self._kubectl("scale", f"deployment/{app}", f"--replicas={replicas}")

    def resize(self, size):
        """Run this number of large pods, and wait until they have all machines and all Nodes. Return their names."""
        self.scale("large", size)

        def is_settled():
            used, nodes = self.locate_ready_pods("large"), self.nodes()
            assert (len(used), sorted(nodes)) == (size, used)
            assert all(_model.get_annotation(node, _model.REVISION) for node in nodes.values())
            return self.list_servers() == set(used)

        wait_until(f"a pool of {size}", is_settled, within=SETTLE_SECONDS, every=1)
        return self.locate_ready_pods("large")

    def read_log(self):
        selector = "--selector=app.kubernetes.io/instance=autoscaler"
        return self._kubectl("logs", "--namespace=kube-system", selector, "--since=20s", "--tail=-1")

    def count_fewest_ready(self, app, *, until):
        """Wait for a condition, and return the smallest number of ready pods meanwhile."""
        counts = []

        def sample():
            # The only API server may restart.
            with contextlib.suppress(AssertionError, OSError):
                counts.append(len(self.locate_ready_pods(app)))
            return until()

        wait_until("the end of the change", sample, within=3 * SETTLE_SECONDS, every=0.5)
        return min(counts)


@pytest.fixture
def pool(pools, hetzner, kubectl):
    if not kubectl("get", "deployments", "--output=name"):
        kubectl("apply", f"--filename={WORKLOADS}")
    pool = Pool(pools, hetzner=hetzner, kubectl=kubectl)
    yield pool
    kubectl("delete", "poddisruptionbudgets", "--all")
    pool.scale("shop", 0)


def run(reader, playbook):
    return reader.type(f"{PLAYBOOK}{playbook}")


def change_pool(reader, **keys):
    reader.set(cluster_pools={"web": reader.variables()["cluster_pools"]["web"] | keys})


def test_cluster_starts_without_workers(pools, kubectl):
    assert kubectl("get", "nodes", "--output=name") == "node/m1\n"
    assert pools.join_file()["pool"] == "web"


def test_autoscaler_knows_the_empty_pool(pool, hetzner):
    def list_groups():
        status = pool.api.get("/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status")
        return [group["name"] for group in yaml.safe_load(status["data"]["status"])["nodeGroups"]]

    assert wait_until("the status of the autoscaler", list_groups, within=60) == ["web"]
    assert pool.api.get("/api/v1/nodes/m1")["spec"]["providerID"] == f"hcloud://{hetzner.list_servers()['m1']['id']}"


def test_pod_that_does_not_tolerate_the_taint_gets_no_machine(pool, kubectl):
    pool.resize(0)
    kubectl("run", "intolerant", "--image=registry.k8s.io/pause:3.10", "--image-pull-policy=Never")
    events = ("get", "events", "--field-selector=involvedObject.name=intolerant,reason=NotTriggerScaleUp")
    try:
        assert "untolerated taint" in wait_until("the autoscaler's refusal", lambda: kubectl(*events), within=60)
    finally:
        kubectl("delete", "pod/intolerant")
    assert pool.list_servers() == set()


def test_pending_pod_gets_the_first_machine(pool, hetzner, report):
    pool.resize(0)
    pool.scale("large", 1)
    pending_at = time.time()
    name = wait_until("a node", lambda: pool.list_pods("large")[0]["spec"]["nodeName"], within=180, every=0.1)
    scheduled_at = time.time()
    wait_until("the pod", lambda: pool.locate_ready_pods("large"), within=60, every=0.1)
    running_at = time.time()

    ordered_at = hetzner.ordered_at[name]
    journal = run_command(pool.host(name), "journalctl --unit=pool-agent --output=short-unix")
    booted_at = float(journal.split()[0])
    report(
        f"Pending to Running: {running_at - pending_at:.1f} s. The autoscaler orders a machine: {ordered_at - pending_at:.1f} s, "
        f"it boots: {booted_at - ordered_at:.1f} s, it joins until the pod is scheduled: {scheduled_at - booted_at:.1f} s, "
        f"the pod starts: {running_at - scheduled_at:.1f} s"
    )

    assert pool.resize(1) == [name]
    node, server = pool.nodes()[name], hetzner.list_servers()[name]
    assert node["spec"]["providerID"] == f"hcloud://{server['id']}"
    assert node["spec"]["taints"] == [{"key": "dedicated", "value": "web", "effect": "NoSchedule"}]
    assert node["metadata"]["labels"].items() >= {"tier": "web", "topology.kubernetes.io/region": "fsn1"}.items()
    assert {one["type"]: one["address"] for one in node["status"]["addresses"]} == {
        "Hostname": name,
        "InternalIP": server["private_net"][0]["ip"],
        "ExternalIP": server["public_net"]["ipv4"]["ip"],
    }
    # The API server has to choose the private address of the kubelet.
    assert pool.api.request(f"{PODS}/{pool.list_pods('large')[0]['metadata']['name']}/log").status == 200


def test_idle_machine_goes_once_the_disruption_budget_allows_it(pool, kubectl):
    both = pool.resize(2)
    pool.scale("shop", 2)
    wait_until("a pod on each node", lambda: pool.locate_ready_pods("shop") == both, within=60)
    kubectl("create", "poddisruptionbudget", "shop", "--selector=app=shop", "--min-available=2")
    pool.scale("large", 0)

    def are_both_kept():
        lines = [line for line in pool.read_log().splitlines() if "not enough pod disruption budget" in line]
        return all(any(name in line for line in lines) for name in both)

    assert pool.count_fewest_ready("shop", until=are_both_kept) == 2
    assert pool.list_servers() == set(both)

    kubectl("patch", "poddisruptionbudget/shop", f"--patch={json.dumps({'spec': {'minAvailable': 1}})}")
    assert pool.count_fewest_ready("shop", until=lambda: len(pool.nodes()) == 1) >= 1
    [remaining] = pool.list_servers()
    assert pool.locate_ready_pods("shop") == [remaining, remaining]
    # Keep the machine for the next test.
    pool.scale("large", 1)


def test_machine_that_never_joins_is_deleted_and_new_user_data_helps(reader, pools, pool):
    [first] = pool.resize(1)
    change_pool(reader, token_version=reader.variables()["cluster_pools"]["web"].get("token_version", 1) + 1)
    reader.follow("create-pool")
    pool.scale("large", 2)
    [stray] = wait_until("a second machine", lambda: pool.list_servers() - {first}, within=60, every=1)
    reason = "the token is not valid: use the current user data"
    wait_until("the reason", lambda: reason in pools.journal(stray), within=60, every=2)
    wait_until("its deletion", lambda: stray not in pool.list_servers(), within=240, every=2)
    assert list(pool.nodes()) == [first]

    reader.follow("hetzner-user-data")
    assert first in pool.resize(2)


def test_site_updates_a_pool_that_shrinks_and_grows(reader, pool):
    before = pool.resize(2)
    pool.scale("large", 1)
    wait_until("a deleted machine", lambda: len(pool.list_servers()) == 1, within=120, every=1)
    # Its Node is still Ready, and has the address that the next machine gets.
    assert sorted(pool.nodes()) == before
    pool.scale("large", 2)
    value = str(int(time.time()) % 1000 + 1000)
    change_pool(
        reader, labels={"tier": "web", "run": value}, settings={"node_sysctls": {"net.ipv4.tcp_keepalive_time": value}}
    )
    run(reader, "site")

    after = pool.resize(2)
    assert len({*before, *after}) == 3
    for name, node in pool.nodes().items():
        assert _model.get_label(node, "run") == value
        assert run_command(pool.host(name), "sysctl -n net.ipv4.tcp_keepalive_time").strip() == value
    assert_unchanged(run(reader, "site"))


def test_upgrade_loses_a_machine_and_waits_for_a_new_one(reader, pool, hetzner):
    """The cloud deletes the first node during its drain. The last ready pod is then on the second one."""
    before = pool.resize(2)
    reader.set(cluster_version=CURRENT["kubernetes"])
    deleted = []

    def delete_first_drained_machine():
        drained = [name for name, node in pool.nodes().items() if _model.get_annotation(node, "quorate.io/cordoned-by")]
        if drained and not deleted:
            deleted.append(drained[0])
            hetzner.delete_server(drained[0])

    with ThreadPoolExecutor() as executor:
        upgrade = executor.submit(run, reader, "upgrade")
        fewest = pool.count_fewest_ready("large", until=lambda: upgrade.done() or delete_first_drained_machine())
    upgrade.result()

    assert fewest == 1
    assert len(deleted) == 1
    assert set(pool.resize(2)) - set(before)
    assert {
        (node["status"]["nodeInfo"]["kubeletVersion"], node["spec"].get("unschedulable"))
        for node in pool.nodes().values()
    } == {(f"v{CURRENT['kubernetes']}", None)}


def test_pool_without_pods_shrinks_to_zero(reader, pool):
    assert pool.resize(0) == []
    run(reader, "status")


@pytest.mark.usefixtures("hetzner")
def test_runs_and_logs_lack_the_token_of_the_cloud(pools):
    """The common search cannot look for it, because both charts put it into the environment of their programs."""
    records = Path(os.environ["QUORATE_RECORDS_PATH"])
    places = {name: (records / name).read_text(errors="replace") for name in ("output.log", "processes.txt")}
    places["logs of m1"] = run_command(pools.host("m1"), "journalctl; find /var/log -name '*.log' -exec cat {} +")
    assert "PLAY RECAP" in places["output.log"]
    assert [name for name, text in places.items() if secrets_in_text(text, {"token": TOKEN})] == []
