# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the binaries and images that a bundle needs for an inventory. It contacts no host."""

from __future__ import annotations

import dataclasses
import itertools
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._artifacts._plan import OF_USER, Artifact, ArtifactError
from ansible_collections.quorate.kubernetes.plugins.plugin_utils import _ansible, _cluster_topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._artifacts import _cache, _pins
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._bundle import _standalone
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._cluster_topology import Topology
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._definitions import _artifact_settings, _programs
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _further_images, _network, _system_packages, _versions
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions, _pool_settings

_ANY_BUNDLE = "bundle"


@dataclasses.dataclass(frozen=True)
class Image:
    """An image, as a registry has it and as an archive names it."""

    pulled: str
    tagged: str

    @property
    def directory(self) -> str:
        """Its place in a bundle if nodes pull it. C(skopeo sync) takes the name from this path."""
        return _standalone.IMAGES + _further_images.with_registry(self.tagged)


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
        """The files that a bundle must have."""
        names = [_standalone.ARTIFACTS + one.key for one in (*self.files, *self.archives) if not one.optional]
        return names + [f"{image.directory}/manifest.json" for image in self.images]


def version_sets(topology: Topology, further: Sequence[str], *, pinned: Collection[str]) -> list[dict[str, str]]:
    """The versions of all packages: those that run, of site, of upgrade, and of an upgrade to each further version of Kubernetes.

    C(pinned) are the files in the checksum file.
    """
    versions = topology["versions"]
    # The cluster of an older release has no record. Its checksum file shows which defaults of that release it has installed.
    former = _versions.UNRECORDED.get(_version.parse(versions["kubernetes"]).minor_version, {})
    installed = {tuple(key.split("/")[:2]) for key in pinned}
    earlier = [entry for entry in _versions.of_checksums(pinned).items() if entry[0] not in topology["named_versions"]]
    running = topology["recorded_versions"] or dict(entry for entry in (*former.items(), *earlier) if entry in installed)
    found = [{**versions, **running}, versions, topology["upgrade_versions"]]
    named = {package: versions[package] for package in topology["named_versions"]}
    try:
        for version in sorted(map(_version.parse, further)):
            _version.release(version)
            found.append(_versions.choose(named={**named, "kubernetes": str(version)}, recorded=found[-1], renewed=_version.PACKAGES))
    except _version.VersionError as error:
        raise ArtifactError(f"bundle_versions: {error}.") from error
    return [one for number, one in enumerate(found) if one not in found[:number]]


def needs(
    templar: Any, task_vars: Mapping[str, Any], *, architectures: Sequence[str], versions: Sequence[str], replaced: Mapping[str, Any]
) -> list[Need]:
    """What all hosts and pools need. C(replaced) are variables that have other values than in the inventory."""
    topology = _cluster_topology.copy_of(task_vars)
    found, seen = [], set()
    for given, kinds, own_architectures in _machines(templar, task_vars, topology, architectures):
        variables = {**given, "cluster_topology": topology, **replaced}
        own = _artifact_settings.given(templar, variables)
        if (key := repr((own, kinds, own_architectures))) in seen:
            continue
        seen.add(key)
        # Only a host can show whether its kernel supports NetworkPolicies.
        kinds = [*kinds, _network.POLICY] if "node" in kinds and topology["network"]["policy"] == "auto" else kinds
        near, far = (
            _artifact_settings.arguments(templar, {**variables, **own, "artifacts_bundle": one}, kinds=kinds) for one in ("", _ANY_BUNDLE)
        )
        lock = _cache.LockFile(near["lock_file"] or "", _cache.Cache(near["cache"])).read()
        sets = version_sets(topology, versions, pinned=lock)
        found += [
            _need(near, far, topology, {"architecture": one, "versions": chosen}, digests=_pins.image_digests(lock))
            for one, chosen in itertools.product(own_architectures, sets)
        ]
    return found


def needs_rclone(task_vars: Mapping[str, Any]) -> bool:
    """An extra variable leaves the backup storage out of one run, such as on a machine that cannot reach it. The other side still has it."""
    return bool(_cluster_topology.of(task_vars)["remote"]) or "cluster_remote" in _ansible.extra_names(task_vars["hostvars"])


def system_packages(templar: Any, task_vars: Mapping[str, Any]) -> dict[str, list[str]]:
    """The packages that hosts may lack, for apt and for dnf. Empty if no host takes them from a bundle. The machines of pools cannot."""
    topology, hostvars, found = _cluster_topology.of(task_vars), task_vars["hostvars"], []
    for name, host in topology["hosts"].items():
        given = _expressions.Evaluator(templar, {**_ansible.raw_variables(hostvars, name), "hostvars": hostvars})
        if given.for_roles("node_packages_from_bundle"):
            found.append(_system_packages.needed(topology, kinds=host["kinds"], of_node=given.for_roles("node_packages")))
    return _system_packages.by_manager(found) if found else {}


def _machines(
    templar: Any, task_vars: Mapping[str, Any], topology: Topology, architectures: Sequence[str]
) -> Iterator[tuple[Mapping[str, Any], list[str], Sequence[str]]]:
    """The variables, kinds and architectures of each host and pool."""
    hostvars = task_vars["hostvars"]
    for name, host in topology["hosts"].items():
        yield {**_ansible.raw_variables(hostvars, name), "hostvars": hostvars}, host["kinds"], architectures
    for name, settings in _pool_settings.of_pools(templar, task_vars).items() if topology["pools"] else ():
        machine = _pool_settings.evaluator(templar, task_vars, {**settings, "inventory_dir": topology["inventory_directory"]})
        yield (
            machine.given(),
            _pool_settings.kinds(machine, _cluster_topology.kinds_of_pools(topology)),
            topology["pools"][name]["architectures"],
        )


def _need(
    near: Mapping[str, Any],
    far: Mapping[str, Any],
    topology: Topology,
    target: Mapping[str, Any],
    *,
    digests: Mapping[tuple[str, str], str],
) -> Need:
    wanted, everything = _programs.expand({**far, **target, "images": True}, {}, control_node=True)
    has_archives = near["images"] and near["source"] != "official"
    files, archives, images = [], {}, []
    for one in wanted:
        image = None if far["packages"][one.package].get(OF_USER) else _image(one, topology, digests)
        if not far["images"] and far["packages"][one.package].get("image"):
            images += [image] if image else []
        elif image and not one.url and not (has_archives and one.package in _version.IMAGES):
            archives[one] = image
        else:
            files.append(one)
    return Need(near, tuple(files), everything, archives, tuple(images))


def _image(artifact: Artifact, topology: Topology, digests: Mapping[tuple[str, str], str]) -> Image | None:
    name = artifact.package
    if name in _version.IMAGES:
        references = _version.IMAGES[name].references(artifact.version, digests.get((name, artifact.version), ""))
    else:
        references = topology["further_images"].get(name, {})
    return Image(references["registry"], references["archives"]) if references else None
