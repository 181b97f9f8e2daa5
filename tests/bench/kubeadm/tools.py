"""The two tools. Each publishes its files on the stand-in, and then builds and upgrades a cluster over the slow line."""

from __future__ import annotations

import contextlib
import functools
import json
import subprocess
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import yaml

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table
from lab import inventory as lab_inventory
from lab import paths, platform
from lab.archive import Image, docker_archive
from lab.conformance.build import Build
from lab.kubeadm import cluster, software
from lab.official import DIGESTS
from lab.process import LabError
from lab.versions import CURRENT, PREVIOUS, minor
from tests.cluster.playbook import environment, playbook_command
from tests.cluster.registry import Registry
from tests.cluster.upstream import IMAGES, Upstream
from tests.cluster.workload import image_name

from . import line, stand_in

_MINOR, _, _PATCH = PREVIOUS["kubernetes"].rpartition(".")
# The version of Kubernetes after each row.
ROWS = {"build": f"{_MINOR}.{int(_PATCH) - 1}", "patch": PREVIOUS["kubernetes"], "minor": CURRENT["kubernetes"]}
# The lab builds one patch release of each minor version, so the first row links the sources of the second.
SOURCES = {**ROWS, "build": ROWS["patch"]}
KUBECONFIG = "admin.kubeconfig"

Act = Callable[[str], None]
"""Runs a row."""


def find_program(row: str, package: str, name: str) -> Path:
    return software.find_programs(Build(paths.cache(), SOURCES[row]), package, kubernetes=ROWS[row]) / name


def ensure_software(row: str) -> software.Software:
    return software.ensure(paths.cache(), ROWS[row], sources=SOURCES[row])


@contextlib.contextmanager
def kubeadm(inventory: Path, *, folder: Path, log: Path) -> Iterator[Act]:
    """It runs from a script, without Ansible."""
    server = f"https://{stand_in.DEBIAN_PACKAGES}"
    target = cluster.of_inventory(inventory, paths.cache(), launcher=line.LAUNCHER, server=server)
    built = {row: ensure_software(row) for row in ROWS}

    def act(row: str) -> None:
        with log.open("a", buffering=1) as output, contextlib.redirect_stdout(output):
            (target.build if row == "build" else target.upgrade)(built[row])
        target.write_kubeconfig(inventory / KUBECONFIG)

    with stand_in.serving(folder, functools.partial(_publish_packages, list(built.values()))):
        yield act


def _publish_packages(releases: list[software.Software], server: Upstream, _images: Registry) -> None:
    for release in releases:
        for file in (*release.packages.values(), *release.node_images.values(), *release.master_images.values()):
            server.files[f"{stand_in.DEBIAN_PACKAGES}/{file.relative_to(paths.cache().root)}"] = file.read_bytes()


@contextlib.contextmanager
def collection(inventory: Path, *, folder: Path, log: Path) -> Iterator[Act]:
    """It has its default settings, but for those that containers and the lab's builds need."""
    variables = folder / "variables.json"

    def act(row: str) -> None:
        arguments = (f"--extra-vars=@{variables}", f"--extra-vars=cluster_version={ROWS[row]}")
        command = playbook_command("site" if row == "build" else "upgrade", inventory=inventory, arguments=arguments)
        # The namespace reaches no proxy of this machine.
        direct = {name: value for name, value in environment().items() if not name.lower().endswith("_proxy")}
        with log.open("a") as output:
            done = subprocess.run(
                [*line.LAUNCHER, *command],
                env={**direct, "SSL_CERT_FILE": str(folder / stand_in.CERTIFICATES)},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                check=False,
            )
        if done.returncode != 0:
            raise LabError(f"the playbook of the row {row} failed with code {done.returncode}; see {log}")

    with stand_in.serving(folder, functools.partial(_publish_releases, folder)) as needed:
        variables.write_text(json.dumps(needed), encoding="utf-8")
        yield act


def _publish_releases(folder: Path, server: Upstream, images: Registry) -> Mapping[str, Any]:
    """Publish the lab's builds under upstream's addresses. Returns the variables that replace the official digests."""
    architecture = platform.architecture()
    for row, kubernetes in ROWS.items():
        versions = {**_component_table.versions(minor(kubernetes)), "kubernetes": kubernetes}
        programs = functools.partial(_read_program, row)
        server.publish(programs, versions=versions, architecture=architecture, compression=6)
        server.describe_flannel_releases(versions)

    version = CURRENT["kube_network_policies"]
    name = f"networking/kube-network-policies:v{version}"
    image = Image(f"{IMAGES}/{name}", "bin/netpol", architecture=architecture)
    (folder / "netpol.tar").write_bytes(
        docker_archive(image, _read_program("build", "kube_network_policies", "netpol"))
    )
    digest = images.push(folder / "netpol.tar", name).removeprefix("sha256:")
    digests = {**server.digests, f"kube_network_policies/{version}/{architecture}/v{version}": digest}
    shipped = set(DIGESTS.read_text(encoding="utf-8").split())
    lines = [f"{digest}  {key}\n" for key, digest in digests.items() if key in shipped]
    (folder / "digests.txt").write_text("".join(lines), encoding="utf-8")

    runtime = yaml.safe_load(lab_inventory.SETTINGS.read_text(encoding="utf-8"))["container_runtime_config"]
    sandbox = f"{IMAGES}/pause@{_push(images, 'pause').partition('@')[2]}"
    runtime["plugins"]["io.containerd.cri.v1.images"] = {"pinned_images": {"sandbox": sandbox}}
    return {
        # The settings of the lab have other values than these defaults.
        "artifacts_source": "official",
        "cluster_versions": {},
        # The control node starts with an empty cache.
        "artifacts_cache": str(folder / "cache"),
        "__artifacts_digests": str(folder / "digests.txt"),
        "container_runtime_config": runtime,
        "addons_coredns_image": _push(images, "coredns"),
    }


def _read_program(row: str, package: str, name: str) -> bytes:
    """The lab does not build crictl, and no component runs it."""
    return b"crictl" if package == "cri_tools" else find_program(row, package, name).read_bytes()


def _push(images: Registry, package: str) -> str:
    """Publish the image of a package. Returns its name with its digest."""
    archive = find_program("build", package, f"{package}.tar")
    name = image_name(archive)
    return f"{name}@{images.push(archive, name.partition('/')[2])}"


TOOLS = {"kubeadm": kubeadm, "collection": collection}
