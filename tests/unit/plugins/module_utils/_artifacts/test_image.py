"""A program comes out of an image, on the control node and on the machine of a pool."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _apply, _observe, _plan
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _files, _platform
from ansible_collections.quorate.kubernetes.plugins.module_utils._pools import _machine
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import _run_memory, _sources
from tests.cluster.upstream import archive, sha256
from tests.web_server import Handler, Web

REPOSITORY = "/v2/networking/engine"
TAG = f"{REPOSITORY}/manifests/v1.0.0"


class Registry(Handler):
    @property
    def key(self):
        return self.path if "/blobs/" in self.path or "oci.image.index" in self.headers.get("Accept", "") else ""


@pytest.fixture
def web():
    server = Web(handler=Registry)

    def stored(kind, content):
        server.files[f"{REPOSITORY}/{kind}/sha256:{sha256(content)}"] = content
        return {"digest": f"sha256:{sha256(content)}"}

    def image(system, architecture):
        layers = [
            stored("blobs", archive(files)) for files in ({"etc/passwd": b""}, {"bin/netpol": architecture.encode()})
        ]
        return {
            **stored("manifests", json.dumps({"layers": layers}).encode()),
            "platform": {"os": system, "architecture": architecture},
        }

    server.files[TAG] = json.dumps(
        {"manifests": [image("linux", "amd64"), image("linux", "arm64"), image("unknown", "unknown")]}
    ).encode()
    server.digest = sha256(server.files[TAG])
    yield server
    server.stop()


def download(web, folder, architecture="amd64"):
    (folder / "digests").write_text(f"{web.digest}  engine/1.0.0/{architecture}/v1.0.0\n")
    package = {"url": web.url + TAG, "member": "bin/{file}", "files": {"netpol": {}}}
    wanted = _plan.expand_catalogue(
        {"engine": package}, _plan.ArtifactTarget(None, {"engine": "1.0.0"}, architecture, "/opt", images=False)
    )
    settings = dict.fromkeys(("mirror", "directory", "lock_file", "accept_unpinned"), "")
    settings.update(source="official", delivery="push", cache=str(folder / "cache"), digests=str(folder / "digests"))
    resolver = _sources.ArtifactResolver(
        settings, check=False, progress=print, memory=_run_memory.RequestCache(str(folder / "run"), host="w1")
    )
    return resolver.resolve(wanted, everything=wanted, observed={})[0]


@pytest.mark.parametrize("architecture", ["amd64", "arm64"])
def test_program_of_the_architecture_is_extracted(web, tmp_path, architecture):
    assert download(web, tmp_path, architecture).digest == sha256(architecture.encode())


@pytest.mark.parametrize("part", [TAG, "/manifests/sha256:", "/blobs/"])
def test_any_altered_part_is_refused(web, tmp_path, part):
    web.files.update({key: content + b" " for key, content in web.files.items() if part in key})
    with pytest.raises(_plan.ArtifactError, match="SHA-256"):
        download(web, tmp_path)
    assert not list(tmp_path.rglob("netpol"))


@pytest.mark.lab  # the files belong to root
def test_machine_of_a_pool_extracts_it_too(web, tmp_path, monkeypatch):
    monkeypatch.setattr(_observe, "add_to_record", lambda _modes: None)
    monkeypatch.setattr(_observe, "record_installed_digests", lambda _digests: None)
    content, path = _platform.describe()["architecture"].encode(), tmp_path / "engine/1.0.0/netpol"
    file = {
        "path": str(path),
        "sha256": sha256(content),
        "mode": "0755",
        "size": 5,
        "url": web.url + TAG,
        "member": "bin/netpol",
    }
    options = {"files": [file], "symlinks": [], "destination": str(tmp_path), "bundle": None}
    _apply.ArtifactInstaller(
        options, _files.DigestCache(str(tmp_path / "digests")), open_url=_machine.open_url, download_remedy=""
    ).apply()
    assert path.read_bytes() == content
