"""Retries, redirects and credentials of downloads, with real servers on the loopback address."""

from __future__ import annotations

import base64
import email.utils
import gzip
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.module_utils.urls import open_url

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._download import (
    DownloadError,
    DownloadLimits,
)
from tests import web_server
from tests.self_signed import write_certificate
from tests.web_server import Fault, Web

CONTENT = bytes(range(256)) * 12_000
LOGIN = "Basic " + base64.b64encode(b"user:s3cret").decode()


class Downloads:
    """A client with what it has reported, and the pauses that it has asked for."""

    def __init__(self) -> None:
        self.retries: list[str] = []
        self.progress: list[str] = []
        self.pauses: list[float] = []

    def client(self, **limits: Any) -> _download.Downloader:
        return _download.Downloader(
            open_url, on_retry=self.retries.append, on_progress=self.progress.append, limits=DownloadLimits(**limits)
        )

    def get(self, url: str, **limits: Any) -> bytes:
        return self.client(**limits).download(url, lambda body: b"".join(body.blocks))


@pytest.fixture
def downloads(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Downloads:
    made = Downloads()
    monkeypatch.setattr(
        _download, "time", SimpleNamespace(sleep=made.pauses.append, monotonic=time.monotonic, time=time.time)
    )
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setenv("NETRC", str(tmp_path / "netrc"))
    return made


def serve(**options: Any) -> Iterator[Web]:
    server = Web(**options)
    server.files["/file"] = CONTENT
    yield server
    server.stop()


@pytest.fixture
def web() -> Iterator[Web]:
    yield from serve()


@pytest.fixture
def other_host() -> Iterator[Web]:
    yield from serve(address="127.0.0.2")


@pytest.fixture
def secure(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Web]:
    certificate = write_certificate(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", certificate[0])
    yield from serve(certificate=certificate)


def cut_gzip(handler: web_server.Handler, content: bytes) -> None:
    handler.answer(200, {"Content-Encoding": "gzip"}, gzip.compress(content)[:-100])


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        pytest.param(web_server.cut, "the connection ended after 1.5 of 3.1 MB", id="cut"),
        pytest.param(web_server.cut_in_chunks, "the connection failed after 1.5 MB", id="cut in chunks"),
        pytest.param(cut_gzip, "the connection failed after", id="cut with gzip"),
        pytest.param(web_server.hang_up, "closed connection", id="no response"),
        pytest.param(web_server.status(429), "HTTP 429", id="429"),
        pytest.param(web_server.status(503), "HTTP 503", id="503"),
    ],
)
def test_temporary_failure_is_retried(downloads: Downloads, secure: Web, fault: Fault, reason: str) -> None:
    secure.faults["/file"] = [fault, fault]
    assert downloads.get(secure.url + "/file") == CONTENT
    assert [reason in line for line in downloads.retries] == [True, True], downloads.retries
    assert downloads.retries[1].endswith("attempt 3 of 5 in 3 s")
    assert downloads.pauses == [1, 3]


@pytest.mark.parametrize(
    ("fault", "reason"),
    [
        pytest.param(web_server.slow(step=1000, pause=5), "timed out", id="stalled"),
        pytest.param(web_server.slow(step=10, pause=0.05), "kB/s arrive", id="trickling"),
    ],
)
def test_slow_download_is_retried(downloads: Downloads, web: Web, fault: Fault, reason: str) -> None:
    web.faults["/file"] = [fault]
    assert downloads.get(web.url + "/file", timeout=2) == CONTENT
    assert reason in downloads.retries[0]


def test_name_resolution_that_hangs_is_given_up(downloads: Downloads) -> None:
    released = threading.Event()
    client = _download.Downloader(
        lambda *_url, **_options: released.wait(),
        on_retry=downloads.retries.append,
        limits=DownloadLimits(pauses=(), response_timeout=0.01),
    )
    with pytest.raises(DownloadError, match="timed out"):
        client.fetch_size("https://example.invalid/file")
    released.set()


def test_long_download_shows_its_progress(downloads: Downloads, web: Web) -> None:
    web.faults["/file"] = [web_server.slow(step=1_000_000, pause=0.2)]
    assert downloads.get(web.url + "/file", progress_interval=0.1) == CONTENT
    assert downloads.progress
    assert all(line.endswith(" of 3.1 MB") for line in downloads.progress)
    assert downloads.retries == []


def test_retries_end(downloads: Downloads, web: Web) -> None:
    web.faults["/file"] = [web_server.cut] * 6
    with pytest.raises(DownloadError, match=r"ended after 1.5 of 3.1 MB \(the last of 5 attempts\)"):
        downloads.get(web.url + "/file")
    assert len(web.requests) == 5


@pytest.mark.parametrize(
    ("retry_after", "pause"),
    [("7", 7), ("86400", 60), ("0", 1), ("soon", 1), ("Mon, 01 Jan 2001 00:00:00 GMT", 1), ("in an hour", 60)],
)
def test_server_chooses_the_pause_within_limits(downloads: Downloads, web: Web, retry_after: str, pause: float) -> None:
    header = email.utils.formatdate(time.time() + 3600, usegmt=True) if retry_after == "in an hour" else retry_after
    web.faults["/file"] = [web_server.status(429, header)]
    assert downloads.client().fetch_size(web.url + "/file") == len(CONTENT)
    assert downloads.pauses == [pause]


def test_missing_file_is_not_retried(downloads: Downloads, web: Web) -> None:
    with pytest.raises(_download.UnavailableError, match="HTTP 404"):
        downloads.get(web.url + "/none")
    assert len(web.requests) == 1


def test_unknown_certificate_is_not_retried(downloads: Downloads, secure: Web, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("SSL_CERT_FILE")
    with pytest.raises(DownloadError, match="certificate verify failed"):
        downloads.get(secure.url + "/file")
    assert downloads.retries == []


@pytest.mark.parametrize("source", ["machine 127.0.0.1", "default", "url"])
def test_credentials_stay_with_their_host(
    downloads: Downloads, web: Web, other_host: Web, tmp_path: Path, source: str
) -> None:
    url = web.url.replace("://", "://user:s3cret@") if source == "url" else web.url
    if source != "url":
        (tmp_path / "netrc").write_text(f"{source} login user password s3cret\n")
    web.login = LOGIN
    web.redirects = {"/first": "second", "/second": web.url + "/third", "/third": other_host.url + "/file"}
    assert downloads.get(url + "/first") == CONTENT
    assert other_host.logins == [None]

    other_host.login = LOGIN
    with pytest.raises(_download.UnavailableError, match="HTTP 401"):
        downloads.get(url + "/first")


def test_host_of_a_redirect_gets_its_own_login(downloads: Downloads, web: Web, other_host: Web, tmp_path: Path) -> None:
    (tmp_path / "netrc").write_text(
        "machine 127.0.0.1 login first password other\nmachine 127.0.0.2 login user password s3cret\n"
    )
    web.redirects["/first"] = other_host.url + "/file"
    assert downloads.get(web.url + "/first") == CONTENT
    assert other_host.logins == [LOGIN]


def test_messages_have_no_password(downloads: Downloads, web: Web, tmp_path: Path) -> None:
    web.faults["/file"] = [web_server.cut]
    downloads.get(web.url.replace("://", "://user:s3cret@") + "/file", progress_interval=0)
    assert {line.partition(": ")[0] for line in downloads.retries + downloads.progress} == {web.url + "/file"}

    (tmp_path / "netrc").write_text("machine 127.0.0.1 login user password with s3cret\n")
    with pytest.raises(DownloadError, match="netrc is invalid") as error:
        downloads.get(web.url + "/file")
    assert "s3cret" not in str(error.value)


def test_redirect_to_plain_http_is_not_requested(downloads: Downloads, secure: Web, web: Web) -> None:
    secure.redirects["/first"] = web.url + "/file?token=s3cret"
    with pytest.raises(_download.UnsafeRedirectError, match=r"/file, which is plain HTTP"):
        downloads.get(secure.url + "/first")
    assert web.requests == []


@pytest.mark.parametrize(("location", "message"), [("/first", "more than 10 times"), ("file:///none", "not HTTPS")])
def test_redirects_that_are_not_followed(downloads: Downloads, web: Web, location: str, message: str) -> None:
    web.redirects["/first"] = location
    with pytest.raises(DownloadError, match=message):
        downloads.get(web.url + "/first")


def test_local_file(downloads: Downloads, tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(CONTENT)
    assert downloads.get((tmp_path / "file").as_uri()) == CONTENT
