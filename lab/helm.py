# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs Helm for the control node of the lab. `python -m lab.helm` prints its path."""

from __future__ import annotations

import shutil
from pathlib import Path

from . import golang, paths, platform
from .process import locked, print_built_path, run_long

PACKAGE = "kubernetes-helm>=4.2,<5"
MODULE = "helm.sh/helm/v4/cmd/helm@v4.3.2"


def directory(cache: paths.Cache) -> Path:
    """It has only helm, so it can be on PATH."""
    return cache.lab / "helm"


def install(cache: paths.Cache) -> Path:
    """The path of the binary. Debian has no package, so it is from conda-forge. Without micromamba it is built."""
    binary, prefix, log = directory(cache) / "helm", cache.build / "helm", cache.build / "helm.log"
    for folder in (binary.parent, cache.build):
        folder.mkdir(parents=True, exist_ok=True)
    with locked(cache.root / "helm.lock", purpose="installing Helm"):
        if binary.exists():
            return binary
        shutil.rmtree(prefix, ignore_errors=True)
        if shutil.which("micromamba"):
            run_long(
                ["micromamba", "create", "--yes", f"--prefix={prefix}", "--channel=conda-forge", PACKAGE],
                label="helm",
                log=log,
            )
        else:
            environment = {
                **golang.environment(cache, architecture=platform.architecture(), cgo=False),
                "GOBIN": str(prefix / "bin"),
            }
            command = [
                golang.toolchain(cache),
                "install",
                "-trimpath",
                "-gcflags",
                "all=-dwarf=false",
                "-ldflags",
                "-s -w",
                MODULE,
            ]
            run_long(command, label="helm", log=log, env=environment)
        return (prefix / "bin/helm").replace(binary)


if __name__ == "__main__":
    print_built_path(lambda: install(paths.cache()))
