"""The playbooks bundle and check_bundle, and the installation from a bundle. A proxy on loopback stands in for upstream. pip uses its index."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tarfile
from importlib import metadata

import pytest
import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts import _plan
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._define._artifacts import (
    _bundle_contents,
    _cache,
    _skopeo,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._operations._bundle import _control
from tests.cluster.registry import run_empty_registry
from tests.cluster.upstream import IMAGES, sha256
from tests.integration.charts.conftest import ControlNode
from tests.manual import pages

from . import stand_ins
from .stand_ins import FILES, HOSTS, UNPINNED, VERSIONS, publish

# A fixture.
servers = stand_ins.servers

pytestmark = [pytest.mark.long, pytest.mark.skipif(not shutil.which("skopeo"), reason="needs skopeo")]

PAGE = pages.DOCS / "downloads.md"
SECRET = "a passphrase that stays at home"
OWN_IMAGE = f"{IMAGES}/shop/web:2"


@pytest.fixture(scope="module")
def wheels(tmp_path_factory):
    """The proxy answers only for upstream, so pip gets its files from a directory."""
    folder = tmp_path_factory.mktemp("wheels")
    _control.download_wheels(
        folder,
        ansible=metadata.version("ansible-core"),
        python=_bundle_contents.get_python_version(),
        architecture=_bundle_contents.get_architecture(),
    )
    return folder


class Side:
    """A cluster directory on the connected machine."""

    def __init__(self, folder, upstream, wheels, **variables):
        self.folder, self.upstream = folder, upstream
        (block,) = [block for block in pages.to_run(PAGE, "bundle") if block.path]
        own = {
            "cluster_versions": UNPINNED,
            "artifacts_cache": str(folder / "cache"),
            "pki_passphrase": SECRET,
            "bundle_package_hosts": [],
        }
        (folder / block.path).parent.mkdir(parents=True)
        (folder / block.path).write_text(yaml.safe_dump({**yaml.safe_load(block.text), **own, **variables}))
        (folder / "inventory/hosts.yml").write_text(HOSTS)
        self.environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        self.environment.update(
            HTTPS_PROXY=upstream.url, HTTP_PROXY=upstream.url, SSL_CERT_FILE=str(upstream.certificate)
        )
        self.environment.update(
            ANSIBLE_CONFIG=str(pages.ROOT / "ansible.cfg"), PIP_NO_INDEX="1", PIP_FIND_LINKS=str(wheels)
        )

    def run(self, playbook, *arguments, code=0):
        command = [
            sys.executable,
            "-m",
            "ansible",
            "playbook",
            "-i",
            "inventory/hosts.yml",
            f"quorate.kubernetes.{playbook}",
            *arguments,
        ]
        done = subprocess.run(
            command,
            cwd=self.folder,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        assert (done.returncode, self.upstream.refused) == (code, []), done.stdout + done.stderr
        return " ".join((done.stdout + done.stderr).split())

    def names(self, prefix):
        with tarfile.open(self.folder / "bundle.tar") as archive:
            return {
                name.removeprefix(f"bundle/{prefix}")
                for name in archive.getnames()
                if name.startswith(f"bundle/{prefix}")
            }


def own_builds(**more):
    """The stand-ins do not have the official checksums."""
    names = [*FILES, "crio"]
    return {
        "artifacts_extra": {name: {"official": False} for name in names},
        "artifacts_accept_unpinned": names,
        **more,
    }


def keys(architecture):
    return {
        f"{package}/{VERSIONS[package]}/{architecture}/{name}"
        for package, names in FILES.items()
        for name in names.split()
    }


def test_from_upstream_to_an_empty_control_node(servers, wheels, tmp_path):
    publish(servers, ["amd64"])
    digest = servers.add_image("shop/web", "2", {"web": b"web"})
    servers.files[f"{IMAGES}/v2/shop/web/manifests/sha256:{digest}"] = servers.files[
        f"{IMAGES}/v2/shop/web/manifests/2"
    ]
    side = Side(tmp_path / "near", servers, wheels, **own_builds(bundle_images=[f"{OWN_IMAGE}@sha256:{digest}"]))
    archive = side.folder / "bundle.tar"

    assert "changed=1" in side.run("bundle", "--check")
    assert {path.name for path in side.folder.glob("*/*") if path.parent.name == "inventory"} == {
        "group_vars",
        "hosts.yml",
    }
    assert not archive.exists()

    output = side.run("bundle")

    content = archive.read_bytes()
    assert sha256(content) in output
    assert SECRET.encode() not in content
    (own,) = side.names("artifacts/") - keys("amd64")
    assert set((side.folder / "inventory/artifacts.lock.txt").read_text().split()[1::2]) == side.names("artifacts/")
    assert "changed=1" not in side.run("bundle") + side.run("bundle", "--check")
    assert archive.read_bytes() == content
    refusal = side.run("check_bundle", "-e", "node_metrics=true", "-e", "bundle_python=3.11", code=2)
    assert "it lacks artifacts/node_exporter/" in refusal
    assert "bundle_python is 3.11" in refusal

    # The other side has a Python without Ansible, and the blocks of the page.
    far, tools = tmp_path / "far", tmp_path / "tools"
    shutil.copytree(side.folder / "inventory", far / "inventory")
    shutil.copy(archive, far)
    tools.mkdir()
    (tools / "python3").symlink_to(os.path.realpath(sys.executable))
    install = pages.to_run(PAGE, "air_gap")[0].text
    script = f"{install}\n(cd bundle && sha256sum --check --quiet SHA256SUMS)\nansible-playbook -i inventory/hosts.yml quorate.kubernetes.check_bundle"
    empty = {"HOME": str(far), "PATH": f"{tools}:/usr/bin:/bin", "LANG": "C.UTF-8"}
    done = subprocess.run(
        ["sh", "-ec", script], cwd=far, env=empty, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert "is intact, and has all" in done.stdout
    with tarfile.open(far / "bundle/artifacts" / own) as image:
        assert json.load(image.extractfile("manifest.json"))[0]["RepoTags"] == [OWN_IMAGE]

    checksums = side.folder / "inventory/artifacts.lock.txt"
    checksums.write_text(checksums.read_text().replace(sha256(b"runc runc"), "0" * 64))
    assert "amd64/runc does not match its checksum in" in side.run("check_bundle", code=2)


def test_mirror_pool_registry_and_a_further_version(servers, wheels, tmp_path):
    previous = {**_component_table.versions("1.36"), **UNPINNED}
    for package, about in _component_table.build_artifact_table().items():
        for version in dict.fromkeys([VERSIONS.get(package), previous.get(package)]):
            for name in [
                f"{package}/{version}/{architecture}/{file}"
                for file in about["files"]
                for architecture in ("amd64", "arm64")
            ]:
                servers.files[f"{IMAGES}/mirror/{name}"] = name.encode()
    pool = {"names": "web-*", "network": "192.0.2.0/24", "maximum": 3, "architectures": ["arm64"]}
    variables = {
        "artifacts_source": "mirror",
        "artifacts_mirror": f"https://{IMAGES}/mirror",
        "artifacts_delivery": "pull",
        "artifacts_images": "archives",
        "bundle_versions": [previous["kubernetes"]],
        "cluster_pools": {
            "web": {**pool, "settings": {"container_runtime_name": "crio", "artifacts_images": "registry"}}
        },
    }
    side = Side(tmp_path, servers, wheels, **own_builds(**variables))

    (tmp_path / "inventory/cluster_versions.txt").write_text("runc 1.4.0\n")
    servers.files[f"{IMAGES}/mirror/runc/1.4.0/amd64/runc"] = b"the runc that runs"

    side.run("bundle", "-e", "cluster_remote=none")

    assert side.names("control/bin/") == {"rclone"}
    found = side.names("artifacts/")
    assert (
        keys("amd64") | {f"kubernetes/{previous['kubernetes']}/amd64/kubelet", f"crio/{VERSIONS['crio']}/arm64/crio"}
        <= found
    )
    assert "runc/1.4.0/amd64/runc" in found
    assert [
        name for name in found if "/arm64/" in name and name.endswith(("kube-apiserver", "etcd", "containerd", ".tar"))
    ] == []
    with tarfile.open(tmp_path / "bundle.tar") as archive:
        index = archive.extractfile(f"bundle/images/{IMAGES}/pause:3.9/manifest.json").read()
    assert index == servers.files[f"{IMAGES}/v2/pause/manifests/3.9"]
    side.run("check_bundle")

    subprocess.run(["tar", "-xf", "bundle.tar", "bundle/images"], cwd=tmp_path, check=True)
    (push,) = [block.text for block in pages.to_run(PAGE, "fill-registry")]
    with run_empty_registry(tmp_path / "registry") as address:
        subprocess.run(
            [*push.replace("registry.example.com", address).split(), "--dest-tls-verify=false"],
            cwd=tmp_path,
            check=True,
        )
        pinned = f"docker://{address}/{IMAGES}/pause@sha256:{sha256(index)}"
        assert subprocess.check_output(["skopeo", "inspect", "--raw", "--tls-verify=false", pinned]) == index


def test_image_of_another_architecture_is_refused(servers, tmp_path, monkeypatch):
    only = json.loads(servers.files[f"{IMAGES}/v2/pause/manifests/3.9"])["manifests"][0]
    servers.files[f"{IMAGES}/v2/pause/manifests/1"] = servers.files[f"{IMAGES}/v2/pause/manifests/{only['digest']}"]
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    for name, value in {
        "HTTPS_PROXY": servers.url,
        "HTTP_PROXY": servers.url,
        "SSL_CERT_FILE": str(servers.certificate),
    }.items():
        monkeypatch.setenv(name, value)
    target = _plan.ArtifactTarget(
        kinds=None, versions={"pause": "1"}, architecture="arm64", destination="/opt", images=True
    )
    (artifact,) = _plan.expand_catalogue({"pause": _component_table.build_artifact_table()["pause"]}, target)
    cache, image = _cache.ArtifactCache(str(tmp_path / "cache")), f"{IMAGES}/pause:1"
    with pytest.raises(_plan.ArtifactError, match="only for amd64"):
        _skopeo.fetch_archive(
            artifact, pulled=image, tagged=image, lock_file=_cache.ChecksumFile("", cache), cache=cache, progress=print
        )


def test_charts_and_helm_cross_the_air_gap(servers, wheels, tmp_path):
    publish(servers, ["amd64"])
    far = ControlNode(tmp_path / "far")
    far.helm("package", "shop", "--destination=packed")
    far.helm("repo", "index", "packed")
    servers.files |= {f"{IMAGES}/charts/{path.name}": path.read_bytes() for path in far.folder.glob("packed/*")}
    row = {"chart": "shop", "repository": f"https://{IMAGES}/charts", "version": "1.0.0", "namespace": "shop"}
    rows = {"shop": row, "later": {**row, "version": "2.0.0", "enabled": False}}
    side = Side(tmp_path / "near", servers, wheels, **own_builds(addons_extra=rows, addons_helm=str(far.binary)))

    assert "only if bundle_images lists them" in side.run("bundle")

    assert side.names("artifacts/") - keys("amd64") == {"chart-shop.shop/1.0.0/all/shop.tgz"}
    assert "changed=1" not in side.run("bundle", "--check") + side.run("check_bundle")
    newer = {**row, "version": "1.1.0"}
    assert "it lacks artifacts/chart-shop.shop/1.1.0/" in side.run(
        "check_bundle", "-e", json.dumps({"addons_extra": {"shop": newer}}), code=2
    )
    subprocess.run(["tar", "-xf", side.folder / "bundle.tar"], cwd=far.folder, check=True)
    shutil.copy(side.folder / "inventory/artifacts.lock.txt", far.folder)
    far.variables["artifacts_bundle"] = str(far.folder / "bundle")
    # It does not trust this proxy, so a download would fail.
    far.environment["HTTPS_PROXY"] = servers.url
    assert "create Deployment shop" in far.run(row=row, helm="bundle/control/bin/helm", check=True)["output"]
    assert "Write a new bundle" in far.refusal(row=newer, stop_after="checks")


def test_binaries_with_other_checksums_are_refused(servers, wheels, tmp_path):
    publish(servers, ["amd64"])
    side = Side(tmp_path, servers, wheels, cluster_versions={"pause": "3.9", "coredns": "1.14.0"})
    assert "Do not use this file" in side.run("bundle", code=2)
    assert not (tmp_path / "bundle.tar").exists()


def test_image_with_another_digest_is_refused(servers, tmp_path, monkeypatch):
    pinned = f"coredns/coredns@{_version.IMAGES['coredns'].digests['1.15.0']}"
    address = f"{IMAGES}/v2/{pinned.replace('@', '/manifests/')}"
    servers.files[address] = servers.files[f"{IMAGES}/v2/coredns/coredns/manifests/v1.14.0"]
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("HTTPS_PROXY", servers.url)
    monkeypatch.setenv("HTTP_PROXY", servers.url)
    monkeypatch.setenv("SSL_CERT_FILE", str(servers.certificate))
    target = _plan.ArtifactTarget(
        kinds=None, versions={"coredns": "1.15.0"}, architecture="amd64", destination="/opt", images=True
    )
    (artifact,) = _plan.expand_catalogue({"coredns": _component_table.build_artifact_table()["coredns"]}, target)
    cache = _cache.ArtifactCache(str(tmp_path / "cache"))
    with pytest.raises(_plan.ArtifactError, match="does not match"):
        _skopeo.fetch_archive(
            artifact,
            pulled=f"{IMAGES}/{pinned}",
            tagged=f"{IMAGES}/coredns/coredns:v1.15.0",
            lock_file=_cache.ChecksumFile(str(tmp_path / "artifacts.lock.txt"), cache),
            cache=cache,
            progress=print,
        )
    assert f"GET {address}" in servers.requests
