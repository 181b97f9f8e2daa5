"""The script of the unit etcd-upload with rclone and MinIO, behind a proxy that answers as Ceph does."""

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

from ansible_collections.quorate.kubernetes.plugins.filter.upload_config import upload_config
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._remote._client import BackupStorage
from tests.cluster.secrets import TEST_SECRET
from tests.cluster.ssh import free_port
from tests.integration.components.harness import ROOT
from tests.integration.components.test_upload_timer import PATH, read_policy
from tests.s3_server import create_key, s3_server

pytestmark = pytest.mark.long

THIS_MACHINE = "0.0.0.0"  # noqa: S104 - only connected to. Go would use no proxy for 127.0.0.1
SNAPSHOTS = ("20260101T000000Z.db", "20260102T000000Z.db")


class Gateway(http.server.BaseHTTPRequestHandler):
    """Passes each request on to MinIO, also as an HTTP proxy. For a missing file it answers 403."""

    def forward(self):
        url = urllib.parse.urlsplit(self.path)
        self.server.was_proxy |= bool(url.netloc)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        connection = http.client.HTTPConnection(self.server.minio, timeout=60)
        connection.request(self.command, url._replace(scheme="", netloc="").geturl(), body, dict(self.headers))
        response = connection.getresponse()
        self.send_response_only(403 if response.status == 404 else response.status)
        for name, value in response.getheaders():
            if name.lower() != "transfer-encoding":
                self.send_header(name, value)
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(response.read())
        connection.close()

    do_DELETE = do_GET = do_HEAD = do_PUT = forward  # noqa: N815 - the names of the base class


@pytest.fixture(scope="module")
def team(tmp_path_factory):
    with s3_server(tmp_path_factory.mktemp("bucket")) as settings:
        yield BackupStorage(PATH, settings)


@pytest.fixture
def gateway(team):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway) as server:
        server.minio = team.settings["endpoint"].removeprefix("http://")
        server.url = f"http://127.0.0.1:{server.server_port}"
        server.was_proxy = False
        threading.Thread(target=server.serve_forever).start()
        yield server
        server.shutdown()


@pytest.fixture
def upload(team, tmp_path, monkeypatch):
    """Return a function that saves a snapshot, runs the script, and returns the uploads of this member."""
    for name in list(os.environ):
        if name.lower().endswith("_proxy") or name.startswith("AWS_"):
            monkeypatch.delenv(name)
    specification = importlib.util.spec_from_file_location("script", ROOT / "roles/etcd/files/upload_snapshot.py")
    script = importlib.util.module_from_spec(specification)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    specification.loader.exec_module(script)
    script.METRICS_FILE = str(tmp_path / "upload.prom")
    key = {**team.settings, **create_key(team.settings, read_policy())}

    def run(snapshot, *, endpoint, proxy=None):
        (tmp_path / snapshot).write_text("data")
        os.utime(tmp_path / snapshot, (1000, 1000))
        text = upload_config({**key, "endpoint": endpoint}, path=PATH, member=tmp_path.name, keep=1, proxy=proxy)
        script.upload(str(tmp_path), json.loads(text.partition("\n")[2]))
        return [name.rpartition("/")[2] for name in team.list_member_files() if f"/{tmp_path.name}/" in name]

    return run


def get_closed_endpoint():
    return f"http://{THIS_MACHINE}:{free_port()}"


def test_server_that_refuses_to_name_missing_files_gets_uploads(upload, gateway, tmp_path):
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
