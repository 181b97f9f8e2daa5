# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes a repository with dnf, installs from one, and looks for upgrades.

The cache and sources of the machine stay as they are.
"""

from __future__ import annotations

import os
import shutil
from collections.abc import Sequence
from pathlib import Path

from .._host import _host, _platform
from . import _model

COMMAND_TIMEOUT = 1800
VARIABLES_DIRECTORY = "/etc/dnf/vars"
ARCHITECTURES = {name: machine for machine, name in _platform.ARCHITECTURES.items()}

# Each of them lets dnf leave something out and still succeed.
STRICT_OPTIONS = ("--setopt=install_weak_deps=False", "--setopt=strict=True", "--setopt=skip_if_unavailable=False")


def download(names: Sequence[str], *, architecture: str, repository: Path, work: Path) -> dict[str, str]:
    """Fill a repository from the sources of this machine. Returns the file of each package."""
    if not shutil.which("createrepo_c", path=f"{os.environ.get('PATH', '')}:{_host.SEARCH_PATH}"):
        raise _host.HostError("It lacks createrepo_c, which writes the index. Run 'dnf install createrepo_c' there.")
    # In an empty root each dependency counts as missing.
    # dnf takes the sources from the machine, but not the variables in their URLs.
    root = work / "root"
    root.mkdir()
    if os.path.isdir(VARIABLES_DIRECTORY):
        shutil.copytree(VARIABLES_DIRECTORY, f"{root}{VARIABLES_DIRECTORY}")

    release = _platform.read_os_release()
    version = release.get("VERSION_ID", "").partition(".")[0]
    version_file = Path(VARIABLES_DIRECTORY, "releasever")
    if version_file.exists():
        version = version_file.read_text(encoding="utf-8").strip()
    options = [
        f"--installroot={root}",
        f"--releasever={version}",
        f"--forcearch={ARCHITECTURES[architecture]}",
        *STRICT_OPTIONS,
    ]
    if "PLATFORM_ID" in release:
        options.append(f"--setopt=module_platform_id={release['PLATFORM_ID']}")
    # dnf insists on root, although it writes only into these directories.
    as_root = ["unshare", "--map-root-user"] if os.geteuid() else []
    _host.run(
        [*as_root, "dnf", "--assumeyes", *options, "install", "--downloadonly", f"--destdir={repository}", *names],
        timeout=COMMAND_TIMEOUT,
    )
    _host.run(["createrepo_c", "--no-database", "--simple-md-filenames", str(repository)], timeout=COMMAND_TIMEOUT)
    # The name of a file is PACKAGE-VERSION-RELEASE.ARCHITECTURE.rpm.
    return {path.name.rsplit("-", 2)[0]: path.name for path in sorted(repository.glob("*.rpm"))}


def plan(names: Sequence[str], *, repository: Path, work: Path) -> list[_model.PackageChange]:
    """Return what an installation would change. It needs only the index."""
    return _simulate([*_build_command(repository, work), f"--setopt=logdir={work}"], ["install", *names])


def plan_upgrade(*, work: Path) -> list[_model.PackageChange]:
    """Return what an upgrade of all packages would change, with the lists that the sources have now."""
    command = ["dnf", f"--setopt=cachedir={work / 'cache'}", f"--setopt=logdir={work}"]
    # dnf keeps the keys of signed lists in its cache, and asks before it puts them there.
    _host.run([*command, "--assumeyes", "makecache"], stdin=b"", timeout=COMMAND_TIMEOUT)
    return _simulate(command, ["upgrade"])


def _simulate(command: Sequence[str], arguments: Sequence[str]) -> list[_model.PackageChange]:
    result = _host.run([*command, "--assumeno", *arguments], timeout=COMMAND_TIMEOUT, check=False)
    changes = _model.parse_dnf_changes(result.out)
    # With --assumeno, dnf also fails if the installation is possible.
    if result.code and not changes:
        output = result.err or result.out
        reason = output.split("Error:", 1)[-1]
        message = " ".join(reason.split())
        raise _host.HostError(f"dnf says: {message[:2000]}")
    return changes


def install(names: Sequence[str], *, repository: Path, work: Path) -> None:
    """Apply the plan that was made in this directory."""
    _host.run([*_build_command(repository, work), "--assumeyes", "install", *names], stdin=b"", timeout=COMMAND_TIMEOUT)


def _build_command(repository: Path, work: Path) -> list[str]:
    return [
        "dnf",
        # It would ask the servers of Red Hat, and rewrite the sources.
        "--disableplugin=subscription-manager",
        f"--setopt=reposdir={work / 'no-sources'}",
        f"--setopt=cachedir={work / 'cache'}",
        f"--repofrompath={_model.REPOSITORY_ID},{repository}",
        f"--repo={_model.REPOSITORY_ID}",
        # The signatures were checked when the repository was made.
        # Since then checksums protect it. A new host has imported no key yet.
        "--nogpgcheck",
        *STRICT_OPTIONS,
    ]
