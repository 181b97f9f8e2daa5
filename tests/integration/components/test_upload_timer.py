"""The unit etcd-upload on a real host, with etcd, the rclone of its distribution, and MinIO with the policy of the manual."""

from __future__ import annotations

import re
import subprocess
import tempfile
from pathlib import Path

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._backup import _snapshot_files
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki import _snapshot_keys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _snapshots, _uploads
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import (
    BackupStorage,
    StorageError,
)
from tests.cluster.registry import ADDRESS as MACHINE
from tests.cluster.ssh import pipe_file
from tests.integration.etcd.harness import NEWER, binaries
from tests.manual.bucket import PATH, read_member_policy
from tests.manual.reader import blocks
from tests.s3_server import create_key, s3_server

from .harness import ADDRESS, HOST_FACTS

pytestmark = pytest.mark.long

KEYS = _snapshot_keys.SnapshotKeys("20250101T000000Z", "a" * 64, "b" * 64)
ARCHIVE = "state/000001-20270101T000000Z-abcd.vault"
SNAPSHOTS = "/var/lib/quorate/snapshots"
START_ETCD = """
mkdir -p /etc/etcd/pki && cd /etc/etcd/pki
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=it -addext subjectAltName=IP:127.0.0.1 -keyout operator.key -out operator.crt
cp operator.crt ca.crt
systemd-run --unit=etcd --service-type=notify /opt/etcd/etcd --data-dir=/var/lib/etcd --cert-file=$PWD/ca.crt \
    --key-file=$PWD/operator.key --listen-client-urls=https://127.0.0.1:2379 --advertise-client-urls=https://127.0.0.1:2379
"""


def configure(host, settings, *, is_on=True, schedule="2099-01-01", options=("--diff", "-vvv")):
    """Run the tasks of the role. Return whether they have changed the host."""
    topology = {
        "hosts": {"it1": {"kinds": ["etcd", "etcd_upload"] if is_on else ["etcd"]}},
        "directory": "/nonexistent",
        "remote": {"path": PATH},
        "binaries": {"etcd": "/opt/etcd"},
    }
    variables = {
        "cluster_topology": topology,
        "cluster_remote_member_settings": settings,
        "cluster_remote_keep": 2,
        "etcd_snapshot_schedule": schedule,
    }
    role = {"name": "quorate.kubernetes.etcd", "tasks_from": "snapshot_timer"}
    with tempfile.TemporaryDirectory() as pki:
        Path(pki, "encryption").mkdir()
        _snapshot_keys.write(pki, [KEYS], "")
        task = {"name": "Timers", "ansible.builtin.import_role": role, "vars": {**variables, "pki_directory": pki}}
        run = host.play(HOST_FACTS, task, options=options)
    assert run.code == 0, run.output
    assert settings["secret_access_key"] not in run.output
    assert KEYS.members not in run.output
    return any(result.get("changed") for result in run.results)


@pytest.fixture(scope="module")
def team(host, tmp_path_factory):  # noqa: ARG001 - its network has the address
    """The storage as the control node sees it."""
    with s3_server(tmp_path_factory.mktemp("bucket"), address=MACHINE) as settings:
        storage = BackupStorage(PATH, settings)
        storage.write(ARCHIVE, b"keys")
        storage.write("snapshots/20270101T000000Z.db", b"data")
        yield storage


@pytest.fixture(scope="module")
def key(team):
    return {**team.settings, **create_key(team.settings, read_member_policy())}


@pytest.fixture(scope="module")
def member(host, key):
    host.ssh("mkdir -p /opt/etcd && apt-get update && apt-get install --yes rclone", timeout=300)
    for name in ("etcd", "etcdctl", "etcdutl"):
        pipe_file(ADDRESS, file=binaries(NEWER) / name, command=f"cat >/opt/etcd/{name} && chmod +x /opt/etcd/{name}")
    host.ssh(START_ETCD)
    assert configure(host, key)
    yield host
    configure(host, key, is_on=False, schedule="")
    host.ssh("systemctl stop etcd; rm -rf /etc/etcd /var/lib/etcd /opt/etcd")


def save_and_upload(member):
    """Return the name of the new snapshot, and the state of the unit that uploads it."""
    member.ssh("sleep 1; systemctl reset-failed")
    member.ssh(blocks("first-upload")[0].text, check=False)
    return member.ssh(f"ls {SNAPSHOTS}").split()[-1], member.unit("etcd-upload", "ActiveState")[0]


def open_store(team):
    return _snapshots.SnapshotStore(team, [KEYS])


def list_files(team):
    return [upload.file for upload in _uploads.list_uploads(open_store(team))]


def test_key_of_the_manual_reaches_only_the_uploads(team, key):
    storage = BackupStorage(PATH, key)
    for name in (ARCHIVE, "snapshots/20270101T000000Z.db"):
        for method in ("GET", "PUT", "DELETE"):
            assert request(key, method, f"{PATH}/{name}") == "403", (method, name)
    assert request(key, "PUT", "backups/staging/members/m1/20270101T000000Z.db") == "403"
    assert [request(key, method, f"{PATH}/members/file") for method in ("PUT", "GET", "DELETE")] == [
        "200",
        "200",
        "204",
    ]
    with pytest.raises(StorageError, match="AccessDenied"):
        storage.list_files()
    assert (_uploads.can_read_archives(key, team), _uploads.can_read_archives(team.settings, team)) == (False, True)


def request(key, method, path):
    """Return the HTTP status of one request. rclone would give up before it, when it cannot look at the file."""
    command = ["curl", "--silent", "--output", "/dev/null", "--write-out", "%{http_code}", "--noproxy", "*"]
    command += ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"{key['access_key_id']}:{key['secret_access_key']}"]
    command += ["--header", f"x-amz-security-token: {key['session_token']}"]
    command += ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "--header", "Content-Length: 0"]
    command += ["--request", method, f"{key['endpoint']}/{path}"]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def test_newest_snapshots_are_kept_and_a_future_name_pushes_none_out(member, team, key, tmp_path):
    assert not configure(member, key)
    member.ssh("systemctl start etcd-upload")
    store = open_store(team)
    (tmp_path / "planted").write_text("planted")
    store.upload(tmp_path / "planted", "members/it1/20990101T000000Z.db")
    names, states = zip(*(save_and_upload(member) for _time in range(3)), strict=True)
    assert set(states) == {"inactive"}
    assert list_files(team) == [*names[1:], "20990101T000000Z.db"]
    assert _uploads.find_newest_files(_uploads.list_uploads(store)) == {"it1": names[-1]}
    store.download(store.require(f"members/it1/{names[-1]}"), tmp_path / "latest.db")
    assert _snapshot_files.read_facts(tmp_path / "latest.db")["problem"] == ""
    assert team.list_files() == ["snapshots/20270101T000000Z.db", ARCHIVE]


def test_metric_has_the_time_of_the_uploaded_snapshot(member):
    member.ssh("mkdir -p /var/lib/quorate/metrics")
    try:
        name, _state = save_and_upload(member)
        metrics = member.ssh("cat /var/lib/quorate/metrics/*.prom")
    finally:
        member.ssh("rm -r /var/lib/quorate/metrics")
    subprocess.run(["promtool", "check", "metrics"], input=f"{metrics}\n", text=True, check=True)
    assert abs(int(metrics.split()[-1]) - int(member.ssh(f"stat -c %Y {SNAPSHOTS}/{name}"))) <= 1


def test_time_of_an_upload_is_that_of_the_server(team, tmp_path):
    (tmp_path / "file").write_text("planted")
    subprocess.run(["touch", "--date=2099-01-02", tmp_path / "file"], check=True)
    team.upload(tmp_path / "file", "members/other/20990101T000000Z.db")
    [upload] = [
        one for one in _uploads.parse_uploads(team.list_member_files(), now=float("inf")) if one.member == "other"
    ]
    team.delete(upload.name)
    assert upload.is_misdated


@pytest.mark.parametrize(
    "change", [{"endpoint": f"http://{MACHINE}:1"}, {"secret_access_key": "a-key-that-was-revoked"}]
)
def test_failed_upload_keeps_nothing_back_and_stops_no_run(member, team, key, change):
    before = list_files(team)
    configure(member, {**key, **change})
    name, state = save_and_upload(member)
    assert (state, list_files(team)) == ("failed", before)
    assert all(re.fullmatch(r"\w+\.db|\.first-upload", file) for file in member.ssh(f"ls -A {SNAPSHOTS}").split())
    journal = member.ssh("journalctl --no-pager")
    assert "'rclone lsf' has failed" in journal
    assert {**key, **change}["secret_access_key"] not in journal
    ready = member.play(
        {"name": "Wait", "quorate.kubernetes.components_info": {"names": ["etcd-upload"], "required": True}}
    )
    assert ready.code == 0, ready.output

    configure(member, key)
    member.ssh("systemctl restart etcd-upload")
    assert name in list_files(team)


def test_turning_it_off_removes_the_key_and_keeps_the_uploads(member, team, key):
    before = list_files(team)
    assert member.ssh("systemctl is-active etcd-upload.timer; stat -c %a /etc/etcd/upload.conf").split() == [
        "active",
        "700",
    ]
    assert configure(member, key, is_on=False)
    assert member.ssh("find /etc /usr/local /var/lib/quorate -name '*upload*' -not -path '/etc/systemd/journal*'") == ""
    assert list_files(team) == before
