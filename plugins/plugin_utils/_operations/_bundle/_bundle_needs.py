# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the binaries and images that a bundle needs for an inventory. It contacts no host."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ....module_utils import _merge, _version
from ....module_utils._artifacts._plan import USER_DEFINED, Artifact, ArtifactError
from ..._common import _ansible
from ..._common._facts import _cluster_topology
from ..._common._facts._cluster_topology import Topology
from ..._define import _artifact_settings, _binaries
from ..._define._artifacts import _bundle_contents, _cache
from ..._settings import _system_packages
from ..._settings._network import _network
from ..._settings._values import _further_images
from ..._settings._variables import _expressions, _pool_settings
from ..._settings._versions import _versions
from ..._state._records import _pins

_ANY_BUNDLE = "bundle"


@dataclasses.dataclass(frozen=True)
class Image:
    """An image, as a registry has it and as an archive names it."""

    pulled: str
    tagged: str

    @property
    def directory(self) -> str:
        """Its place in a bundle if nodes pull it. C(skopeo sync) takes the name from this path."""
        return _bundle_contents.IMAGES + _further_images.qualify_reference(self.tagged)


@dataclasses.dataclass(frozen=True)
class Need:
    """What machines with the same settings need, for one architecture and one set of versions.

    Attributes:
        settings: the arguments of the module artifacts on this side of the air gap.
        files: what comes from their source.
        everything: all files of the same packages.
        archives: the image archives that have to be made from a registry.
        images: the images that the machines pull, so that they have to reach a registry on the other side.
    """

    settings: Mapping[str, Any]
    files: tuple[Artifact, ...]
    everything: tuple[Artifact, ...]
    archives: Mapping[Artifact, Image]
    images: tuple[Image, ...]

    def names(self) -> list[str]:
        """Return the paths of the files that a bundle must have."""
        required = [artifact for artifact in (*self.files, *self.archives) if not artifact.optional]
        artifacts = [_bundle_contents.ARTIFACTS + artifact.key for artifact in required]
        manifests = [f"{image.directory}/manifest.json" for image in self.images]
        return artifacts + manifests


def list_version_sets(topology: Topology, further: Sequence[str], *, pinned: Collection[str]) -> list[dict[str, str]]:
    """Return each set of package versions that a bundle has to serve.

    These are the versions that run, those of site, of upgrade, and of an upgrade to each further version of Kubernetes.
    That of a trial is one of these. C(pinned) are the files in the checksum file.
    """
    versions = topology["versions"]
    inferred = _infer_running_versions(topology, pinned)
    running = topology["recorded_versions"] or inferred
    version_sets = [{**versions, **running}, versions, topology["upgrade_versions"]]
    named = {package: versions[package] for package in topology["named_versions"]}
    if trial_version := _cluster_topology.get_trial_version(topology):
        further = [*further, trial_version]
    try:
        for version in sorted(map(_version.parse, further)):
            _version.get_default_versions(version)  # refuses an unsupported version
            target = {**named, "kubernetes": str(version)}
            version_sets.append(_versions.choose(named=target, recorded=version_sets[-1], renewed=_version.PACKAGES))
    except _version.VersionError as error:
        raise ArtifactError(f"bundle_versions: {error}.") from error
    unique_sets = []
    for version_set in version_sets:
        if version_set not in unique_sets:
            unique_sets.append(version_set)
    return unique_sets


def _infer_running_versions(topology: Topology, pinned: Collection[str]) -> dict[str, str]:
    """Read from the checksum file which defaults formats 1 to 3 have installed. They kept no record of them."""
    minor_version = _version.parse(topology["versions"]["kubernetes"]).minor_version
    candidates = list(_versions.LEGACY_DEFAULTS.get(minor_version, {}).items())
    for package, version in _versions.infer_from_checksums(pinned).items():
        if package not in topology["named_versions"]:
            candidates.append((package, version))
    installed = {tuple(key.split("/")[:2]) for key in pinned}
    return {package: version for package, version in candidates if (package, version) in installed}


def collect_needs(
    templar: Any,
    task_vars: Mapping[str, Any],
    *,
    architectures: Sequence[str],
    versions: Sequence[str],
) -> list[Need]:
    """Return what all hosts and pools need."""
    topology = _cluster_topology.copy_topology(task_vars)
    needs = []
    seen = set()
    for machine_variables, kinds, machine_architectures in _list_machines(templar, task_vars, topology, architectures):
        variables = {**machine_variables, "cluster_topology": topology}
        settings = _artifact_settings.evaluate_variables(templar, variables)
        key = repr((settings, kinds, machine_architectures))
        if key in seen:
            continue
        seen.add(key)
        if "node" in kinds and topology["network"]["policy"] == "auto":
            # Only a host can show whether its kernel supports NetworkPolicies.
            kinds = [*kinds, _network.POLICY_KIND]

        online_variables = {**variables, **settings, "artifacts_bundle": ""}
        offline_variables = {**online_variables, "artifacts_bundle": _ANY_BUNDLE}
        online = _artifact_settings.build_arguments(templar, online_variables, kinds=kinds)
        offline = _artifact_settings.build_arguments(templar, offline_variables, kinds=kinds)
        checksums = _cache.ChecksumFile(online["lock_file"] or "", _cache.ArtifactCache(online["cache"])).read()
        version_sets = list_version_sets(topology, versions, pinned=checksums)
        for architecture, version_set in itertools.product(machine_architectures, version_sets):
            target = {"architecture": architecture, "versions": version_set}
            needs.append(_build_need(online, offline, topology, target, digests=_pins.select_image_digests(checksums)))
    return needs


def needs_rclone(task_vars: Mapping[str, Any]) -> bool:
    """Whether the cluster has backup storage on the other side of the air gap."""
    if _cluster_topology.get_topology(task_vars)["remote"]:
        return True
    # An extra variable leaves the backup storage out of one run, such as on a machine that cannot reach it.
    return "cluster_remote" in _ansible.get_extra_variable_names(task_vars["hostvars"])


def collect_system_packages(templar: Any, task_vars: Mapping[str, Any]) -> dict[str, list[str]]:
    """Return the packages that hosts may lack, for apt and for dnf.

    The result is empty if no host takes them from a bundle. The machines of pools cannot.
    """
    topology = _cluster_topology.get_topology(task_vars)
    hostvars = task_vars["hostvars"]
    package_lists = []
    for name, host in topology["hosts"].items():
        evaluator = _expressions.Evaluator(
            templar, {**_ansible.get_raw_variables(hostvars, name), "hostvars": hostvars}
        )
        if evaluator.evaluate_for_roles("node_packages_from_bundle"):
            node_packages = evaluator.evaluate_for_roles("node_packages")
            node_packages = _merge.merge(node_packages, evaluator.evaluate_for_roles("node_extra_packages"))
            package_lists.append(_system_packages.list_needed(topology, kinds=host["kinds"], of_node=node_packages))
    return _system_packages.group_by_manager(package_lists) if package_lists else {}


def _list_machines(
    templar: Any, task_vars: Mapping[str, Any], topology: Topology, architectures: Sequence[str]
) -> Iterator[tuple[Mapping[str, Any], list[str], Sequence[str]]]:
    """Yield the variables, kinds and architectures of each host and pool."""
    hostvars = task_vars["hostvars"]
    for name, host in topology["hosts"].items():
        yield {**_ansible.get_raw_variables(hostvars, name), "hostvars": hostvars}, host["kinds"], architectures
    if not topology["pools"]:
        return
    for name, settings in _pool_settings.read_settings(templar, task_vars).items():
        machine = _pool_settings.make_evaluator(
            templar, task_vars, {**settings, "inventory_dir": topology["inventory_directory"]}
        )
        yield (
            machine.given(),
            _pool_settings.list_machine_kinds(machine, _cluster_topology.list_common_pool_kinds(topology)),
            topology["pools"][name]["architectures"],
        )


def _build_need(
    online: Mapping[str, Any],
    offline: Mapping[str, Any],
    topology: Topology,
    target: Mapping[str, Any],
    *,
    digests: Mapping[tuple[str, str], str],
) -> Need:
    """Sort the artifacts of one architecture and one set of versions by how they get into the bundle.

    C(online) and C(offline) are the arguments of the module artifacts where the bundle is made, and where it is used.
    """
    wanted, everything = _binaries.expand({**offline, **target, "images": True}, {}, control_node=True)
    source_has_archives = online["images"] and online["source"] != "official"
    files = []
    archives = {}
    images = []
    for artifact in wanted:
        package = offline["packages"][artifact.package]
        image = None if package.get(USER_DEFINED) else _find_image(artifact, topology, digests)
        is_pulled_by_nodes = package.get("image") and not offline["images"]
        is_downloadable = artifact.url or (source_has_archives and artifact.package in _version.IMAGES)
        if is_pulled_by_nodes:
            if image:
                images.append(image)
        elif image and not is_downloadable:
            archives[artifact] = image
        else:
            files.append(artifact)
    return Need(online, tuple(files), everything, archives, tuple(images))


def _find_image(artifact: Artifact, topology: Topology, digests: Mapping[tuple[str, str], str]) -> Image | None:
    name = artifact.package
    if name in _version.IMAGES:
        references = _version.IMAGES[name].references(artifact.version, digests.get((name, artifact.version), ""))
    else:
        references = topology["further_images"].get(name, {})
    return Image(references["registry"], references["archives"]) if references else None
