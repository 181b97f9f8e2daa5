"""Tests of the modules etcd_info and etcd_quorum with real members."""

from __future__ import annotations

import time

import pytest

from .harness import NEWER, OLDER, Cluster, continuous_writes, wait_until


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_info_returns_members_leader_and_health(cluster: Cluster, version: str) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", version=version)
    info = cluster.module("etcd_info")
    assert not info["changed"]
    assert [member["name"] for member in info["members"]] == ["m1", "m2", "m3"]
    assert all(
        member["healthy"] and member["version"] == version and not member["learner"] for member in info["members"]
    )
    assert info["leader"] == cluster.leader().name
    assert info["cluster_id"] == f"{cluster.cluster_id():x}"
    assert info["quorum"] == {"voters": 3, "healthy": 3, "learners": 0, "quorum": 2, "spare": 1}
    assert info["alarms"] == []
    hosts[2].stop()
    info = cluster.module("etcd_info", via=hosts[2])
    assert [member["healthy"] for member in info["members"]] == [True, True, False]
    assert "refused" in info["members"][2]["cause"]


def test_info_without_quorum(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[1].stop()
    hosts[2].stop()
    failed = cluster.module("etcd_info")
    assert failed["failed"]
    assert "quorum is lost" in failed["msg"]
    assert hosts[1].client_url in failed["msg"]
    info = cluster.module("etcd_info", required=False)
    assert info["reachable"] is False


def test_restart_is_allowed_only_if_quorum_remains(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    result = cluster.module("etcd_quorum", action="restart", name="m1")
    assert result["allowed"]
    assert result["counts"] == {
        "voters": 3, "healthy": 3, "learners": 0, "quorum": 2, "voters_after": 3, "healthy_after": 2, "quorum_after": 2,
    }  # fmt: skip
    hosts[2].stop()
    result = cluster.module("etcd_quorum", action="restart", name="m1", wait=0)
    assert result["failed"]
    assert "m3 is not (" in result["msg"]
    assert "quorum is 2" in result["msg"]
    assert cluster.module("etcd_quorum", action="restart", name="m3", wait=0)["allowed"], (
        "the restart of the failed member was refused"
    )
    result = cluster.module("etcd_quorum", action="restart", name="m1", wait=0, required=False)
    assert not result["allowed"]
    assert "failed" not in result


def test_no_write_is_lost_while_a_follower_does_not_respond(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    follower = next(host for host in hosts if host is not cluster.leader())
    with continuous_writes(cluster) as acknowledged:
        wait_until(lambda: len(acknowledged) > 5, "the first writes")
        follower.freeze()
        before = len(acknowledged)
        # The follower misses more than an election timeout, so it may start an election when it returns.
        time.sleep(2)
        wait_until(lambda: len(acknowledged) > before + 5, "writes without the follower")
        follower.unfreeze()
        after = len(acknowledged)
        wait_until(lambda: len(acknowledged) > after + 5, "more writes")
    wait_until(lambda: cluster.is_ready(follower), "the follower is ready again")


def test_member_that_does_not_respond_counts_as_down(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    follower = next(host for host in hosts if host is not cluster.leader())
    follower.freeze()
    others = [host for host in hosts if host is not follower]
    result = cluster.module("etcd_quorum", action="restart", name=others[0].name, wait=0, via=follower)
    assert result["failed"]
    assert f"{follower.name} is not (" in result["msg"]
    follower.unfreeze()
    assert cluster.module("etcd_quorum", action="restart", name=others[0].name, wait=60)["allowed"]


def test_with_one_member_down_only_that_one_may_be_removed(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[1].stop()
    refused = cluster.module("etcd_quorum", action="remove", name="m3", wait=0)
    assert refused["failed"]
    assert "of the 2 left 1 would be healthy, and their quorum is 2" in refused["msg"]
    assert cluster.module("etcd_quorum", action="remove", name="m2", wait=0)["allowed"]
    assert cluster.module("etcd_quorum", action="add", name="m4", wait=0, required=False)["allowed"] is False


def test_restart_of_a_single_member_needs_the_option_downtime(cluster: Cluster) -> None:
    cluster.bootstrap("m1")
    assert "downtime" in cluster.module("etcd_quorum", action="restart", name="m1", wait=0)["msg"]
    assert cluster.module("etcd_quorum", action="restart", name="m1", wait=0, downtime=1)["allowed"]


def test_confirm_waits_for_the_member(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[0].stop()
    assert "has not come back" in cluster.module("etcd_quorum", action="confirm", name="m1", wait=0)["msg"]
    hosts[0].start(cluster="")
    result = cluster.module("etcd_quorum", action="confirm", name="m1", wait=60)
    assert result["allowed"], result
    assert "agree on leader" in result["explanation"]


def test_alarm_prevents_a_restart(cluster: Cluster) -> None:
    cluster.bootstrap("m1", flags={"quota-backend-bytes": str(100 * 1024)})
    wait_until(
        lambda: "database space exceeded" in cluster.etcdctl("put", "x", "y" * 50000, check=False),
        "the database is full",
    )
    result = cluster.module("etcd_quorum", action="restart", name="m1", wait=0, downtime=1)
    assert "NOSPACE on m1" in result["msg"]
    assert cluster.module("etcd_quorum", action="restart", name="m1", wait=0, downtime=1, ignore_alarms=["NOSPACE"])[
        "allowed"
    ]


def test_leadership_is_transferred_before_the_leader_restarts(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    leader = cluster.leader()
    transferee = [host for host in hosts if host is not leader][-1]
    predicted = cluster.module("etcd_quorum", action="restart", name=leader.name, transfer_leadership=True, check=True)
    assert (predicted["changed"], predicted["new_leader"]) == (True, transferee.name)
    assert cluster.leader() is leader, "check mode moved the leadership"
    assert cluster.module("etcd_quorum", action="restart", name=leader.name, transfer_leadership=True)["changed"]
    assert cluster.leader() is transferee
    assert not cluster.module("etcd_quorum", action="restart", name=leader.name, transfer_leadership=True)["changed"]
    assert cluster.module("etcd_quorum", action="restart", name=transferee.name, transfer_leadership=True)["changed"]
    assert cluster.leader() is not transferee


def test_check_mode_does_not_wait_for_members_that_it_has_not_started(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[2].stop()
    assert cluster.module("etcd_quorum", check=True, action="restart", name="m1", wait=0)["failed"]
    assert cluster.module("etcd_quorum", check=True, action="restart", name="m1", assume_healthy=["m3"])["allowed"]
    assert cluster.module("etcd_quorum", action="restart", name="m1", wait=0, assume_healthy=["m3"])["failed"], (
        "a real run assumed something"
    )
    assert cluster.module("etcd_quorum", check=True, action="confirm", name="m3", assume_healthy=["m3"])["allowed"]

    new = {
        "name": "m4",
        "peer_urls": ["https://192.0.2.4:2380"],
        "data_directory": str(hosts[0].data / "m4"),
        "unit": "",
    }
    assert cluster.module("etcd_member", check=True, state="learner", assume_healthy=["m3"], **new)["plan"][
        0
    ].startswith("Add m4 as a learner")
    assert cluster.module("etcd_member", check=True, name="m4", assume_healthy=["m4"])["plan"][0].startswith(
        "Promote m4"
    )

    hosts[1].stop()
    assert cluster.module("etcd_quorum", check=True, action="restart", name="m1", assume_healthy=["m2", "m3"])[
        "allowed"
    ]
