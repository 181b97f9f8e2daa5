# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Installs the Debian packages and loads the kernel modules that the lab needs."""

from __future__ import annotations

import os
from collections.abc import Sequence
from pathlib import Path

from .paths import Cache
from .process import LabError, as_root, print_status, run, run_long

PACKAGES = (
    "podman", "runc", "netavark", "aardvark-dns", "iptables", "iproute2",  # containers
    "mmdebstrap", "openssh-client",  # their image, and access to them
    "gcc", "libc6-dev", "libseccomp-dev", "pkgconf",  # runc, flannel and pause have parts in C
    "curl", "openssl",  # make demo
    "python3-venv", "ca-certificates",
)  # fmt: skip
TEST_PACKAGES = (
    "prometheus",  # alerts and metrics
    "docker-registry", "skopeo",  # images from a registry
    "gpg", "gpg-agent", "gpgv",  # signatures for pin
    "rclone",  # cluster_remote
    "nftables",  # flannel in network namespaces
)  # fmt: skip

# Needed to install Debian for another architecture.
EMULATION_PACKAGES = ("qemu-user-static", "binfmt-support", "arch-test")

# Services of these packages that the lab does not use. They are masked before their package starts them.
UNUSED = {
    "prometheus": "prometheus.service",
    "prometheus-alertmanager": "prometheus-alertmanager.service",
    "docker-registry": "docker-registry.service",
    "glewlwyd": "glewlwyd.service",
}

# Needed by pods and their network. The containers share the kernel of the machine, and cannot load modules themselves.
MODULES = ("overlay", "br_netfilter", "vxlan")


def missing(reported: str, packages: Sequence[str]) -> list[str]:
    """Packages that are not installed. `reported` is the output of dpkg-query, with Package and db:Status-Status on each line."""
    installed = {line.split()[0] for line in reported.splitlines() if line.split()[1:] == ["installed"]}
    return [package for package in packages if package not in installed]


def setup(cache: Cache, *, tests: bool = False) -> None:
    """Install missing packages and load kernel modules.

    Args:
        tests: whether to install the packages that only tests need, too.
    """
    packages = (*PACKAGES, *TEST_PACKAGES) if tests else PACKAGES
    if not Path("/etc/debian_version").exists():
        raise LabError(
            f"the lab needs Debian: install the equivalents of {' '.join(packages)} yourself, and skip 'setup'"
        )
    has_modules = Path("/proc/modules").exists()  # otherwise all features are built into the kernel
    packages = (*packages, "kmod") if has_modules else packages
    if not install_missing(packages, cache=cache):
        print_status("System packages: all installed")
    if has_modules:
        _load_modules()


def install_missing(packages: Sequence[str], *, cache: Cache) -> list[str]:
    """Install the packages that are missing. Return them."""
    query = ["dpkg-query", "--show", "--showformat", "${Package} ${db:Status-Status}\n", *packages]
    to_install = missing(run(query, check=False).stdout, packages)
    if to_install:
        _install(to_install, cache=cache)
    return to_install


def setup_emulation(cache: Cache, *, architecture: str) -> None:
    """Let this machine run programs for another architecture."""
    install_missing(EMULATION_PACKAGES, cache=cache)
    if run(["arch-test", architecture], check=False).returncode != 0:
        # In a container or on a machine without systemd, nobody has mounted the file system that the kernel needs for this.
        run(as_root(["mount", "-t", "binfmt_misc", "binfmt_misc", "/proc/sys/fs/binfmt_misc"]), check=False)
        run(as_root(["update-binfmts", "--enable"]))


def _load_modules() -> None:
    modprobe = run(as_root(["modprobe", "--all", *MODULES]), check=False)
    if modprobe.returncode != 0:
        # This is no error yet. The roles check the kernel features of each host before they change it.
        print_status(f"Not all kernel modules ({' '.join(MODULES)}) could be loaded: {modprobe.stderr.strip()}")


def _install(packages: Sequence[str], *, cache: Cache) -> None:
    print_status(f"System packages to install: {' '.join(packages)}")
    environment = {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}
    log = cache.root / "build"
    run_long(as_root(["apt-get", "update"]), label="apt-get update", log=log / "apt-update.log", env=environment)
    if unused := [service for package, service in UNUSED.items() if package in packages]:
        run(as_root(["systemctl", "mask", *unused]))
    install = [
        "env",
        "DEBIAN_FRONTEND=noninteractive",
        "apt-get",
        "install",
        "--yes",
        "--no-install-recommends",
        *packages,
    ]
    run_long(as_root(install), label="apt-get install", log=log / "apt-install.log")
