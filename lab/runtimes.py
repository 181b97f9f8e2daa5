# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds CRI-O, Docker and cri-dockerd, which only the scenario runtimes needs.

Go programs are built in the sources of their own module, with the dependencies that their authors have pinned there.
"""

from __future__ import annotations

import functools
import shutil
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path

from . import golang
from .paths import Cache
from .process import LabError, run, run_long
from .programs import Download, Item
from .versions import DEFAULT


@dataclass(frozen=True)
class Source:
    """A Go module with a program.

    Attributes:
        folder: folder of the program in the module.
        variables: Go variables to set, such as the version that the program reports.
    """

    module: str
    version: str
    folder: str
    tags: str = ""
    variables: Mapping[str, str] | None = None


# The last versions that the module proxies have with all their dependencies.
VERSIONS: Mapping[str, str] = {"crio": "1.36.3", "cri_dockerd": "0.4.6", "docker": "2.0.0-beta.24"}
CRIO = "github.com/cri-o/cri-o"
MOBY = "github.com/moby/moby/v2"

# The program of each file.
SOURCES: Mapping[str, Mapping[str, Source]] = {
    "crio": {
        "crio": Source(CRIO, VERSIONS["crio"], "cmd/crio", tags="containers_image_openpgp,exclude_graphdriver_btrfs"),
        "crictl": Source("sigs.k8s.io/cri-tools", "1.36.0", "cmd/crictl"),
    },
    "cri_dockerd": {"cri-dockerd": Source("github.com/Mirantis/cri-dockerd", VERSIONS["cri_dockerd"], ".")},
    "docker": {
        "dockerd": Source(
            MOBY,
            VERSIONS["docker"],
            "cmd/dockerd",
            tags="exclude_graphdriver_btrfs",
            variables={f"{MOBY}/dockerversion.Version": VERSIONS["docker"]},
        ),
        "docker": Source("github.com/docker/cli", "29.9.0+incompatible", "cmd/docker"),
    },
}

# Files that are programs of other packages of the lab: file -> package and its file.
COPIED: Mapping[str, Mapping[str, tuple[str, str]]] = {
    # crun is written in C, and Debian's is too old for CRI-O. runc has the same options.
    "crio": {"crun": ("runc", "runc")},
    "docker": {
        "containerd": ("containerd", "containerd"),
        "containerd-shim-runc-v2": ("containerd", "containerd-shim-runc-v2"),
        "runc": ("runc", "runc"),
    },
}

# Files that are written in C upstream. Debian's conmon comes with podman. Debian has no pinns.
OF_THIS_MACHINE: Mapping[str, Mapping[str, Path]] = {
    "crio": {"conmon": Path("/usr/bin/conmon"), "pinns": Path(__file__).parent / "pinns.sh"},
}


def builds(cache: Cache, missing: Iterable[Item]) -> dict[Item, Download]:
    """How to build each missing package."""
    return {item: functools.partial(_build, cache, item) for item in missing}


def _build(cache: Cache, item: Item, folder: Path) -> list[Path]:
    package, _version, architecture = item
    out = folder / "bin"
    out.mkdir()
    for name, source in SOURCES[package].items():
        _build_with_go(source, out / name, folder / f"{name}-sources", cache=cache, architecture=architecture)
    for name, (owner, file) in COPIED.get(package, {}).items():
        program = cache.artifact(package=owner, version=DEFAULT[owner], architecture=architecture) / file
        if not program.exists():
            raise LabError(f"{program} does not exist; run 'python3 -m lab binaries' first")
        shutil.copy(program, out / name)
    for name, program in OF_THIS_MACHINE.get(package, {}).items():
        shutil.copy(program, out / name)
    return list(out.iterdir())


def _build_with_go(source: Source, program: Path, sources: Path, *, cache: Cache, architecture: str) -> None:
    shutil.copytree(golang.sources_of(cache, source.module, source.version), sources)
    # Modules are stored without write permission.
    run(["chmod", "--recursive", "u+w", str(sources)])
    if not (sources / "go.mod").exists():
        # Docker's CLI has them under these names.
        for kind in ("mod", "sum"):
            (sources / f"vendor.{kind}").rename(sources / f"go.{kind}")
    linker = ["-s", "-w", *(f"-X {variable}={value}" for variable, value in (source.variables or {}).items())]
    command = [golang.toolchain(cache), "build", "-mod=readonly", "-buildvcs=false", "-gcflags", "all=-dwarf=false"]
    run_long(
        [*command, "-tags", source.tags, "-ldflags", " ".join(linker), "-o", str(program), f"./{source.folder}"],
        label=f"{program.name} {source.version}",
        log=cache.build / f"{program.name}-{source.version}-{architecture}.log",
        env=golang.environment(architecture=architecture, cgo=False),
        cwd=sources,
    )
