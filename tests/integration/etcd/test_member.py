"""Tests of the module etcd_member with real members: add, remove, lost data, and interrupted runs."""

from __future__ import annotations

import datetime
import json
import signal
from typing import Any

import pytest

from .harness import NEWER, OLDER, Cluster, Host, continuous_writes, wait_until


def add_learner(cluster: Cluster, host: Host, *, check: bool = False, **options: Any) -> dict[str, Any]:
    """Add a host as a learner. The playbook runs this step on the host itself."""
    fixed = {"name": host.name, "peer_urls": [host.peer_url], "data_directory": str(host.data), "unit": ""}
    return cluster.module("etcd_member", check=check, via=host, state="learner", **{**fixed, **options})


def join(cluster: Cluster, host: Host, **options: Any) -> None:
    """Add a host as a learner, start etcd, and promote it, like the playbook."""
    added = add_learner(cluster, host, **options)
    assert not added.get("failed"), added
    host.start(cluster=added["initial_cluster"])
    promoted = cluster.module("etcd_member", name=host.name, timeout=60, members=options.get("members"))
    assert not promoted.get("failed"), promoted


def remove_member(cluster: Cluster, host: Host, **options: Any) -> dict[str, Any]:
    return {"changed": None, **cluster.module("etcd_member", name=host.name, state="absent", **{"wait": 60, **options})}


VOTERS = {"m1": "voter", "m2": "voter", "m3": "voter"}


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_grow_to_three_members_and_shrink_to_one(cluster: Cluster, version: str) -> None:
    cluster.bootstrap("m1", version=version)
    old_cluster_id = cluster.cluster_id()
    cluster.etcdctl("put", "kept", "value")
    second, third = cluster.host("m2", version=version), cluster.host("m3", version=version)

    predicted = add_learner(cluster, second, check=True)
    assert predicted["changed"]
    assert cluster.members() == {"m1": "voter"}, "check mode changed something"
    added = add_learner(cluster, second)
    assert added["plan"] == predicted["plan"]
    assert (
        added["initial_cluster"]
        == predicted["initial_cluster"]
        == f"m1={cluster.host('m1').peer_url},m2={second.peer_url}"
    )
    assert not add_learner(cluster, second)["changed"], "the learner was added twice"
    with continuous_writes(cluster) as acknowledged:
        join(cluster, second)
        join(cluster, third, members=list(VOTERS))
        wait_until(lambda: len(acknowledged) > 5, "some writes")
    assert cluster.members() == VOTERS
    assert not add_learner(cluster, third)["changed"]
    assert not cluster.module("etcd_member", name="m3", peer_urls=[third.peer_url])["changed"]
    assert cluster.cluster_id(host=third) == old_cluster_id
    assert "value" in cluster.etcdctl("get", "kept", host=third)

    leader = cluster.leader()
    assert remove_member(cluster, leader, check=True)["plan"][0].startswith("Move leadership")
    assert cluster.leader() is leader
    removed = remove_member(cluster, leader)
    assert removed["changed"], removed
    leader.stop()
    assert not remove_member(cluster, leader)["changed"]
    assert len(cluster.members()) == 2
    other = next(host for host in cluster.hosts.values() if host.process)
    assert "force" in remove_member(cluster, other, wait=5)["msg"]
    removed = remove_member(cluster, other, force=True)
    assert removed["changed"], removed
    assert (
        len(cluster.members(host=next(host for host in cluster.hosts.values() if host.process and host is not other)))
        == 1
    )


def log_times(host: Host, message: str) -> list[float]:
    """The times of a message in the log of a member."""
    lines = [json.loads(line) for line in host.log.splitlines() if line.startswith("{")]
    return [datetime.datetime.fromisoformat(line["ts"]).timestamp() for line in lines if line["msg"] == message]


def test_next_member_is_added_5_s_after_the_last_promotion(cluster: Cluster) -> None:
    """etcd does not enforce this for the fifth member, because three of four voters are enough for it."""
    first, *_others = cluster.bootstrap("m1", "m2", "m3")
    five = ["m1", "m2", "m3", "m4", "m5"]
    for name in five[3:]:
        join(cluster, cluster.host(name), members=five)
    assert cluster.members() == dict.fromkeys(five, "voter")
    promoted, added = log_times(first, "promote member"), log_times(first, "added member")
    assert (len(promoted), len(added)) == (2, 3 + 2), (promoted, added)
    assert added[4] - promoted[0] >= 5


def test_member_that_lost_its_data_joins_the_same_cluster(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    old_cluster_id = cluster.cluster_id()
    cluster.etcdctl("put", "kept", "value")
    first = hosts[0]
    with continuous_writes(cluster) as acknowledged:
        first.stop()
        first.wipe()
        joined = add_learner(cluster, first)
        assert [line.split()[0] for line in joined["plan"]] == ["Remove", "Add"]
        # The run is interrupted here. The next run continues.
        join(cluster, first)
    assert len(acknowledged) > 5
    assert cluster.members(host=first) == VOTERS
    assert cluster.cluster_id(host=first) == old_cluster_id, "a second cluster was bootstrapped"
    assert "value" in cluster.etcdctl("get", "kept", host=first)


def test_with_one_of_three_members_down_only_that_one_can_be_removed(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[0].stop()
    new = cluster.host("m4")
    refused = add_learner(cluster, new, wait=0)
    assert refused["failed"]
    assert "m1 is not" in refused["msg"]
    assert "of the 2 left 1 would be healthy" in remove_member(cluster, hosts[1], wait=0)["msg"]
    assert len(cluster.members()) == 3
    assert remove_member(cluster, hosts[0])["changed"]
    join(cluster, new)
    assert cluster.members() == {"m2": "voter", "m3": "voter", "m4": "voter"}


def test_data_of_a_removed_member_is_backed_up_when_it_joins_again(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    third = hosts[2]
    assert remove_member(cluster, third)["changed"]
    third.stop()
    joined = add_learner(cluster, third)
    assert joined["data_moved_to"].startswith(str(third.data / "member.backup-"))
    assert list(third.data.glob("member.backup-*/wal/*.wal")), "the old data has no backup copy"
    join(cluster, third)
    assert cluster.members() == VOTERS


def test_wal_in_another_directory_is_backed_up_too(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    second = cluster.host("m2")
    wal = second.data / "log"
    second.flags = {"wal-dir": str(wal)}
    join(cluster, second, log_directory=str(wal))
    assert remove_member(cluster, second, force=True)["changed"]
    second.stop()
    join(cluster, second, log_directory=str(wal))
    assert cluster.members() == {"m1": "voter", "m2": "voter"}
    assert list(second.data.glob("log.backup-*/*.wal")), "the old WAL has no backup copy"


def test_learners_of_interrupted_runs_are_promoted_or_removed(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    second, third = cluster.host("m2"), cluster.host("m3")
    # The run was killed after it added m2. Quorum still needs only m1. The next run, for another host, removes the learner.
    add_learner(cluster, second)
    assert cluster.etcdctl("put", "a", "b").strip() == "OK"
    replaced = add_learner(cluster, third)
    assert [line.split()[0] for line in replaced["plan"]] == ["Remove", "Add"]
    # The run was killed after it started m3. The next run promotes the learner.
    third.start(cluster=replaced["initial_cluster"])
    wait_until(lambda: cluster.members().get("m3") == "learner", "m3 has started")
    promoted = add_learner(cluster, second)
    assert [line.split()[0] for line in promoted["plan"]] == ["Promote", "Add"]
    assert cluster.members()["m3"] == "voter"
    second.start(cluster=promoted["initial_cluster"])
    assert cluster.module("etcd_member", name="m2", peer_urls=[second.peer_url])["changed"]
    assert cluster.members() == VOTERS


def test_learner_that_is_not_running_is_not_promoted(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    second = cluster.host("m2")
    add_learner(cluster, second)
    failed = cluster.module("etcd_member", name="m2", peer_urls=[second.peer_url], timeout=1)
    assert "was not promoted" in failed["msg"]
    assert cluster.members() == {"m1": "voter", "": "learner"}
    assert cluster.etcdctl("put", "a", "b").strip() == "OK"


@pytest.mark.parametrize("learner_restarts", [True, False])
def test_quorum_survives_the_loss_of_a_learner_and_a_voter(cluster: Cluster, learner_restarts: bool) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    fourth, fifth = cluster.host("m4"), cluster.host("m5")
    fourth.start(cluster=add_learner(cluster, fourth)["initial_cluster"])
    wait_until(lambda: cluster.members().get("m4") == "learner", "m4 has started")
    for host in (fourth, hosts[0]):
        host.stop(signal.SIGKILL)
    # If the leader was killed, the first write can fail.
    wait_until(
        lambda: cluster.etcdctl("put", "a", "b", check=False).strip() == "OK",
        "a write succeeds with two of three voters",
    )
    assert "m1 is not" in add_learner(cluster, fifth, wait=0)["msg"]
    hosts[0].start()
    wait_until(lambda: cluster.is_ready(hosts[0]), "m1 is ready again")
    if learner_restarts:
        join(cluster, fourth)
    else:
        replaced = add_learner(cluster, fifth)
        assert [line.split()[0] for line in replaced["plan"]] == ["Remove", "Add"]
        fifth.start(cluster=replaced["initial_cluster"])
        assert cluster.module("etcd_member", name="m5", peer_urls=[fifth.peer_url])["changed"]
    assert cluster.members() == {**VOTERS, "m4" if learner_restarts else "m5": "voter"}


def test_second_host_with_the_same_name_is_refused(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    duplicate = cluster.host("m9")
    refused = add_learner(cluster, duplicate, name="m2", wait=0)
    assert "Two hosts have the same name" in refused["msg"]
    assert cluster.members() == VOTERS
    assert cluster.is_ready(hosts[1])


def test_peer_url_is_changed_before_the_restart(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    third = hosts[2]
    old_address = third.address
    third.stop()
    third.address = cluster.host("spare").address
    cluster.authority.issue("m3", subject="m3", addresses=[third.address, old_address, "127.0.0.1"])
    changed = cluster.module("etcd_member", name="m3", peer_urls=[third.peer_url])
    assert changed["plan"] == [f"Change the peer address of m3 from https://{old_address}:2380 to {third.peer_url}."]
    third.start()
    wait_until(lambda: cluster.is_ready(third), "m3 is ready at its new address")
    assert cluster.members() == VOTERS
    assert not cluster.module("etcd_member", name="m3", peer_urls=[third.peer_url])["changed"]


def test_data_of_a_removed_member_is_backed_up_on_its_host(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    removed = hosts[2]
    # Run the module on the removed host, with the endpoints of the remaining members.
    arguments: dict[str, Any] = {
        "name": "m3",
        "state": "absent",
        "clear": True,
        "unit": "",
        "data_directory": str(removed.data),
        "endpoint": "",
    }
    endpoints = [host.client_url for host in hosts[:2]]
    result = cluster.module("etcd_member", via=removed, **arguments, endpoints=endpoints)
    assert result["changed"], result
    assert cluster.members(host=hosts[0]) == {"m1": "voter", "m2": "voter"}
    assert not (removed.data / "member").exists()
    assert list(removed.data.glob("member.backup-*"))
    assert not cluster.module("etcd_member", via=removed, **arguments, endpoints=endpoints)["changed"]
