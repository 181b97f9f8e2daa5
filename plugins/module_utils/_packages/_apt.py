# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: makes a repository with apt, installs from one, and looks for upgrades.

The lists and sources of the machine stay as they are.
"""

from __future__ import annotations

import os
import shlex
import shutil
from collections.abc import Sequence
from pathlib import Path

from .._host import _files, _host
from . import _locks, _model

COMMAND_TIMEOUT = 1800
INDEX = "Packages"

SETTINGS = """
#clear APT::Update::Pre-Invoke;
#clear APT::Update::Post-Invoke;
#clear APT::Update::Post-Invoke-Success;
Dir::State::lists "{work}/lists";
Dir::Cache "{work}/cache";
// Even a simulation writes it.
Dir::Log::Planner "{work}/eipp.log";
Acquire::Languages "none";
APT::Install-Recommends "false";
APT::Install-Suggests "false";
APT::Get::Assume-Yes "true";
APT::Get::Remove "false";
APT::Get::AutomaticRemove "false";
APT::Get::force-yes "false";
APT::Get::allow-downgrades "false";
APT::Get::allow-change-held-packages "false";
APT::Get::AllowUnauthenticated "false";
// Without it, apt only warns of a source that it cannot reach, such as that of the security updates.
APT::Update::Error-Mode "any";
"""

# An empty system: each dependency counts as missing.
DOWNLOAD_SETTINGS = """
Dir::State::status "{work}/status";
Dir::State::extended_states "{work}/extended_states";
Dir::Log "{work}";
#clear APT::Architectures;
APT::Architecture "{architecture}";
APT::Architectures {{ "{architecture}"; }};
APT::Immediate-Configure "false";
// A host may have these updates already, and would need their siblings.
APT::Get::Always-Include-Phased-Updates "true";
Acquire::AllowInsecureRepositories "false";
Acquire::Retries "3";
"""

INSTALL_SETTINGS = """
#clear APT::Default-Release;
Dir::Etc::sourcelist "{work}/sources.list";
Dir::Etc::sourceparts "{work}/lists/partial";
// The user _apt cannot read the temporary directory, and there is no network to protect from.
APT::Sandbox::User "root";
DPkg::Options {{ "--force-confdef"; "--force-confold"; }};
"""

UPGRADE_SETTINGS = """
Dir::Cache::pkgcache "";
Dir::Cache::srcpkgcache "";
Acquire::Retries "3";
"""


def download(names: Sequence[str], *, architecture: str, repository: Path, work: Path) -> dict[str, str]:
    """Fill a repository from the sources of this machine. Returns the file of each package."""
    (work / "status").touch()
    _prepare(work, DOWNLOAD_SETTINGS, architecture=architecture)
    packages = [f"{change.name}={change.version}" for change in _simulate(work, ["install", *names])]
    _host.run(["env", f"--chdir={repository}", *_build_command(work), "download", *packages], timeout=COMMAND_TIMEOUT)

    files = {}
    index_entries = []
    for downloaded in sorted(repository.glob("*.deb")):
        # apt writes the colon of an epoch like this, and would take it for an escape in a URL.
        file_name = downloaded.name.replace("%3a", "_")
        path = downloaded.rename(downloaded.with_name(file_name))
        package = file_name.partition("_")[0]
        files[package] = file_name
        index_entries.append(_build_index_entry(path))
    (repository / INDEX).write_text("\n".join(index_entries), encoding="utf-8")
    return files


def _build_index_entry(path: Path) -> str:
    control = _host.run(["dpkg-deb", "--field", str(path)]).out.rstrip("\n")
    size = path.stat().st_size
    digest = _files.hash_file(str(path))
    return f"{control}\nFilename: ./{path.name}\nSize: {size}\nSHA256: {digest}\n"


def plan(names: Sequence[str], *, repository: Path, work: Path) -> list[_model.PackageChange]:
    """Return what an installation would change. It needs only the index."""
    # The signatures were checked when the repository was made. Since then checksums protect it.
    (work / "sources.list").write_text(f"deb [trusted=yes] file:{repository} ./\n", encoding="utf-8")
    _prepare(work, INSTALL_SETTINGS)
    return _simulate(work, ["install", *names])


def install(names: Sequence[str], *, repository: Path, work: Path) -> None:  # noqa: ARG001 - the same interface as for dnf
    """Apply the plan that was made in this directory."""
    _host.run(
        [*_build_command(work), "install", *names],
        stdin=b"",
        timeout=COMMAND_TIMEOUT,
        environment=_locks.APT_ENVIRONMENT,
    )


def plan_upgrade(*, work: Path) -> list[_model.PackageChange]:
    """Return what an upgrade of all packages would change, with the lists that the sources have now."""
    # apt downloads as the user _apt, if that can reach the directory.
    work.chmod(0o755)
    _copy_lists(work / "lists")
    _prepare(work, UPGRADE_SETTINGS)
    # The module apt of Ansible upgrades like this.
    return _simulate(work, ["upgrade", "--with-new-pkgs"])


def _copy_lists(target: Path) -> None:
    """With the lists of the machine, apt downloads less, and refuses the same changes of a source as in an upgrade."""
    assignment = _host.run(["apt-config", "shell", "LISTS", "Dir::State::lists/d"]).out
    lists = Path(shlex.split(assignment)[0].removeprefix("LISTS="))
    target.mkdir()
    for path in lists.glob("*_*"):
        # The lists of a local source are links, and may lead nowhere.
        shutil.copy2(path, target, follow_symlinks=False)


def _prepare(work: Path, settings: str, **values: str) -> None:
    """Give apt a private configuration in the working directory, and fetch the package lists."""
    for directory in ("lists/partial", "cache/archives/partial"):
        os.makedirs(work / directory)
    (work / "apt.conf").write_text((SETTINGS + settings).format(work=work, **values), encoding="utf-8")
    _host.run([*_build_command(work), "update"], timeout=COMMAND_TIMEOUT)


def _simulate(work: Path, arguments: Sequence[str]) -> list[_model.PackageChange]:
    result = _host.run([*_build_command(work), "--simulate", *arguments], timeout=COMMAND_TIMEOUT, check=False)
    if result.code:
        # The reason is in the output, and the verdict in the errors.
        _before, heading, reasons = result.out.partition("The following packages have unmet dependencies:")
        message = " ".join(f"{heading} {reasons} {result.err}".split())
        raise _host.HostError(f"apt says: {message[:2000]}")
    return _model.parse_apt_changes(result.out)


def _build_command(work: Path) -> list[str]:
    return ["apt-get", "--quiet", f"--config-file={work / 'apt.conf'}"]
