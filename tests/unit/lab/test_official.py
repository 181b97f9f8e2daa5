# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Official releases in the lab, with a web server on this machine and a fake Go toolchain."""

from __future__ import annotations

import functools
import hashlib
import http.server
import io
import json
import socket
import tarfile
import threading
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from lab import official, programs
from lab.binaries import Builder
from lab.paths import Cache
from lab.process import LabError
from lab.programs import Item
from lab.versions import CURRENT, ETCD, PREVIOUS, packages_to_build

# The fake Go cannot resolve modules, so these have to be versions that lab/go pins.
KUBERNETES, NEWER, OLDER = CURRENT["kubernetes"], CURRENT["etcd"], PREVIOUS["etcd"]
# The official layout: path of each file on the server, and what it contains. Archives also have files that the lab does not need.
FILES = {
    **{f"v{KUBERNETES}/bin/linux/amd64/{name}": None for name in programs.files("kubernetes", KUBERNETES)},
    **{
        f"etcd-io/etcd/releases/download/v{version}/etcd-v{version}-linux-amd64.tar.gz": [
            f"etcd-v{version}-linux-amd64/{name}" for name in ("README.md", "etcd", "etcdctl", "etcdutl")
        ]
        for version in (NEWER, OLDER)
    },
    "coredns/coredns/releases/download/v1.15.0/coredns_1.15.0_linux_amd64.tgz": ["coredns"],
}
PACKAGES = (("kubernetes", KUBERNETES), ("etcd", NEWER), ("etcd", OLDER), ("coredns", "1.15.0"))

GO = """#!/bin/sh
[ "$1" = env ] && echo go1.27.0 && exit
while [ "$1" != -o ]; do shift; done
mkdir -p "$2"
folder=$2
shift 2
for package; do package=${package%/v3} && echo built >"$folder/${package##*/}"; done
"""


def content(path: str, members: Sequence[str] | None) -> bytes:
    if members is None:
        return f"official {path}".encode()
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w:gz") as archive:
        for name in members:
            member = tarfile.TarInfo(name)
            member.size = len(f"official {name}")
            archive.addfile(member, io.BytesIO(f"official {name}".encode()))
    return stream.getvalue()


class Web:
    """A web server with official files, and the cache that the lab downloads them to."""

    def __init__(self, folder: Path, address: str) -> None:
        self.folder = folder
        self.cache = Cache(folder / "cache")
        text = (
            json.dumps(official.CATALOGUE).replace("https://dl.k8s.io", address).replace("https://github.com", address)
        )
        self.catalogue: dict[str, Any] = json.loads(text)
        self.digests = folder / "digests.txt"
        lines = []
        for path, members in FILES.items():
            file = folder / "web" / path
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_bytes(content(path, members))
            package, version = next(item for item in PACKAGES if f"v{item[1]}/" in path)
            lines.append(f"{hashlib.sha256(file.read_bytes()).hexdigest()}  {package}/{version}/amd64/{file.name}\n")
        self.digests.write_text("".join(lines))

    def ensure(self, packages: Sequence[tuple[str, str]] = PACKAGES) -> None:
        find = functools.partial(official.downloads, catalogue=self.catalogue, digests=self.digests)
        Builder(self.cache, find_downloads=find).ensure(packages, architectures=["amd64"])

    def program(self, package: str, version: str, name: str) -> str:
        return (self.cache.artifact(package=package, version=version, architecture="amd64") / name).read_text(
            errors="replace"
        )


@pytest.fixture(autouse=True)
def _environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    go = tmp_path / "bin/go"
    go.parent.mkdir()
    go.write_text(GO)
    go.chmod(0o755)
    monkeypatch.setenv("PATH", f"{go.parent}:/usr/bin:/bin")
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setattr(official, "TIMEOUT", 60)


class Handler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_args: Any) -> None:
        pass


@pytest.fixture
def web(tmp_path: Path) -> Iterator[Web]:
    handler = functools.partial(Handler, directory=str(tmp_path / "web"))
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        yield Web(tmp_path, f"http://127.0.0.1:{server.server_port}")
        server.shutdown()


def test_official_releases_are_downloaded(web: Web, capsys: pytest.CaptureFixture[str]) -> None:
    web.ensure()
    for name in programs.files("kubernetes", KUBERNETES):
        assert web.program("kubernetes", KUBERNETES, name) == f"official v{KUBERNETES}/bin/linux/amd64/{name}"
    for version in (NEWER, OLDER):
        for name in ("etcd", "etcdctl", "etcdutl"):
            assert web.program("etcd", version, name) == f"official etcd-v{version}-linux-amd64/{name}"
    folder = web.cache.artifact(package="etcd", version=NEWER, architecture="amd64")
    assert {path.name: path.stat().st_mode & 0o777 for path in folder.iterdir()} == dict.fromkeys(
        ("etcd", "etcdctl", "etcdutl"), 0o755
    )
    assert "official coredns" in web.program("coredns", "1.15.0", "coredns.tar"), (
        "the image contains the official program"
    )
    assert not [path for path in web.cache.build.iterdir() if path.suffix != ".lock"]
    output = capsys.readouterr().out.splitlines()
    assert output[0] == "official releases: reachable"
    web.ensure()
    assert "official releases" not in capsys.readouterr().out, "nothing is missing, so the servers are not asked"


def test_packages_without_a_known_digest_are_built(web: Web) -> None:
    web.ensure([("etcd", NEWER), ("node_exporter", "1.13.1")])
    assert web.program("etcd", NEWER, "etcd").startswith("official")
    assert web.program("node_exporter", "1.13.1", "node_exporter") == "built\n"


@pytest.mark.parametrize("problem", ["connection refused", "no answer", "missing file"])
def test_programs_are_built_if_a_server_cannot_be_reached(
    web: Web, problem: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    if problem == "no answer":
        monkeypatch.setattr(official, "TIMEOUT", 0.3)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        if problem == "missing file":
            (web.folder / "web").rename(web.folder / "moved")
        else:
            web = Web(web.folder, f"http://127.0.0.1:{silent.getsockname()[1]}")
        if problem == "connection refused":
            silent.close()
        web.ensure([("etcd", NEWER), ("etcd", OLDER)])
    assert {web.program("etcd", version, "etcdctl") for version in (NEWER, OLDER)} == {"built\n"}
    assert capsys.readouterr().out.startswith(
        "official releases: not reachable: building from Go modules, about 15 minutes\n"
    )


def test_only_the_programs_of_an_unreachable_server_are_built(web: Web, capsys: pytest.CaptureFixture[str]) -> None:
    with socket.create_server(("127.0.0.1", 0)) as closed:
        server = f"127.0.0.1:{closed.getsockname()[1]}"
    web.catalogue["etcd"] = Web(web.folder, f"http://{server}").catalogue["etcd"]
    web.ensure([("kubernetes", KUBERNETES), ("etcd", NEWER)])
    assert web.program("kubernetes", KUBERNETES, "kubelet").startswith("official")
    assert web.program("etcd", NEWER, "etcdctl") == "built\n"
    assert capsys.readouterr().out.startswith(f"official releases: {server} not reachable")


def test_file_with_a_wrong_digest_is_an_error(web: Web) -> None:
    file = next((web.folder / "web").rglob(f"etcd-v{NEWER}-*"))
    file.write_bytes(content("", [f"etcd-v{NEWER}-linux-amd64/etcd"]))
    with pytest.raises(LabError, match=rf"cannot download etcd {NEWER}:\n.* expects SHA-256 .*\n.*binaries --build"):
        web.ensure([("etcd", NEWER)])
    assert not [path for path in web.cache.root.rglob("etcd*") if path.suffix != ".lock"], (
        "it is neither kept nor built"
    )


def test_downloads_have_the_files_that_the_lab_builds() -> None:
    for package, version in packages_to_build({"etcd": sorted(set(ETCD.values()))}):
        if entry := official.CATALOGUE.get(package):
            names = ("coredns",) if package == "coredns" else programs.files(package, version)
            assert set(entry["files"]) == set(names)


@pytest.mark.parametrize("architecture", ["amd64", "arm64"])
def test_most_programs_of_the_tests_are_downloaded(architecture: str, monkeypatch: pytest.MonkeyPatch) -> None:
    """Kubernetes takes most of the time to build. The upgrade tests also need the version before, with its etcd."""
    monkeypatch.setattr(official, "_unreachable_servers", lambda _artifacts: set())
    wanted: list[Item] = [
        (*item, architecture)
        for item in packages_to_build({"kubernetes": [CURRENT["kubernetes"], PREVIOUS["kubernetes"]]})
    ]
    built = {package for package, _version, _architecture in set(wanted) - official.downloads(wanted).keys()}
    images = {"busybox", "local_path_provisioner", "metallb_controller", "metallb_speaker", "traefik"}
    assert built == {
        *images,
        "flannel",
        "flannel_cni",
        "pause",
        "metrics_server",
        "agnhost",
        "cert_manager",
        "cloud_controller",
        "csi_attacher",
        "csi_mock_driver",
        "kwok",
        "porcupine",
        "velero",
    }
