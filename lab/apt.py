# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks dpkg and apt about this machine, and installs or unpacks packages. It never removes one.

`python3 -m lab.apt PACKAGE` unpacks a package into the cache without root, and prints its directory.
"""

from __future__ import annotations

import re
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from . import paths
from .process import LabError, as_root, locked, print_built_path, print_status, run, run_long

INSTALL = ("install", "--yes", "--no-install-recommends")
# Seconds to wait for another apt, such as the automatic updates of a machine that has just booted.
LOCK_TIMEOUT = 600


def parse_missing(reported: str, packages: Sequence[str]) -> list[str]:
    """Packages that are not installed. `reported` is the output of dpkg-query, with Package and db:Status-Status on each line."""
    installed = {line.split()[0] for line in reported.splitlines() if line.split()[1:] == ["installed"]}
    return [package for package in packages if package not in installed]


def list_missing(packages: Sequence[str]) -> list[str]:
    query = ["dpkg-query", "--show", "--showformat", "${Package} ${db:Status-Status}\n", *packages]
    return parse_missing(run(query, check=False).stdout, packages)


def refuse_removals(packages: Sequence[str]) -> None:
    """Fail if apt would remove a package to install these. Without package lists, apt cannot tell."""
    simulation = run(["apt-get", "--simulate", *INSTALL, *packages], check=False).stdout
    if removed := re.findall(r"^Remv (\S+)", simulation, re.MULTILINE):
        raise LabError(
            f"cannot install {' '.join(packages)}: apt would remove {' '.join(removed)}, and the lab never removes a package. "
            "Remove it yourself, or run the lab in a virtual machine"
        )


def update_lists(cache: paths.Cache) -> None:
    try:
        run_long(as_root(["apt-get", "update"]), label="apt-get update", log=cache.build / "apt-update.log")
    except LabError as error:
        # One outdated source of a vendor is enough for this, and the lab needs only those of the distribution.
        print_status(f"Warning: {error}")


def install(packages: Sequence[str], *, cache: paths.Cache) -> None:
    # needrestart would restart the services of the user.
    environment = ["env", "DEBIAN_FRONTEND=noninteractive", "NEEDRESTART_SUSPEND=1"]
    command = ["apt-get", f"--option=DPkg::Lock::Timeout={LOCK_TIMEOUT}", "--no-remove", *INSTALL, *packages]
    run_long(as_root([*environment, *command]), label="apt-get install", log=cache.build / "apt-install.log")


def unpack(package: str, *, cache: paths.Cache) -> Path:
    """Unpack a package into the cache, unless it is there. Return its directory. This needs no root."""
    target = cache.lab / "packages" / package
    cache.lab.mkdir(parents=True, exist_ok=True, mode=0o700)
    with locked(target.with_name(f"{package}.lock"), purpose=f"unpacking {package}"):
        if not target.exists():
            print_status(f"Unpacking the package {package} into {target}")
            with tempfile.TemporaryDirectory(dir=target.parent) as name:
                folder = Path(name)
                run(["dpkg-deb", "--extract", str(_download(package, folder)), str(folder / "files")])
                (folder / "files").rename(target)
    return target


def _download(package: str, folder: Path) -> Path:
    if run(["apt-get", "download", package], check=False, cwd=folder).returncode != 0:
        # The package lists of the machine are missing or outdated, and only root may update them.
        (folder / "lists/partial").mkdir(parents=True)
        own_lists = ["apt-get", f"--option=Dir::State::Lists={folder / 'lists'}", f"--option=Dir::Cache={folder}"]
        run([*own_lists, "update"], check=False)
        run([*own_lists, "download", package], cwd=folder)
    return next(folder.glob("*.deb"))


def parse_sources(targets: str, *, suite: str) -> list[str]:
    """Lines for sources.list with the mirrors of a release of Debian. They refer to no file of this machine.

    Args:
        targets: the output of apt-get indextargets, which has the origin that each source has signed.
    """
    lines = []
    for paragraph in targets.strip().split("\n\n"):
        fields = dict(re.findall(r"^([\w-]+): (.*)$", paragraph, re.MULTILINE))
        codename = fields.get("Codename")
        is_main = (fields.get("Origin"), fields.get("Component"), fields.get("Target-Of")) == ("Debian", "main", "deb")
        if is_main and codename in (suite, f"{suite}-updates", f"{suite}-security"):
            lines += [f"deb {url} {codename} main" for url in _list_mirrors(fields["Repo-URI"])[:1]]
    # Updates alone cannot be installed.
    has_release = any(line.endswith(f" {suite} main") for line in lines)
    return list(dict.fromkeys(lines)) if has_release else []


def _list_mirrors(uri: str) -> list[str]:
    """The URLs behind a source. Cloud images name a file with a list of them."""
    scheme, _colon, path = uri.partition(":")
    text = Path(path).read_text(encoding="utf-8") if scheme == "mirror+file" else uri
    return re.findall(r"^https?://\S+", text, re.MULTILINE)


def list_sources(suite: str) -> list[str]:
    """The mirrors that this machine uses for a release of Debian. Without any, mmdebstrap takes the public ones."""
    return parse_sources(run(["apt-get", "indextargets"]).stdout, suite=suite)


def parse_proxies(dump: str) -> list[str]:
    """The proxy settings in the output of apt-config dump."""
    return [line for line in dump.splitlines() if re.match(r'Acquire::\w+::Proxy\S*\s+".+";', line, re.IGNORECASE)]


def list_proxies() -> list[str]:
    return parse_proxies(run(["apt-config", "dump"]).stdout)


if __name__ == "__main__":
    print_built_path(lambda: unpack(sys.argv[1], cache=paths.cache()))
