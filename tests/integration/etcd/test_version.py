"""Tests of the module etcd_version with real members: rolling upgrade and downgrade during writes."""

from __future__ import annotations

from .harness import NEWER, OLDER, Cluster, continuous_writes, wait_until


def change_version(cluster: Cluster, version: str) -> list[str]:
    """Change the version of one member at a time, like the playbook. Return the names in this order."""
    order: list[str] = []
    while remaining := cluster.module("etcd_version", target=version)["order"]:
        name = remaining[0]
        host = cluster.hosts[name]
        restart = cluster.module("etcd_quorum", action="restart", name=name)
        assert restart["allowed"], restart
        assert restart["leader"] is (len(remaining) == 1 and len(order) + 1 == len(cluster.hosts)), (
            "the leader is not the last member"
        )
        host.stop()
        host.version = version
        host.start()
        assert cluster.module("etcd_quorum", action="confirm", name=name, wait=60)["allowed"]
        order.append(name)
    return order


def test_upgrade_and_downgrade(cluster: Cluster) -> None:
    cluster.bootstrap("m1", "m2", "m3", version=OLDER)
    refused = cluster.module("etcd_version", target="3.8.0")
    assert "etcd 3.8 is not known" in refused["msg"]

    upgrade = cluster.module("etcd_version", target=NEWER)
    assert (upgrade["kind"], upgrade["changed"]) == ("upgrade", False)
    with continuous_writes(cluster) as acknowledged:
        assert sorted(change_version(cluster, NEWER)) == ["m1", "m2", "m3"]
        assert cluster.module("etcd_version", target=NEWER)["kind"] == "unchanged"
        versions = {member["version"] for member in cluster.module("etcd_info")["members"]}
        assert versions == {NEWER}

        assert "3.6.11 is the first" in cluster.module("etcd_version", target="3.6.1")["msg"]
        predicted = cluster.module("etcd_version", target=OLDER, check=True)
        assert predicted["kind"] == "downgrade"
        # The cluster version changes some seconds after the upgrade of the last member.
        wait_until(
            lambda: {info["storage_version"] for info in cluster.module("etcd_info")["members"]} == {f"{NEWER[:3]}.0"},
            "the storage version is the newer one",
        )
        prepared = cluster.module("etcd_version", target=OLDER)
        assert not prepared.get("failed"), prepared
        assert prepared["plan"] == predicted["plan"]
        assert not cluster.module("etcd_version", target=OLDER)["changed"]
        assert sorted(change_version(cluster, OLDER)) == ["m1", "m2", "m3"]
    assert len(acknowledged) > 5


def test_incomplete_upgrade_is_rolled_back(cluster: Cluster) -> None:
    """The cluster version is still the older one, so etcd would reject a request to prepare a downgrade."""
    cluster.bootstrap("m1", "m2", "m3", version=OLDER)
    first = next(host for host in cluster.hosts.values() if host is not cluster.leader())
    first.stop()
    first.version = NEWER
    first.start()
    assert cluster.module("etcd_quorum", action="confirm", name=first.name, wait=60)["allowed"]
    downgrade = cluster.module("etcd_version", target=OLDER)
    assert (downgrade["kind"], downgrade["plan"], downgrade["order"]) == ("downgrade", [], [first.name]), downgrade
    assert change_version(cluster, OLDER) == [first.name]
    assert {member["version"] for member in cluster.module("etcd_info")["members"]} == {OLDER}


def test_no_version_change_while_a_member_is_down(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", version=OLDER)
    hosts[2].stop()
    refused = cluster.module("etcd_version", target=NEWER)
    assert "Not healthy: m3" in refused["msg"]
