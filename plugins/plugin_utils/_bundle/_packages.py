# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the repositories in the directory C(packages) of a bundle. Who downloads each, and what do they lack?"""

from __future__ import annotations

import dataclasses
import json
import os
import re
import shutil
import tarfile
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from pathlib import Path

from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import ArtifactError
from ansible_collections.quorate.kubernetes.plugins.module_utils._packages import _model

DIRECTORY = "packages"
DISTRIBUTION = re.compile(r"[a-z0-9][a-z0-9._-]{0,63}")
_DESCRIPTION = re.compile(rf"{DIRECTORY}/([^/]+)/([^/]+)/{re.escape(_model.DESCRIPTION)}")


@dataclasses.dataclass(frozen=True)
class Repository:
    """The content of its file repository.json. Paths are relative to the repository."""

    distribution: str
    architecture: str
    manager: str
    requested: Sequence[str]
    index: Sequence[str]
    packages: Mapping[str, str]

    def __str__(self) -> str:
        return f"{self.distribution}/{self.architecture}"

    def in_bundle(self, name: str) -> str:
        return f"{DIRECTORY}/{self}/{name}"


def repositories(files: Collection[str], read: Callable[[str], bytes | str]) -> list[Repository]:
    """Those of a bundle with these files."""
    found = []
    for name in sorted(files):
        if place := _DESCRIPTION.fullmatch(name):
            try:
                content = json.loads(read(name))
                found.append(
                    Repository(
                        place[1], place[2], *(content[key] for key in ("manager", "requested", "index", "packages"))
                    )
                )
            except (ValueError, KeyError, TypeError) as error:
                raise ArtifactError(f"{name} of the bundle cannot be read ({error!r}). Make a new bundle.") from None
    return found


def summary(files: Collection[str]) -> str:
    """For the report. No host is contacted, so only the user knows whether these are the right distributions."""
    if places := [f"{place[1]}/{place[2]}" for place in map(_DESCRIPTION.fullmatch, sorted(files)) if place]:
        return f"It has the packages of {', '.join(places)}. Check that the hosts run these distributions."
    return "It has no packages of a distribution, so the hosts need a mirror of theirs."


def announced(staging: Path) -> list[str]:
    """In check mode the repositories are empty directories. Returns the file that each would have for certain."""
    return [
        f"{path.relative_to(staging).as_posix()}/{_model.DESCRIPTION}"
        for path in sorted(staging.glob(f"{DIRECTORY}/*/*"))
    ]


def is_dropped(name: str, files: Collection[str]) -> bool:
    """Whether a file of a former bundle belongs to a repository that one with these files lacks."""
    return name.startswith(f"{DIRECTORY}/") and "/".join([*name.split("/")[:3], _model.DESCRIPTION]) not in files


def share(machine: str, machines: Sequence[Mapping[str, str]], *, architectures: Sequence[str]) -> list[str]:
    """The architectures that one machine downloads. Each distribution gets all of them, from a machine that has this architecture if there is one."""
    distribution = next(one["distribution"] for one in machines if one["machine"] == machine)
    alike = [one for one in machines if one["distribution"] == distribution]
    return [
        name
        for name in architectures
        if next((one for one in alike if one["architecture"] == name), alike[0])["machine"] == machine
    ]


def unpack(archive: Path, directory: Path) -> None:
    """Unpack what a connected machine has sent. It may write only plain files of a repository."""
    with tarfile.open(archive, "r:") as tar:
        for member in tar:
            content = tar.extractfile(member) if member.isreg() and _model.FILE.fullmatch(member.name) else None
            if content is None:
                raise ArtifactError(f"It has sent {member.name!r}, which is no file of a repository.")
            os.makedirs((directory / member.name).parent, exist_ok=True)
            with (directory / member.name).open("wb") as file:
                shutil.copyfileobj(content, file)


def problems(
    found: Sequence[Repository], *, names: Mapping[str, Sequence[str]], architectures: Sequence[str]
) -> Iterator[str]:
    """What the repositories of a bundle lack for an inventory. C(names) has its packages for apt and for dnf."""
    if not names:
        return
    if not found:
        yield "it lacks the packages of the distributions (if the hosts have a mirror, set bundle_package_hosts to [])"
    for distribution in sorted({one.distribution for one in found}):
        if lacking := [name for name in architectures if f"{distribution}/{name}" not in map(str, found)]:
            yield f"it lacks the packages of {distribution} for {', '.join(lacking)}"
    for one in found:
        if lacking := [name for name in names[one.manager] if name not in (*one.requested, *one.packages)]:
            yield f"it lacks the packages {', '.join(lacking)} of {one}"
