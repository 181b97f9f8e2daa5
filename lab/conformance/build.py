# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the test suite of a version of Kubernetes, and the programs for its images, from Go modules."""

from __future__ import annotations

import hashlib
import shutil
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from .. import golang, platform
from ..paths import Cache
from ..process import LabError, build_once, run_long
from ..programs import GO, OWN_MODULE, recipe
from ..versions import LOCKS

RECORDER = LOCKS / "e2e/capture_test.go"


@dataclass(frozen=True)
class Build:
    """The files for the tests of one version of Kubernetes. Each method returns a path, and builds the file if it is missing."""

    cache: Cache
    version: str

    def sources(self) -> Path:
        return golang.sources_of(self.cache, "k8s.io/kubernetes", self.version)

    def suite(self) -> Path:
        def make(target: Path) -> None:
            self._copy_modules(target.parent)
            # Go cannot add a file to a package of another module. These few files only import the tests and start them.
            for source in (*self.sources().glob("test/e2e/*.go"), RECORDER):
                shutil.copyfile(source, target.parent / source.name)
            self._go(
                ["test", "-c", "-vet=off"], package=".", target=target, linker=recipe("kubernetes", self.version).linker
            )

        return self.cached("e2e.test", inputs=RECORDER.read_text(encoding="utf-8"), make=make)

    def program(self, package: str) -> Path:
        """A program of Kubernetes, or of a module that it requires."""

        def make(target: Path) -> None:
            self._copy_modules(target.parent)
            self._go(["build"], package=package, target=target)

        return self.cached(Path(package).name, inputs=package, make=make)

    def command(self, name: str, *, version: str) -> Path:
        """A program in the folder cmd of Kubernetes. It reports this version, whichever its sources have."""
        linker = recipe("kubernetes", version).linker

        def make(target: Path) -> None:
            self._copy_modules(target.parent)
            self._go(["build"], package=f"k8s.io/kubernetes/cmd/{name}", target=target, linker=linker)

        return self.cached(name, inputs=linker, make=make)

    def module(self, module: str, version: str) -> Path:
        """The program in the root directory of any module."""

        def make(target: Path) -> None:
            target.with_name("go.mod").write_text(
                f"module {OWN_MODULE}/e2e\ngo {GO}\nrequire {module} v{version}\n", encoding="utf-8"
            )
            self._go(["build"], package=module, target=target)

        return self.cached(Path(module).name, inputs=f"{module}@{version}", make=make)

    def cached(self, name: str, *, inputs: str, make: Callable[[Path], object]) -> Path:
        """Unless the cache has this file for the same inputs, call `make` with a path in an empty folder."""
        path = self.cache.build / f"e2e-{self.version}" / hashlib.sha256(inputs.encode()).hexdigest()[:16] / name

        def build(folder: Path) -> Path:
            make(folder / name)
            return folder / name

        return build_once(path, purpose=f"building {name}", build=build)

    def _copy_modules(self, folder: Path) -> None:
        pinned = LOCKS / "kubernetes" / self.version
        if not pinned.is_dir():
            raise LabError(
                f"cannot build the tests of Kubernetes {self.version}: its Go modules are not pinned; "
                f"run 'python3 -m lab lock --only kubernetes --kubernetes {self.version}' first"
            )
        shutil.copytree(pinned, folder, dirs_exist_ok=True)

    def _go(self, verb: Sequence[str], *, package: str, target: Path, linker: str = "-s -w") -> None:
        # With the flags of binaries.py, Go reuses what it has compiled for Kubernetes.
        # -mod=mod adds the modules that only tests need, in the versions that upstream's go.mod requires.
        flags = ["-mod=mod", "-buildvcs=false", "-trimpath", "-gcflags", "all=-dwarf=false", "-ldflags", linker]
        run_long(
            [golang.toolchain(self.cache), *verb, *flags, "-o", str(target), package],
            label=target.name,
            log=self.cache.build / f"e2e-{self.version}-{target.name}.log",
            env=golang.environment(architecture=platform.architecture(), cgo=False),
            cwd=target.parent,
        )
