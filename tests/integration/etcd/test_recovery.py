"""Tests of the modules etcd_data and etcd_fence with real members that have lost their quorum."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _data_copy
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import (
    _lost_bans,
    _snapshot,
    _snapshot_origin,
    _survivors,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._etcd_data import _recovery_plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._expulsion import _authorization
from tests.integration.api.harness import start_cluster

from .harness import NEWER, OLDER, Cluster, Host, Writer, binaries, wait_until
from .test_snapshot import restore, snapshot

pytestmark = pytest.mark.long

FENCE = Path(__file__).resolve().parents[3] / "roles/etcd/files/fence_member.py"


def saved(host: Host) -> Path:
    return host.folder / "saved.db"


def read(cluster: Cluster, host: Host, **options) -> _recovery_plan.MemberData:
    saved(host).unlink(missing_ok=True)
    result = cluster.module(
        "etcd_data",
        via=host,
        directories=[str(host.data)],
        etcdutl=str(binaries(host.version) / "etcdutl"),
        path=str(saved(host)),
        snapshot=True,
        timeout=60,
        work_directory=str(host.folder / "copy"),
        **options,
    )
    assert not (host.folder / "copy").exists()
    if saved(host).exists():
        assert result["member"]["sha256"] == hashlib.sha256(saved(host).read_bytes()).hexdigest()
    return _survivors.add_revision(_recovery_plan.parse_member(host.name, result["member"]), saved(host))


def keys(host: Host) -> set[str]:
    return {value.path for value in _snapshot.read_values(saved(host))}


def start(cluster: Cluster, *hosts: Host) -> None:
    for host in hosts:
        host.start()
    wait_until(lambda: all(map(cluster.is_ready, hosts)), "the members are ready")


def hash_data(host: Host) -> dict[Path, bytes]:
    return {path: hashlib.sha256(path.read_bytes()).digest() for path in host.data.rglob("*") if path.is_file()}


def find_doubt_about_bans(member: _recovery_plan.MemberData, snapshot: Path, *, api_server: str) -> str:
    """Ask whether a restore from this member would revoke all kubeconfigs. Its host is a master with the bans."""
    observation = {
        "components": {"kube-apiserver": {"unit": {"active": api_server}}},
        "contents": {_authorization.PATH: "authorizers: []"},
    }
    remains = _lost_bans.Remains(
        masters={member.host: observation},
        with_records=(),
        stored_bans="",
        members=[member],
        has_quorum=False,
        origin=_snapshot_origin.read_origin_before_replay(snapshot),
    )
    return _lost_bans.find_doubt(remains, known=())


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_follower_has_each_write_that_it_has_acknowledged(cluster: Cluster, version: str) -> None:
    """One member is down, so each write needs the follower. Its database lacks the last one, which only its log has."""
    hosts = cluster.bootstrap("m1", "m2", "m3", version=version, flags={"backend-batch-interval": "1h"})
    leader = cluster.leader()
    lagging, follower = (host for host in hosts if host is not leader)
    cluster.etcdctl("put", "early", "x", host=lagging)
    lagging.stop(signal.SIGKILL)
    cluster.etcdctl("put", "last", "x", host=leader)
    cluster.stop()
    before = hash_data(follower)

    members = [read(cluster, host) for host in (lagging, follower)]
    assert [(member.damage, member.problem) for member in members] == [("", "")] * 2
    assert _recovery_plan.choose_newest(members).host == follower.name
    assert (keys(lagging), keys(follower)) == ({"early"}, {"early", "last"})
    assert hash_data(follower) == before

    # The reason for _log_end.py: this flag alone drops the write.
    follower.flags["force-new-cluster"] = "true"
    start(cluster, follower)
    assert cluster.etcdctl("get", "last") == ""


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_running_survivor_gives_a_new_cluster_with_all_writes(cluster: Cluster, version: str) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", version=version, flags={"snapshot-count": "20"})
    old_id = cluster.cluster_id()
    survivor = cluster.leader()
    acknowledged = []

    def write() -> None:
        with contextlib.closing(Writer(cluster)) as writer:
            while len(cluster.running) > 1:
                key = f"probe/{len(acknowledged)}"
                if writer.put(key, "x"):
                    acknowledged.append(key)

    with ThreadPoolExecutor(1) as pool:
        pool.submit(write)
        try:
            wait_until(lambda: len(acknowledged) > 100, "writes are acknowledged")
        finally:
            for host in hosts:
                if host is not survivor:
                    host.stop(signal.SIGKILL)
    member = read(cluster, survivor)
    assert (member.damage, member.problem) == ("", "")
    assert find_doubt_about_bans(member, saved(survivor), api_server="active") == ""
    assert "has been down" in find_doubt_about_bans(member, saved(survivor), api_server="failed")
    survivor.stop(signal.SIGKILL)
    assert restore(cluster, saved(survivor), survivor, [survivor])["data_moved_to"]
    start(cluster, survivor)
    assert set(acknowledged) <= set(cluster.etcdctl("get", "probe/", "--prefix", "--keys-only").split())
    assert cluster.cluster_id() != old_id


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_learner_is_read_although_etcd_has_users(cluster: Cluster, version: str) -> None:
    [voter] = cluster.bootstrap("m1", version=version)
    learner = cluster.host("m2", version=version)
    cluster.etcdctl("member", "add", "m2", "--learner", f"--peer-urls={learner.peer_url}")
    learner.start(cluster=f"m1={voter.peer_url},m2={learner.peer_url}")
    cluster.etcdctl("user", "add", "root", "--no-password")
    cluster.etcdctl("auth", "enable")
    cluster.etcdctl("put", "a", "needle")
    query = ("get", "a", "--consistency=s")
    wait_until(lambda: "needle" in cluster.etcdctl(*query, host=learner, check=False), "the learner has the write")
    cluster.stop()
    member = read(cluster, learner)
    assert (member.damage, member.problem, keys(learner)) == ("", "", {"a"})


@pytest.mark.parametrize(
    ("fault", "is_damaged", "is_usable"),
    [
        ("torn write", False, True),
        ("flipped bit", True, True),
        ("short log", True, True),
        ("no log", True, True),
        ("database", True, False),
    ],
)
def test_what_is_left_of_damaged_data(cluster: Cluster, fault: str, is_damaged: bool, is_usable: bool) -> None:
    [host] = cluster.bootstrap("m1")
    for value in ("needle", "x", "y"):
        cluster.etcdctl("put", "a", value)
    host.stop()
    [log] = host.data.glob("member/wal/*.wal")
    content = log.read_bytes()[: _data_copy.read_log_end(str(log.parent)).offset]
    if fault == "torn write":
        log.write_bytes(content + (2048).to_bytes(8, "little") + b"\x08\x02\x10\x01\x1a\xf9\x0fabc" + bytes(4096))
    elif fault == "flipped bit":
        log.write_bytes(content.replace(b"needle", b"needlf"))
    elif fault == "short log":
        log.write_bytes(content.partition(b"needle")[0])
    elif fault == "no log":
        log.unlink()
    else:
        (host.data / "member/snap/db").write_bytes(b"x" * 65536)
    member = read(cluster, host)
    assert (member.problem, bool(member.damage), member.revision) == ("", is_damaged, 4 if is_usable else 0)


def test_interrupted_recovery_goes_on_with_the_newest_data(cluster: Cluster) -> None:
    """The member with the newest data has been restored, but never started. The other one still has its older data."""
    hosts = cluster.bootstrap("m1", "m2", "m3")
    newest = cluster.leader()
    lagging = next(host for host in hosts if host is not newest)
    cluster.etcdctl("put", "early", "x", host=lagging)
    lagging.stop(signal.SIGKILL)
    cluster.etcdctl("put", "last", "x", host=newest)
    cluster.stop()
    members = [read(cluster, host) for host in (lagging, newest)]
    for token in ("first", "second"):
        replaces = _recovery_plan.list_replaced(members, keeps_data=True)
        assert restore(cluster, saved(newest), newest, hosts, replaces=replaces, token=token)["changed"]
        if token == "first":
            # As between its two renames.
            os.renames(newest.data / "member", newest.data / ".restoring/member")
        members[1] = read(cluster, newest)
        assert (members[1].damage, members[1].problem) == ("", "")
        assert _recovery_plan.choose_newest(members).host == newest.name
        assert keys(newest) == {"early", "last"}


def test_log_in_another_directory_is_read_restored_and_kept(cluster: Cluster, tmp_path: Path) -> None:
    directory = tmp_path / "log"
    [host] = cluster.bootstrap("m1", flags={"wal-dir": str(directory / "wal"), "backend-batch-interval": "1h"})
    cluster.etcdctl("put", "a", "needle")
    cluster.stop()
    assert not read(cluster, host, log_directory=str(directory)).damage
    changes = [
        restore(cluster, saved(host), host, [host], log_directory=str(directory))["changed"] for _time in range(2)
    ]
    assert changes == [True, False]
    start(cluster, host)
    assert "needle" in cluster.etcdctl("get", "a")
    assert list(directory.glob("wal.backup-*/*.wal"))
    assert not list(host.data.glob("member/wal*"))


def test_member_is_newer_than_a_snapshot_only_after_a_write(cluster: Cluster, tmp_path: Path) -> None:
    [host] = cluster.bootstrap("m1")
    cluster.etcdctl("put", "a", "x")
    snapshot(cluster, tmp_path / "backup.db")
    origin = _snapshot_origin.read_origin(tmp_path / "backup.db")

    def compare() -> list[str]:
        member = read(cluster, host, has_quorum=True)
        return _recovery_plan.compare_with_snapshot([member], saved_members=origin.members, index=origin.index)

    assert compare() == []
    cluster.etcdctl("put", "b", "x")
    assert "is on m1" in compare()[0]
    assert keys(host) == {"a", "b"}


def test_member_that_was_off_has_the_time_of_its_data(cluster: Cluster, tmp_path: Path) -> None:
    """It was taken out of the cluster meanwhile, so a later backup does not list it. Then only this member starts."""
    *others, stale = cluster.bootstrap("m1", "m2", "m3")
    pki = cluster.authority.folder
    flags = [
        f"--etcd-servers-overrides=coordination.k8s.io/leases#{others[0].client_url}",
        f"--etcd-cafile={pki}/ca.crt",
        f"--etcd-certfile={pki}/operator.crt",
        f"--etcd-keyfile={pki}/operator.key",
    ]
    lease = "/registry/leases/kube-system/kube-controller-manager"

    def format_now() -> str:
        return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())

    def count_renewals(host: Host) -> int:
        answer = json.loads(cluster.etcdctl("get", lease, "--write-out=json", host=host))
        return int(answer["kvs"][0]["version"]) if answer.get("kvs") else 0

    started = format_now()
    (tmp_path / "api").mkdir()
    with start_cluster(tmp_path / "api", api_flags=flags, controller_flags=["--leader-elect=true"]):
        wait_until(lambda: count_renewals(stale) > 0, "the controller manager leads")
        stale.stop()
        stopped = format_now()
        renewals = count_renewals(others[0])
        wait_until(lambda: count_renewals(others[0]) > renewals + 1, "the others take writes")
    cluster.etcdctl("member", "remove", read(cluster, stale).member)
    path = tmp_path / "backup.db"
    cluster.etcdctl("snapshot", "save", str(path))
    origin = _snapshot_origin.read_origin(path)
    backup = _recovery_plan.Backup("latest", format_now(), _snapshot_origin.read_revision(path), origin.members)
    cluster.stop()
    elections = stale.log.count("starting a new election")
    stale.start()
    wait_until(lambda: stale.log.count("starting a new election") > elections, "the member has started")

    member = read(cluster, stale)
    assert started <= member.written <= stopped
    assert member.member not in backup.members
    with pytest.raises(_recovery_plan.RecoveryError, match="restore_snapshot=latest"):
        _recovery_plan.check_backups(member, [backup])


def test_only_members_of_the_replaced_cluster_are_fenced(cluster: Cluster, tmp_path: Path) -> None:
    survivor, lost = cluster.bootstrap("m1", "m2")
    cluster.etcdctl("put", "a", "x")
    cluster.stop()
    (tmp_path / "members").write_text(f"{survivor.client_url},{lost.client_url}")

    def is_fenced(host: Host) -> bool:
        fence = host.data / "member/replaced"
        arguments = [fence, host.data / "member/wal", binaries(NEWER) / "etcdctl", tmp_path / "members"]
        environment = cluster._environment([], "operator")
        del environment["ETCDCTL_ENDPOINTS"]
        done = subprocess.run([sys.executable, FENCE, "check", *arguments], env=environment, check=False)
        assert bool(done.returncode) == fence.exists()
        return fence.exists()

    assert not is_fenced(lost)
    former = read(cluster, survivor).cluster
    restore(cluster, saved(survivor), survivor, [survivor])
    start(cluster, survivor)
    changes = [
        cluster.module("etcd_fence", clusters=[former], check=check)["changed"] for check in (True, False, False)
    ]
    assert changes == [True, True, False]
    # No record makes a cluster fence itself.
    assert cluster.module("etcd_fence", clusters=[f"{cluster.cluster_id():x}"])["changed"]
    assert (is_fenced(survivor), is_fenced(lost)) == (False, True)
    cluster.stop()
    assert is_fenced(lost)
