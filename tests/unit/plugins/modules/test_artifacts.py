# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installation of artifacts on a host by the module artifacts."""

from __future__ import annotations

import contextlib
import hashlib
import os
import subprocess
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.module_utils.urls import open_url

from ansible_collections.quorate.kubernetes.plugins.module_utils import _disk_space
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import (
    _apply,
    _download,
    _observe,
    _old_versions,
)
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _host, _users
from tests import web_server

FIRST, SECOND = b"first" * 300_000, b"second" * 300_000


def sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


class Host:
    """A host whose root is a temporary directory, with the bundle that the control node sent."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.destination = root / "opt"
        self.bundle = root / "bundle"
        self.links: list[dict[str, str]] = []
        self.files: list[dict[str, Any]] = []

    def path(self, name: str) -> Path:
        return self.destination / name

    def send(self, version: str = "1", **contents: bytes) -> None:
        self.files, bundle = [], b""
        for name, content in contents.items():
            packed = zlib.compress(content)
            row = {
                "path": str(self.path(f"p/{version}/{name}")),
                "sha256": sha256(content),
                "mode": "0755",
                "size": len(content),
                "url": None,
            }
            self.files.append({**row, "offset": len(bundle), "length": len(packed)})
            bundle += packed
        self.bundle.write_bytes(bundle)

    def link(self, name: str, target: str) -> str:
        path = str(self.root / "bin" / name)
        self.links.append({"path": path, "target": str(self.path(target))})
        return path

    def apply(self) -> bool:
        return self.on_host().apply()

    def on_host(self) -> _apply.ArtifactInstaller:
        params = {
            "files": self.files,
            "symlinks": self.links,
            "bundle": str(self.bundle),
            "destination": str(self.destination),
        }
        return _apply.ArtifactInstaller(
            params, _files.DigestCache(_observe.DIGESTS).load(), open_url=open_url, download_remedy="Check the mirror"
        )

    def installed(self) -> dict[str, bytes]:
        return {path.name: path.read_bytes() for path in self.destination.glob("p/1/*")}


@pytest.fixture
def host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Host:
    """A host on which the current user is treated as root."""
    monkeypatch.setattr(_observe, "RECORD", str(tmp_path / "state/artifacts.json"))
    monkeypatch.setattr(_observe, "CONTENTS", str(tmp_path / "state/artifact_contents.json"))
    monkeypatch.setattr(_observe, "DIGESTS", str(tmp_path / "state/digests.json"))
    monkeypatch.setattr(_users, "get_user_name", lambda _number: "root")
    monkeypatch.setattr(_users, "get_user_id", lambda _name: os.getuid())
    monkeypatch.setattr(_users, "get_group_id", lambda _name: os.getgid())
    monkeypatch.setattr(os, "fchown", lambda *_arguments: None)
    return Host(tmp_path)


def test_fresh_host(host: Host) -> None:
    host.send(first=FIRST, second=SECOND)
    link = host.link("first", "p/1/first")
    assert host.apply()
    assert host.installed() == {"first": FIRST, "second": SECOND}
    assert host.path("p/1/first").stat().st_mode & 0o7777 == 0o755
    assert os.readlink(link) == str(host.path("p/1/first"))
    observed = {str(host.path("p/1/first")): sha256(FIRST), str(host.path("p/1/second")): sha256(SECOND)}
    assert _observe.observe_artifacts() == {**observed, link: f"link:{host.path('p/1/first')}"}


def test_second_run_changes_nothing(host: Host) -> None:
    host.send(first=FIRST)
    host.link("first", "p/1/first")
    host.apply()
    before = host.path("p/1/first").stat()
    assert not host.apply()
    after = host.path("p/1/first").stat()
    # The access time is not compared, because the check itself reads the file.
    assert (after.st_ino, after.st_mtime_ns, after.st_ctime_ns) == (
        before.st_ino,
        before.st_mtime_ns,
        before.st_ctime_ns,
    )


def test_only_changed_files_are_replaced(host: Host) -> None:
    host.send(first=FIRST, second=SECOND)
    host.apply()
    before = host.path("p/1/second").stat().st_ino
    host.path("p/1/first").write_bytes(b"altered")
    assert host.apply()
    assert host.installed()["first"] == FIRST
    assert host.path("p/1/second").stat().st_ino == before


def test_running_program_is_replaced_and_not_overwritten(host: Host) -> None:
    host.send(first=FIRST)
    host.apply()
    host.path("p/1/first").write_bytes(b"altered")
    with host.path("p/1/first").open("rb") as running:
        host.apply()
        assert running.read() == b"altered"


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        pytest.param(lambda bundle: bundle[:-20], "is shorter than it should be", id="truncated"),
        pytest.param(lambda bundle: b"xx" + bundle[2:], "Unpacking what the control node sent failed", id="damaged"),
    ],
)
def test_damaged_bundle_installs_nothing(host: Host, damage: Any, message: str) -> None:
    host.send(first=FIRST, second=SECOND)
    host.bundle.write_bytes(damage(host.bundle.read_bytes()))
    with pytest.raises(_host.HostError, match=message):
        host.apply()
    assert host.installed() == {}
    assert _observe.read_record() == {}


def test_wrong_content_installs_nothing(host: Host) -> None:
    host.send(first=FIRST, second=SECOND)
    host.files[1]["sha256"] = "0" * 64
    with pytest.raises(
        _host.HostError, match=f"has SHA-256 {sha256(SECOND)}, but {'0' * 64} is expected. Nothing was installed"
    ):
        host.apply()
    assert host.installed() == {}


def test_temporary_file_of_an_interrupted_run_is_overwritten(host: Host) -> None:
    host.send(first=FIRST)
    host.path("p/1").mkdir(parents=True)
    host.path("p/1/.first.new").write_bytes(b"half" * 1_000_000)
    host.apply()
    assert host.installed() == {"first": FIRST}


def test_full_disk(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    host.send(first=FIRST)
    monkeypatch.setattr(_files, "get_free_bytes", lambda _path: 65_000_000)
    with pytest.raises(_host.HostError, match=r"has 65 MB free, but 2 MB and 64 MB to spare are needed. Make room"):
        host.apply()
    assert not host.destination.exists()


def install_versions(host: Host, *versions: str, content: bytes = b"program") -> list[str]:
    for version in versions:
        host.send(version, a=content)
        host.apply()
    return sorted(path.parent.name for path in host.destination.glob("p/*/a"))


def test_only_the_previous_version_stays(host: Host) -> None:
    assert install_versions(host, "1.8", "1.9", "1.10", "1.11") == ["1.10", "1.11"]
    assert sorted(os.listdir(host.path("p"))) == ["1.10", "1.11"]
    assert sorted(_observe.read_record()) == [str(host.path("p/1.10/a")), str(host.path("p/1.11/a"))]


def test_old_version_stays_while_a_process_a_unit_or_a_link_uses_it(host: Host, monkeypatch) -> None:
    unit = host.root / "a.service"
    unit.write_text(f"ExecStart={host.path('p/1.20/a')}")
    monkeypatch.setattr(_old_versions, "CONFIGURATION", [str(unit)])
    host.link("a", "p/1.1/a")
    install_versions(host, "1.1", content=Path("/bin/sleep").read_bytes())
    host.links = []
    install_versions(host, "1.0", content=Path("/bin/sleep").read_bytes())
    running = subprocess.Popen(["sleep", "600"], executable=host.path("p/1.0/a"))
    shim = subprocess.Popen(["/bin/sleep", "600"], env={"PATH": f"{host.path('p/1.3')}:/bin"})
    try:
        kept = install_versions(host, "1.2", "1.3", "1.20", "1.21", "1.22")
    finally:
        for process in (running, shim):
            process.kill()
            process.wait()
    assert kept == ["1.0", "1.1", "1.20", "1.21", "1.22", "1.3"]
    assert install_versions(host, "1.23") == ["1.1", "1.20", "1.22", "1.23"]


@pytest.mark.parametrize(("free", "is_refused"), [(1001, True), (1002, False), (999, False)])
def test_files_do_not_cause_evictions(host: Host, monkeypatch, free: int, is_refused: bool) -> None:
    monkeypatch.setattr(_disk_space, "compute_eviction_threshold", lambda _path: 1000 << 20)
    monkeypatch.setattr(_files, "get_free_bytes", lambda _path: free << 20)
    host.send(a=bytes(2 << 20))
    with pytest.raises(_host.HostError, match="evict pods") if is_refused else contextlib.nullcontext():
        host.apply()
    assert bool(host.installed()) != is_refused


def test_file_deleted_since_the_observation_is_an_error(host: Host) -> None:
    host.send(first=FIRST)
    host.files[0].update(offset=None, length=None)
    with pytest.raises(_host.HostError, match=r"is not as it was when the host was observed\. Run again"):
        host.apply()


def test_links_are_updated_but_files_of_users_are_not_replaced(host: Host) -> None:
    host.send(first=FIRST)
    link, user_file = host.link("own", "p/1/first"), host.link("user_file", "p/1/first")
    os.mkdir(host.root / "bin")
    os.symlink(host.path("p/0/first"), link)
    Path(user_file).write_text("someone's")
    assert host.apply()
    assert os.readlink(link) == str(host.path("p/1/first"))
    assert Path(user_file).read_text() == "someone's"
    assert host.on_host().find_conflicting_links() == [user_file]
    assert not host.apply()
    assert _observe.observe_artifacts()[user_file] == "other"


@pytest.fixture
def mirror(host: Host, monkeypatch: pytest.MonkeyPatch) -> Iterator[web_server.Web]:
    """A mirror with a password, from which the host downloads its file."""
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setattr(_download, "DEFAULT_LIMITS", _download.DownloadLimits(pauses=(0, 0, 0)))
    server = web_server.Web()
    server.files["/first"] = FIRST
    host.send(first=FIRST)
    host.files[0]["url"] = server.url.replace("://", "://user:s3cret@") + "/first"
    yield server
    server.stop()


def test_download_of_the_host_is_retried(host: Host, mirror: web_server.Web) -> None:
    mirror.faults["/first"] = [web_server.cut, web_server.status(503), web_server.cut_without_length]
    on_host = host.on_host()
    assert on_host.apply()
    assert host.installed() == {"first": FIRST}
    assert len(on_host.retries) == 3


@pytest.mark.usefixtures("mirror")
def test_download_of_unknown_size_needs_space(host: Host, monkeypatch) -> None:
    host.files[0]["size"] = 0
    monkeypatch.setattr(_files, "get_free_bytes", lambda _path: 65_000_000)
    with pytest.raises(_host.HostError, match="65 MB free"):
        host.apply()
    assert host.installed() == {}


def test_download_that_always_ends_early_installs_nothing(host: Host, mirror: web_server.Web) -> None:
    mirror.faults["/first"] = [web_server.cut] * 4
    with pytest.raises(_host.HostError, match=f"Downloading {mirror.url}/first failed: the connection ended after"):
        host.apply()
    assert host.installed() == {}
