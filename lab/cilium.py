# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds one image with Cilium's agent and operator, for the scenario cilium. `python -m lab.cilium` prints its path.

It lacks Envoy, which is not written in Go.
"""

from __future__ import annotations

from pathlib import Path

from . import golang, layers, paths, platform
from .archive import ROOT, USUAL_PATH, Image, docker_archive
from .process import build_once, print_built_path, run_long

MODULE = "github.com/cilium/cilium"
VERSION = "1.20.6"
IMAGE = f"localhost/cilium:v{VERSION}"

# Paths in the image, and where the module has their sources.
PROGRAMS = {
    "opt/cni/bin/cilium-cni": "plugins/cilium-cni",
    "usr/bin/cilium-agent": "daemon",
    "usr/bin/cilium-dbg": "cilium-dbg",
    "usr/bin/cilium-health-responder": "cilium-health/responder",
    "usr/bin/cilium-mount": "tools/mount",
    "usr/bin/cilium-operator-generic": "operator",
}
SCRIPTS = {
    "cni-uninstall.sh": "plugins/cilium-cni/cni-uninstall.sh",
    "init-container.sh": "images/cilium/init-container.sh",
    "install-plugin.sh": "plugins/cilium-cni/install-plugin.sh",
}

PACKAGES = ("bash", "clang-19", "iproute2", "ipset", "iptables", "util-linux")
IPTABLES = ("iptables", "iptables-restore", "iptables-save", "ip6tables", "ip6tables-restore", "ip6tables-save")
LINKS = {
    "usr/bin/clang": "clang-19",
    "var/run": "../run",
    **{f"usr/sbin/{name}": "xtables-nft-multi" for name in IPTABLES},
}


def ensure(cache: paths.Cache) -> Path:
    """Return the archive of the image. Build it if it is missing."""
    archive = cache.build / f"cilium-{VERSION}.tar"
    return build_once(archive, purpose="building Cilium", build=lambda folder: _build_image(cache, folder))


def _build_image(cache: paths.Cache, folder: Path) -> Path:
    sources = golang.sources_of(cache, MODULE, VERSION)
    files = _build_programs(cache, sources, folder)
    # The agent compiles its BPF programs on each node.
    for path in sorted(sources.glob("bpf/**/*.[ch]")):
        files[f"var/lib/cilium/{path.relative_to(sources)}"] = path
    debian, cilium, archive = folder / "debian.tar", folder / "cilium.tar", folder / "image.tar"
    layers.write_files(cilium, files)
    layers.write_debian(debian, packages=PACKAGES, links=LINKS, log=cache.build / "cilium-packages.log")
    scripts = {name: (sources / source).read_text(encoding="utf-8") for name, source in SCRIPTS.items()}
    image = Image(IMAGE, "", platform.architecture(), entrypoint=(), user=ROOT, path=USUAL_PATH, scripts=scripts)
    archive.write_bytes(docker_archive(image, b"", base=[debian.read_bytes(), cilium.read_bytes()]))
    return archive


def _build_programs(cache: paths.Cache, sources: Path, folder: Path) -> dict[str, Path]:
    """Build with the dependencies that the module pins. Return the programs by their paths in the image."""
    # Cilium parses this text as a version, a commit and a date.
    linker = f"-s -w -X '{MODULE}/pkg/version.ciliumVersion={VERSION} lab 1970-01-01T00:00:00Z'"
    command = [golang.toolchain(cache), "build", "-mod=readonly", "-buildvcs=false", "-trimpath", "-ldflags", linker]
    command += ["-gcflags", "all=-dwarf=false", "-tags", "ipam_provider_operator", "-o", f"{folder}/"]
    run_long(
        [*command, *(f"./{package}" for package in PROGRAMS.values())],
        label=f"cilium {VERSION}",
        log=cache.build / f"cilium-{VERSION}.log",
        env=golang.environment(architecture=platform.architecture(), cgo=False),
        cwd=sources,
    )
    return {name: folder / Path(package).name for name, package in PROGRAMS.items()}


if __name__ == "__main__":
    print_built_path(lambda: ensure(paths.cache()))
