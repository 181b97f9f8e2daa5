# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the step to write the checksums of releases into the checksum file.

It asks upstream, and verifies the signatures, also in check mode. It writes all checksums or none, and never changes
one that the file has.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Annotated, Any, Literal

from ....module_utils import _component_table, _diff
from ....module_utils._artifacts._plan import ARCHITECTURES, ArtifactError
from ..._action import _base
from ..._common._arguments import Choices, LocalPath
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._common._run_files import _run_folder
from ..._state._records import _pins
from . import _cache, _pin_plan, _signatures, _sources, _upstream
from ._pin_plan import PackageRelease

NO_CHECKSUM_FILE = "artifacts_lock_file is none, so there is no checksum file to write. Remove this setting."


@dataclasses.dataclass(frozen=True, kw_only=True)
class Arguments:
    """The arguments of the task.

    Attributes:
        digests: the list of official files of the collection. Upstream must agree with it.
        keys: directory with the OpenPGP keys of upstream.
        signatures: C(available) verifies a signature if upstream signs and the tool is installed. C(required) refuses
            all other releases. C(skip) verifies none.
        source: where runs get the files. It decides which checksums of C(digests) count as known.
        versions: the releases, each as C(PACKAGE=VERSION), or as C(PACKAGE) for the version of the cluster. By default
            those that the cluster needs and that have no checksum.
    """

    cache: LocalPath
    digests: LocalPath
    keys: LocalPath
    packages: Mapping[str, Any]
    architectures: Annotated[Sequence[str], Choices(ARCHITECTURES)] = ARCHITECTURES
    lock_file: LocalPath = ""
    signatures: Annotated[str, Choices([_pin_plan.AVAILABLE, _pin_plan.REQUIRED, _pin_plan.SKIP])] = _pin_plan.AVAILABLE
    source: Literal["official", "mirror", "directory"] = "official"
    versions: Sequence[str] = ()


def run(task: _base.Action, arguments: Arguments) -> dict[str, Any]:
    if not arguments.lock_file:
        raise _base.Refused(NO_CHECKSUM_FILE)
    try:
        return _pin(task, arguments, _cluster_topology.copy_topology(task.variables))
    except (ArtifactError, OSError) as error:
        raise _base.Refused(f"Nothing was pinned.\n{error}") from error


def _pin(task: _base.Action, arguments: Arguments, topology: Topology) -> dict[str, Any]:
    checksum_file = _cache.ChecksumFile(arguments.lock_file, _cache.ArtifactCache(arguments.cache))
    pins = _pins.Pins(
        official=_sources.read_official_digests(arguments.digests),
        lock=checksum_file.read(),
        lock_file=checksum_file.path,
        accepted=(),
    )
    releases = _select_releases(arguments, topology, pins)
    tools = _signatures.find_installed_tools()
    problems = list(_pin_plan.find_problems(releases, policy=arguments.signatures, tools=tools))
    if problems:
        raise ArtifactError("\n".join(problems))

    scratch = _run_folder.path("pin")
    scratch.mkdir(parents=True, exist_ok=True)
    upstream = _upstream.UpstreamClient(
        pins.official, keys=Path(arguments.keys), progress=task.display.display, scratch=scratch
    )
    new_digests: dict[str, str] = {}
    report = []
    lines = []
    warnings = []
    for release in releases:
        task.display.display(f"artifacts: examine {release}")
        signature = release.decide_signature(arguments.signatures, tools)
        checksums = upstream.examine(release, verify=signature == _pin_plan.VERIFIED)
        new_digests.update(pins.select_new_digests(checksums.files, where="upstream"))
        report.append(
            {
                "package": release.package,
                "version": release.version,
                "checksum": checksums.checksum,
                "signature": signature,
            }
        )
        lines.append(
            f"{release}: {_pin_plan.CHECKSUM_SOURCES[checksums.checksum]}; {release.describe_signature(signature)}."
        )
        if signature == _pin_plan.NO_TOOL:
            warnings.append(
                f"{release}: {release.describe_signature(signature)}. "
                f"Install it, and pin {release.package}={release.version} again."
            )
    if not task.check_mode:
        checksum_file.add(new_digests)
    if new_digests:
        task.notes.add(kind="file", name=checksum_file.path, action="write", content=new_digests)
    task.display.display("\n".join([*lines, _describe_outcome(task, releases, new_digests, path=checksum_file.path)]))
    diff = _diff.format_plan(f"+ {line}" for line in _pins.format_lock(new_digests).splitlines())
    result = {"changed": bool(new_digests), "diff": diff, "pinned": new_digests, "releases": report}
    if warnings:
        result["warnings"] = warnings
    return result


def _describe_outcome(
    task: _base.Action, releases: Sequence[PackageRelease], new_digests: Mapping[str, str], *, path: str
) -> str:
    if not releases:
        return "All versions of the inventory have their checksums."
    if not new_digests:
        return f"{path} has these checksums already."
    count = "1 checksum" if len(new_digests) == 1 else f"{len(new_digests)} checksums"
    if task.check_mode:
        return f"A run would add {count} to {path}."
    return f"Added {count} to {path}. Commit this file."


def _select_releases(arguments: Arguments, topology: Topology, pins: _pins.Pins) -> list[PackageRelease]:
    """Return the releases that the user has named, or else all that the inventory needs and has not pinned."""
    catalogue = arguments.packages
    architectures = arguments.architectures or ARCHITECTURES
    if arguments.versions:
        return _pin_plan.parse_releases(
            arguments.versions, catalogue=catalogue, versions=topology["versions"], architectures=architectures
        )

    kinds = _collect_host_kinds(topology)
    version_sets = [topology["versions"], topology["upgrade_versions"]]
    if trial_version := _cluster_topology.get_trial_version(topology):
        version_sets.append({**topology["versions"], "kubernetes": trial_version})
    releases = []
    for versions in version_sets:
        releases += _pin_plan.find_unpinned_releases(
            pins,
            catalogue=catalogue,
            versions=versions,
            architectures=architectures,
            kinds=kinds,
            source=arguments.source,
        )
    return list(dict.fromkeys(releases))


def _collect_host_kinds(topology: Topology) -> set[str]:
    # Only a host can show whether its kernel supports NetworkPolicies.
    kinds = {"network_policy"}
    for host in topology["hosts"].values():
        kinds.update(host["kinds"])
    # These include the packages that only a pool needs.
    for name in topology["packages"]:
        package = _component_table.build_artifact_table()[name]
        for file in package["files"].values():
            kinds.update(file["kinds"])
    return kinds
