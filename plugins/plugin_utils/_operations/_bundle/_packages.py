# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the apt and dnf repositories in the directory C(packages) of a bundle.

A bundle has one for each distribution and architecture. The machines of C(bundle_package_hosts) download them.
"""

from __future__ import annotations

import dataclasses
import json
import os
import re
import shutil
import tarfile
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path

from ....module_utils._artifacts._plan import ArtifactError
from ....module_utils._packages import _model

DIRECTORY = "packages"
DISTRIBUTION_PATTERN = re.compile(r"[a-z0-9][a-z0-9._-]{0,63}")
_DESCRIPTION_PATH = re.compile(rf"{DIRECTORY}/([^/]+)/([^/]+)/{re.escape(_model.DESCRIPTION_FILE)}")


@dataclasses.dataclass(frozen=True)
class PackageRepository:
    """A repository, as its file repository.json describes it. Paths are relative to the repository."""

    distribution: str
    architecture: str
    manager: str
    requested: Sequence[str]
    index: Sequence[str]
    packages: Mapping[str, str]

    def __str__(self) -> str:
        return f"{self.distribution}/{self.architecture}"

    def get_bundle_path(self, name: str) -> str:
        return f"{DIRECTORY}/{self}/{name}"


def read_repositories(files: Collection[str], read: Callable[[str], bytes | str]) -> list[PackageRepository]:
    """Return the repositories of a bundle. C(files) are the names in the bundle, and C(read) reads one of them."""
    result = []
    for name in sorted(files):
        match = _DESCRIPTION_PATH.fullmatch(name)
        if not match:
            continue
        try:
            description = json.loads(read(name))
            repository = PackageRepository(
                distribution=match[1],
                architecture=match[2],
                manager=description["manager"],
                requested=description["requested"],
                index=description["index"],
                packages=description["packages"],
            )
        except (ValueError, KeyError, TypeError) as error:
            raise ArtifactError(f"{name} of the bundle cannot be read ({error!r}). Make a new bundle.") from None
        result.append(repository)
    return result


def summarize(files: Collection[str]) -> str:
    """Name the distributions for the report. No host is contacted, so only the user knows whether they are right."""
    matches = [_DESCRIPTION_PATH.fullmatch(name) for name in sorted(files)]
    platforms = [f"{match[1]}/{match[2]}" for match in matches if match]
    if platforms:
        return f"It has the packages of {', '.join(platforms)}. Check that the hosts run these distributions."
    return "It has no packages of a distribution, so the hosts need a mirror of theirs."


def list_planned_descriptions(staging: Path) -> list[str]:
    """Return the name of each repository.json that a real run would write. Check mode leaves empty directories."""
    return [
        f"{path.relative_to(staging).as_posix()}/{_model.DESCRIPTION_FILE}"
        for path in sorted(staging.glob(f"{DIRECTORY}/*/*"))
    ]


def is_dropped(name: str, files: Collection[str]) -> bool:
    """Whether a file of the previous bundle is in a repository that the new bundle, with C(files), lacks."""
    if not name.startswith(f"{DIRECTORY}/"):
        return False
    repository = "/".join(name.split("/")[:3])
    return f"{repository}/{_model.DESCRIPTION_FILE}" not in files


def assign_architectures(
    machine: str, machines: Sequence[Mapping[str, str]], *, architectures: Sequence[str]
) -> list[str]:
    """Return the architectures that one machine downloads.

    Each distribution gets all of them, from a machine that has this architecture if there is one.
    """
    distribution = next(entry["distribution"] for entry in machines if entry["machine"] == machine)
    candidates = [entry for entry in machines if entry["distribution"] == distribution]
    assigned = []
    for architecture in architectures:
        native = (entry for entry in candidates if entry["architecture"] == architecture)
        downloader = next(native, candidates[0])
        if downloader["machine"] == machine:
            assigned.append(architecture)
    return assigned


def unpack(archive: Path, directory: Path) -> None:
    """Unpack what a connected machine has sent. It may write only plain files of a repository."""
    with tarfile.open(archive, "r:") as tar:
        for member in tar:
            is_allowed = member.isreg() and _model.FILE_PATTERN.fullmatch(member.name)
            content = tar.extractfile(member) if is_allowed else None
            if content is None:
                raise ArtifactError(f"It has sent {member.name!r}, which is not a file of a repository.")
            os.makedirs((directory / member.name).parent, exist_ok=True)
            with (directory / member.name).open("wb") as file:
                shutil.copyfileobj(content, file)


def find_problems(
    bundled: Sequence[PackageRepository], *, names: Mapping[str, Sequence[str]], architectures: Sequence[str]
) -> Iterator[str]:
    """Yield what the repositories of a bundle lack for an inventory. C(names) has its packages for apt and for dnf."""
    if not names:
        return
    if not bundled:
        yield "it lacks the packages of the distributions (if the hosts have a mirror, set bundle_package_hosts to [])"
    platforms = {str(repository) for repository in bundled}
    for distribution in sorted({repository.distribution for repository in bundled}):
        missing = [name for name in architectures if f"{distribution}/{name}" not in platforms]
        if missing:
            yield f"it lacks the packages of {distribution} for {', '.join(missing)}"
    for repository in bundled:
        available = [*repository.requested, *repository.packages]
        missing = [name for name in names[repository.manager] if name not in available]
        if missing:
            yield f"it lacks the packages {', '.join(missing)} of {repository}"
