"""Defaults without a shipped digest need no setting: their official URLs, through a proxy that stands in for upstream."""

from __future__ import annotations

import os
import shutil
import tempfile

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._run_memory import RequestCache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._sources import ArtifactResolver
from tests import web_server
from tests.cluster import registry
from tests.cluster.upstream import GITHUB, GITHUB_API, Upstream, archive, sha256

VERSIONS = _component_table.versions(_component_table.DEFAULT_KUBERNETES)
PACKAGES = {name: _component_table.build_artifact_table()[name] for name in ("flannel", "flannel_cni")}
DIGESTS = [sha256(b"flanneld"), sha256(b"flannel")]


@pytest.fixture
def github(tmp_path, monkeypatch):
    monkeypatch.setattr(registry, "ADDRESS", "127.0.0.1")
    server = Upstream(tmp_path)
    server.publish(lambda _package, name: name.encode(), versions=VERSIONS, architecture="amd64")
    server.describe_flannel_releases(VERSIONS)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HTTPS_PROXY", server.url)
    monkeypatch.setenv("SSL_CERT_FILE", str(server.certificate))
    yield server
    server.stop()


def fetch(folder, *, versions=VERSIONS, packages=PACKAGES, check=False, **changes):
    """Return the digests of the files that a run would install."""
    target = _plan.ArtifactTarget(kinds=None, versions=versions, architecture="amd64", destination="/opt", images=False)
    wanted = _plan.expand_catalogue(packages, target)
    settings = dict.fromkeys(("directory", "mirror", "digests", "accept_unpinned"), "")
    settings.update(source="official", delivery="push", cache=f"{folder}/cache", lock_file=f"{folder}/lock")
    memory = RequestCache(tempfile.mkdtemp(dir=folder), host="m1")
    resolver = ArtifactResolver({**settings, **changes}, check=check, progress=print, memory=memory)
    return [entry.digest for entry in resolver.resolve(wanted, everything=wanted, observed={})]


def test_first_run_pins_and_later_runs_do_not_trust_github_again(github, tmp_path):
    fetch(tmp_path, check=True)
    assert not (tmp_path / "lock").exists()
    assert all(request.startswith(("HEAD", f"GET {GITHUB_API}")) for request in github.requests)
    assert fetch(tmp_path) == DIGESTS
    github.requests.clear()
    assert fetch(tmp_path) == DIGESTS
    assert github.requests == []

    shutil.rmtree(tmp_path / "cache")
    github.publish(lambda *_file: b"replaced", versions=VERSIONS, architecture="amd64")
    github.describe_flannel_releases(VERSIONS)
    with pytest.raises(_plan.ArtifactError, match=DIGESTS[0]):
        fetch(tmp_path)


def test_control_node_pins_a_plain_file_without_its_download(github, tmp_path):
    assert fetch(tmp_path, delivery="pull") == DIGESTS
    assert set(DIGESTS) <= set((tmp_path / "lock").read_text().split())
    assert f"GET {github.stored_at('flannel-amd64')}" not in github.requests


def test_cluster_that_keeps_a_former_default_needs_no_setting(github, tmp_path):
    recorded = {**VERSIONS, "flannel": "0.28.11"}
    github.publish(lambda _package, name: name.encode(), versions=recorded, architecture="amd64")
    github.describe_flannel_releases(recorded)
    assert fetch(tmp_path, versions=recorded) == DIGESTS


@pytest.mark.parametrize("name", ["flannel-amd64", f"flannel-v{VERSIONS['flannel']}-linux-amd64.tar.gz"])
def test_other_content_is_refused_even_if_it_is_cached(github, tmp_path, name):
    github.files[github.stored_at(name)] = archive({"flanneld": b"other"})
    fetch(tmp_path, accept_unpinned=list(PACKAGES), lock_file=f"{tmp_path}/other")
    with pytest.raises(_plan.ArtifactError, match=f"{GITHUB_API} expects"):
        fetch(tmp_path)
    assert not (tmp_path / "lock").exists()


@pytest.mark.parametrize("status", [403, 404])
def test_without_an_answer_of_the_api_the_user_decides(github, tmp_path, status):
    github.faults = {key: [web_server.status(status)] * 9 for key in github.files if key.startswith(GITHUB_API)}
    for check in (True, False):
        with pytest.raises(_plan.ArtifactError, match="artifacts_accept_unpinned"):
            fetch(tmp_path, check=check)
    assert all(GITHUB_API in request for request in github.requests)
    assert fetch(tmp_path, accept_unpinned=list(PACKAGES)) == DIGESTS


@pytest.mark.parametrize(
    "changes",
    [
        pytest.param({"versions": {**VERSIONS, "flannel": VERSIONS["flannel"] + "0"}}, id="other version"),
        pytest.param({"source": "mirror", "mirror": f"https://{GITHUB}/mirror"}, id="mirror"),
        pytest.param({"lock_file": ""}, id="no checksum file"),
    ],
)
def test_nothing_else_is_trusted(github, tmp_path, changes):
    with pytest.raises(_plan.ArtifactError, match="artifacts_accept_unpinned"):
        fetch(tmp_path, **changes)
    assert github.requests == []


@pytest.mark.parametrize(
    ("package", "minor", "file"),
    [
        ("containerd", "1.37", f"containerd-{VERSIONS['containerd']}-linux-amd64.tar.gz"),
        ("etcd", "1.37", f"etcd-v{VERSIONS['etcd']}-linux-amd64.tar.gz"),
        ("runc", "1.37", "runc.amd64"),
        ("kubernetes", "1.36", "kubelet"),
    ],
)
def test_first_run_takes_the_checksum_that_upstream_publishes(github, tmp_path, package, minor, file):
    versions = _component_table.versions(minor)
    packages = {package: {**_component_table.build_artifact_table()[package], "builds": {}}}
    github.redirects.clear()
    github.publish(lambda _package, name: name.encode(), versions=versions, architecture="amd64")
    stored = github.stored_at(file)
    content = github.files[stored]

    github.files[stored] = archive({"other": b"other"})
    with pytest.raises(_plan.ArtifactError, match=f"expects SHA-256 {sha256(content)}"):
        fetch(tmp_path, versions=versions, packages=packages)

    github.files[stored] = content
    digests = fetch(tmp_path, versions=versions, packages=packages)
    assert set(digests) == {sha256(name.encode()) for name in packages[package]["files"]}
    assert set(digests) <= set((tmp_path / "lock").read_text().split())
    assert not any(GITHUB_API in request for request in github.requests)
