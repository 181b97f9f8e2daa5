# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the Debian packages and the images of one version of Kubernetes. They have the programs that the collection installs in the lab."""

from __future__ import annotations

import functools
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from .. import layers, platform
from ..archive import ROOT, USUAL_PATH, Image, docker_archive
from ..binaries import Builder
from ..conformance.build import Build
from ..conformance.images import artifact, debian
from ..paths import Cache
from ..process import run
from ..programs import files
from ..versions import packages_to_build
from . import packages, settings

CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
# Unpacked packages have no alternatives. The hosts use the same backend.
IPTABLES = {
    f"usr/sbin/{family}{verb}": "xtables-nft-multi"
    for family in ("iptables", "ip6tables")
    for verb in ("", "-save", "-restore")
}


@dataclass(frozen=True)
class Software:
    """Files in the cache, by name."""

    versions: Mapping[str, str]
    packages: Mapping[str, Path]
    node_images: Mapping[str, Path]
    master_images: Mapping[str, Path]


def find_programs(build: Build, package: str, *, kubernetes: str) -> Path:
    """The folder with the programs of a package. For another patch release than that of the build, its sources are linked again."""
    if package != "kubernetes" or kubernetes == build.version:
        return artifact(build, package)
    (folder,) = {build.command(name, version=kubernetes).parent for name in files(package, kubernetes)}
    return folder


def ensure(cache: Cache, kubernetes: str, *, sources: str = "") -> Software:
    """Build the files that the cache lacks.

    Args:
        sources: another patch release, whose sources stand in for those of this one.
    """
    build, architecture = Build(cache, sources or kubernetes), platform.architecture()
    kubeadm = build.command("kubeadm", version=kubernetes)
    versions = dict(packages_to_build({"kubernetes": [kubernetes]}))
    # kubeadm has no setting for the version of this image.
    listed = run([str(kubeadm), "config", "images", "list", f"--kubernetes-version=v{kubernetes}"], timeout=120).stdout
    versions["pause"] = next(name.partition(":")[2] for name in listed.split() if "/pause:" in name)
    Builder(cache, find_downloads=lambda _missing: {}).ensure(
        [("pause", versions["pause"])], architectures=[architecture]
    )

    folder_of, names = functools.partial(find_programs, build, kubernetes=kubernetes), settings.image_names(versions)
    tools = debian(build, "netfilter", packages=("iptables", "nftables"), links=IPTABLES)
    client = {"usr/local/bin/etcdctl": folder_of("etcd") / "etcdctl"}
    etcdctl = build.cached("etcdctl.tar", inputs=repr(client), make=lambda target: layers.write_files(target, client))

    def image(name: str, package: str, path: str, base: Sequence[Path] = ()) -> Path:
        described = Image(names[name], path, architecture=architecture, user=ROOT, path=USUAL_PATH)
        return _image(build, described, program=folder_of(package) / Path(path).name, base=base)

    return Software(
        versions=versions,
        packages={
            one.name: _package(build, one) for one in packages.describe(versions, folder_of=folder_of, kubeadm=kubeadm)
        },
        node_images={
            "pause": cache.artifact(package="pause", version=versions["pause"], architecture=architecture)
            / "pause.tar",
            "coredns": folder_of("coredns") / "coredns.tar",
            "kube-proxy": image("kube-proxy", "kubernetes", "usr/local/bin/kube-proxy", tools),
            "flannel": image("flannel", "flannel", "opt/bin/flanneld", tools),
            "flannel_cni": image("flannel_cni", "flannel_cni", "flannel", tools),
        },
        master_images={
            "etcd": image("etcd", "etcd", "usr/local/bin/etcd", [etcdctl]),
            **{name: image(name, "kubernetes", f"usr/local/bin/{name}") for name in CONTROL_PLANE},
        },
    )


def _package(build: Build, package: packages.Package) -> Path:
    members = packages.content(package, architecture=platform.architecture())
    return build.cached(
        f"{package.name}.deb", inputs=repr(members), make=lambda target: packages.write(target, members)
    )


def _image(build: Build, image: Image, *, program: Path, base: Sequence[Path]) -> Path:
    def make(target: Path) -> None:
        target.write_bytes(docker_archive(image, program.read_bytes(), base=[layer.read_bytes() for layer in base]))

    return build.cached(f"{program.name}.tar", inputs=repr((image, program, base)), make=make)
