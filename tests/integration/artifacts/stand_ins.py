"""A proxy on loopback stands in for all servers of upstream."""

from __future__ import annotations

import json

import pytest

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from tests.cluster import registry
from tests.cluster.upstream import IMAGES, Tunnel, Upstream, archive, sha256

# The collection pins no digests for these versions of the images, so the stand-ins are accepted.
UNPINNED = {"pause": "3.9", "coredns": "1.14.0"}
VERSIONS = {**_component_table.versions("1.37"), **UNPINNED}
# Any connection to a host fails, and so does become.
HOSTS = """
all: {vars: {ansible_ssh_executable: /bin/false, ansible_become: true, ansible_become_exe: /bin/false, ansible_become_user: nobody}}
masters: {hosts: {m1: {ansible_host: 192.0.2.11}}}
workers: {hosts: {w1: {ansible_host: w1.example.com}}}
"""
ARCHITECTURES = ("amd64", "arm64")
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
