# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which artifacts a host needs, and which have to be installed.

An artifact is a binary or an image archive. The catalogue (the option C(packages) of the module artifacts) lists
them by package. This file accesses neither files nor the network.
"""

from __future__ import annotations

import dataclasses
import posixpath
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from .._problem import show

ARCHITECTURES = ("amd64", "arm64")
ANY_ARCHITECTURE = "any"
"""The architecture in the key of a file that stays on the control node."""
_ALIASES = {"x86_64": "amd64", "aarch64": "arm64"}
_MACHINES = {architecture: machine for machine, architecture in _ALIASES.items()}
# Names of packages, versions and files become parts of paths and URLs.
_NAME_PATTERN = re.compile(r"[A-Za-z0-9][A-Za-z0-9._+-]*\Z")

USER_DEFINED = "of_user"
"""Marks a package of the user that only has the name of one in the table.

The versions of the cluster do not apply to it.
"""

CNI_PACKAGES = ("cni_plugins", "flannel_cni")
CNI_DIRECTORY = "/opt/cni/bin"
"""Add-ons such as Multus call the plugins there."""


class ArtifactError(Exception):
    """The definition of an artifact is invalid, or a file has the wrong digest."""


@dataclasses.dataclass(frozen=True)
class Artifact:
    """One file of a package, for one architecture.

    Attributes:
        folder: its directory on the host.
        mode: permission bits as four octal digits.
        url: official URL of the file, or of the archive that contains it; empty if there is none.
        member: path inside the archive; empty if the URL is that of the file itself.
        checksum: official URL of the SHA-256 of the download; empty if upstream publishes none.
        linked: whether it gets a symbolic link: a command in a directory of PATH, a plugin of CNI in CNI_DIRECTORY.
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
        key = f"{self.package}/{self.version}/{self.architecture}/{self.file}"
        return f"{key}.{self.build}" if self.build else key

    @property
    def path(self) -> str:
        """Path on the host."""
        return posixpath.join(self.folder, self.file)


@dataclasses.dataclass(frozen=True)
class ArtifactTarget:
    """Properties of a host that determine which files it needs.

    Attributes:
        kinds: kinds of host that it belongs to; None selects the files of all kinds, in all builds.
        versions: version of each package.
        architecture: name of the architecture in Go or in the kernel.
        destination: directory on the host. Each version of each package has a directory of its own below it.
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
class PinnedArtifact:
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
class Symlink:
    """A symbolic link on the host."""

    path: str
    target: str


# --- the catalogue ----------------------------------------------------------------------------------------------------


def expand_catalogue(packages: Mapping[str, Any], target: ArtifactTarget) -> tuple[Artifact, ...]:
    """Return the files that a host needs, in the order of the catalogue. One exception reports all invalid entries."""
    architecture = _normalize_architecture(target.architecture)
    artifacts: list[Artifact] = []
    problems: list[str] = []
    for name, package in packages.items():
        files = _select_files(package, target)
        if not files:
            continue
        version = get_version(name, package, target.versions)
        invalid_names = [part for part in (name, version, *files) if not _NAME_PATTERN.match(part)]
        if invalid_names:
            problems.append(_describe_invalid_name(name, version, invalid_names[0]))
            continue

        package_architecture = ANY_ARCHITECTURE if package.get("control_node") else architecture
        builds = _select_builds(package, target.kinds)
        for file, file_settings in files.items():
            values = {"package": name, "version": version, "architecture": package_architecture, "file": file}
            try:
                for build_settings in builds:
                    settings = {**package, **file_settings, **build_settings}
                    artifacts.append(_build_artifact(settings, values, target.destination))
            except ArtifactError as error:
                problems.append(str(error))
    if problems:
        raise ArtifactError("\n".join(problems))
    return tuple(artifacts)


def get_version(name: str, package: Mapping[str, Any], versions: Mapping[str, str]) -> str:
    """Return the version of a package: that of the cluster if it applies, or else that of the catalogue."""
    if not package.get(USER_DEFINED) and versions.get(name):
        return str(versions[name])
    return str(package.get("version") or "")


def _normalize_architecture(name: str) -> str:
    """Return the name that Go has for an architecture, and refuse unsupported ones."""
    architecture = _ALIASES.get(name, name)
    if not architecture:
        raise ArtifactError(
            "The host's architecture is not known. Run host_facts on it before, or give the architecture."
        )
    if architecture not in ARCHITECTURES:
        raise ArtifactError(
            f"The host's architecture is {architecture}, but there are artifacts for {' and '.join(ARCHITECTURES)} "
            "only. Take the host out of the inventory."
        )
    return architecture


def _select_files(package: Mapping[str, Any], target: ArtifactTarget) -> dict[str, Mapping[str, Any]]:
    """Return the settings of those files of a package that the target needs, by name."""
    if package.get("image") and not target.images:
        return {}
    if package.get("control_node") and not target.control_node:
        return {}
    files = {name: settings or {} for name, settings in (package.get("files") or {}).items()}
    return {name: settings for name, settings in files.items() if _is_file_needed(target.kinds, settings)}


def _is_file_needed(kinds: frozenset[str] | None, settings: Mapping[str, Any]) -> bool:
    needed_by = settings.get("kinds")
    if kinds is None:
        return True
    if needed_by and not kinds.intersection(needed_by):
        return False
    return settings.get("unless") not in kinds


def _select_builds(package: Mapping[str, Any], kinds: frozenset[str] | None) -> list[Mapping[str, Any]]:
    """Return the settings that each build for these kinds overrides. The default build overrides nothing."""
    default_build: Mapping[str, Any] = {}
    declared = package.get("builds") or {}
    builds = [{**settings, "build": name} for name, settings in declared.items()]
    if kinds is None:
        return [default_build, *builds]
    for build in builds:
        if build.get("kind") in kinds:
            return [build]
    return [default_build]


def _describe_invalid_name(package: str, version: str, invalid_name: str) -> str:
    if not version:
        return (
            f"The package {package} has no version. "
            "Give it one among the cluster's versions, or in its entry in artifacts_extra."
        )
    return (
        f"The package {package} has the part {invalid_name!r}, which cannot be a part of a path. "
        "Use letters, digits and ._+- only."
    )


def _build_artifact(settings: Mapping[str, Any], values: Mapping[str, str], destination: str) -> Artifact:
    placeholders = {**values, "machine": _MACHINES.get(values["architecture"], ANY_ARCHITECTURE)}
    is_data = settings.get("image") or settings.get("control_node")
    return Artifact(
        **values,
        folder=posixpath.join(destination, values["package"], values["version"]),
        mode="0644" if is_data else str(settings.get("mode") or "0755"),
        url=_fill_placeholders(settings.get("url"), placeholders),
        member=_fill_placeholders(settings.get("member"), placeholders),
        checksum=_fill_placeholders(settings.get("checksum"), placeholders),
        linked=bool(settings.get("link")),
        official=bool(settings.get("official", True)),
        build=str(settings.get("build", "")),
        optional=bool(settings.get("optional")),
    )


def _fill_placeholders(template: str | None, values: Mapping[str, str]) -> str:
    def replace(match: re.Match[str]) -> str:
        if match[1] not in values:
            raise ArtifactError(
                f"{template} of the package {values['package']} has the unknown part {match[0]}. "
                f"Known: {', '.join(values)}."
            )
        return values[match[1]]

    return re.sub(r"\{(\w*)\}", replace, template or "")


# --- sources ----------------------------------------------------------------------------------------------------------


def find_source_problems(settings: Mapping[str, Any], *, is_folder: bool) -> Iterator[tuple[str, str]]:
    """Yield each contradiction between the settings source, mirror and directory, with its remedy.

    Args:
        settings: these three settings.
        is_folder: whether the directory exists.
    """
    source = settings["source"]
    mirror = settings["mirror"] or ""
    directory = settings["directory"] or ""
    if source == "directory" and not (directory and is_folder):
        yield (
            f"artifacts_directory {show(directory) if directory else '(not set)'} is not a directory on the control node",
            "It must contain PACKAGE/VERSION/ARCHITECTURE/FILE",
        )
    if source == "mirror" and not mirror.startswith(("http://", "https://")):
        yield (
            f"artifacts_mirror {show(mirror) if mirror else '(not set)'} is not a URL",
            "Give the address of the mirror",
        )


# --- the plan ---------------------------------------------------------------------------------------------------------


def find_missing_files(pinned: Iterable[PinnedArtifact], observed: Mapping[str, Any]) -> tuple[PinnedArtifact, ...]:
    """Return the files that are missing on the host or have another digest."""
    return tuple(entry for entry in pinned if not entry.digest or observed.get(entry.artifact.path) != entry.digest)


def suggest_installed_versions(unresolved: Iterable[Artifact], observed: Mapping[str, Any]) -> list[str]:
    """Return advice on how to keep the installed versions, if the wanted ones are not available.

    A new release of the collection may have other default versions.
    """
    versions_to_keep = {}
    for artifact in unresolved:
        installed = _list_installed_versions(artifact, observed)
        if artifact.package != "kubernetes" and installed and artifact.version not in installed:
            versions_to_keep[artifact.package] = max(installed, key=_parse_version_numbers)
    if not versions_to_keep:
        return []
    entries = ", ".join(f'{package}: "{version}"' for package, version in sorted(versions_to_keep.items()))
    return [f"To keep the versions that the host has, add them to cluster_versions: {{{entries}}}."]


def _list_installed_versions(artifact: Artifact, installed_paths: Iterable[str]) -> list[str]:
    package_directory = posixpath.dirname(artifact.folder)
    pattern = re.compile(rf"{re.escape(package_directory)}/([^/]+)/{re.escape(artifact.file)}\Z")
    matches = [pattern.match(path) for path in installed_paths]
    return [match[1] for match in matches if match]


def _parse_version_numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def list_old_versions(installed: Iterable[str], wanted: Collection[str]) -> list[str]:
    """Return the directories of the versions that a host can do without, from the paths of files.

    Of each wanted package it keeps the wanted versions, and the highest other one for a rollback.
    """
    wanted_directories = {posixpath.dirname(path) for path in wanted}
    other_directories = {posixpath.dirname(path) for path in installed} - wanted_directories
    old = []
    for package in sorted({posixpath.dirname(directory) for directory in wanted_directories}):
        versions = sorted(directory for directory in other_directories if posixpath.dirname(directory) == package)
        versions.sort(key=_parse_version_numbers)
        old += versions[:-1]
    return old


def list_links(artifacts: Iterable[Artifact], command_directory: str) -> tuple[Symlink, ...]:
    """Return the symbolic links for commands and CNI plugins. An empty directory turns all links off."""
    if not command_directory:
        return ()
    symlinks = []
    for artifact in artifacts:
        if artifact.linked:
            directory = CNI_DIRECTORY if artifact.package in CNI_PACKAGES else command_directory
            symlinks.append(Symlink(path=posixpath.join(directory, artifact.file), target=artifact.path))
    return tuple(symlinks)


def is_foreign(state: str | None, destination: str) -> bool:
    """Whether something that the collection did not create is at the path of a link. It is not replaced."""
    return state is not None and not state.startswith(f"link:{destination.rstrip('/')}/")


def find_missing_links(wanted: Iterable[Symlink], observed: Mapping[str, Any], destination: str) -> tuple[Symlink, ...]:
    """Return the symbolic links that have to be created or changed."""
    to_create = []
    for link in wanted:
        state = observed.get(link.path)
        if state != f"link:{link.target}" and not is_foreign(state, destination):
            to_create.append(link)
    return tuple(to_create)


def describe_changes(
    files: Sequence[PinnedArtifact], new_links: Sequence[Symlink], observed: Mapping[str, Any]
) -> list[str]:
    """Describe the planned changes for people, one line for each file and link."""
    lines = []
    for entry in files:
        details = [f"sha256 {entry.digest[:12]}..." if entry.digest else "sha256 not known before the download"]
        if entry.size:
            details.append(f"{max(1, round(entry.size / 1e6))} MB")
        sign = "~" if observed.get(entry.artifact.path) else "+"
        lines.append(f"{sign} {entry.artifact.path} ({', '.join(details)})")
    for link in new_links:
        sign = "~" if observed.get(link.path) else "+"
        lines.append(f"{sign} {link.path} -> {link.target}")
    return lines


def describe_space_shortage(*, path: str, free: int, needed: int, eviction_threshold: int = 0) -> str | None:
    """Return an error message if a file system has too little free space; None if it has enough.

    A node that is below the eviction threshold already has no pods to lose, and may need the files for its repair.
    """
    if free >= eviction_threshold > free - needed >= 0:
        return (
            f"The file system of {path} has {free / 1e6:.0f} MB free, and {needed / 1e6:.0f} MB are needed. "
            f"kubelet would then evict pods, because its threshold is {eviction_threshold / 1e6:.0f} MB. "
            "Make room, or mount a larger disk. Nothing was installed."
        )
    # Leave some space for logs.
    if free >= needed + 64_000_000:
        return None
    return (
        f"The file system of {path} has {free / 1e6:.0f} MB free, "
        f"but {needed / 1e6:.0f} MB and 64 MB to spare are needed. "
        "Make room (old versions are next to the current ones) or mount a larger disk. Nothing was installed."
    )
