"""docs/examples/download.yml fills the directory of an air gap. A proxy on loopback stands in for all servers of upstream."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tarfile

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._run_memory import RequestCache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts._sources import ArtifactResolver
from tests.cluster import registry
from tests.cluster.upstream import IMAGES, Tunnel, Upstream, archive, sha256
from tests.manual import pages

pytestmark = [pytest.mark.long, pytest.mark.skipif(not shutil.which("skopeo"), reason="needs skopeo")]

EXAMPLE, DIGESTS = "docs/examples/download.yml", "roles/artifacts/files/digests.txt"
# The collection pins no digests for these versions of the images, so the stand-ins are accepted.
UNPINNED = {"pause": "3.9", "coredns": "1.14.0"}
VERSIONS = {**_component_table.versions("1.37"), **UNPINNED}
ARCHITECTURES = ("amd64", "arm64")
# Any connection to a host fails, and so does become.
HOSTS = """
all: {vars: {ansible_ssh_executable: /bin/false, ansible_become: true, ansible_become_exe: /bin/false, ansible_become_user: nobody}}
masters: {hosts: {m1: {ansible_host: 192.0.2.11}}}
workers: {hosts: {w1: {ansible_host: w1.example.com}}}
"""
VARIABLES = """
artifacts_source: directory
artifacts_directory: "{{ inventory_dir }}/../artifacts"
artifacts_cache: "{{ inventory_dir }}/../cache"
"""
FILES = {
    "kubernetes": "kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl",
    "etcd": "etcd etcdctl etcdutl",
    "containerd": "containerd containerd-shim-runc-v2 ctr",
    "runc": "runc",
    "cri_tools": "crictl",
    "cni_plugins": "bridge firewall host-local loopback portmap",
    "flannel": "flanneld",
    "flannel_cni": "flannel",
    "kube_network_policies": "netpol",
    "pause": "pause.tar",
    "coredns": "coredns.tar",
}
OCI = "application/vnd.oci.image"


class TypedTunnel(Tunnel):
    def answer(self, code, headers, content=b""):
        """skopeo needs the type of a manifest."""
        media_type = json.loads(content)["mediaType"] if content and "/manifests/" in self.path else None
        super().answer(code, {"Content-Type": media_type, **headers}, content)


class Servers(Upstream):
    """Also serves the images itself."""

    def redirect(self, key):
        return self.redirects.get(key)

    def add_image(self, name, tag, files):
        """Publish an image with one layer for both architectures. Returns the digest of its index."""

        def add(kind, media_type, content):
            self.files[f"{IMAGES}/v2/{name}/{kind}/sha256:{sha256(content)}"] = content
            return {"mediaType": f"{OCI}.{media_type}", "digest": f"sha256:{sha256(content)}", "size": len(content)}

        def manifest(architecture):
            platform = {"os": "linux", "architecture": architecture}
            layer = add("blobs", "layer.v1.tar+gzip", archive(files))
            config = add(
                "blobs", "config.v1+json", json.dumps({**platform, "rootfs": {"diff_ids": [layer["digest"]]}}).encode()
            )
            content = {"schemaVersion": 2, "mediaType": f"{OCI}.manifest.v1+json", "config": config, "layers": [layer]}
            return {**add("manifests", "manifest.v1+json", json.dumps(content).encode()), "platform": platform}

        index = json.dumps(
            {"schemaVersion": 2, "mediaType": f"{OCI}.index.v1+json", "manifests": list(map(manifest, ARCHITECTURES))}
        )
        self.files.update({f"{IMAGES}/v2/": b"{}", f"{IMAGES}/v2/{name}/manifests/{tag}": index.encode()})
        return sha256(index.encode())


@pytest.fixture
def servers(tmp_path, monkeypatch):
    monkeypatch.setattr(registry, "ADDRESS", "127.0.0.1")
    monkeypatch.setattr("tests.cluster.upstream.Tunnel", TypedTunnel)
    result = Servers(tmp_path)
    result.add_image("pause", VERSIONS["pause"], {"pause": b"pause"})
    result.add_image("coredns/coredns", f"v{VERSIONS['coredns']}", {"coredns": b"coredns"})
    yield result
    result.stop()


def publish(servers, architectures):
    version = VERSIONS["kube_network_policies"]
    digest = servers.add_image("networking/kube-network-policies", f"v{version}", {"bin/netpol": b"netpol"})
    for architecture in architectures:
        servers.publish(
            lambda package, name: f"{package} {name}".encode(), versions=VERSIONS, architecture=architecture
        )
        servers.digests[f"kube_network_policies/{version}/{architecture}/v{version}"] = digest
    servers.describe_flannel_releases(VERSIONS)


def with_digests_of(servers, folder):
    """A copy of the example, in a collection whose official checksums are those of the stand-ins."""
    for name in (EXAMPLE, DIGESTS):
        (folder / name).parent.mkdir(parents=True)
    (folder / DIGESTS).write_text(
        "".join(f"{digest}  {name}\n" for name, digest in servers.digests.items() if "flannel" not in name)
    )
    return shutil.copy(pages.ROOT / EXAMPLE, folder / EXAMPLE)


def download(playbook, servers, folder, **variables):
    (folder / "inventory/group_vars").mkdir(parents=True, exist_ok=True)
    (folder / "inventory/group_vars/all.yml").write_text(VARIABLES)
    (folder / "inventory/hosts.yml").write_text(HOSTS)
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    environment.update(HTTPS_PROXY=servers.url, HTTP_PROXY=servers.url, SSL_CERT_FILE=str(servers.certificate))
    environment.update(ANSIBLE_CONFIG=str(pages.ROOT / "ansible.cfg"))
    command = [
        sys.executable,
        "-m",
        "ansible",
        "playbook",
        "-i",
        "inventory/hosts.yml",
        playbook,
        "-e",
        json.dumps(variables),
    ]
    result = subprocess.run(
        command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert servers.refused == []
    return result.returncode, result.stdout + result.stderr


def stored(folder):
    return {str(path.relative_to(folder / "artifacts")) for path in folder.glob("artifacts/**/*") if path.is_file()}


def found_by_a_run(folder, **source):
    """The files that a run finds and verifies for a host with all roles."""
    kinds = frozenset(["master", "etcd", "node", "containerd", "network_policy"])
    target = _plan.ArtifactTarget(
        kinds=kinds, versions=VERSIONS, architecture="arm64", destination="/opt/quorate", images=True
    )
    wanted = _plan.expand_catalogue(_component_table.build_artifact_table(), target)
    own = folder / source["source"]
    own.mkdir()
    checksums = shutil.copy(folder / "inventory/artifacts.lock.txt", own)
    settings = {
        "directory": "",
        "mirror": "",
        "delivery": "push",
        "accept_unpinned": [],
        "digests": folder / "collection" / DIGESTS,
    }
    settings.update(source, cache=str(own / "cache"), lock_file=checksums)
    resolver = ArtifactResolver(settings, check=False, progress=print, memory=RequestCache(str(own), host="m1"))
    return {entry.artifact.key for entry in resolver.resolve(wanted, everything=wanted, observed={})}


def test_fills_the_directory(servers, tmp_path, monkeypatch):
    publish(servers, ARCHITECTURES)
    playbook = with_digests_of(servers, tmp_path / "collection")

    code, output = download(playbook, servers, tmp_path, cluster_versions=UNPINNED)
    assert code == 0, output

    # A second run adds to the directory.
    code, output = download(playbook, servers, tmp_path, cluster_versions=UNPINNED, architectures="amd64,arm64")

    assert code == 0, output
    assert stored(tmp_path) == {
        f"{package}/{VERSIONS[package]}/{architecture}/{name}"
        for package, names in FILES.items()
        for name in names.split()
        for architecture in ARCHITECTURES
    }
    assert [path for path in tmp_path.glob("artifacts/**/*") if not path.stat().st_mode & 0o004] == []
    checksums = tmp_path / "inventory/artifacts.lock.txt"
    assert set(checksums.read_text().split()[1::2]) == stored(tmp_path)
    subprocess.run(["sha256sum", "--check", "--quiet", checksums], cwd=tmp_path / "artifacts", check=True)
    with tarfile.open(tmp_path / "artifacts/coredns/1.14.0/arm64/coredns.tar") as image:
        (manifest,) = json.load(image.extractfile("manifest.json"))
        assert manifest["RepoTags"] == [f"{IMAGES}/coredns/coredns:v1.14.0"]
        assert json.load(image.extractfile(manifest["Config"]))["architecture"] == "arm64"

    expected = {name for name in stored(tmp_path) if "/arm64/" in name}
    assert found_by_a_run(tmp_path, source="directory", directory=str(tmp_path / "artifacts")) == expected

    # The proxy has a certificate for this name, so it also stands in for a mirror.
    servers.files.update({f"{IMAGES}/mirror/{name}": (tmp_path / "artifacts" / name).read_bytes() for name in expected})
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("https_proxy", servers.url)
    monkeypatch.setenv("SSL_CERT_FILE", str(servers.certificate))
    mirror = {"source": "mirror", "mirror": f"https://{IMAGES}/mirror"}
    assert found_by_a_run(tmp_path, **mirror) == expected


def test_refuses_binaries_with_other_checksums(servers, tmp_path):
    publish(servers, ["amd64"])

    code, output = download(pages.ROOT / EXAMPLE, servers, tmp_path)

    assert code != 0
    assert "Do not use this file" in " ".join(output.split())
    assert stored(tmp_path) == set()


def test_refuses_an_image_with_another_digest(servers, tmp_path):
    publish(servers, ["amd64"])
    pinned = f"{IMAGES}/v2/coredns/coredns/manifests/{_version.IMAGES['coredns'].digests['1.15.0']}"
    servers.files[pinned] = servers.files[f"{IMAGES}/v2/coredns/coredns/manifests/v1.14.0"]
    playbook = with_digests_of(servers, tmp_path / "collection")

    code, output = download(playbook, servers, tmp_path, cluster_versions={"pause": "3.9", "coredns": "1.15.0"})

    assert code != 0
    assert f"GET {pinned}" in servers.requests
    assert "does not match" in " ".join(output.split())
    assert stored(tmp_path) == set()
