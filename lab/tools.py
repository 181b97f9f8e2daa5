# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the programs of the control node and of tests for which Debian has no package."""

from __future__ import annotations

import shutil
from pathlib import Path

from . import golang, paths, platform
from .process import LabError, locked, run_long


def install(cache: paths.Cache, name: str, *, package: str, module: str = "") -> Path:
    """Return the path of a program. It is alone in its directory, so that this can be on PATH.

    It is from this package of conda-forge. Without micromamba, it is built from the Go module.
    """
    binary = cache.lab / name / name
    prefix = cache.build / name
    log = cache.build / f"{name}.log"
    for folder in (binary.parent, cache.build):
        folder.mkdir(parents=True, exist_ok=True)
    with locked(cache.root / f"{name}.lock", purpose=f"installing {name}"):
        if binary.exists():
            return binary
        shutil.rmtree(prefix, ignore_errors=True)
        if shutil.which("micromamba"):
            command = ["micromamba", "create", "--yes", f"--prefix={prefix}", "--channel=conda-forge", package]
            run_long(command, label=name, log=log)
        elif module:
            environment = golang.environment(architecture=platform.architecture(), cgo=False)
            flags = ["-trimpath", "-gcflags", "all=-dwarf=false", "-ldflags", "-s -w"]
            build = [golang.toolchain(cache), "install", *flags, module]
            run_long(build, label=name, log=log, env={**environment, "GOBIN": str(prefix / "bin")})
        else:
            raise LabError(
                f"cannot install {name}: put it on PATH, or install micromamba, which gets it from conda-forge"
            )
        return (prefix / "bin" / name).replace(binary)


def find(name: str, *, package: str, module: str = "") -> Path:
    """Return the program on PATH, or install it."""
    return Path(shutil.which(name) or install(paths.cache(), name, package=package, module=module))
