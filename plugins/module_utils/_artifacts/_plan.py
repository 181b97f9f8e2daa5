# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: which artifacts a host needs, and which have to be installed. It accesses neither files nor the network."""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils._problem import show

ARCHITECTURES = ("amd64", "arm64")
ANY = "any"
"""The architecture in the key of a file that stays on the control node."""
_ALIASES = {"x86_64": "amd64", "aarch64": "arm64"}
_MACHINES = {architecture: machine for machine, architecture in _ALIASES.items()}
# Names of packages, versions and files become parts of paths and URLs.
_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._+-]*\Z")

OF_USER = "of_user"
"""Marks a package of the user that only has the name of one in the table. The versions of the cluster do not apply to it."""

CNI_PACKAGES = ("cni_plugins", "flannel_cni")
CNI_FOLDER = "/opt/cni/bin"
"""Add-ons such as Multus call the plugins there."""


class ArtifactError(Exception):
    """The definition of an artifact is invalid, or a file has the wrong digest."""


@dataclasses.dataclass(frozen=True)
class Artifact:
    """One file of a package, for one architecture.

    Attributes:
        folder: its folder on the host.
        mode: permission bits as four octal digits.
        url: official URL of the file, or of the archive that contains it; empty if there is none.
        member: path inside the archive; empty if the URL is that of the file itself.
        checksum: official URL of the SHA-256 of the download; empty if upstream publishes none.
        linked: whether it gets a symbolic link: a command in a folder of PATH, a plugin of CNI in CNI_FOLDER.
        official: whether the URL has upstream's own build. The collection ships digests only for these.
        build: name of another build than the usual one. It has the same path on the host, and its own key.
        optional: whether hosts do without it if the source lacks it.
    """

    package: str
    version: str
    architecture: str
    file: str
    folder: str
    mode: str
    url: str
    member: str
    checksum: str
    linked: bool
    official: bool = True
    build: str = ""
    optional: bool = False

    @property
    def key(self) -> str:
        """Identifies the file in lock files, on mirrors and in artifacts_directory."""
        return f"{self.package}/{self.version}/{self.architecture}/{self.file}" + (
            f".{self.build}" if self.build else ""
        )

    @property
    def path(self) -> str:
        """Path on the host."""
        return posixpath.join(self.folder, self.file)


@dataclasses.dataclass(frozen=True)
class Target:
    """Properties of a host that determine which files it needs.

    Attributes:
        kinds: kinds of host that it belongs to; None selects the files of all kinds, in all builds.
        versions: version of each package.
        architecture: name of the architecture in Go or in the kernel.
        destination: folder on the host. Each version of each package has a folder of its own below it.
        images: whether archives of container images are needed.
        control_node: whether to add the files that the control node needs for such a host.
    """

    kinds: frozenset[str] | None
    versions: Mapping[str, str]
    architecture: str
    destination: str
    images: bool
    control_node: bool = False


@dataclasses.dataclass(frozen=True)
class Pinned:
    """An artifact with its expected content.

    Attributes:
        digest: SHA-256; empty in check mode if only the download would show it.
        source: path on the control node; empty if the file is not there.
        size: number of bytes; 0 if unknown.
    """

    artifact: Artifact
    digest: str
    source: str
    size: int


@dataclasses.dataclass(frozen=True)
class Link:
    """A symbolic link on the host."""

    path: str
    target: str


# --- the catalogue -----------------------------------------------------------------------------------------------------


def expand(packages: Mapping[str, Any], target: Target) -> tuple[Artifact, ...]:
    """Files that a host needs, in the order of the catalogue. One exception reports all invalid entries."""
    architecture = _ALIASES.get(target.architecture, target.architecture)
    if not architecture:
        raise ArtifactError(
            "The host's architecture is not known. Run host_facts on it before, or give the architecture."
        )
    if architecture not in ARCHITECTURES:
        raise ArtifactError(
            f"The host's architecture is {architecture}, but there are artifacts for {' and '.join(ARCHITECTURES)} only. "
            "Take the host out of the inventory."
        )
    artifacts: list[Artifact] = []
    wrong: list[str] = []
    for name, package in packages.items():
        if (package.get("image") and not target.images) or (package.get("control_node") and not target.control_node):
            continue
        files = {file: about or {} for file, about in (package.get("files") or {}).items()}
        needed = {file: about for file, about in files.items() if _needs(target.kinds, about)}
        if not needed:
            continue
        version = version_of(name, package, target.versions)
        bad = [part for part in (name, version, *needed) if not _NAME.match(part)]
        if bad:
            wrong.append(_wrong_name(name, version, bad[0]))
            continue
        values = {
            "package": name,
            "version": version,
            "architecture": ANY if package.get("control_node") else architecture,
        }
        builds = _builds(package, target.kinds)
        for file, about in needed.items():
            try:
                artifacts += [
                    _artifact({**package, **about, **build}, {**values, "file": file}, target.destination)
                    for build in builds
                ]
            except ArtifactError as error:
                wrong.append(str(error))
    if wrong:
        raise ArtifactError("\n".join(wrong))
    return tuple(artifacts)


def version_of(name: str, package: Mapping[str, Any], versions: Mapping[str, str]) -> str:
    return str((not package.get(OF_USER) and versions.get(name)) or package.get("version") or "")


def _needs(kinds: frozenset[str] | None, about: Mapping[str, Any]) -> bool:
    wanted = about.get("kinds")
    return kinds is None or ((not wanted or bool(kinds.intersection(wanted))) and about.get("unless") not in kinds)


def _builds(package: Mapping[str, Any], kinds: frozenset[str] | None) -> list[Mapping[str, Any]]:
    """What each build for these kinds changes in a package. The usual build changes nothing."""
    others = [{**about, "build": name} for name, about in (package.get("builds") or {}).items()]
    return [{}, *others] if kinds is None else [next((one for one in others if one.get("kind") in kinds), {})]


def _wrong_name(package: str, version: str, bad: str) -> str:
    if not version:
        return f"The package {package} has no version. Give it one among the cluster's versions, or in its entry in artifacts_extra."
    return f"The package {package} has the part {bad!r}, which cannot be a part of a path. Use letters, digits and ._+- only."


def _artifact(about: Mapping[str, Any], values: Mapping[str, str], destination: str) -> Artifact:
    places = {**values, "machine": _MACHINES.get(values["architecture"], ANY)}
    return Artifact(
        **values,
        folder=posixpath.join(destination, values["package"], values["version"]),
        mode="0644" if about.get("image") or about.get("control_node") else str(about.get("mode") or "0755"),
        url=_filled(about.get("url"), places),
        member=_filled(about.get("member"), places),
        checksum=_filled(about.get("checksum"), places),
        linked=bool(about.get("link")),
        official=bool(about.get("official", True)),
        build=str(about.get("build", "")),
        optional=bool(about.get("optional")),
    )


def _filled(template: str | None, values: Mapping[str, str]) -> str:
    def value(found: re.Match[str]) -> str:
        if found[1] not in values:
            raise ArtifactError(
                f"{template} of the package {values['package']} has the unknown part {found[0]}. Known: {', '.join(values)}."
            )
        return values[found[1]]

    return re.sub(r"\{(\w*)\}", value, template or "")


# --- sources -----------------------------------------------------------------------------------------------------------


def source_problems(settings: Mapping[str, Any], *, is_folder: bool) -> Iterator[tuple[str, str]]:
    """Contradictions between the settings source, mirror, directory and delivery. Yields problems with their remedies.

    Args:
        settings: these four settings.
        is_folder: whether the directory exists.
    """
    source, mirror, directory = settings["source"], settings["mirror"] or "", settings["directory"] or ""
    if source == "directory" and not (directory and is_folder):
        yield (
            f"artifacts_directory {show(directory) if directory else '(not set)'} is no folder on the control node",
            "It must contain PACKAGE/VERSION/ARCHITECTURE/FILE",
        )
    if source == "mirror" and not mirror.startswith(("http://", "https://")):
        yield f"artifacts_mirror {show(mirror) if mirror else '(not set)'} is no URL", "Give the address of the mirror"
    if settings["delivery"] == "pull" and source != "mirror":
        yield (
            f"artifacts_delivery pull needs artifacts_source mirror, but the source is {source}",
            "Hosts can download from a mirror only: set artifacts_source to mirror or artifacts_delivery to push",
        )


# --- the plan ----------------------------------------------------------------------------------------------------------


def missing(pinned: Iterable[Pinned], observed: Mapping[str, Any]) -> tuple[Pinned, ...]:
    """Files that are missing on the host or have another digest."""
    return tuple(entry for entry in pinned if not entry.digest or observed.get(entry.artifact.path) != entry.digest)


def version_advice(unresolved: Iterable[Artifact], observed: Mapping[str, Any]) -> list[str]:
    """How to keep the versions that a host has, if others cannot be had. A new release of the collection may have other default versions."""
    kept = {}
    for artifact in unresolved:
        pattern = re.compile(rf"{re.escape(posixpath.dirname(artifact.folder))}/([^/]+)/{re.escape(artifact.file)}\Z")
        versions = [found[1] for found in map(pattern.match, observed) if found]
        if versions and artifact.version not in versions:
            kept[artifact.package] = max(
                versions, key=lambda version: [int(number) for number in re.findall(r"\d+", version)]
            )
    listed = ", ".join(
        f'{package}: "{version}"' for package, version in sorted(kept.items()) if package != "kubernetes"
    )
    return [f"To keep the versions that the host has, add them to cluster_versions: {{{listed}}}."] if listed else []


def links(artifacts: Iterable[Artifact], folder: str) -> tuple[Link, ...]:
    """Symbolic links for the commands, and for the plugins of CNI."""
    linked = [one for one in artifacts if one.linked and folder]
    return tuple(
        Link(posixpath.join(CNI_FOLDER if one.package in CNI_PACKAGES else folder, one.file), one.path)
        for one in linked
    )


def is_foreign(state: str | None, destination: str) -> bool:
    """Whether something that the collection did not create is at the path of a link. It is not replaced."""
    return state is not None and not state.startswith(f"link:{destination.rstrip('/')}/")


def missing_links(wanted: Iterable[Link], observed: Mapping[str, Any], destination: str) -> tuple[Link, ...]:
    """Symbolic links that have to be created or changed."""
    return tuple(
        link
        for link in wanted
        if observed.get(link.path) != f"link:{link.target}" and not is_foreign(observed.get(link.path), destination)
    )


def sentences(files: Sequence[Pinned], new_links: Sequence[Link], observed: Mapping[str, Any]) -> list[str]:
    """Describe the planned changes for people, one line for each file and link."""
    lines = []
    for entry in files:
        about = [f"sha256 {entry.digest[:12]}..." if entry.digest else "sha256 not known before the download"]
        if entry.size:
            about.append(f"{max(1, round(entry.size / 1e6))} MB")
        sign = "~" if observed.get(entry.artifact.path) else "+"
        lines.append(f"{sign} {entry.artifact.path} ({', '.join(about)})")
    return lines + [f"{'~' if observed.get(link.path) else '+'} {link.path} -> {link.target}" for link in new_links]


def shortage(*, path: str, free: int, needed: int) -> str | None:
    """Error message if a file system has too little free space; None if it has enough."""
    # Leave some space for logs.
    if free >= needed + 64_000_000:
        return None
    return (
        f"The file system of {path} has {free / 1e6:.0f} MB free, but {needed / 1e6:.0f} MB and 64 MB to spare are needed. "
        "Make room (old versions are next to the current ones) or mount a larger disk. Nothing was installed."
    )
