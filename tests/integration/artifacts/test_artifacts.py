"""Tests of the role artifacts with a local web server instead of the official sources. Each host is a directory on this machine."""

from __future__ import annotations

import hashlib
import http.server
import io
import json
import os
import re
import shutil
import ssl
import subprocess
import sys
import tarfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorate.kubernetes.plugins.filter.artifact_packages import artifact_packages
from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._run_memory import RequestCache
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts._sources import ArtifactResolver
from tests.self_signed import write_certificate

ROOT = Path(__file__).resolve().parents[3]
PACKAGES = _component_table.build_artifact_table()
VERSIONS = _component_table.versions(_component_table.DEFAULT_KUBERNETES)
KUBERNETES, ETCD, RUNC, FLANNEL = (VERSIONS[name] for name in ("kubernetes", "etcd", "runc", "flannel"))
CNI_PLUGINS, FLANNEL_CNI = VERSIONS["cni_plugins"], VERSIONS["flannel_cni"]
# Observation of a new arm64 host
ARM64 = {"run": "this", "platform": {"architecture": "arm64"}, "artifacts": {}}
PLAYBOOK = """
- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Observe the host
      quorate.kubernetes.host_facts:
      when: host_observation is not defined

    - name: Download the binaries
      ansible.builtin.import_role:
        name: quorate.kubernetes.artifacts
        tasks_from: install
      vars:
        artifacts_state: fetched

- hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Install the binaries
      ansible.builtin.import_role:
        name: quorate.kubernetes.artifacts
        tasks_from: install
"""
# Uses the module directly, without the role.
PLAYBOOK_WITH_MODULE = """
- hosts: all
  gather_facts: false
  tasks:
    - name: Install a program
      quorate.kubernetes.artifacts:
        packages:
          tool:
            version: "1"
            files:
              tool: {link: true}
        architecture: amd64
        destination: "{{ playbook_dir }}/opt"
        links: "{{ playbook_dir }}/bin"
        source: directory
        directory: "{{ playbook_dir }}/artifacts"
        cache: "{{ playbook_dir }}/cache"
"""


def content(package: str, architecture: str, file: str) -> bytes:
    """The content of a program on the server. It is large enough for several blocks."""
    return f"{package} {file} {VERSIONS[package]} {architecture}\n".encode() * 40_000


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


class Upstream(http.server.ThreadingHTTPServer):
    """Serves all official files: https://HOST/PATH as /HOST/PATH."""

    def __init__(self, certificate: tuple[str, str]) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificate)
        self.socket = context.wrap_socket(self.socket, server_side=True)
        self.authority = certificate[0]
        self.files: dict[str, bytes] = {}
        self.digests: dict[str, str] = {}
        self.requests: list[str] = []
        self.url = f"https://127.0.0.1:{self.server_port}/"
        for name, package in PACKAGES.items():
            for architecture in ("amd64", "arm64"):
                self._publish(name, package, architecture)

    def _publish(self, name: str, package: dict[str, Any], architecture: str) -> None:
        def path(template: str, file: str) -> str:
            machine = {"amd64": "x86_64", "arm64": "aarch64"}[architecture]
            return template.removeprefix("https://").format(
                version=VERSIONS[name], architecture=architecture, machine=machine, file=file
            )

        contents = {file: content(name, architecture, file) for file in package["files"]}
        if "member" in package:
            stream = io.BytesIO()
            with tarfile.open(fileobj=stream, mode="w:gz", compresslevel=1) as archive:
                for file, data in contents.items():
                    member = tarfile.TarInfo(path(package["member"], file))
                    member.size = len(data)
                    archive.addfile(member, io.BytesIO(data))
            published = {path(package["url"], ""): stream.getvalue()}
        else:
            published = (
                {path(package["url"], file): data for file, data in contents.items()} if "url" in package else {}
            )
        self.files |= published
        names = {url: f"{name}/{VERSIONS[name]}/{architecture}/{url.rsplit('/', 1)[1]}" for url in published}
        self.digests |= {names[url]: sha256(data) for url, data in published.items()}
        if "checksum" in package:
            for file in contents:
                listed = path(package["checksum"], file)
                lines = [
                    f"{sha256(data)}  {url.rsplit('/', 1)[1]}\n" for url, data in published.items() if listed != url
                ]
                bare = listed.removesuffix(".sha256")
                self.files[listed] = (
                    sha256(published[bare]).encode()
                    if bare in published
                    else self.files.get(listed, b"") + "".join(lines).encode()
                )

    def mirror(self, architecture: str) -> str:
        """Serve the same programs in the layout of a mirror. Return its URL."""
        for name, package in PACKAGES.items():
            for file in package["files"]:
                self.files[f"mirror/{name}/{VERSIONS[name]}/{architecture}/{file}"] = content(name, architecture, file)
        return self.url + "mirror"


class Handler(http.server.BaseHTTPRequestHandler):
    server: Upstream

    def do_GET(self) -> None:
        self.server.requests.append(f"{self.command} {self.path[1:]}")
        data = self.server.files.get(self.path[1:])
        self.send_response(404 if data is None else 200)
        self.send_header("Content-Length", str(len(data or b"")))
        self.end_headers()
        if data and self.command == "GET":
            self.wfile.write(data)

    do_HEAD = do_GET  # noqa: N815 - the name that http.server looks for

    def log_message(self, *_arguments: Any) -> None:
        """Print nothing."""


class Site:
    """An inventory with hosts on this machine. Each host has its own directory."""

    def __init__(self, folder: Path, upstream: Upstream) -> None:
        self.folder = folder
        self.upstream = upstream
        self.lock = folder / "inventory/artifacts.lock.txt"
        self.hosts: dict[str, dict[str, Any]] = {}
        (folder / "inventory").mkdir()
        (folder / "state").mkdir()
        (folder / "play.yml").write_text(PLAYBOOK)
        # Leave out flannel, like the checksums in the collection.
        known = {name: digest for name, digest in upstream.digests.items() if not name.startswith("flannel")}
        (folder / "digests.txt").write_text("".join(f"{digest}  {name}\n" for name, digest in known.items()))
        # Use the URLs of the test server, and create no links in /usr/local/bin of this machine.
        self._extra = {name: self._local(package) for name, package in PACKAGES.items()}

    def _local(self, package: dict[str, Any]) -> dict[str, Any]:
        addresses: dict[str, Any] = {
            key: package[key].replace("https://", self.upstream.url) for key in ("url", "checksum") if key in package
        }
        return {**addresses, "files": {file: {"link": False} for file in package["files"]}}

    def host(self, name: str, *kinds: str, **variables: Any) -> None:
        topology = {
            "run": "this",
            "hosts": {name: {"kinds": list(kinds)}},
            "versions": VERSIONS,
            "binaries": {"kubernetes": f"{self.folder}/{name}/kubernetes/1"},
            "directory": str(self.folder / "inventory"),
        }
        common = {
            "ansible_connection": "local",
            "ansible_python_interpreter": sys.executable,
            "ansible_remote_tmp": f"{self.folder}/tmp",
        }
        self.hosts[name] = {**common, "cluster_topology": topology, **variables}

    def run(self, *arguments: str, code: int = 0, **variables: Any) -> str:
        (self.folder / "inventory/hosts.json").write_text(json.dumps({"all": {"hosts": self.hosts}}))
        command = [
            "ansible-playbook",
            "-v",
            "-i",
            str(self.folder / "inventory"),
            str(self.folder / "play.yml"),
            *arguments,
        ]
        settings = {
            "artifacts_cache": str(self.folder / "cache"),
            "__artifacts_digests": str(self.folder / "digests.txt"),
        }
        extra = {"artifacts_extra": self._extra, **settings, **variables}
        # Mount a temporary /var/lib, so that the role does not write its state to this machine.
        isolated = ["unshare", "--mount", "sh", "-c", f'mount --bind {self.folder}/state /var/lib && exec "$@"', "sh"]
        environment = {
            **os.environ,
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "no_proxy": "*",
            "SSL_CERT_FILE": self.upstream.authority,
        }
        environment["PATH"] = f"{Path(sys.executable).parent}:{environment['PATH']}"
        done = subprocess.run(
            [*isolated, *command, "--extra-vars", json.dumps(extra)],
            cwd=ROOT,
            env=environment,
            capture_output=True,
            text=True,
            timeout=180,
            check=False,
        )
        assert done.returncode == code, done.stdout + done.stderr
        assert "[WARNING]" not in done.stderr, done.stderr
        return done.stdout

    def installed(self, name: str) -> set[str]:
        return {str(path.relative_to(self.folder / name)) for path in (self.folder / name).glob("*/*/*")}


@pytest.fixture
def upstream(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Upstream]:
    server = Upstream(write_certificate(tmp_path_factory.mktemp("tls")))
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    yield server
    server.shutdown()
    server.server_close()


@pytest.fixture
def site(tmp_path: Path, upstream: Upstream) -> Site:
    return Site(tmp_path, upstream)


def counts(output: str, host: str) -> dict[str, int]:
    recap = next(line for line in output.splitlines() if re.match(rf"{host} +:", line))
    return {key: int(number) for key, number in re.findall(r"(\w+)=(\d+)", recap)}


def executions(output: str) -> list[int]:
    return [int(number) for number in re.findall(r"executions: (\d+)", output)]


def test_official_files(site: Site, upstream: Upstream) -> None:
    """Check mode, installation, run without changes, and repair of a modified file."""
    site.host("etcd1", "etcd")

    output = site.run("--check", "--diff")
    assert "+ " in output
    assert f"etcd/{ETCD}/etcdutl (sha256 not known before the download" in output
    assert counts(output, "etcd1")["changed"] == 1
    assert not [entry for entry in upstream.requests if entry.startswith("GET") and entry.endswith(".gz")]
    assert not site.lock.exists()
    assert site.installed("etcd1") == set()
    assert not list(site.folder.glob("cache/official"))

    output = site.run()
    assert counts(output, "etcd1")["changed"] == 1
    assert executions(output) == [0, 1]
    assert site.installed("etcd1") == {f"etcd/{ETCD}/etcd", f"etcd/{ETCD}/etcdctl", f"etcd/{ETCD}/etcdutl"}
    path = site.folder / f"etcd1/etcd/{ETCD}/etcdctl"
    assert path.read_bytes() == content("etcd", "amd64", "etcdctl")
    assert path.stat().st_mode & 0o7777 == 0o755
    sums = subprocess.run(
        ["sha256sum", "--check", "--quiet", site.lock], cwd=site.folder / "cache/official", check=False
    )
    assert sums.returncode == 0, "sha256sum does not agree with the checksum file"
    assert not list(site.folder.glob("cache/bundles/*"))
    assert not list(site.folder.glob("tmp/*"))

    upstream.requests.clear()
    shutil.rmtree(site.folder / "cache")
    output = site.run()
    assert counts(output, "etcd1")["changed"] == 0
    assert executions(output) == [0, 0]
    assert upstream.requests == [], "files were requested although the host has them"

    path.write_bytes(b"altered")
    inode = (path.parent / "etcd").stat().st_ino
    output = site.run("--diff")
    assert re.findall(r"^[+~] .*", output, re.M) == [
        next(line for line in output.splitlines() if line.startswith(f"~ {path} (sha256"))
    ]
    assert path.read_bytes() == content("etcd", "amd64", "etcdctl")
    assert (path.parent / "etcd").stat().st_ino == inode
    assert counts(site.run(), "etcd1")["changed"] == 0


def test_preview_asks_once_for_all_hosts(site: Site, upstream: Upstream) -> None:
    for name in ("etcd1", "etcd2", "etcd3"):
        site.host(name, "etcd")
    for runs in (1, 2):
        site.run("--check")
        assert [request.split()[0] for request in upstream.requests] == ["HEAD"] * runs


def test_both_architectures(site: Site) -> None:
    """Each host gets the files of its architecture."""
    site.host("master1", "master", "node", "containerd")
    site.host("worker1", "worker", "node", "containerd", host_observation=ARM64)
    site.run(artifacts_accept_unpinned=["flannel", "flannel_cni"])
    assert (site.folder / f"master1/kubernetes/{KUBERNETES}/kube-apiserver").read_bytes() == content(
        "kubernetes", "amd64", "kube-apiserver"
    )
    assert (site.folder / f"worker1/flannel_cni/{FLANNEL_CNI}/flannel").read_bytes() == content(
        "flannel_cni", "arm64", "flannel"
    )
    assert (site.folder / f"worker1/cni_plugins/{CNI_PLUGINS}/portmap").read_bytes() == content(
        "cni_plugins", "arm64", "portmap"
    )
    assert len(site.installed("master1")) == 18
    assert len(site.installed("worker1")) == 14


def test_wrong_checksum_stops_the_run_for_all_hosts(site: Site, upstream: Upstream) -> None:
    site.host("etcd1", "etcd")
    site.host("worker1", "worker", "node", "containerd", host_observation=ARM64)
    path = next(path for path in upstream.files if path.endswith("runc.arm64"))
    upstream.files[path] = b"tampered"
    output = site.run(code=2, artifacts_accept_unpinned=["flannel", "flannel_cni"], artifacts_delivery="push")
    assert (
        f"the list of official files in this collection expects SHA-256 {upstream.digests[f'runc/{RUNC}/arm64/runc.arm64']}"
        in output
    )
    assert site.installed("etcd1") == set()
    assert not site.lock.exists() or "runc" not in site.lock.read_text()


def test_files_without_a_known_checksum(site: Site, upstream: Upstream) -> None:
    """They stop the run before the download. After the user has accepted them, the lock file pins them."""
    site.host("etcd1", "etcd")
    site.host("worker1", "worker", "node", "containerd")
    for arguments in (["--check"], []):
        output = site.run(*arguments, code=2)
        assert f"are not known: flannel/{FLANNEL}/amd64/flanneld, flannel_cni/{FLANNEL_CNI}/amd64/flannel. " in output
        assert f"artifacts_accept_unpinned: [flannel={FLANNEL}, flannel_cni={FLANNEL_CNI}]" in output
        assert re.search(
            rf"ansible-playbook -i (?!INVENTORY)\S+ quorate.kubernetes.pin -e pin_versions=flannel={FLANNEL},", output
        )
        assert not [entry for entry in upstream.requests if "flannel" in entry]
        assert site.installed("etcd1") == set()

    site.run(artifacts_accept_unpinned=[f"flannel={FLANNEL}", "flannel_cni"])
    assert f"flannel/{FLANNEL}/flanneld" in site.installed("worker1")
    shutil.rmtree(site.folder / "cache")
    (site.folder / f"worker1/flannel/{FLANNEL}/flanneld").unlink()
    assert counts(site.run(), "worker1")["changed"] == 1, "the file was not installed again"


def test_pull_from_a_mirror(site: Site, upstream: Upstream) -> None:
    site.host("etcd1", "etcd")
    settings: dict[str, Any] = {
        "artifacts_source": "mirror",
        "artifacts_mirror": upstream.mirror("amd64"),
    }
    output = site.run(artifacts_accept_unpinned=["etcd"], **settings)
    assert executions(output) == [0, 1]
    assert (site.folder / f"etcd1/etcd/{ETCD}/etcd").read_bytes() == content("etcd", "amd64", "etcd")
    assert counts(site.run(**settings), "etcd1")["changed"] == 0
    (site.folder / f"etcd1/etcd/{ETCD}/etcd").unlink()
    upstream.files[f"mirror/etcd/{ETCD}/amd64/etcd"] = b"tampered"
    shutil.rmtree(site.folder / "cache")
    output = site.run(code=2, **settings)
    assert "Put the file that is pinned on the mirror" in output
    assert f"etcd/{ETCD}/etcd" not in site.installed("etcd1")


def test_images_from_a_directory(site: Site) -> None:
    folder = site.folder / "artifacts"
    for name, package in PACKAGES.items():
        for file in package["files"]:
            path = folder / name / VERSIONS[name] / "amd64" / file
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content(name, "amd64", file))
    site.host("worker1", "worker", "node", "containerd")
    settings: dict[str, Any] = {"artifacts_source": "directory", "artifacts_directory": str(folder)}
    site.run(**settings)
    image = site.folder / "worker1/pause/3.10/pause.tar"
    assert image.read_bytes() == content("pause", "amd64", "pause.tar")
    assert image.stat().st_mode & 0o7777 == 0o644
    assert counts(site.run(**settings), "worker1")["changed"] == 0

    (folder / f"runc/{RUNC}/amd64/runc").write_bytes(b"another build of the same version")
    for arguments in (["--check"], []):
        assert f"runc/{RUNC}/amd64/runc:" in site.run(*arguments, code=2, **settings)


def test_module_without_the_role(site: Site) -> None:
    """Without host facts, the module first checks the host."""
    site.host("host1")
    (site.folder / "play.yml").write_text(PLAYBOOK_WITH_MODULE)
    source = site.folder / "artifacts/tool/1/amd64/tool"
    source.parent.mkdir(parents=True)
    source.write_bytes(b"tool")
    link = site.folder / "bin/tool"

    assert executions(site.run("--check")) == [1]
    assert not (site.folder / "opt").exists()
    output = site.run()
    assert executions(output) == [2]
    assert link.resolve().read_bytes() == b"tool"
    output = site.run()
    assert executions(output) == [1]
    assert counts(output, "host1")["changed"] == 0

    link.unlink()
    link.write_text("not managed")
    assert counts(site.run(), "host1")["changed"] == 0
    assert link.read_text() == "not managed"


def find_crictl(extra: dict[str, Any], runtime: str = "containerd") -> list[_plan.Artifact]:
    target = _plan.ArtifactTarget(frozenset({"node", runtime}), VERSIONS, "amd64", "/opt", images=False)
    return [
        artifact for artifact in _plan.expand_catalogue(artifact_packages(extra), target) if artifact.file == "crictl"
    ]


@pytest.mark.parametrize(
    ("extra", "runtime", "packages"),
    [
        ({}, "docker", ["cri_tools"]),
        ({}, "crio", ["crio"]),
        ({"crictl": {"version": "1.30.0", "files": {"crictl": {"link": True}}}}, "containerd", ["crictl"]),
        ({"cni_plugins": {"url": "https://example.com/cni.tgz"}}, "containerd", []),
    ],
)
def test_node_gets_at_most_one_crictl(extra: dict[str, Any], runtime: str, packages: list[str]) -> None:
    assert [artifact.package for artifact in find_crictl(extra, runtime)] == packages


@pytest.mark.parametrize(
    ("source", "delivery"),
    [("official", "push"), ("official", "pull"), ("mirror", "push"), ("mirror", "pull"), ("directory", "push")],
)
def test_crictl_may_be_absent_but_not_altered(
    site: Site, upstream: Upstream, source: str, delivery: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("no_proxy", "*")
    monkeypatch.setenv("SSL_CERT_FILE", upstream.authority)
    [crictl] = find_crictl({"cri_tools": site._local(PACKAGES["cri_tools"])})
    program = content("cri_tools", "amd64", "crictl")
    settings = {
        "source": source,
        "delivery": delivery,
        "mirror": upstream.mirror("amd64"),
        "directory": str(site.folder),
        "lock_file": str(site.lock),
        "digests": str(site.folder / "digests.txt"),
        "accept_unpinned": [],
    }

    def resolve(run: str) -> list[str]:
        memory = RequestCache(str(site.folder / run), host="w1")
        resolver = ArtifactResolver(
            {**settings, "cache": str(site.folder / run / "cache")}, check=False, progress=print, memory=memory
        )
        return [entry.digest for entry in resolver.resolve([crictl], everything=[crictl], observed={})]

    with monkeypatch.context() as empty:
        empty.setattr(upstream, "files", {})
        assert resolve("unpinned") == []
        site.lock.write_text(f"{sha256(program)}  {crictl.key}\n")
        assert resolve("absent") == []
    (site.folder / crictl.key).parent.mkdir(parents=True)
    (site.folder / crictl.key).write_bytes(program)
    assert resolve("present") == [sha256(program)]
    # With pull, the host verifies its download.
    if delivery == "push":
        site.lock.write_text(f"{sha256(b'other')}  {crictl.key}\n")
        with pytest.raises(_plan.ArtifactError, match=sha256(program)):
            resolve("altered")
