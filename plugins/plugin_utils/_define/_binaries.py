# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the binaries of a host.

C(settings) are the arguments of the module artifacts.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Mapping
from typing import Any

from ...module_utils import _version
from ...module_utils._artifacts import _plan
from ...module_utils._host_observation import Observation
from .._common._facts._cluster_topology import Topology
from .._common._run_files import _run_folder, _vaulted
from .._settings._versions import _trial, _versions
from .._settings._versions._versions import KUBERNETES
from ._artifacts._run_memory import RequestCache
from ._artifacts._sources import ArtifactResolver


def expand(
    settings: Mapping[str, Any], observation: Observation, *, control_node: bool = False
) -> tuple[tuple[_plan.Artifact, ...], tuple[_plan.Artifact, ...]]:
    """Return the files that a host needs, and all files of their packages.

    C(control_node) adds those that stay on the control node.
    """
    architecture = settings["architecture"] or observation.get("platform", {}).get("architecture") or ""

    def build_target(kinds: frozenset[str] | None) -> _plan.ArtifactTarget:
        return _plan.ArtifactTarget(
            kinds=kinds,
            versions=settings["versions"],
            architecture=architecture,
            destination=settings["destination"],
            images=settings["images"],
            control_node=control_node,
        )

    packages = settings["packages"]
    target = build_target(frozenset(settings["kinds"]))
    wanted = _plan.expand_catalogue(packages, target)
    # Only for packages that this host needs, because only these must have a version.
    needed = {artifact.package for artifact in wanted}
    needed_packages = {name: package for name, package in packages.items() if name in needed}
    everything = _plan.expand_catalogue(needed_packages, build_target(None))
    on_trial = _expand_trial(packages, target, version=settings.get("trial_version") or "")
    return wanted + on_trial, everything + on_trial


def _expand_trial(
    packages: Mapping[str, Any], target: _plan.ArtifactTarget, *, version: str
) -> tuple[_plan.Artifact, ...]:
    """Return the binaries of a trial. A master has those of the cluster too, so a rollback downloads nothing."""
    if not version or KUBERNETES not in packages or version == target.versions[KUBERNETES]:
        return ()
    target = dataclasses.replace(target, versions={KUBERNETES: version})
    artifacts = _plan.expand_catalogue({KUBERNETES: packages[KUBERNETES]}, target)
    return tuple(artifact for artifact in artifacts if artifact.file in _trial.COMPONENTS)


def build_resolver(settings: Mapping[str, Any], *, host: str, check: bool) -> ArtifactResolver:
    """Build the resolver that finds, downloads and verifies files for a host."""
    # Ansible creates this directory for each run, and deletes it at the end.
    memory = RequestCache(str(_run_folder.path("artifacts")), host=host)
    return ArtifactResolver(settings, check=check, progress=_vaulted.HidingDisplay().detail, memory=memory)


def list_image_archives(topology: Topology, *, host: str, further: bool = False) -> list[str]:
    """Return the archives that a node imports if it has no registry. C(further) adds the other images of a bundle."""
    binaries_directory = topology["binaries"]["kubernetes"].rsplit("/", 2)[0]
    kinds = ["node", *topology["hosts"][host]["kinds"]]
    used_packages = _versions.list_used_packages([kinds])
    versions = {image: topology["versions"][image] for image in _version.IMAGES if image in used_packages}
    if further:
        versions |= {name: image["version"] for name, image in topology["further_images"].items()}
    return [f"{binaries_directory}/{image}/{version}/{image}.tar" for image, version in versions.items()]
