"""Servers that stand in for upstream: its addresses, archives, checksum files and redirects, with the programs of the lab.

Clients reach them as an HTTPS proxy, which answers for upstream's names itself and connects to nothing. The layout is written out here, and is not taken
from the collection, so that a wrong address or path in the collection fails.
"""

from __future__ import annotations

import functools
import hashlib
import io
import json
import posixpath
import subprocess
import tarfile
from collections.abc import Callable, Mapping
from pathlib import Path

from tests.web_server import Handler, Web, tls_context

from . import registry

KUBERNETES, KUBERNETES_FILES = "dl.k8s.io", "cdn.dl.k8s.io"
GITHUB, GITHUB_FILES = "github.com", "release-assets.githubusercontent.com"
GITHUB_API = "api.github.com"
IMAGES = "registry.k8s.io"
NAMES = (KUBERNETES, KUBERNETES_FILES, GITHUB, GITHUB_FILES, GITHUB_API, IMAGES)

Programs = Callable[[str, str], bytes]
"""Returns a file of a package."""


class Tunnel(Handler):
    """Takes the request CONNECT, and then the request inside the tunnel."""

    server: Upstream

    @property
    def key(self) -> str:
        return f"{self.headers['Host']}{self.path}"

    def do_CONNECT(self) -> None:  # noqa: N802 - the name that http.server looks for
        if self.path not in [f"{name}:443" for name in self.server.names]:
            self.server.refused.append(self.path)
            self.send_error(403)
            return
        self.send_response(200)
        self.end_headers()
        with self.server.context.wrap_socket(self.connection, server_side=True) as connection:
            type(self)(connection, self.client_address, self.server)
        self.close_connection = True


class Upstream(Web):
    """The proxy. It knows files as HOST/PATH.

    Attributes:
        certificate: the certificate of all of upstream's names, which clients have to trust.
        digests: SHA-256 of each published file, by the name that it has in roles/artifacts/files/digests.txt.
        refused: other servers that clients have asked for.
    """

    def __init__(
        self, folder: Path, *, further_names: tuple[str, ...] = (), handler: type[Tunnel] | None = None
    ) -> None:
        self.names = (*NAMES, *further_names)
        self.certificate, key = folder / "upstream.crt", folder / "upstream.key"
        names = ["-subj", "/CN=upstream", "-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in self.names)]
        new_key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", str(key)]
        subprocess.run(
            ["openssl", "req", "-x509", "-days=1", *new_key, *names, "-out", self.certificate],
            check=True,
            capture_output=True,
        )
        self.context = tls_context((str(self.certificate), str(key)))
        self.digests: dict[str, str] = {}
        self.refused: list[str] = []
        super().__init__(address=registry.ADDRESS, handler=handler or Tunnel)

    def redirect(self, key: str) -> str | None:
        # registry.k8s.io stores nothing itself.
        host, _slash, path = key.partition("/")
        return f"https://{registry.HOST}/{path}" if host == IMAGES else super().redirect(key)

    def stored_at(self, name: str) -> str:
        """The key of the published file with this name, after its redirect."""
        (key,) = [
            target.removeprefix("https://")
            for source, target in self.redirects.items()
            if posixpath.basename(source) == name
        ]
        return key

    def publish(
        self, programs: Programs, *, versions: Mapping[str, str], architecture: str, compression: int = 0
    ) -> None:
        """Publish what a cluster with containerd needs. `compression` is the level of gzip for archives."""
        pack = functools.partial(archive, compression=compression)

        def files(package: str, *names: str, prefix: str = "") -> dict[str, bytes]:
            return {prefix + name: programs(package, name) for name in names}

        def release(package: str, project: str, name: str, content: bytes, *, checksums: str = "") -> None:
            folder = f"{GITHUB}/{project}/releases/download/v{versions[package]}"
            digest = self.digests[f"{package}/{versions[package]}/{architecture}/{name}"] = sha256(content)
            assets = {name: content}
            if checksums:
                others = "" if checksums.startswith(name) else f"{'0' * 64}  {name.replace(architecture, 's390x')}\n"
                assets[checksums] = f"{others}{digest}  {name}\n".encode()
            for asset, data in assets.items():
                self._add(f"{folder}/{asset}", data, at=f"{GITHUB_FILES}/{sha256(data)[:16]}?signature=lab")

        path = f"v{versions['kubernetes']}/bin/linux/{architecture}"
        for name in ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl"):
            content = programs("kubernetes", name)
            digest = self.digests[f"kubernetes/{versions['kubernetes']}/{architecture}/{name}"] = sha256(content)
            for file, data in {name: content, f"{name}.sha256": digest.encode()}.items():
                self._add(f"{KUBERNETES}/{path}/{file}", data, at=f"{KUBERNETES_FILES}/release/{path}/{file}")

        name = f"etcd-v{versions['etcd']}-linux-{architecture}"
        members = {f"{name}/README.md": b"etcd", **files("etcd", "etcd", "etcdctl", "etcdutl", prefix=f"{name}/")}
        release("etcd", "etcd-io/etcd", f"{name}.tar.gz", pack(members), checksums="SHA256SUMS")

        name = f"containerd-{versions['containerd']}-linux-{architecture}.tar.gz"
        members = {
            **files("containerd", "containerd", "containerd-shim-runc-v2", "ctr", prefix="bin/"),
            "bin/containerd-stress": b"unused",
        }
        release("containerd", "containerd/containerd", name, pack(members), checksums=f"{name}.sha256sum")

        release(
            "runc", "opencontainers/runc", f"runc.{architecture}", programs("runc", "runc"), checksums="runc.sha256sum"
        )

        name = f"cni-plugins-linux-{architecture}-v{versions['cni_plugins']}.tgz"
        members = {
            "./LICENSE": b"text",
            **files("cni_plugins", "bridge", "firewall", "host-local", "loopback", "portmap", prefix="./"),
        }
        release("cni_plugins", "containernetworking/plugins", name, pack(members), checksums=f"{name}.sha256")

        name = f"crictl-v{versions['cri_tools']}-linux-{architecture}.tar.gz"
        release(
            "cri_tools",
            "kubernetes-sigs/cri-tools",
            name,
            pack(files("cri_tools", "crictl")),
            checksums=f"{name}.sha256",
        )

        members = {**files("flannel", "flanneld"), "mk-docker-opts.sh": b"unused", "README.md": b"flannel"}
        release(
            "flannel",
            "flannel-io/flannel",
            f"flannel-v{versions['flannel']}-linux-{architecture}.tar.gz",
            pack(members),
        )
        release("flannel_cni", "flannel-io/cni-plugin", f"flannel-{architecture}", programs("flannel_cni", "flannel"))

    def describe_flannel_releases(self, versions: Mapping[str, str]) -> None:
        """Let the API of GitHub list the published files of flannel with their digests."""
        for package, project in (("flannel", "flannel"), ("flannel_cni", "cni-plugin")):
            assets = [
                {"name": posixpath.basename(key), "digest": f"sha256:{digest}"}
                for key, digest in self.digests.items()
                if key.startswith(f"{package}/{versions[package]}/")
            ]
            release = f"{GITHUB_API}/repos/flannel-io/{project}/releases/tags/v{versions[package]}"
            self.files[release] = json.dumps({"assets": assets}).encode()

    def _add(self, key: str, content: bytes, *, at: str) -> None:
        self.redirects[key] = f"https://{at}"
        self.files[at] = content


def sha256(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def archive(members: Mapping[str, bytes], *, compression: int = 0) -> bytes:
    """A tar.gz. By default it is not made smaller, to save time."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w:gz", compresslevel=compression) as content:
        for name, data in members.items():
            member = tarfile.TarInfo(name)
            member.size, member.mode = len(data), 0o755
            content.addfile(member, io.BytesIO(data))
    return stream.getvalue()
