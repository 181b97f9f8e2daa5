# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the images of the tests. They have the programs and paths of upstream's images, with Debian in place of Alpine Linux."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

from .. import layers, platform
from ..binaries import Builder
from ..versions import packages_to_build
from .build import Build
from .registry import Image

USERS = {
    "etc/passwd": "root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n",
    "etc/group": "root:x:0:\nnogroup:x:65534:\n",
    "etc/nsswitch.conf": "hosts: files dns\n",
}
AGNHOST_USERS = {
    "etc/passwd": USERS["etc/passwd"] + "user-defined-in-image:x:1000:1000::/:/bin/sh\n",
    "etc/group": USERS["etc/group"]
    + "user-defined-in-image:x:1000:\ngroup-defined-in-image:x:50000:user-defined-in-image\n",
}
AGNHOST_PACKAGES = ("bash", "bind9-dnsutils", "curl", "iperf", "iproute2", "libc-bin", "netcat-openbsd", "socat")
AGNHOST_LINKS = {"agnhost-2": "agnhost", "usr/bin/nc": "/bin/nc.openbsd"}
NGINX = "daemon off;\nevents {}\nhttp { access_log /dev/stdout; server { listen 80; listen [::]:80; root /usr/share/nginx/html; } }\n"


def debian(
    build: Build, name: str, *, packages: Sequence[str] = (), links: Mapping[str, str] | None = None
) -> tuple[Path, ...]:
    def make(target: Path) -> None:
        layers.write_debian(
            target, packages=packages, links=links or {}, log=build.cache.build / f"e2e-{name}-image.log"
        )

    return build.cached(f"{name}.tar", inputs=repr((packages, links)), make=make), _files(build, USERS)


def _files(build: Build, files: Mapping[str, Path | str]) -> Path:
    return build.cached("files.tar", inputs=repr(files), make=lambda target: layers.write_files(target, files))


def artifact(build: Build, package: str) -> Path:
    """The folder of a package of the lab, in the version for this Kubernetes. Add it if it is missing."""
    version = dict(packages_to_build({"kubernetes": [build.version]}))[package]
    folder = build.cache.artifact(package=package, version=version, architecture=platform.architecture())
    if not folder.is_dir():
        Builder(build.cache).ensure([(package, version)], architectures=[platform.architecture()])
    return folder


def _lab_image(build: Build, package: str) -> Path:
    archive = artifact(build, package) / f"{package}.tar"
    return build.cached(
        archive.name, inputs=str(archive), make=lambda target: layers.copy_from_archive(target, archive)
    )


def _agnhost(build: Build, _tag: str) -> Image:
    porter = build.sources() / "test/images/agnhost/porter"
    files: dict[str, Path | str] = {
        "agnhost": build.program("k8s.io/kubernetes/test/images/agnhost"),
        "localhost.crt": porter / "localhost.crt",
        "localhost.key": porter / "localhost.key",
        "uploads/.keep": "",
        **AGNHOST_USERS,
    }
    root = debian(build, "agnhost", packages=AGNHOST_PACKAGES, links=AGNHOST_LINKS)
    return Image(
        (*root, _lab_image(build, "coredns"), _files(build, files)), entrypoint=("/agnhost",), command=("pause",)
    )


def _busybox(build: Build, _tag: str) -> Image:
    # Tests expect that sh passes on environment variables such as data-1. Bash does, but the shell of Debian's BusyBox drops them.
    # Another test expects an error message of BusyBox from /bin/sh. So Bash is only the first sh in PATH.
    return Image(
        debian(build, "busybox", packages=("bash",), links={"bin/sh": "busybox", "usr/bin/sh": "/bin/bash"}),
        command=("sh",),
    )


def _web_page(build: Build, name: str) -> Image:
    page = {path.name: path for path in sorted(build.sources().glob(f"test/images/{name}/html/*"))}
    return Image(
        (*_agnhost(build, "").layers, _files(build, page)), entrypoint=("/agnhost",), command=("test-webserver",)
    )


def _nginx(build: Build, _tag: str) -> Image:
    settings = _files(build, {"etc/nginx/nginx.conf": NGINX})
    return Image((*debian(build, "nginx", packages=("nginx",)), settings), command=("nginx",))


def _nonewprivs(build: Build, _tag: str) -> Image:
    files = {"usr/local/bin/nnp": build.program("k8s.io/kubernetes/test/images/nonewprivs")}
    layer = build.cached(
        "setuid.tar", inputs=repr(files), make=lambda target: layers.write_files(target, files, program_mode=0o6755)
    )
    return Image((layer,), command=("nnp",))


def _sample_apiserver(build: Build, tag: str) -> Image:
    # The test proves that an extension API server of an older release still works.
    program = build.module("k8s.io/sample-apiserver", f"0.{tag.split('.', 1)[1]}")
    return Image((_files(build, {"sample-apiserver": program}),), entrypoint=("/sample-apiserver",))


# The last part of the name of an image -> a function that builds it for a tag.
RECIPES: Mapping[str, Callable[[Build, str], Image]] = {
    "agnhost": _agnhost,
    "busybox": _busybox,
    "etcd": lambda build, _tag: Image(
        (_files(build, {"usr/local/bin/etcd": artifact(build, "etcd") / "etcd"}),), command=("etcd",)
    ),
    "glibc-dns-testing": lambda build, tag: Image(_agnhost(build, tag).layers, command=("bash",)),
    "kitten": lambda build, _tag: _web_page(build, "kitten"),
    "nautilus": lambda build, _tag: _web_page(build, "nautilus"),
    "nginx": _nginx,
    "nonewprivs": _nonewprivs,
    "nonroot": lambda build, tag: Image(_busybox(build, tag).layers, command=("sh",), user="1234"),
    "pause": lambda build, _tag: Image((_lab_image(build, "pause"),), entrypoint=("/pause",), user="65535:65535"),
    "sample-apiserver": _sample_apiserver,
}


def ensure(build: Build, references: Sequence[str]) -> dict[str, Image]:
    """Build the images, given as NAME:TAG, for which there is a recipe."""
    parts = [reference.partition(":") for reference in references]
    return {f"{name}:{tag}": RECIPES[name](build, tag) for name, _colon, tag in parts if name in RECIPES}
