"""Hosts download their files, and the control node sends those that they do not get. All servers are on loopback."""

from __future__ import annotations

import base64
import re
import socket
from collections.abc import Iterator
from typing import Any

import pytest

from tests import web_server
from tests.cluster.upstream import archive
from tests.integration.artifacts.test_artifacts import (
    ETCD,
    KUBERNETES,
    Site,
    content,
    executions,
    sha256,
    site,
    upstream,
)

__all__ = ["site", "upstream"]

FILES = {name: content("etcd", "amd64", name) for name in ("etcd", "etcdctl", "etcdutl")}
FALLBACK = "of its files from the control node"


def get_key(name: str) -> str:
    return f"etcd/{ETCD}/amd64/{name}"


def count_sent_bytes(output: str) -> int:
    return sum(map(int, re.findall(r"sent: (\d+)", output)))


def read_installed(site: Site, host: str = "etcd1") -> dict[str, bytes]:
    """It would also return temporary files."""
    return {path.name: path.read_bytes() for path in (site.folder / host).glob("etcd/*/*")}


def answer(handler: web_server.Handler, data: bytes) -> None:
    handler.answer(200, {}, data)


@pytest.fixture
def web(site: Site) -> Iterator[web_server.Web]:
    """A server with etcd as a mirror and as an archive. The checksum file pins its binaries."""
    server = web_server.Web()
    server.files = {f"/{get_key(name)}": data for name, data in FILES.items()}
    server.files["/etcd.tgz"] = archive(FILES)
    site.lock.write_text("".join(f"{sha256(data)}  {get_key(name)}\n" for name, data in FILES.items()))
    site.host("etcd1", "etcd")
    yield server
    server.stop()


def from_archive(site: Site, url: str) -> dict[str, Any]:
    etcd = {**site._extra["etcd"], "url": url, "member": "{file}", "checksum": None, "official": False}
    return {"artifacts_extra": {**site._extra, "etcd": etcd}}


def test_control_node_sends_nothing_and_downloads_only_unpinned_archives(site: Site) -> None:
    site.host("worker1", "worker", "node", "containerd")
    output = site.run(artifacts_accept_unpinned=["flannel", "flannel_cni"])
    assert executions(output) == [0, 1]
    assert count_sent_bytes(output) == 0
    kubelet = site.folder / f"worker1/kubernetes/{KUBERNETES}/kubelet"
    assert kubelet.read_bytes() == content("kubernetes", "amd64", "kubelet")
    cached = {path.name for path in site.folder.glob("cache/official/*")}
    assert cached == {"containerd", "cni_plugins", "cri_tools"}

    # A colleague has the checksum file, and an empty cache.
    site.hosts.clear()
    site.host("worker2", "worker", "node", "containerd")
    output = site.run(artifacts_cache=str(site.folder / "other"))
    assert count_sent_bytes(output) == 0
    assert site.installed("worker2") == site.installed("worker1")
    assert not list(site.folder.glob("other/*/*/*/amd64"))


@pytest.mark.parametrize(
    ("faults", "reason"),
    [
        pytest.param([web_server.status(403)], "HTTP 403", id="refused"),
        pytest.param([lambda handler, _data: answer(handler, b"login page")], "is expected", id="other content"),
        pytest.param([web_server.slow(step=10_000, pause=0.5)] * 2, "kB/s arrive", id="slow", marks=pytest.mark.long),
    ],
)
def test_control_node_sends_only_what_the_host_did_not_get(
    site: Site, web: web_server.Web, faults: list[web_server.Fault], reason: str
) -> None:
    # The first request is that of the control node for the size.
    web.faults[f"/{get_key('etcdutl')}"] = [answer, *faults]
    output = site.run(artifacts_source="mirror", artifacts_mirror=web.url)
    assert f"etcd1 gets 1 {FALLBACK}" in output
    assert reason in output
    assert read_installed(site) == FILES
    assert [path.name for path in site.folder.glob("cache/mirror-*/etcd/*/amd64/*")] == ["etcdutl"]
    assert web.requests.count(f"GET /{get_key('etcd')}") == 1


def test_host_gives_up_a_server_that_never_answers(site: Site, web: web_server.Web) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        proxy = {"http": f"http://127.0.0.1:{silent.getsockname()[1]}", "no_proxy": ["example.invalid"]}
        output = site.run(container_runtime_proxy=proxy, **from_archive(site, f"{web.url}/etcd.tgz"))
    assert f"etcd1 gets 3 {FALLBACK}" in output
    assert "timed out (the last of 2 attempts)" in output
    assert read_installed(site) == FILES


def test_host_tries_again_if_the_control_node_cannot_download(site: Site, web: web_server.Web) -> None:
    busy = web_server.status(503)
    forbidden = web_server.status(403)
    web.faults["/etcd.tgz"] = [forbidden, busy, busy, forbidden]
    output = site.run(**from_archive(site, f"{web.url}/etcd.tgz"))
    assert count_sent_bytes(output) == 0
    assert read_installed(site) == FILES


def test_wrong_file_is_installed_by_neither_way(site: Site, web: web_server.Web) -> None:
    web.files[f"/{get_key('etcdutl')}"] = b"tampered"
    output = site.run(code=2, artifacts_source="mirror", artifacts_mirror=web.url)
    assert sha256(b"tampered") in output
    assert read_installed(site) == {}


def test_missing_file_stops_the_run_before_a_host_downloads(site: Site, web: web_server.Web) -> None:
    del web.files[f"/{get_key('etcdutl')}"]
    for arguments in (["--check"], []):
        assert "HTTP 404" in site.run(*arguments, code=2, artifacts_source="mirror", artifacts_mirror=web.url)
    assert all(request.startswith("HEAD") for request in web.requests)


def test_login_of_a_mirror_stays_on_the_control_node(site: Site, web: web_server.Web) -> None:
    web.login = "Basic " + base64.b64encode(b"user:s3cret").decode()
    output = site.run(artifacts_source="mirror", artifacts_mirror=web.url.replace("://", "://user:s3cret@"))
    assert executions(output) == [0, 1]
    assert count_sent_bytes(output) > 0
    answered = [request for request, login in zip(web.requests, web.logins) if login and ".sha256" not in request]
    assert sorted(answered) == [f"GET /{get_key(name)}" for name in FILES]
    assert read_installed(site) == FILES


def test_host_downloads_through_the_proxy_of_the_container_runtime(site: Site, web: web_server.Web) -> None:
    url = f"{web.url}/etcd.tgz"
    # A proxy gets the whole URL as the path.
    web.files[url] = web.files["/etcd.tgz"]
    output = site.run(
        container_runtime_proxy={"http": web.url, "no_proxy": ["example.invalid"]}, **from_archive(site, url)
    )
    assert web.requests == ["HEAD /etcd.tgz", f"GET {url}"]
    assert count_sent_bytes(output) == 0
    assert read_installed(site) == FILES
