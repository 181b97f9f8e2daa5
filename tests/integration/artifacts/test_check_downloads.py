"""make check-downloads. A proxy on loopback stands in for upstream, and a real registry has the images."""

from __future__ import annotations

import http.client
import json
import os
import posixpath
import subprocess
import sys
import urllib.parse
from collections import defaultdict
from pathlib import Path

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _download, _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._state._records import _pins
from lab import official
from tests import web_server
from tests.cluster import registry
from tests.cluster.upstream import GITHUB_API, GITHUB_FILES, KUBERNETES, Tunnel, Upstream, archive, sha256
from tests.gate import digests, downloads

ROOT = Path(__file__).resolve().parents[3]
RELEASES = [_component_table.versions(minor) for minor in _component_table.KUBERNETES]
OLDEST = RELEASES[0]
CURRENT = RELEASES[-1]
FURTHER_SERVERS = (
    "download.docker.com",
    "ghcr.io",
    "quay.io",
    "raw.githubusercontent.com",
    "registry-1.docker.io",
    "storage.googleapis.com",
)
POLICIES = "networking/kube-network-policies"
HEADLAMP = "headlamp-k8s/headlamp"
OCI = "application/vnd.oci.image"


def send(address, method, path, *, content=None, headers=None):
    connection = http.client.HTTPConnection(address, timeout=60)
    try:
        connection.request(method, path, content, headers or {})
        response = connection.getresponse()
        return response, response.read()
    finally:
        connection.close()


class Registry:
    """Pushes images to the real registry."""

    def __init__(self, address):
        self.address = address

    def push(self, name, tag, *, architectures=_plan.ARCHITECTURES, build="first"):
        """Returns the digest of the index."""
        manifests = []
        for architecture in architectures:
            platform = {"os": "linux", "architecture": architecture}
            layer = archive({"bin/netpol": f"{name} {tag} {architecture} {build}".encode()})
            manifest = {
                "config": self._push_blob(name, "config.v1+json", json.dumps(platform).encode()),
                "layers": [self._push_blob(name, "layer.v1.tar+gzip", layer)],
            }
            manifests.append({**self._push_manifest(name, "manifest.v1+json", manifest), "platform": platform})
        return self._push_manifest(name, "index.v1+json", {"manifests": manifests}, tag=tag)["digest"]

    def _push_blob(self, name, kind, content):
        digest = f"sha256:{sha256(content)}"
        response, _content = send(self.address, "POST", f"/v2/{name}/blobs/uploads/")
        upload = urllib.parse.urlsplit(response.headers["Location"])
        response, answer = send(self.address, "PUT", f"{upload.path}?{upload.query}&digest={digest}", content=content)
        assert response.status == 201, answer
        return {"mediaType": f"{OCI}.{kind}", "digest": digest, "size": len(content)}

    def _push_manifest(self, name, kind, fields, *, tag=""):
        media_type = f"{OCI}.{kind}"
        content = json.dumps({"schemaVersion": 2, "mediaType": media_type, **fields}).encode()
        digest = f"sha256:{sha256(content)}"
        path = f"/v2/{name}/manifests/{tag or digest}"
        response, answer = send(self.address, "PUT", path, content=content, headers={"Content-Type": media_type})
        assert response.status == 201, answer
        return {"mediaType": media_type, "digest": digest, "size": len(content)}


class ForwardingTunnel(Tunnel):
    def do_GET(self):  # noqa: N802 - the name that http.server looks for
        if not self.path.startswith("/v2/") or self.server.faults.get(self.key):
            super().do_GET()
            return
        self.server.requests.append(f"GET {self.key}")
        accept = {"Accept": self.headers.get("Accept", "")}
        response, content = send(self.server.registry.address, "GET", self.path, headers=accept)
        self.answer(response.status, {}, content)


class Servers(Upstream):
    """Has all default files. Other tests compare the addresses in the table with the layout of upstream."""

    def __init__(self, folder, images):
        super().__init__(folder, further_names=FURTHER_SERVERS, handler=ForwardingTunnel)
        self.registry = images
        self.downloads = defaultdict(set)
        for versions in RELEASES:
            for architecture in _plan.ARCHITECTURES:
                target = _plan.ArtifactTarget(None, versions, architecture, "/", images=False, control_node=True)
                for artifact in _plan.expand_catalogue(official.CATALOGUE, target):
                    if not _download.is_image(artifact.url):
                        self.downloads[artifact.url].add(artifact)
        for url, artifacts in self.downloads.items():
            members = {artifact.member: artifact.key.encode() for artifact in artifacts if artifact.member}
            self.put(url, archive(members) if members else url.encode())
        self.describe_flannel_releases(CURRENT)

    def put(self, url, content):
        """Publish a file behind a redirect, with its checksum."""
        artifact = next(iter(self.downloads[url]))
        self._add(url.removeprefix("https://"), content, at=f"{GITHUB_FILES}/{sha256(url.encode())}")
        self.digests[_pins.get_official_key(artifact)] = sha256(content)
        if artifact.checksum:
            key = artifact.checksum.removeprefix("https://")
            line = f"{sha256(content)}  {posixpath.basename(url)}\n"
            self.files[key] = line.encode() + self.files.get(key, b"")

    def find_url(self, package, architecture, versions=CURRENT):
        prefix = f"{package}/{versions[package]}/{architecture}/"
        return min(url for url, files in self.downloads.items() if any(file.key.startswith(prefix) for file in files))

    def locate(self, url):
        """The key of the content of a file, after its redirect."""
        return self.redirects[url.removeprefix("https://")].removeprefix("https://")

    def write_official_digests(self):
        """As in the collection, flannel and CRI-O have none."""
        listed = {key: digest for key, digest in self.digests.items() if not key.startswith(("flannel", "crio"))}
        digests.LIST.write_text(_pins.format_lock(listed))


def split_image(package, version=None):
    """The repository and the tag."""
    reference = _version.IMAGES[package].tagged.format(version=version or CURRENT[package])
    return reference.partition("/")[2].split(":")


@pytest.fixture(scope="module")
def images(tmp_path_factory):
    with registry.run_empty_registry(tmp_path_factory.mktemp("images") / "registry") as address:
        yield Registry(address)


@pytest.fixture
def servers(images, tmp_path, monkeypatch):
    """All requests go to the proxy, and the collection has the digests of its files."""
    monkeypatch.setattr(registry, "ADDRESS", "127.0.0.1")
    monkeypatch.setattr(_download, "DEFAULT_LIMITS", _download.DownloadLimits(pauses=(0,)))
    monkeypatch.setattr(digests, "LIST", tmp_path / "digests.txt")
    result = Servers(tmp_path, images)
    result.write_official_digests()
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HTTPS_PROXY", result.url)
    monkeypatch.setenv("SSL_CERT_FILE", str(result.certificate))
    yield result
    result.stop()
    assert result.refused == []


@pytest.fixture
def publish_image(images, monkeypatch):
    """Push the image of a package, and give the collection its digest."""

    def publish(package, version=None, **options):
        version = version or CURRENT[package]
        digest = images.push(*split_image(package, version), **options)
        monkeypatch.setitem(_version.IMAGES[package].digests, version, digest)
        return digest

    return publish


def list_failures(message):
    """The lines between the heading and the advice."""
    return message.strip().partition("\n\n")[0].splitlines()[1:]


def test_all_defaults_are_checked(servers, images, publish_image, tmp_path, monkeypatch, capsys):
    published = set()
    for package in _version.IMAGES:
        for version in {versions[package] for versions in RELEASES}:
            publish_image(package, version)
            published.add("/v2/{}/manifests/{}".format(*split_image(package, version)))

    version = CURRENT["kube_network_policies"]
    digest = images.push(POLICIES, f"v{version}").removeprefix("sha256:")
    for architecture in _plan.ARCHITECTURES:
        servers.digests[f"kube_network_policies/{version}/{architecture}/v{version}"] = digest
    servers.write_official_digests()

    defaults = yaml.safe_load(downloads.ADDON_DEFAULTS.read_text())
    tagged = defaults["addons_headlamp_image"].partition("@")[0]
    tag = tagged.rpartition(":")[2]
    defaults["addons_headlamp_image"] = f"{tagged}@{images.push(HEADLAMP, tag)}"
    monkeypatch.setattr(downloads, "ADDON_DEFAULTS", tmp_path / "defaults.yml")
    downloads.ADDON_DEFAULTS.write_text(yaml.safe_dump(defaults))
    published |= {f"/v2/{POLICIES}/manifests/v{version}", f"/v2/{HEADLAMP}/manifests/{tag}"}

    assert downloads.main([]) == ""

    assert {f"GET {servers.locate(url)}" for url in servers.downloads} <= set(servers.requests)
    assert published <= {request[request.index("/") :] for request in servers.requests}
    # The image with kube-network-policies is unpacked for each architecture.
    total = len(servers.downloads) + len(published) + 1
    progress = [line.split()[:2] for line in capsys.readouterr().out.splitlines() if line.startswith("[")]
    assert progress == [[f"[{number}/{total}]", "ok"] for number in range(1, total + 1)]


def test_all_faults_of_files_are_listed_at_the_end(servers):
    missing = servers.find_url("kubernetes", "arm64", OLDEST)
    del servers.files[servers.locate(missing)]

    other_than_ours = servers.find_url("runc", "amd64")
    servers.put(other_than_ours, b"replaced, together with its checksum")

    other_than_upstream = servers.find_url("crio", "arm64")
    servers.files[servers.locate(other_than_upstream)] += b"more"

    other_layout = servers.find_url("docker", "arm64")
    servers.put(other_layout, archive({"elsewhere/dockerd": b"dockerd"}))
    listed = _pins.parse_official(digests.LIST.read_text())
    listed.update({key: digest for key, digest in servers.digests.items() if key.startswith("docker/")})
    digests.LIST.write_text(_pins.format_lock(listed))

    without_assets = servers.find_url("flannel", "amd64")
    del servers.redirects[without_assets.removeprefix("https://")]

    message = downloads.main(["kubernetes", "runc", "crio", "docker", "flannel", "cni_plugins"])

    crio, docker, flannel, kubernetes, runc = list_failures(message)
    assert f"but {other_than_upstream} has" in crio
    assert f"{other_layout} has no docker/" in docker
    assert f"{without_assets} is not available: HTTP 404" in flannel
    assert f"{missing} is not available: HTTP 404" in kubernetes
    assert f"{_pins.OFFICIAL_LIST} expects" in runc
    assert message.endswith('ARGS="crio docker flannel kubernetes runc"')


def test_file_without_any_digest_has_not_passed(servers):
    servers.faults = {key: [web_server.status(403)] * 9 for key in servers.files if key.startswith(GITHUB_API)}
    failures = list_failures(downloads.main(["flannel_cni"]))
    assert len(failures) == len(_plan.ARCHITECTURES)
    assert all("has a digest for it" in failure for failure in failures)


def test_all_faults_of_images_are_listed_at_the_end(servers, images, publish_image):
    publish_image("pause", architectures=["amd64"])

    expected = publish_image("metallb_speaker")
    moved = images.push(*split_image("metallb_speaker"), build="second")

    # Docker rebuilds its official images, and nodes pull by digest.
    publish_image("busybox")
    images.push(*split_image("busybox"), build="second")

    publish_image("traefik")
    servers.faults["registry-1.docker.io/v2/{}/manifests/{}".format(*split_image("traefik"))] = [web_server.status(404)]

    name, _tag = split_image("metallb_controller")
    index = publish_image("metallb_controller")
    _response, content = send(
        images.address, "GET", f"/v2/{name}/manifests/{index}", headers={"Accept": f"{OCI}.index.v1+json"}
    )
    deleted = json.loads(content)["manifests"][-1]["digest"]
    servers.faults[f"quay.io/v2/{name}/manifests/{deleted}"] = [web_server.status(404)]

    message = downloads.main(["pause", "metallb_speaker", "metallb_controller", "busybox", "traefik"])

    controller, speaker, pause, traefik = list_failures(message)
    assert controller.endswith(f"{deleted} is missing in the registry.")
    assert speaker.endswith(f"has the digest {moved}, but the collection expects {expected}.")
    assert pause.endswith("lists no image for linux/arm64.")
    assert traefik.endswith(f"v{CURRENT['traefik']} is missing in the registry.")


def test_server_without_an_answer_is_not_asked_for_all_its_files(servers):
    keys = [key for key in (*servers.files, *servers.redirects) if key.startswith(KUBERNETES)]
    servers.faults = {key: [web_server.hang_up] * 9 for key in keys}
    total = len([url for url in servers.downloads if KUBERNETES in url])

    message = downloads.main(["kubernetes", "runc"])

    assert f"{total} of {total + len(_plan.ARCHITECTURES)} checks have not passed" in message
    assert len({request for request in servers.requests if KUBERNETES in request}) < total / 2


@pytest.mark.parametrize(("package", "code"), [("runc", 0), ("pause", 1), ("unknown", 1)])
def test_exit_code(servers, package, code):
    program = (
        "import pathlib, runpy; from tests.gate import digests; "
        f"digests.LIST = pathlib.Path({str(digests.LIST)!r}); "
        "runpy.run_module('tests.gate.downloads', run_name='__main__')"
    )
    servers.faults["registry.k8s.io/v2/{}/manifests/{}".format(*split_image("pause"))] = [web_server.status(404)]
    command = [sys.executable, "-c", program, package]
    environment = {**os.environ, "PYTHONPATH": "collections"}
    result = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert result.returncode == code, result.stderr
    assert (package in result.stderr) == bool(code)
