"""Tests of the module etcd_maintenance with real members: fragmentation, a full database, corruption, and a member that is down."""

from __future__ import annotations

import signal
import threading
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _observe as _etcd_observe
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _http

from .harness import NEWER, OLDER, Cluster, Host, wait_until
from .test_snapshot import restore, snapshot

ROLE = Path(__file__).resolve().parents[3] / "roles/etcd"
ANY_SIZE: dict[str, Any] = {"minimum_bytes": 1}


def fill(cluster: Cluster, *, keys: int, size: int) -> None:
    for number in range(keys):
        cluster.etcdctl("put", f"k{number % 2}", "x" * size, check=False)


def free_bytes(cluster: Cluster) -> list[int]:
    """Unused space in the database file of each member."""
    return [member["database_size"] - member["database_used"] for member in cluster.module("etcd_info")["members"]]


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_members_are_defragmented_one_at_a_time_without_failed_writes(cluster: Cluster, version: str) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", version=version)
    fill(cluster, keys=40, size=100_000)
    assert not cluster.module("etcd_maintenance")["changed"], "a small database was defragmented"
    # Compact in a separate step, because the space becomes free only later.
    assert cluster.module("etcd_maintenance", compact="always", retain_revisions=0, defragment="never")["changed"]
    # Members compact in the background, and update their statistics with the next write.
    wait_until(
        lambda: bool(cluster.etcdctl("put", "next", "write")) and min(free_bytes(cluster)) > 2_000_000,
        "there is free space",
    )
    predicted = cluster.module("etcd_maintenance", check=True, **ANY_SIZE)
    leader = cluster.leader()
    assert predicted["plan"][-1] == f"Defragment {leader.name}."

    failures: list[str] = []
    stop = threading.Event()

    def write() -> None:
        follower = next(host for host in hosts if host is not leader)
        while not stop.is_set():
            output = cluster.etcdctl("put", "probe", "x", host=follower, check=False)
            if "OK" not in output:
                failures.append(output)

    writer = threading.Thread(target=write)
    writer.start()
    done = cluster.module("etcd_maintenance", **ANY_SIZE)
    stop.set()
    writer.join()
    assert done["plan"] == predicted["plan"]
    assert failures == []
    assert cluster.leader() is leader, (
        "leadership was transferred, which interrupts writes longer than defragmenting a small database"
    )
    assert max(free_bytes(cluster)) < 1_000_000
    assert not cluster.module("etcd_maintenance", **ANY_SIZE, threshold=90)["changed"]


def fill_database(cluster: Cluster) -> None:
    """Write revisions of one key until etcd accepts no more. Compaction can free their space."""
    wait_until(
        lambda: "database space exceeded" in cluster.etcdctl("put", "k", "x" * 100_000, check=False),
        "the database is full",
    )


def bootstrap_with_more_data_than_quota(cluster: Cluster, *names: str) -> list[Host]:
    """Start members whose database is full, and stays full after compaction and defragmentation."""
    hosts = cluster.bootstrap(*names)
    for number in range(30):
        cluster.etcdctl("put", f"k{number}", "x" * 100_000)
    for host in hosts:
        host.stop()
    for host in hosts:
        host.flags["quota-backend-bytes"] = str(2 << 20)
        host.start()
    fill_database(cluster)
    return hosts


def health_problem(cluster: Cluster) -> str | None:
    """The health problem that host_facts reports for the first member."""
    return _etcd_observe.read_health_problem(f"{cluster.hosts['m1'].client_url}/health", str(cluster.authority.folder))


def has_quorum(cluster: Cluster) -> bool:
    return _etcd_observe.has_quorum(f"{cluster.hosts['m1'].client_url}/health", str(cluster.authority.folder))


def test_health_problem_of_members_without_quorum_and_stopped_members(cluster: Cluster) -> None:
    first, second = cluster.bootstrap("m1", "m2")
    assert health_problem(cluster) == ""
    assert has_quorum(cluster)
    second.stop()
    wait_until(lambda: health_problem(cluster) == "RAFT NO LEADER", "the member reports that it has no leader")
    assert not has_quorum(cluster)
    first.stop()
    assert health_problem(cluster) is None


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_metrics_tell_how_long_a_sync_takes(cluster: Cluster, version: str, monkeypatch: pytest.MonkeyPatch) -> None:
    (host,) = cluster.bootstrap("m1", version=version, flags={"unsafe-no-fsync": "false"})
    url, pki = f"{host.client_url}/metrics", str(cluster.authority.folder)
    answer = _etcd_observe._request(url, pki)
    assert answer
    assert _etcd_observe._parse_metric(answer.body, _etcd_observe.FAST_SYNCS) > 0
    # This disk is fast, so let each sync count as slow.
    monkeypatch.setattr(_etcd_observe, "FAST_SYNCS", "none")
    monkeypatch.setattr(_etcd_observe, "time", SimpleNamespace(sleep=lambda _seconds: fill(cluster, keys=3, size=1)))
    assert _etcd_observe.measure_sync_seconds(url, pki) > 0


@pytest.mark.parametrize("version", [OLDER, NEWER])
def test_metrics_tell_how_full_a_database_is(cluster: Cluster, version: str) -> None:
    (host,) = cluster.bootstrap("m1", version=version, flags={"quota-backend-bytes": str(4 << 20)})
    fill(cluster, keys=15, size=100_000)

    def percent() -> float:
        return _etcd_observe.read_quota_usage(f"{host.client_url}/metrics", str(cluster.authority.folder))

    def expected() -> float:
        return 100 * cluster.module("etcd_info")["members"][0]["database_size"] / (4 << 20)

    # etcd writes its file a moment after it has answered.
    wait_until(lambda: 30 < percent() == expected(), "the metrics agree with the status")
    host.stop()
    assert percent() == 0


def test_maintenance_frees_a_full_database_and_disarms_its_alarm(cluster: Cluster) -> None:
    cluster.bootstrap("m1", "m2", "m3", flags={"quota-backend-bytes": str(2 << 20)})
    fill_database(cluster)
    info = cluster.module("etcd_info")
    assert info["alarms"]
    assert "See the playbook maintain_etcd" in str(info["warnings"])
    assert health_problem(cluster) == "ALARM NOSPACE"
    assert has_quorum(cluster), "an alarm does not affect quorum"
    done = cluster.module("etcd_maintenance")
    assert not done.get("failed"), done
    assert done["cluster"]["alarms"] == []
    assert health_problem(cluster) == ""
    assert cluster.etcdctl("put", "k", "small").strip() == "OK"
    assert not cluster.module("etcd_maintenance")["changed"]


def test_alarm_stays_if_no_space_can_be_freed(cluster: Cluster) -> None:
    bootstrap_with_more_data_than_quota(cluster, "m1")
    failed = cluster.module("etcd_maintenance", downtime=1)
    assert "still full" in failed.get("msg", ""), failed
    assert "raise the quota" in failed["msg"]
    assert cluster.module("etcd_info")["alarms"]


def ignored_alarms(tasks: str) -> dict[str, list[str]]:
    """The ignore_alarms of each etcd_quorum task in a file of the role, by action."""
    calls = [
        task.get("quorate.kubernetes.etcd_quorum") for task in yaml.safe_load((ROLE / "tasks" / tasks).read_text())
    ]
    return {call["action"]: call.get("ignore_alarms", []) for call in calls if call}


def test_quota_can_be_raised_while_the_database_is_full(cluster: Cluster) -> None:
    hosts = bootstrap_with_more_data_than_quota(cluster, "m1", "m2", "m3")
    assert "raise the quota" in cluster.module("etcd_maintenance")["msg"]
    alarms = {**ignored_alarms("check_quorum.yml"), **ignored_alarms("confirm.yml")}
    for host in hosts:
        restart = cluster.module(
            "etcd_quorum",
            action="restart",
            name=host.name,
            via=host,
            transfer_leadership=True,
            ignore_alarms=alarms["restart"],
        )
        assert restart.get("allowed"), restart
        host.stop()
        host.flags["quota-backend-bytes"] = str(64 << 20)
        host.start()
        confirmed = cluster.module(
            "etcd_quorum", action="confirm", name=host.name, via=host, wait=60, ignore_alarms=alarms["confirm"]
        )
        assert confirmed.get("allowed"), confirmed
    assert cluster.module("etcd_info")["alarms"], "the alarm was disarmed too early"
    done = cluster.module("etcd_maintenance")
    assert not done.get("failed"), done
    assert done["cluster"]["alarms"] == []
    assert cluster.etcdctl("put", "more", "x" * 100_000).strip() == "OK"


def test_no_member_is_defragmented_while_another_is_down(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3")
    hosts[2].stop()
    failed = cluster.module("etcd_maintenance", defragment="always", wait=0)
    assert failed["failed"]
    assert "m3 is not" in failed["msg"]


def readiness_path() -> str:
    """The URL path that the role uses to check whether a member is ready."""
    text = (ROLE / "vars/main/components.yml").read_text()
    return str(yaml.safe_load(text)["__etcd_objects_components"][0]["ready"]["url"]).rpartition("}}")[2]


def http_status(cluster: Cluster, host: Host, path: str) -> int:
    pki = cluster.authority.folder
    context = _http.create_tls_context(
        ca=str(pki / "ca.crt"), certificate=str(pki / "operator.crt"), key=str(pki / "operator.key")
    )
    return _http.send_request(f"{host.client_url}{path}", context=context, timeout=5).status


def bootstrap_with_corrupt_member(cluster: Cluster) -> Host:
    """Bootstrap three members, and change a byte in the data of one. Return it when etcd has raised an alarm."""
    flags = {"feature-gates": "InitialCorruptCheck=false,CompactHashCheck=false", "corrupt-check-time": "2s"}
    hosts = cluster.bootstrap("m1", "m2", "m3", flags=flags)
    cluster.etcdctl("put", "kept", "needle" * 50)
    corrupt = next(host for host in hosts if host is not cluster.leader())
    corrupt.stop()
    database = corrupt.data / "member" / "snap" / "db"
    content = database.read_bytes()
    assert b"needleneedle" in content
    database.write_bytes(content.replace(b"needleneedle", b"needlfneedle"))
    corrupt.start()
    wait_until(lambda: "CORRUPT" in cluster.etcdctl("alarm", "list", check=False), "the corruption is found")
    return corrupt


def test_corrupt_member_is_backed_up_and_replaced(cluster: Cluster, tmp_path: Path) -> None:
    corrupt = bootstrap_with_corrupt_member(cluster)
    hosts = list(cluster.hosts.values())
    saved = snapshot(cluster, tmp_path / "one.db", via=corrupt)
    assert saved["changed"], saved
    assert b"needleneedle" in (tmp_path / "one.db").read_bytes(), "the snapshot contains the corrupt data"
    refused = cluster.module("etcd_maintenance", defragment="always")
    assert f"The data of {corrupt.name} differs" in refused["msg"]
    other = next(host for host in hosts if host is not corrupt)
    assert "alarm" in cluster.module("etcd_quorum", action="restart", name=other.name, wait=0)["msg"]
    assert cluster.module("etcd_quorum", action="remove", name=other.name, wait=0, required=False)["allowed"] is False
    via = next(host for host in hosts if host is not corrupt)
    removed = cluster.module("etcd_member", name=corrupt.name, state="absent", via=via)
    assert removed["changed"], removed
    corrupt.stop()
    assert http_status(cluster, via, "/readyz") == 503, "the alarm of the removed member was disarmed"
    assert http_status(cluster, via, readiness_path()) == 200
    maintained = cluster.module(
        "etcd_maintenance", via=via, compact="always", retain_revisions=0, defragment="always", downtime=2
    )
    assert maintained.get("changed"), maintained
    assert maintained["cluster"]["alarms"] == []
    joined = cluster.module(
        "etcd_member",
        via=corrupt,
        name=corrupt.name,
        peer_urls=[corrupt.peer_url],
        data_directory=str(corrupt.data),
        unit="",
        state="learner",
    )
    assert joined["data_moved_to"]
    corrupt.start(cluster=joined["initial_cluster"])
    promoted = cluster.module("etcd_member", via=via, name=corrupt.name, peer_urls=[corrupt.peer_url])
    assert promoted.get("changed"), promoted
    assert cluster.members(host=via) == {"m1": "voter", "m2": "voter", "m3": "voter"}
    assert "needleneedle" in cluster.etcdctl("get", "kept", host=corrupt)


@pytest.mark.parametrize("alarm", ["NOSPACE", "CORRUPT"])
def test_snapshot_with_an_alarm_can_be_restored(cluster: Cluster, tmp_path: Path, alarm: str) -> None:
    if alarm == "CORRUPT":
        bootstrap_with_corrupt_member(cluster)
    else:
        cluster.bootstrap("m1", "m2", "m3", flags={"quota-backend-bytes": str(2 << 20)})
        fill_database(cluster)
    hosts, path = list(cluster.hosts.values()), tmp_path / "one.db"
    assert snapshot(cluster, path)["changed"]
    for host in hosts:
        host.stop()
    for host in hosts:
        assert restore(cluster, path, host, hosts)["changed"]
    for host in hosts:
        host.start()
    confirmed = cluster.module(
        "etcd_quorum", action="confirm", name="m1", wait=60, ignore_alarms=ignored_alarms("restore.yml")["confirm"]
    )
    assert confirmed.get("allowed"), confirmed
    assert alarm in str(confirmed["cluster"]["alarms"])
    # This also disarms the alarm of a full database. If the database is still full, etcd raises the alarm again.
    maintained = cluster.module("etcd_maintenance", compact="never", defragment="never")
    assert maintained.get("changed"), maintained
    assert maintained["cluster"]["alarms"] == []
    if alarm == "NOSPACE":
        # etcd reports the full database again.
        fill_database(cluster)
        assert not cluster.module("etcd_maintenance").get("failed")
    assert cluster.etcdctl("put", "k", "small").strip() == "OK"


def test_leader_that_is_killed_during_a_slow_stop_keeps_its_writes(cluster: Cluster) -> None:
    hosts = cluster.bootstrap("m1", "m2", "m3", flags={"corrupt-check-time": "100ms"})
    leader = cluster.leader()
    cluster.etcdctl("put", "kept", "value", host=leader)
    for host in hosts:
        if host is not leader:
            host.stop(signal.SIGKILL)
    wait_until(lambda: "failed hash kv request" in leader.log, "a corruption check waits for the quorum")
    leader.stop(timeout=1)
    # Alone, so that the write can only come from its own data.
    leader.flags["force-new-cluster"] = "true"
    leader.start()
    wait_until(lambda: cluster.is_ready(leader), "the member is ready again")
    assert cluster.etcdctl("get", "kept", "--print-value-only", host=leader).strip() == "value"


def test_downgrade_that_was_not_started_is_cancelled(cluster: Cluster) -> None:
    cluster.bootstrap("m1", version=NEWER)
    assert cluster.module("etcd_version", target=OLDER)["changed"]
    done = cluster.module("etcd_maintenance")
    assert done["plan"] == ["Cancel the downgrade to 3.6.0, which no member has started."], done
    assert not cluster.module("etcd_maintenance")["changed"]
    assert cluster.module("etcd_version", target=OLDER, check=True)["changed"], "the downgrade was not cancelled"
