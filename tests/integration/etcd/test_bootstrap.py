"""Tests of the bootstrap decisions for members that were stopped, removed, or replaced by a restored cluster."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _observe as _etcd_observe
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd._bootstrap_plan import BootstrapDecision
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plan._etcd._etcd_bootstrap_step import (
    BOOTSTRAP_FILE,
    decide_for_hosts,
)

from .harness import Cluster, Host, wait_until
from .test_member import VOTERS, add_learner, join, remove_member
from .test_snapshot import restore, snapshot

WAL = "/var/lib/etcd/member/wal"


def has_exited(host: Host) -> bool:
    return host.process is not None and host.process.poll() is not None


def observation(cluster: Cluster, host: Host) -> dict[str, Any]:
    """The host facts that the decisions need. systemd reports a unit in a crash loop as activating."""
    member_id, cluster_id = _etcd_observe.read_hex_ids(str(host.data / "member/wal"))
    return {
        "run": "now",
        "probes": {WAL: "filled" if (host.data / "member/wal").exists() else "absent"},
        "contents": {BOOTSTRAP_FILE: "ETCD_INITIAL_CLUSTER_STATE=existing\n"},
        "components": {
            "etcd": {"unit": {"active": "activating" if has_exited(host) else "active" if host.process else "inactive"}}
        },
        "etcd": {
            "quorum": _etcd_observe.has_quorum(f"{host.client_url}/health", str(cluster.authority.folder)),
            "member": member_id,
            "cluster": cluster_id,
        },
    }


def decide(cluster: Cluster, *hosts: Host) -> dict[str, BootstrapDecision]:
    topology = {"run": "now", "etcd": [host.name for host in hosts], "masters": [], "hosts": {}}
    hostvars = {host.name: {"ansible_facts": {"host_observation": observation(cluster, host)}} for host in hosts}
    return decide_for_hosts(topology, hostvars, data=WAL, cluster="", token="t")


def actions(cluster: Cluster, *hosts: Host) -> str:
    return " ".join(decision.action for decision in decide(cluster, *hosts).values())


def test_member_and_cluster_ids_in_the_wal_match_those_of_the_cluster(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    info = cluster.module("etcd_info")
    member_ids = {member["name"]: member["id"] for member in info["members"]}
    observed = {host.name: observation(cluster, host)["etcd"] for host in hosts}
    assert {name: member["member"] for name, member in observed.items()} == member_ids
    assert {member["cluster"] for member in observed.values()} == {info["cluster_id"]}
    assert actions(cluster, *hosts) == "keep keep keep"


def test_stopped_member_starts_again_with_its_data(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    third = hosts[2]
    third.stop()
    before = cluster.etcdctl("member", "list")
    wait_until(lambda: actions(cluster, *hosts) == "keep keep join", "the other members have quorum")
    joined = add_learner(cluster, third)
    assert not joined["changed"], joined
    third.start(cluster=joined["initial_cluster"])
    wait_until(lambda: cluster.is_ready(third), "m3 is ready")
    assert not cluster.module("etcd_member", name="m3")["changed"]
    assert cluster.etcdctl("member", "list") == before
    wait_until(lambda: actions(cluster, *hosts) == "keep keep keep", "m3 has quorum")


def test_member_that_was_removed_while_down_rejoins_without_its_data(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    third = hosts[2]
    third.stop()
    assert remove_member(cluster, third)["changed"]
    third.start()
    wait_until(lambda: has_exited(third), "etcd exits because it was removed")
    assert actions(cluster, *hosts) == "keep keep join"
    third.process = None
    join(cluster, third)
    assert cluster.members() == VOTERS
    assert list(third.data.glob("member.backup-*/wal/*.wal")), "the old data has no backup copy"
    wait_until(lambda: actions(cluster, *hosts) == "keep keep keep", "m3 has quorum")


def test_members_with_data_from_before_a_restore_are_refused(cluster: Cluster, tmp_path: Path) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    path = tmp_path / "one.db"
    snapshot(cluster, path)
    old_id = f"{cluster.cluster_id():x}"
    for host in hosts:
        host.stop()
    first, *others = hosts
    restore(cluster, path, first, [first])
    first.start()
    wait_until(lambda: cluster.is_ready(first), "the restored cluster is ready")
    assert actions(cluster, first) == "keep"
    # The other hosts boot again. systemd starts etcd with the old data, and two of three members have quorum.
    for host in others:
        host.start()
    wait_until(lambda: cluster.is_ready(others[1]), "the old cluster has quorum again")
    restored_id = f"{cluster.cluster_id(host=first):x}"
    assert restored_id != old_id
    decisions_by_host = decide(cluster, *hosts)
    assert {decision.action for decision in decisions_by_host.values()} == {"refuse"}
    assert f"cluster {old_id} (has quorum on m2, m3)" in decisions_by_host["m1"].reason
    assert f"cluster {restored_id} (has quorum on m1)" in decisions_by_host["m1"].reason

    # After a reset, the other hosts join the restored cluster.
    for host in others:
        host.stop()
        host.wipe()
    assert actions(cluster, *hosts) == "keep join join"
    join(cluster, others[0])
    join(cluster, others[1])
    assert cluster.members(host=first) == VOTERS
