"""The approver, the admission policy and the module pool_nodes with a real API server and controller manager."""

from __future__ import annotations

import threading

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _model, _request
from tests.cluster.stolen_token import Machine, StolenTokenTests, node_names
from tests.cluster.wait import wait_until

from . import harness

NETWORK = f"{harness.NETWORK}.0/24"
POOLS = {"web": _model.Pool("web-*", NETWORK, 2, labels={"tier": "front"}), "full": _model.Pool("full-*", NETWORK, 0)}
LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/quorate-pool-approver"


@pytest.fixture(scope="module")
def pools(tmp_path_factory):
    with harness.start(tmp_path_factory.mktemp("pools"), POOLS, forget_after=3600) as running:
        yield running


@pytest.fixture(scope="module")
def leader(pools):
    with pools.approver() as first:
        wait_until("the Lease", lambda: pools.cluster.api.get(LEASE), within=60)
        with pools.approver():
            yield first


@pytest.fixture(scope="module")
def target(pools, leader):
    assert leader.poll() is None
    return pools.target


@pytest.fixture
def node(pools, target):
    """A ready node of the pool web, with the revision old."""
    machine = Machine(target, "web-1")
    assert machine.ask() == ""
    pools.cluster.set_node_status("web-1", ready=True)
    assert report(machine, revision="old").status == 200
    yield machine
    target.admin.request("/api/v1/nodes/web-1", method="DELETE")


def report(machine, **values):
    return machine.patch({"metadata": {"annotations": {f"quorate.io/{key}": value for key, value in values.items()}}})


def release_of(pools):
    return _model.get_label(pools.cluster.api.get("/api/v1/nodes/web-1"), _model.RELEASE)


def release(pools, **options):
    return pools.cluster.run_module(
        "pool_nodes", names=["web-1", "web-gone", "m1"], revisions={"web": "new"}, **options
    )


def answer_release(pools, machine, **values):
    """Report something as soon as the node has a release."""
    thread = threading.Thread(
        target=lambda: wait_until("a release", lambda: release_of(pools), within=60) and report(machine, **values)
    )
    thread.start()
    return thread


class TestStolenToken(StolenTokenTests):
    """With two approvers, of which one has the Lease."""


def send_named(machine, name, **metadata):
    request = machine.signing_request()
    request["metadata"].update(name=name, **metadata)
    created = machine.request(_request.PATH, method="POST", body=request)
    assert created.status == 201, created.text[:500]
    return _request.PATH / name


@pytest.mark.parametrize("name", ["a b", "ä", "a?watch=true", "a#b", "a\nb", "..."])
def test_request_with_any_name_is_answered(target, name):
    machine = Machine(target, "db-1")
    assert "does not match web-*" in machine.answer(send_named(machine, name))


def test_request_that_cannot_be_answered_stops_nobody(target):
    """The API stores it, but refuses a URL with its name. It is the first one in every list."""
    machine = Machine(target, "db-1")
    send_named(machine, "0" + "ä" * 200_000)
    try:
        assert "has its maximum of 0" in Machine(target, "full-1", pool="full").ask()
        assert "does not match web-*" in machine.ask()
        assert [
            one["status"]
            for one in target.admin.get(_request.PATH)["items"]
            if one["metadata"]["name"].startswith("0ä")
        ] == [{}]
    finally:
        target.admin.request(_request.PATH, method="DELETE")


def test_release_waits_for_the_agent(pools, node):
    preview = release(pools, check_mode=True)
    assert (preview["changed"], preview["nodes"], release_of(pools)) == (True, [{"name": "web-1"}], "")
    agent = answer_release(pools, node, revision="new")
    done = release(pools)
    agent.join()
    assert (done["changed"], done["waiting"], release_of(pools)) == (True, [], "new")
    assert release(pools)["changed"] is False


def test_release_is_taken_back_from_a_node_that_fails_or_is_silent(pools, node):
    agent = answer_release(pools, node, problem="kubelet did not become ready\x1b[2J")
    failed = release(pools)
    agent.join()
    assert (failed["failed"], release_of(pools)) == (True, "")
    assert "node web-1: kubelet did not become ready[2J." in failed["msg"]
    # The problem of the first attempt does not count for the second.
    silent = release(pools, wait_timeout=1)
    assert (
        "within 1 s, so no others are changed: node web-1: its agent has not applied the revision new" in silent["msg"]
    )
    assert release_of(pools) == ""


@pytest.mark.usefixtures("node")
def test_only_silent_nodes_of_pools_are_forgotten(pools, target):
    assert Machine(target, "web-2", 102).ask() == ""
    for name, status in (("m1", "Unknown"), ("web-1", "False"), ("web-2", "Unknown")):
        condition = {"type": "Ready", "status": status, "lastTransitionTime": "2020-01-01T00:00:00Z"}
        pools.cluster.patch(f"/api/v1/nodes/{name}/status", {"status": {"conditions": [condition]}})
    wait_until("the deletion", lambda: "web-2" not in node_names(target), within=60)
    assert node_names(target) == ["m1", "web-1"]


def test_second_approver_takes_over(pools, target, leader):
    holder = pools.cluster.api.get(LEASE)["spec"]["holderIdentity"]
    leader.kill()
    assert Machine(target, "web-late").ask() == ""
    assert pools.cluster.api.get(LEASE)["spec"]["holderIdentity"] != holder
