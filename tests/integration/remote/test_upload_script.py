"""The script of the unit etcd-upload with rclone, MinIO and the bucket of the manual. A proxy makes MinIO stricter."""

from __future__ import annotations

import http.client
import http.server
import importlib.util
import json
import os
import sys
import threading
import urllib.parse

import pytest

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._pki._snapshot_keys import SnapshotKeys
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote import _snapshots, _uploads
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._remote._client import BackupStorage
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import free_port
from tests.integration.components.harness import ROOT
from tests.manual.bucket import PATH, read_lifecycle, read_member_policy, read_team_policy
from tests.s3_server import configure_bucket, create_key, s3_server
from tests.stored_snapshots import get_name

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("each_rclone")]

THIS_MACHINE = "0.0.0.0"  # noqa: S104 - only connected to. Go would use no proxy for 127.0.0.1
SNAPSHOTS = ("20260101T000000Z.db", "20260102T000000Z.db")
KEYS = SnapshotKeys("20250101T000000Z", "a" * 64, "b" * 64)


class Gateway(http.server.BaseHTTPRequestHandler):
    """Passes each request on to MinIO, also as an HTTP proxy.

    It answers 403 for a missing file, as Ceph does. It also does for a version of a file, as Amazon does without the
    right s3:GetObjectVersion, for which MinIO does not ask.
    """

    def forward(self):
        url = urllib.parse.urlsplit(self.path)
        self.server.was_proxy |= bool(url.netloc)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection = http.client.HTTPConnection(self.server.minio, timeout=60)
        connection.request(self.command, url._replace(scheme="", netloc="").geturl(), body, dict(self.headers))
        response = connection.getresponse()
        is_refused = (response.status == 404 and self.server.refuses_missing_files) or "versionId=" in url.query
        self.send_response_only(403 if is_refused else response.status)
        for name, value in response.getheaders():
            if name.lower() != "transfer-encoding":
                self.send_header(name, value)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(response.read())
        connection.close()

    do_DELETE = do_GET = do_HEAD = do_PUT = forward  # noqa: N815 - the names of the base class


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with s3_server(tmp_path_factory.mktemp("bucket")) as settings:
        configure_bucket(settings, "lifecycle", read_lifecycle())
        yield settings


@pytest.fixture(scope="module")
def team(server):
    return BackupStorage(PATH, {**server, **create_key(server, read_team_policy())})


@pytest.fixture
def gateway(team):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway) as server:
        server.minio = team.settings["endpoint"].removeprefix("http://")
        server.url = f"http://127.0.0.1:{server.server_port}"
        server.was_proxy = False
        server.refuses_missing_files = True
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


@pytest.fixture
def upload(server, team, tmp_path, monkeypatch):
    """Return a function that saves a snapshot, runs the script, and returns the uploads of this member."""
    for name in list(os.environ):
        if name.lower().endswith("_proxy") or name.startswith("AWS_"):
            monkeypatch.delenv(name)
    specification = importlib.util.spec_from_file_location("script", ROOT / "roles/etcd/files/upload_snapshot.py")
    script = importlib.util.module_from_spec(specification)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    specification.loader.exec_module(script)
    script.METRICS_FILE = str(tmp_path / "upload.prom")
    access = {**server, **create_key(server, read_member_policy())}

    def run(snapshot, *, endpoint, proxy=None, key=KEYS.members, content=b"data"):
        (tmp_path / snapshot).write_bytes(content)
        os.utime(tmp_path / snapshot, (1000, 1000))
        text = _uploads.render_config(
            {**access, "endpoint": endpoint}, path=PATH, member=tmp_path.name, key=key, keep=1, proxy=proxy
        )
        script.upload(str(tmp_path), json.loads(text.partition("\n")[2]))
        return [get_name(name).rpartition("/")[2] for name in team.list_member_files() if f"/{tmp_path.name}/" in name]

    return run


def get_closed_endpoint():
    return f"http://{THIS_MACHINE}:{free_port()}"


def test_control_node_sends_lists_fetches_and_deletes(team, gateway, tmp_path):
    gateway.refuses_missing_files = False  # This key may list the whole bucket.
    team = BackupStorage(PATH, {**team.settings, "endpoint": gateway.url})
    store = _snapshots.SnapshotStore(team, [KEYS])
    (tmp_path / "sent").write_bytes(content := os.urandom(200_000))
    team.write("state/archive", b"former")
    team.write("state/archive", b"keys")
    store.upload(tmp_path / "sent", f"snapshots/{SNAPSHOTS[0]}")
    store.download(store.require_latest(), tmp_path / "fetched")
    assert ((tmp_path / "fetched").read_bytes(), team.read_directory("state")) == (content, {"state/archive": b"keys"})
    team.delete(store.require_latest().file)
    assert team.list_files() == ["state/archive"]


def test_control_node_opens_what_a_member_has_uploaded_once(upload, team, tmp_path, capsys):
    name = f"members/{tmp_path.name}/{SNAPSHOTS[1]}"
    team.write(f"members/{tmp_path.name}/{SNAPSHOTS[0]}", b"of an earlier version")
    (tmp_path / SNAPSHOTS[0]).write_bytes(b"of an earlier version")
    content = os.urandom(200_000)
    for _time in range(2):
        assert upload(SNAPSHOTS[1], endpoint=team.settings["endpoint"], content=content) == [SNAPSHOTS[1]]
    assert capsys.readouterr().out.count("is uploaded") == 1

    store = _snapshots.SnapshotStore(team, [KEYS])
    assert name in [one.name for one in _uploads.list_uploads(store)]
    store.download(store.require(name), tmp_path / "fetched")
    assert (tmp_path / "fetched").read_bytes() == content
    assert content[:100] not in team.read(store.require(name).file)


def test_new_host_deletes_no_upload_of_a_former_one(upload, team, tmp_path):
    former = "20250601T000000Z.db"
    team.write(f"members/{tmp_path.name}/{former}", b"of a former cluster")
    for snapshot in SNAPSHOTS:
        assert sorted(upload(snapshot, endpoint=team.settings["endpoint"])) == [former, snapshot]


def test_large_snapshots_are_sent_in_parts(upload, team, tmp_path, monkeypatch):
    monkeypatch.setenv("RCLONE_S3_UPLOAD_CUTOFF", "5M")
    monkeypatch.setenv("RCLONE_S3_COPY_CUTOFF", "5M")
    content = os.urandom(12 << 20)
    upload(SNAPSHOTS[0], endpoint=team.settings["endpoint"], content=content)
    store = _snapshots.SnapshotStore(team, [KEYS])
    store.download(store.require(f"members/{tmp_path.name}/{SNAPSHOTS[0]}"), tmp_path / "fetched")
    assert (tmp_path / "fetched").read_bytes() == content
    store.upload(tmp_path / "fetched", f"snapshots/{SNAPSHOTS[0]}")
    team.delete(store.require_latest().file)


def test_member_without_a_key_uploads_nothing(upload, team, tmp_path):
    with pytest.raises(Exception, match="no key that encrypts snapshots"):
        upload(SNAPSHOTS[0], endpoint=team.settings["endpoint"], key="")
    assert [name for name in team.list_member_files() if tmp_path.name in name] == []


def test_server_that_refuses_missing_files_and_versions_gets_uploads(upload, gateway, tmp_path):
    for snapshot in SNAPSHOTS:
        assert upload(snapshot, endpoint=gateway.url) == [snapshot]
    assert (tmp_path / "upload.prom").read_text().endswith("\nquorate_etcd_upload_time_seconds 1000\n")


def test_storage_behind_a_proxy_gets_uploads(upload, gateway):
    assert upload(SNAPSHOTS[0], endpoint=get_closed_endpoint(), proxy={"http": gateway.url}) == [SNAPSHOTS[0]]


def test_storage_nearby_needs_no_exception_from_the_proxy(upload, gateway, team):
    endpoint = team.settings["endpoint"].replace("127.0.0.1", THIS_MACHINE)
    assert upload(SNAPSHOTS[0], endpoint=endpoint, proxy={"http": gateway.url}) == [SNAPSHOTS[0]]
    assert not gateway.was_proxy


def test_failure_names_both_attempts_and_no_password(upload, tmp_path):
    proxy = {"http": f"http://member:{TEST_SECRET}@127.0.0.1:{free_port()}"}
    with pytest.raises(
        Exception, match=r"(?s)dial tcp 0\.0\.0\.0.*With container_runtime_proxy.*proxyconnect"
    ) as error:
        upload(SNAPSHOTS[0], endpoint=get_closed_endpoint(), proxy=proxy)
    assert TEST_SECRET not in str(error.value)
    assert not (tmp_path / "upload.prom").exists()
