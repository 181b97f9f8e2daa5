"""A cluster with the default source and the default versions: programs from upstream's addresses, and images from registry.k8s.io.

The lab's builds do not have the official digests. So the tests replace these digests, and nothing else of the collection.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import posixpath
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
from testinfra.host import Host

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from lab import platform
from tests import web_server
from tests.cluster import registry, tls
from tests.cluster.hosts import run_command
from tests.cluster.lab_command import ROOT
from tests.cluster.playbook import Run, assert_ok, assert_unchanged, run_playbook
from tests.cluster.ssh import pipe_file
from tests.cluster.upstream import IMAGES, Tunnel, Upstream, sha256
from tests.cluster.wait import wait_until_empty
from tests.cluster.workload import Workload, image_name
from tests.manual.reader import Reader

ARCHITECTURE = platform.architecture()
# The lab has an older CNI plugin of flannel, which is published under the default version here.
DEFAULTS = _component_table.versions(_component_table.DEFAULT_KUBERNETES)


@dataclass(frozen=True)
class Site:
    """Runs the playbook site with the servers of the lab in place of upstream."""

    upstream: Upstream
    inventory: Path
    folder: Path
    variables: Mapping[str, Any]

    def run(self, *arguments: str, **changes: Any) -> Run:
        file = self.folder / "variables.json"
        file.write_text(json.dumps({**self.variables, **changes}), encoding="utf-8")
        with pytest.MonkeyPatch.context() as environment:
            for name in ("https_proxy", "HTTPS_PROXY"):
                environment.setenv(name, self.upstream.url)
            for name in ("no_proxy", "NO_PROXY"):
                environment.delenv(name, raising=False)
            environment.setenv("SSL_CERT_FILE", str(self.upstream.certificate))
            return run_playbook("site", f"--extra-vars=@{file}", *arguments, inventory=self.inventory)


class ImageTunnel(Tunnel):
    """Serves the images of the lab's registry itself. containerd follows no redirect from a proxy to a private address."""

    def do_GET(self) -> None:  # noqa: N802 - the name that http.server looks for
        if self.headers["Host"] != IMAGES:
            super().do_GET()
            return
        self.server.requests.append(f"{self.command} {self.key}")
        connection = http.client.HTTPSConnection(registry.HOST, context=tls.anonymous_context(), timeout=60)
        with contextlib.closing(connection):
            connection.request(self.command, self.path, headers={"Accept": self.headers.get("Accept", "*/*")})
            response = connection.getresponse()
            names = ("Content-Length", "Content-Type", "Docker-Content-Digest")
            self.answer(response.status, {name: response.getheader(name) for name in names}, response.read())

    do_HEAD = do_GET  # noqa: N815 - the name that http.server looks for


def read_program(find_program: Callable[..., Path], package: str, name: str) -> bytes:
    """The lab does not build crictl, and no component runs it."""
    return b"crictl" if package == "cri_tools" else find_program(package, name).read_bytes()


def on_download(fault: web_server.Fault) -> web_server.Fault:
    """Keep a fault for the next download. The control node first asks for the size of a file."""

    def answer(handler: web_server.Handler, content: bytes) -> None:
        if handler.command == "GET":
            fault(handler, content)
            return
        handler.server.faults[handler.key].insert(0, answer)
        handler.answer(200, {}, content)

    return answer


@pytest.fixture(scope="module")
def upstream(tmp_path_factory: pytest.TempPathFactory, find_program: Callable[..., Path]) -> Iterator[Upstream]:
    server = Upstream(tmp_path_factory.mktemp("upstream"), handler=ImageTunnel)
    server.publish(
        lambda package, name: read_program(find_program, package, name), versions=DEFAULTS, architecture=ARCHITECTURE
    )
    server.describe_flannel_releases(DEFAULTS)
    yield server
    server.stop()


@pytest.fixture(scope="module")
def site(
    upstream: Upstream,
    tmp_path_factory: pytest.TempPathFactory,
    inventory: Path,
    addresses: Mapping[str, str],
    find_program: Callable[..., Path],
) -> Iterator[Site]:
    folder = tmp_path_factory.mktemp("official")
    # Only the files that the collection has a digest of get one here.
    shipped = (ROOT / "roles/artifacts/files/digests.txt").read_text(encoding="utf-8").split()
    (folder / "digests.txt").write_text(
        "".join(f"{digest}  {name}\n" for name, digest in upstream.digests.items() if name in shipped)
    )
    with registry.run_registry(folder, login=False) as images:
        archives = {name: find_program(name, f"{name}.tar") for name in ("pause", "coredns")}
        digests = {
            name: images.push(archive, image_name(archive).partition("/")[2]) for name, archive in archives.items()
        }
        for address in addresses.values():
            for certificate in (upstream.certificate, folder / "registry.crt"):
                pipe_file(address, file=certificate, command="cat >>/etc/ssl/certs/ca-certificates.crt")
        runtime = {
            "io.containerd.cri.v1.images": {"pinned_images": {"sandbox": f"{IMAGES}/pause@{digests['pause']}"}},
            # As in lab.yml.
            "io.containerd.cri.v1.runtime": {"restrict_oom_score_adj": True},
        }
        variables = {
            "artifacts_source": "official",
            "artifacts_cache": str(folder / "cache"),
            "cluster_versions": {},
            "container_runtime_proxy": {"https": upstream.url, "no_proxy": [registry.ADDRESS]},
            "__artifacts_digests": str(folder / "digests.txt"),
            "container_runtime_config": {"plugins": runtime},
            "addons_coredns_image": f"{image_name(archives['coredns'])}@{digests['coredns']}",
        }
        yield Site(upstream, inventory, folder, variables)


def test_preview_asks_for_each_file_once_and_downloads_none(site: Site, upstream: Upstream, inventory: Path) -> None:
    assert_ok(site.run("--check", "--diff"))
    assert set(Counter(upstream.requests).values()) == {1}
    downloaded = {request.removeprefix("GET ") for request in upstream.requests if request.startswith("GET ")}
    programs = {upstream.stored_at(posixpath.basename(name)) for name in upstream.digests}
    assert downloaded.isdisjoint(programs), "only checksums are read"
    asked = [request for request in upstream.requests if request.startswith("HEAD ")]
    assert len(asked) == 2 * len(upstream.digests), "one request for each file, and one for its redirect"
    assert not (inventory / "artifacts.lock.txt").exists()


@pytest.fixture(scope="module")
def installed(site: Site, upstream: Upstream) -> Run:
    """The run that built the cluster, while servers failed."""
    faults = {
        f"runc.{ARCHITECTURE}": [web_server.status(403)],
        f"flannel-v{DEFAULTS['flannel']}-linux-{ARCHITECTURE}.tar.gz": [web_server.cut, web_server.status(429, "2")],
    }
    upstream.faults = {upstream.stored_at(name): list(map(on_download, answers)) for name, answers in faults.items()}
    return assert_ok(site.run())


@pytest.mark.usefixtures("installed")
def test_control_node_downloads_through_the_proxy_of_its_shell(
    reader: Reader,
    site: Site,
    upstream: Upstream,
    hosts: Mapping[str, Host],
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The cache is empty, a host has lost a binary, and its own download is refused."""
    run_command(hosts["m1"], "rm /opt/quorate/cri_tools/*/crictl")
    # Variables in lower case would win over those of the page.
    del reader.environment["no_proxy"]
    for name in ("https_proxy", "no_proxy"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("SSL_CERT_FILE", str(upstream.certificate))
    [crictl] = [upstream.stored_at(posixpath.basename(name)) for name in upstream.digests if "crictl" in name]
    upstream.faults = {crictl: [on_download(web_server.status(403))]}
    real = {"http://proxy.example.com:3128": upstream.url, "192.0.2.": "192.168.77."}
    reader.replacing(real).with_variables(**{**site.variables, "artifacts_cache": str(tmp_path)}).follow("proxy")
    assert list(tmp_path.glob("official/cri_tools/*/*/crictl"))
    run_command(hosts["m1"], "test -x /opt/quorate/cri_tools/*/crictl")


def test_retries_are_shown(installed: Run) -> None:
    for text in (
        ".tar.gz: the connection ended after",
        "HTTP 429 Too Many Requests; attempt 3 of 5 in 3 s",
    ):
        assert text in installed.flat_output


def test_control_node_sends_files_only_to_the_host_that_was_refused(installed: Run, site: Site) -> None:
    assert installed.flat_output.count("of its files from the control node") == 1
    assert list(site.folder.glob("cache/*/runc/*/*/runc"))
    assert not list(site.folder.glob("cache/*/kubernetes"))


@pytest.mark.usefixtures("installed")
def test_hosts_and_the_lock_file_have_the_whole_programs(
    hosts: Mapping[str, Host], inventory: Path, find_program: Callable[..., Path]
) -> None:
    lock = {
        key: digest
        for digest, key in map(
            str.split, (inventory / "artifacts.lock.txt").read_text(encoding="utf-8").splitlines()[1:]
        )
    }
    found = set()
    for host in hosts.values():
        for digest, path in map(
            str.split,
            run_command(host, "cd /opt/quorate && find */*/* ! -name crictl.yaml | xargs sha256sum").splitlines(),
        ):
            package, version, name = path.split("/")
            assert version == DEFAULTS[package]
            found.add((f"{package}/{version}/{ARCHITECTURE}/{name}", digest))
    assert found == set(lock.items())
    assert lock == {key: sha256(read_program(find_program, key.split("/")[0], key.split("/")[-1])) for key in lock}


@pytest.mark.usefixtures("installed")
def test_pods_run_images_of_the_registry(upstream: Upstream, kubectl: Callable[..., str]) -> None:
    kubectl(
        "wait",
        "--namespace=kube-system",
        "--for=condition=Ready",
        "pod",
        "--selector=k8s-app=kube-dns",
        "--timeout=100s",
    )
    for image in ("pause", "coredns/coredns"):
        assert [request for request in upstream.requests if request.startswith(f"GET {IMAGES}/v2/{image}/blobs/")], (
            image
        )


@pytest.mark.usefixtures("installed")
def test_all_pods_reach_each_other(request: pytest.FixtureRequest) -> None:
    # As an argument, this fixture of the session would be set up before the cluster exists.
    workload: Workload = request.getfixturevalue("workload")
    wait_until_empty("every pod reaches every pod by TCP and UDP", workload.connection_problems, within=30)


@pytest.mark.usefixtures("installed")
def test_files_without_known_digests_are_verified_with_published_checksums(
    site: Site, upstream: Upstream, tmp_path: Path
) -> None:
    """The run has no digests and no cache, so it downloads everything again. It finds the same files, and changes nothing."""
    (tmp_path / "digests.txt").touch()
    upstream.requests.clear()
    upstream.faults = {upstream.stored_at("SHA256SUMS"): [web_server.cut, web_server.status(503)]}
    run = site.run(
        __artifacts_digests=str(tmp_path / "digests.txt"),
        artifacts_accept_unpinned=[name for name in DEFAULTS if not name.startswith("flannel")],
        artifacts_cache=str(tmp_path / "cache"),
        artifacts_delivery="push",
        artifacts_lock_file=str(tmp_path / "lock.txt"),
    )
    assert_unchanged(assert_ok(run))
    assert {f"GET {key}" for key in upstream.files} <= set(upstream.requests)
    assert (tmp_path / "lock.txt").read_bytes() == (site.inventory / "artifacts.lock.txt").read_bytes().partition(
        b"\n"
    )[2]


@pytest.mark.usefixtures("installed")
def test_node_pulls_a_new_image_before_its_drain(site: Site, hosts: Mapping[str, Host]) -> None:
    image = f"{registry.HOST}/{site.variables['addons_coredns_image'].partition('/')[2].partition('@')[0]}"
    run = assert_ok(
        site.run("--limit=w1", addons_coredns_image=image, workers_drain=True, workers_kubelet_flags={"v": 3})
    )
    assert "could not pull" not in run.flat_output
    assert image in run_command(hosts["w1"], "ctr --namespace=k8s.io images list --quiet").split()


@pytest.mark.usefixtures("installed")
def test_image_that_the_registry_lacks_does_not_stop_the_drain(site: Site) -> None:
    image = f"{registry.HOST}/absent:1"
    run = assert_ok(
        site.run("--limit=w1", addons_coredns_image=image, workers_drain=True, workers_kubelet_flags={"v": 2})
    )
    assert f"could not pull {image}" in run.flat_output


@pytest.mark.usefixtures("installed")
def test_no_other_server_was_asked(upstream: Upstream) -> None:
    assert upstream.refused == []
