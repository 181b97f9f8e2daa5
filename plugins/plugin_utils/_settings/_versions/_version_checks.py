# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: checks the versions of a cluster.

The next minor version of Kubernetes or etcd needs the consent of the user.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ....module_utils import _component_table, _version
from ....module_utils._names import find_closest_name
from ....module_utils._problem import Problem, show
from .._model import Inventory
from .._upstream import _flags as _etcd_flags
from . import _versions

ACCEPTED = "cluster_accept_unsupported"
TITLES = {"kubernetes": "Kubernetes", "etcd": "etcd"}
VARIABLES = {"kubernetes": "cluster_version", "etcd": "etcd in cluster_versions"}


def find_problems(inventory: Inventory) -> Iterator[Problem]:
    """Yield all errors in cluster_version and cluster_versions, and in the flags that depend on them."""
    text = inventory.get_setting("cluster_version")
    try:
        _version.get_default_versions(_version.parse(text))
    except _version.VersionError as error:
        remedy = f"Choose a known version (the newest tested is {_version.NEWEST.kubernetes}), quoted"
        if _is_from_record(inventory, "kubernetes"):
            yield _make_record_problem(inventory, "kubernetes", str(error))
        else:
            yield _make_problem(f"cluster_version {show(text)}: {error}", remedy=remedy)
    for package, version in sorted(inventory.versions.items()):
        if reason := _check_package(package, version):
            yield _make_problem(f"cluster_versions {reason}", remedy="Correct cluster_versions, in group_vars/all.yml")
    versions = select_valid_versions(inventory)
    if not versions:
        return
    yield from _check_consent(inventory, versions)
    if "etcd" not in versions:
        return
    kubernetes = _version.parse(versions["kubernetes"])
    etcd = _version.parse(versions["etcd"])
    if reason := _version.check_etcd_version(kubernetes=kubernetes, etcd=etcd):
        remedy = f"Leave etcd out, for {_version.get_default_versions(kubernetes).etcd}, or choose another"
        if _is_from_record(inventory, "etcd"):
            yield _make_record_problem(inventory, "etcd", reason)
        else:
            yield _make_problem(f"cluster_versions says etcd {etcd}: {reason}", remedy=remedy)
    yield from _check_etcd_flags(inventory, etcd)


def check_package_names(inventory: Inventory, *, addons: Collection[str]) -> Iterator[Problem]:
    """Report packages of the user that would replace one of these add-ons."""
    if not addons:
        return
    for host in inventory.nodes:
        for name in _component_table.find_name_conflicts(inventory.get_variable(host, "artifacts_extra", {})):
            kind = _component_table.get_addon_packages()[name]
            if kind in addons:
                what = f"artifacts_extra has its own package {name}, but addons_{kind} needs this name"
                yield Problem(
                    hosts=(host,),
                    what=what,
                    remedy="Rename yours. For another version of the add-on, use cluster_versions",
                )


def find_warnings(inventory: Inventory) -> list[str]:
    """Return a warning for each accepted version that is not supported."""
    versions = select_valid_versions(inventory)
    accepted = inventory.get_setting(ACCEPTED)
    return [
        f"{TITLES[package]} {versions[package]} is not supported by this collection. {ACCEPTED} allows it. Do not use it in production."
        for package, minor in _version.find_unsupported(versions).items()
        if f"{package}={minor}" in accepted
    ]


def select_valid_versions(inventory: Inventory) -> dict[str, str]:
    """Return the version of each package, without those that are no version.

    Empty if the version of Kubernetes is not known.
    """
    try:
        versions = _version.resolve_package_versions(
            _version.parse(inventory.get_setting("cluster_version")), inventory.versions
        )
    except _version.VersionError:
        return {}
    return {
        package: version
        for package, version in versions.items()
        if package == "kubernetes" or not _check_package(package, version)
    }


def _make_problem(what: str, *, remedy: str) -> Problem:
    return Problem(place="all hosts", what=what, remedy=remedy)


def _is_from_record(inventory: Inventory, package: str) -> bool:
    """Return whether the version of a package comes from the record, and not from the inventory."""
    return package in inventory.choice.recorded and package not in inventory.choice.named


def _make_record_problem(inventory: Inventory, package: str, reason: str) -> Problem:
    return _make_problem(
        f"the cluster has {TITLES[package]} {inventory.choice.recorded[package]}, as {_versions.FILE} says: {reason}",
        remedy=f"Use a version of the collection that supports it, or set {VARIABLES[package]} and run the playbook upgrade",
    )


def _check_consent(inventory: Inventory, versions: Mapping[str, str]) -> Iterator[Problem]:
    for package, minor in _version.find_unsupported(versions).items():
        if f"{package}={minor}" not in inventory.get_setting(ACCEPTED):
            supported = ", ".join(_version.SUPPORTED[package])
            source = f"{package} in {_versions.FILE}" if _is_from_record(inventory, package) else VARIABLES[package]
            yield _make_problem(
                f"{source} is {show(versions[package])}, but this collection supports only {TITLES[package]} {supported}",
                remedy=f"Choose one of these, or update the collection. To try it on a test cluster, add {package}={minor} to {ACCEPTED}",
            )


def _check_etcd_flags(inventory: Inventory, etcd: _version.Version) -> Iterator[Problem]:
    for host in sorted({*inventory.etcd, *inventory.etcd_spares}):
        for problem in _etcd_flags.find_problems(
            inventory.get_variable(host, "etcd_flags", {}), (etcd.major, etcd.minor)
        ):
            yield Problem(hosts=(host,), what=f"etcd_flags: {problem}", remedy="Correct etcd_flags")
        if reason := _etcd_flags.find_quota_problem(inventory.get_variable(host, "etcd_quota_bytes", 0)):
            yield Problem(hosts=(host,), what=f"etcd_quota_bytes {reason}", remedy="Correct etcd_quota_bytes")


def _check_package(package: str, version: Any) -> str:
    if package == "kubernetes":
        return "names kubernetes, whose version is cluster_version"
    if package not in _version.PACKAGES:
        others = [name for name in _version.PACKAGES if name != "kubernetes"]
        intended = find_closest_name(package, others)
        hint = f"did you mean {intended}?" if intended else f"known are {', '.join(others)}"
        return f"names {show(package)}; {hint}"
    if not isinstance(version, str):
        return f"says {package} is {show(version)}, which is not a string: quote it"
    if package == "etcd":
        try:
            _version.parse(version)
        except _version.VersionError as error:
            return f"says etcd is {show(version)}: {error}"
    if not _version.PACKAGE.fullmatch(version):
        return f"says {package} is {show(version)}, which is not a version, such as 1.2.3"
    return ""
