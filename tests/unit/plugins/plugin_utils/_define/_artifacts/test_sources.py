# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Artifacts from the official sources, a mirror or a directory, with a fake web server."""

from __future__ import annotations

import hashlib
import io
import sys
import tarfile
import tempfile
import threading
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import (
    Artifact,
    ArtifactError,
    ArtifactTarget,
    PinnedArtifact,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._run_memory import RequestCache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._sources import ArtifactResolver
from tests import web_server
from tests.self_signed import write_certificate
from tests.web_server import Fault, Web

APISERVER, ETCD, ETCDCTL, FLANNEL = b"apiserver" * 999, b"etcd" * 999, b"etcdctl" * 999, b"flannel" * 999


def sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def archive(files: Mapping[str, bytes]) -> bytes:
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w:gz") as content:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(text)
            content.addfile(member, io.BytesIO(text))
    return stream.getvalue()


@pytest.fixture(autouse=True)
def _no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(_download, "DEFAULT_LIMITS", _download.DownloadLimits(pauses=(0, 0)))


@pytest.fixture(scope="module")
def certificate(tmp_path_factory: pytest.TempPathFactory) -> tuple[str, str]:
    return write_certificate(tmp_path_factory.mktemp("tls"))


@pytest.fixture
def web(monkeypatch: pytest.MonkeyPatch, certificate: tuple[str, str]) -> Iterator[Web]:
    """A server with the official layouts: a file with its digest, an archive with a list of digests, and an archive without one."""
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setenv("SSL_CERT_FILE", certificate[0])
    server = Web(certificate)
    tgz = archive({"etcd-v1/README": b"", "./etcd-v1/etcd": ETCD, "etcd-v1/etcdctl": ETCDCTL})
    server.files = {
        "/bin/kube-apiserver": APISERVER,
        "/bin/kube-apiserver.sha256": sha256(APISERVER).encode(),
        "/etcd-v1-amd64.tar.gz": tgz,
        "/SHA256SUMS": f"{'0' * 64}  etcd-v1-arm64.tar.gz\n{sha256(tgz)}  etcd-v1-amd64.tar.gz\n".encode(),
        "/flannel.tgz": archive({"flanneld": FLANNEL}),
    }
    yield server
    server.stop()


def catalogue(web: Web) -> dict[str, Any]:
    return {
        "kubernetes": {
            "url": web.url + "/bin/{file}",
            "checksum": web.url + "/bin/{file}.sha256",
            "files": {"kube-apiserver": {"kinds": ["master"]}},
        },
        "etcd": {
            "url": web.url + "/etcd-v{version}-{architecture}.tar.gz",
            "member": "etcd-v{version}/{file}",
            "checksum": web.url + "/SHA256SUMS",
            "files": {"etcd": {"kinds": ["etcd"]}, "etcdctl": {"kinds": ["etcd", "master"]}},
        },
        "flannel": {
            "url": web.url + "/flannel.tgz",
            "member": "flanneld",
            "builds": {"static": {"kind": "old", "url": web.url + "/flannel-static.tgz"}},
            "files": {"flanneld": {"kinds": ["node"]}},
        },
        "pause": {"files": {"pause.tar": {"kinds": ["image"]}}},
    }


class Play:
    """The artifact settings of a play, and its files on the control node."""

    def __init__(self, web: Web, tmp_path: Path) -> None:
        self.web = web
        self.folder = tmp_path
        self.lock = tmp_path / "lock"
        self.messages: list[str] = []
        # Without it, each call of resolve is a run of its own.
        self.memory: RequestCache | None = None
        self.settings: dict[str, Any] = {
            "source": "official",
            "mirror": "",
            "directory": "",
            "cache": str(tmp_path / "cache"),
            "delivery": "push",
            "lock_file": str(self.lock),
            "digests": str(tmp_path / "digests"),
            # Most tests use files that are not pinned yet.
            "accept_unpinned": list(catalogue(web)),
        }
        self.list_official()

    def list_official(self, **digests: str) -> None:
        """Write the list of official digests, by package."""
        names = {"kubernetes": "kube-apiserver", "etcd": "etcd-v1-amd64.tar.gz", "flannel": "flannel.tgz"}
        lines = [f"{digest}  {package}/1/amd64/{names[package]}\n" for package, digest in digests.items()]
        (self.folder / "digests").write_text("# comment\n" + "".join(lines))

    def as_host(self, name: str) -> Play:
        """Let the next calls be those of a host in one shared run."""
        self.memory = RequestCache(str(self.folder / "run"), host=name)
        return self

    def cached(self) -> list[str]:
        """Names of all files among the downloads in the cache."""
        return sorted(path.name for path in self.folder.glob("cache/*/*/1/amd64/*"))

    def expand(self, *kinds: str | None) -> tuple[Artifact, ...]:
        target = ArtifactTarget(
            kinds=None if kinds == (None,) else frozenset(kind for kind in kinds if kind),
            versions=dict.fromkeys(catalogue(self.web), "1"),
            architecture="amd64",
            destination="/opt/quorate",
            images=False,
        )
        return _plan.expand_catalogue(catalogue(self.web), target)

    def resolve(
        self, *kinds: str, check: bool = False, observed: Mapping[str, str] | None = None, **changes: Any
    ) -> dict[str, PinnedArtifact]:
        self.settings.update(changes)
        memory = self.memory or RequestCache(tempfile.mkdtemp(dir=self.folder), host="m1")
        resolver = ArtifactResolver(self.settings, check=check, progress=self.messages.append, memory=memory)
        pins = resolver.resolve(self.expand(*kinds), everything=self.expand(None), observed=observed or {})
        return {entry.artifact.file: entry for entry in pins}


@pytest.fixture
def play(web: Web, tmp_path: Path) -> Play:
    return Play(web, tmp_path)


ALL = ("master", "etcd", "node")
CONTENTS = {"kube-apiserver": APISERVER, "etcd": ETCD, "etcdctl": ETCDCTL, "flanneld": FLANNEL}


class TestOfficial:
    def test_files_and_archives_are_downloaded_and_pinned(self, play: Play) -> None:
        result = play.resolve(*ALL)
        assert {file: Path(entry.source).read_bytes() for file, entry in result.items()} == CONTENTS
        assert {file: entry.digest for file, entry in result.items()} == {
            file: sha256(content) for file, content in CONTENTS.items()
        }
        assert play.lock.read_text().splitlines()[0] == f"{sha256(ETCD)}  etcd/1/amd64/etcd"
        assert len(play.lock.read_text().splitlines()) == 4
        assert f"artifacts: download {play.web.url}/flannel.tgz" in play.messages

    def test_two_builds_of_a_file_are_pinned_side_by_side(self, play: Play) -> None:
        play.web.files["/flannel-static.tgz"] = archive({"flanneld": b"static"})
        usual = play.resolve("node")["flanneld"]
        static = play.resolve("node", "old", observed={usual.artifact.path: usual.digest})["flanneld"]
        assert [Path(one.source).read_bytes() for one in (usual, static)] == [FLANNEL, b"static"]
        assert play.lock.read_text().splitlines() == [
            f"{sha256(FLANNEL)}  flannel/1/amd64/flanneld",
            f"{sha256(b'static')}  flannel/1/amd64/flanneld.static",
        ]

    def test_each_file_is_downloaded_once(self, play: Play) -> None:
        hosts = [threading.Thread(target=play.resolve, args=ALL) for _host in range(4)]
        for host in hosts:
            host.start()
        for host in hosts:
            host.join()
        play.resolve(*ALL)
        assert sorted(play.web.requests) == sorted(f"GET {path}" for path in play.web.files)

    def test_archive_is_extracted_once_for_all_kinds(self, play: Play) -> None:
        play.resolve("master")
        play.web.requests.clear()
        assert set(play.resolve("etcd")) == {"etcd", "etcdctl"}
        assert play.web.requests == []

    def test_no_request_if_the_host_has_all_files(self, play: Play) -> None:
        play.resolve(*ALL)
        observed = {artifact.path: sha256(CONTENTS[artifact.file]) for artifact in play.expand(*ALL)}
        play.web.requests.clear()
        result = play.resolve(*ALL, observed=observed, cache=str(play.folder / "another"))
        assert [entry.digest for entry in result.values()] == list(observed.values())
        assert play.web.requests == []

    def test_damaged_cached_file_is_replaced(self, play: Play) -> None:
        path = Path(play.resolve("master")["kube-apiserver"].source)
        path.write_bytes(b"damaged")
        assert Path(play.resolve("master")["kube-apiserver"].source).read_bytes() == APISERVER

    def test_wrong_checksum_of_a_file_is_an_error(self, play: Play) -> None:
        play.web.files["/bin/kube-apiserver"] = b"tampered"
        with pytest.raises(
            ArtifactError,
            match=f"kube-apiserver.sha256 expects SHA-256 {sha256(APISERVER)}, but .* has {sha256(b'tampered')}",
        ):
            play.resolve("master")
        assert not play.lock.exists()
        assert not list(play.folder.glob("cache/**/kube-apiserver"))

    def test_wrong_checksum_of_an_archive_is_an_error(self, play: Play) -> None:
        play.web.files["/etcd-v1-amd64.tar.gz"] += b"tampered"
        with pytest.raises(ArtifactError, match="SHA256SUMS expects"):
            play.resolve("etcd")
        assert not [path for path in play.folder.glob("cache/official/**/*") if path.is_file()]

    def test_file_that_differs_from_its_pin_is_an_error(self, play: Play) -> None:
        play.resolve("node")
        play.web.files["/flannel.tgz"] = archive({"flanneld": b"another"})
        message = f"flannel/1/amd64/flanneld: .*/lock expects SHA-256 {sha256(FLANNEL)}, but .*/flannel.tgz has {sha256(b'another')}"
        with pytest.raises(ArtifactError, match=message):
            play.resolve("node", cache=str(play.folder / "another"))

    @pytest.mark.parametrize(
        ("path", "content", "message"),
        [
            pytest.param(
                "/bin/kube-apiserver", None, "/bin/kube-apiserver is not available: HTTP 404", id="missing file"
            ),
            pytest.param(
                "/bin/kube-apiserver.sha256",
                None,
                "/bin/kube-apiserver.sha256 is not available: HTTP 404",
                id="missing checksum file",
            ),
            pytest.param(
                "/SHA256SUMS",
                b"",
                "/SHA256SUMS has no SHA-256 for etcd-v1-amd64.tar.gz",
                id="missing in the checksum file",
            ),
            pytest.param("/flannel.tgz", b"<html>", "/flannel.tgz is not a readable archive", id="invalid archive"),
            pytest.param(
                "/flannel.tgz", archive({"x": b""}), "/flannel.tgz has no flanneld", id="missing in the archive"
            ),
        ],
    )
    def test_unavailable_or_invalid_downloads(self, play: Play, path: str, content: bytes | None, message: str) -> None:
        play.web.files.pop(path)
        if content is not None:
            play.web.files[path] = content
        with pytest.raises(ArtifactError) as error:
            play.resolve(*ALL)
        assert message in str(error.value)
        assert not play.lock.exists(), "after an error, nothing may be pinned"

    def test_error_contains_all_problems(self, play: Play) -> None:
        play.web.files.clear()
        with pytest.raises(ArtifactError) as error:
            play.resolve(*ALL)
        assert len(str(error.value).splitlines()) == 3

    def test_unreachable_source(self, play: Play) -> None:
        play.web.stop()
        with pytest.raises(
            ArtifactError,
            match=r"cannot be reached from the control node: .*set artifacts_source to mirror or directory",
        ):
            play.resolve("master")

    def test_artifact_without_an_official_url(self, play: Play) -> None:
        with pytest.raises(
            ArtifactError, match=r"pause/1/amd64/pause.tar has no official address.*artifacts_images to registry"
        ):
            play.resolve("image")


class TestPins:
    """Files whose digests are in the official list or in the lock file."""

    @pytest.fixture(autouse=True)
    def _strict(self, play: Play) -> None:
        play.settings["accept_unpinned"] = []

    @pytest.mark.parametrize("algorithm", ["sha256", "sha512"])
    def test_official_files_need_no_published_checksum(self, play: Play, algorithm: str) -> None:
        files = {"kubernetes": "/bin/kube-apiserver", "etcd": "/etcd-v1-amd64.tar.gz", "flannel": "/flannel.tgz"}
        play.list_official(
            **{package: hashlib.new(algorithm, play.web.files[path]).hexdigest() for package, path in files.items()}
        )
        assert set(play.resolve(*ALL)) == set(CONTENTS)
        assert sorted(play.web.requests) == sorted(f"GET {path}" for path in files.values())

    @pytest.mark.parametrize(
        ("package", "kind", "key"), [("kubernetes", "master", "kube-apiserver"), ("flannel", "node", "flanneld")]
    )
    def test_file_that_differs_from_the_official_digest_is_an_error(
        self, play: Play, package: str, kind: str, key: str
    ) -> None:
        play.list_official(kubernetes="0" * 64, flannel="0" * 64, etcd=sha256(play.web.files["/etcd-v1-amd64.tar.gz"]))
        with pytest.raises(
            ArtifactError,
            match=rf"{package}/1/amd64/{key}: the list of official files .* expects SHA-256 {'0' * 64}, but https",
        ):
            play.resolve(kind)
        assert not [path for path in play.folder.glob(f"cache/**/{key}*") if path.is_file()]
        assert not play.lock.exists()

    def test_unpinned_files_are_reported_before_any_download(self, play: Play) -> None:
        play.list_official(kubernetes=sha256(APISERVER))
        for check in (True, False):
            with pytest.raises(ArtifactError) as error:
                play.resolve(*ALL, check=check)
            line, command = str(error.value).splitlines()
            assert command.endswith("pin_versions=etcd=1,flannel=1")
            assert "etcd/1/amd64/etcd," in line
            assert "flannel/1/amd64/flanneld." in line
            assert "kube-apiserver" not in line
        assert play.web.requests == []

    def test_digest_in_the_lock_file_is_sufficient(self, play: Play) -> None:
        play.lock.write_text(f"{sha256(FLANNEL)}  flannel/1/amd64/flanneld\n")
        assert play.resolve("node")["flanneld"].digest == sha256(FLANNEL)
        play.web.files["/flannel.tgz"] = archive({"flanneld": b"another"})
        with pytest.raises(
            ArtifactError, match=f"expects SHA-256 {sha256(FLANNEL)}, but .*/flannel.tgz has {sha256(b'another')}"
        ):
            play.resolve("node", cache=str(play.folder / "another"))
        assert not list(play.folder.glob("another/**/flanneld"))

    def test_accepted_file_in_the_cache_is_not_used_as_an_official_one(self, play: Play) -> None:
        """A later version of the collection may contain the digest of the official file."""
        official = play.web.files["/flannel.tgz"]
        play.web.files["/flannel.tgz"] = archive({"flanneld": b"another"})
        play.resolve("node", accept_unpinned=["flannel"])
        play.lock.unlink()
        play.web.files["/flannel.tgz"] = official
        play.list_official(flannel=sha256(official))
        assert play.resolve("node", accept_unpinned=[])["flanneld"].digest == sha256(FLANNEL)

    def test_plain_http_needs_a_pin(self, play: Play) -> None:
        secure, play.web = play.web, Web()
        try:
            play.web.files = secure.files
            with pytest.raises(ArtifactError, match="their source uses plain HTTP: kubernetes/1/amd64/kube-apiserver"):
                play.resolve("master", accept_unpinned=["kubernetes", "etcd"])
            assert play.web.requests == []
            play.list_official(kubernetes=sha256(APISERVER), etcd=sha256(play.web.files["/etcd-v1-amd64.tar.gz"]))
            assert set(play.resolve("master")) == {"kube-apiserver", "etcdctl"}
        finally:
            play.web.stop()

    def test_redirect_from_https_to_plain_http_is_an_error(self, play: Play) -> None:
        plain = Web()
        try:
            plain.files = play.web.files
            play.web.redirects["/flannel.tgz"] = plain.url + "/flannel.tgz"
            with pytest.raises(ArtifactError, match=r"redirects to http://.*, which is plain HTTP"):
                play.resolve("node", accept_unpinned=["flannel"])
        finally:
            plain.stop()
        assert not play.lock.exists()

    def test_missing_list_of_official_digests_is_an_error(self, play: Play) -> None:
        (play.folder / "digests").unlink()
        with pytest.raises(
            ArtifactError, match=r"cannot be read: No such file or directory\. Install the collection again"
        ):
            play.resolve("master")


FAULTS = [
    pytest.param(web_server.cut, id="cut"),
    pytest.param(web_server.cut_in_chunks, id="cut in chunks"),
    pytest.param(web_server.cut_without_length, id="cut without a length"),
    pytest.param(web_server.status(429), id="429"),
    pytest.param(web_server.status(503), id="503"),
]


class TestFailingServers:
    @pytest.mark.parametrize("fault", FAULTS)
    def test_every_request_is_retried(self, play: Play, fault: Fault) -> None:
        play.web.faults = {path: [fault] for path in play.web.files}
        result = play.resolve(*ALL)
        assert {file: Path(entry.source).read_bytes() for file, entry in result.items()} == CONTENTS
        assert {line.split()[0] for line in play.lock.read_text().splitlines()} == set(map(sha256, CONTENTS.values()))
        assert len([line for line in play.messages if "attempt 2 of 3" in line]) == len(play.web.files)

    @pytest.mark.parametrize("fault", FAULTS)
    def test_archive_that_never_arrives_is_neither_cached_nor_pinned(self, play: Play, fault: Fault) -> None:
        play.web.faults["/flannel.tgz"] = [fault] * 3
        with pytest.raises(ArtifactError, match="the last of 3 attempts"):
            play.resolve("node")
        assert (play.cached(), play.lock.exists()) == ([], False)

    def test_members_of_an_archive_without_its_end_are_not_kept(self, play: Play) -> None:
        play.web.files["/flannel.tgz"] = play.web.files["/flannel.tgz"][:-4]
        with pytest.raises(ArtifactError, match="is not a readable archive"):
            play.resolve("node")
        assert play.cached() == []

    def test_hosts_of_a_run_share_a_failure(self, play: Play) -> None:
        play.web.faults["/flannel.tgz"] = [web_server.status(503)] * 3
        for host in ("w1", "w2", "w3"):
            with pytest.raises(ArtifactError, match="HTTP 503"):
                play.as_host(host).resolve("node")
        assert len(play.web.requests) == 3
        for host in ("w1", "w2"):
            assert set(play.as_host(host).resolve("node")) == {"flanneld"}, "a task with until gets another try"

    def test_version_that_the_host_has_is_offered(self, play: Play) -> None:
        observed = {"/opt/quorate/flannel/0.9/flanneld": "a", "/opt/quorate/flannel/0.10/flanneld": "b"}
        with pytest.raises(ArtifactError, match=r'add them to cluster_versions: \{flannel: "0.10"\}'):
            play.resolve("node", observed=observed, accept_unpinned=[])


@pytest.mark.skipif(sys.platform != "linux", reason="takes Python as a real program")
class TestFileWithoutDigest:
    """A plain file from a mirror without checksums. Only the response and the file itself can show that it is complete."""

    PATH = "/flannel/1/amd64/flanneld"
    PROGRAM = Path(sys.executable).read_bytes()

    @pytest.fixture(autouse=True)
    def _mirror(self, play: Play) -> None:
        play.settings.update(source="mirror", mirror=play.web.url)
        play.web.files = {self.PATH: self.PROGRAM}

    def cache_as_earlier_versions_did(self, play: Play, content: bytes) -> None:
        Path(play.resolve("node")["flanneld"].source).write_bytes(content)
        play.lock.write_text(f"{sha256(content)}  flannel/1/amd64/flanneld\n")

    @pytest.mark.parametrize("fault", FAULTS)
    def test_incomplete_file_is_neither_cached_nor_pinned(self, play: Play, fault: Fault) -> None:
        play.web.faults[self.PATH] = [fault] * 5
        with pytest.raises(ArtifactError, match="the last of 3 attempts"):
            play.resolve("node")
        assert (play.cached(), play.lock.exists()) == ([], False)
        assert play.resolve("node")["flanneld"].digest == sha256(self.PROGRAM)

    def test_response_without_a_length_is_taken_only_if_the_file_shows_its_end(self, play: Play) -> None:
        play.web.faults[self.PATH] = [web_server.without_length] * 2
        play.web.files[self.PATH] = b"#!/bin/sh\n"
        with pytest.raises(ArtifactError, match="without a length and without a checksum"):
            play.resolve("node")
        play.web.files[self.PATH] = self.PROGRAM
        assert play.resolve("node")["flanneld"].digest == sha256(self.PROGRAM)

    def test_busy_mirror_does_not_count_as_one_without_checksums(self, play: Play) -> None:
        play.web.faults[self.PATH + ".sha256"] = [web_server.status(503)] * 3
        with pytest.raises(ArtifactError, match=r"flanneld\.sha256 .*HTTP 503"):
            play.resolve("node")

    def test_cut_file_in_the_cache_is_downloaded_again(self, play: Play) -> None:
        self.cache_as_earlier_versions_did(play, b"any part")
        play.lock.unlink()
        assert play.resolve("node")["flanneld"].digest == sha256(self.PROGRAM)

    @pytest.mark.parametrize("installed", [False, True])
    def test_pin_of_a_cut_file_is_reported(self, play: Play, installed: bool) -> None:
        self.cache_as_earlier_versions_did(play, self.PROGRAM[:5000])
        observed = {"/opt/quorate/flannel/1/flanneld": sha256(self.PROGRAM[:5000])} if installed else {}
        with pytest.raises(ArtifactError, match=r"a download that is truncated\. Remove the line"):
            play.resolve("node", observed=observed)
        play.lock.write_text("")
        assert play.resolve("node", observed=observed)["flanneld"].digest == sha256(self.PROGRAM)

    def test_whole_file_that_an_earlier_version_pinned_needs_no_server(self, play: Play) -> None:
        self.cache_as_earlier_versions_did(play, self.PROGRAM + b"other build")
        play.web.files.clear()
        assert play.resolve("node")["flanneld"].digest == sha256(self.PROGRAM + b"other build")

    def test_cut_file_in_a_directory_is_an_error(self, play: Play) -> None:
        path = play.folder / f"copied{self.PATH}"
        path.parent.mkdir(parents=True)
        path.write_bytes(self.PROGRAM[:5000])
        with pytest.raises(ArtifactError, match="flanneld is truncated"):
            play.resolve("node", source="directory", directory=str(play.folder / "copied"))

    def test_password_of_the_mirror_is_in_no_message(self, play: Play) -> None:
        play.web.files[self.PATH + ".sha256"] = b"0" * 64
        play.web.faults[self.PATH] = [web_server.cut]
        with pytest.raises(ArtifactError, match="expects SHA-256") as error:
            play.resolve("node", mirror=play.web.url.replace("://", "://user:s3cret@"))
        assert len(play.messages) == 2
        assert "s3cret" not in " ".join([str(error.value), *play.messages])


class TestCheckMode:
    def test_hosts_of_a_run_share_their_requests(self, play: Play) -> None:
        results = [play.as_host(host).resolve(*ALL, check=True) for host in ("m1", "m2", "m3")]
        assert results[0] == results[1] == results[2]
        assert len(play.web.requests) == len(set(play.web.requests)) == 4

    def test_nothing_is_written(self, play: Play) -> None:
        result = play.resolve(*ALL, check=True)
        assert {file: (entry.digest, entry.source) for file, entry in result.items()} == {
            "kube-apiserver": (sha256(APISERVER), ""),
            "etcd": ("", ""),
            "etcdctl": ("", ""),
            "flanneld": ("", ""),
        }
        assert result["kube-apiserver"].size == len(APISERVER)
        assert not play.lock.exists()
        assert "HEAD /flannel.tgz" in play.web.requests
        assert "GET /flannel.tgz" not in play.web.requests

    def test_missing_version_is_an_error(self, play: Play) -> None:
        del play.web.files["/bin/kube-apiserver"]
        with pytest.raises(ArtifactError, match="HTTP 404"):
            play.resolve("master", check=True)

    def test_published_checksum_that_differs_from_the_pin_is_an_error(self, play: Play) -> None:
        play.resolve("master")
        play.web.files["/bin/kube-apiserver.sha256"] = b"0" * 64
        with pytest.raises(ArtifactError, match=f"expects SHA-256 {sha256(APISERVER)}, but .*sha256 has {'0' * 64}"):
            play.resolve("master", check=True, cache=str(play.folder / "another"))


class TestMirror:
    @pytest.fixture(autouse=True)
    def _mirror(self, play: Play) -> None:
        play.settings.update(source="mirror", mirror=play.web.url + "/mirror/")
        play.web.files = {"/mirror/etcd/1/amd64/etcd": ETCD, "/mirror/etcd/1/amd64/etcdctl": ETCDCTL}

    def test_mirror_without_checksum_files(self, play: Play) -> None:
        result = play.resolve("etcd")
        assert {file: Path(entry.source).read_bytes() for file, entry in result.items()} == {
            "etcd": ETCD,
            "etcdctl": ETCDCTL,
        }

    def test_mirror_with_a_wrong_checksum(self, play: Play) -> None:
        play.web.files["/mirror/etcd/1/amd64/etcd.sha256"] = b"0" * 64
        with pytest.raises(ArtifactError, match=f"etcd.sha256 expects SHA-256 {'0' * 64}"):
            play.resolve("etcd")

    def test_files_of_a_mirror_have_their_own_cache(self, play: Play) -> None:
        mirrored = play.resolve("etcd")["etcd"].source
        assert "mirror-" in mirrored

    def test_pull_downloads_only_files_without_a_known_digest(self, play: Play) -> None:
        play.web.files["/mirror/etcd/1/amd64/etcd.sha256"] = f"{sha256(ETCD)}  etcd\n".encode()
        result = play.resolve("etcd", delivery="pull")
        assert result["etcd"].digest == sha256(ETCD)
        assert "GET /mirror/etcd/1/amd64/etcd" not in play.web.requests
        assert "GET /mirror/etcd/1/amd64/etcdctl" in play.web.requests, (
            "it has no known digest, so it must be downloaded to pin it"
        )
        assert len(play.lock.read_text().splitlines()) == 2

    @pytest.mark.parametrize(
        ("changes", "message"),
        [
            pytest.param({"mirror": ""}, r"artifacts_mirror \(not set\) is not a URL", id="no mirror"),
            pytest.param(
                {"mirror": "file:///etc"}, 'artifacts_mirror "file:///etc" is not a URL', id="not an HTTP URL"
            ),
        ],
    )
    def test_invalid_settings(self, play: Play, changes: dict[str, Any], message: str) -> None:
        with pytest.raises(ArtifactError, match=message):
            play.resolve("etcd", **changes)
        assert play.web.requests == []


class TestDirectory:
    @pytest.fixture(autouse=True)
    def _directory(self, play: Play) -> None:
        folder = play.folder / "artifacts"
        for file, content in (("etcd", ETCD), ("etcdctl", ETCDCTL)):
            (folder / "etcd/1/amd64").mkdir(parents=True, exist_ok=True)
            (folder / "etcd/1/amd64" / file).write_bytes(content)
        play.settings.update(source="directory", directory=str(folder))

    def test_files_are_not_copied_to_the_cache(self, play: Play) -> None:
        result = play.resolve("etcd")
        assert result["etcd"] == PinnedArtifact(
            play.expand("etcd")[0], sha256(ETCD), f"{play.folder}/artifacts/etcd/1/amd64/etcd", len(ETCD)
        )
        assert play.lock.read_text() == f"{sha256(ETCD)}  etcd/1/amd64/etcd\n{sha256(ETCDCTL)}  etcd/1/amd64/etcdctl\n"
        assert play.web.requests == []

    def test_check_mode_pins_nothing(self, play: Play) -> None:
        assert play.resolve("etcd", check=True)["etcd"].digest == sha256(ETCD)
        assert not play.lock.exists()

    @pytest.mark.parametrize("check", [False, True])
    def test_file_that_differs_from_its_pin_is_an_error(self, play: Play, check: bool) -> None:
        play.resolve("etcd")
        path = play.folder / "artifacts/etcd/1/amd64/etcd"
        path.write_bytes(b"another")
        with pytest.raises(
            ArtifactError,
            match=f"etcd/1/amd64/etcd: .* expects SHA-256 {sha256(ETCD)}, but {path} has {sha256(b'another')}",
        ):
            play.resolve("etcd", check=check)

    def test_error_contains_all_missing_files(self, play: Play) -> None:
        with pytest.raises(ArtifactError) as error:
            play.resolve(*ALL)
        assert [line.split(" is not in the directory")[0] for line in str(error.value).splitlines()] == [
            "kubernetes/1/amd64/kube-apiserver",
            "flannel/1/amd64/flanneld",
        ]
        assert not play.lock.exists()

    def test_file_may_be_missing_if_the_host_has_it(self, play: Play) -> None:
        play.resolve("etcd")
        (play.folder / "artifacts/etcd/1/amd64/etcd").unlink()
        result = play.resolve("etcd", observed={"/opt/quorate/etcd/1/etcd": sha256(ETCD)})
        assert result["etcd"].digest == sha256(ETCD)

    @pytest.mark.parametrize("folder", ["", "/nonexistent"])
    def test_missing_directory_is_an_error(self, play: Play, folder: str) -> None:
        with pytest.raises(
            ArtifactError, match=r"is not a directory on the control node.*PACKAGE/VERSION/ARCHITECTURE/FILE"
        ):
            play.resolve("etcd", directory=folder)

    def test_damaged_lock_file_is_an_error(self, play: Play) -> None:
        play.lock.write_text("<<<<<<<")
        with pytest.raises(ArtifactError, match="Line 1 of the checksum file"):
            play.resolve("etcd")
