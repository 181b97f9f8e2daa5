# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: reads and writes the record of the versions that a cluster runs."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Sequence

from ....module_utils import _version
from ....module_utils._problem import Problem, show
from ..._common import _local
from ..._common._facts._cluster_topology import Topology
from ..._settings import _record
from ..._settings._model import Inventory
from ..._settings._versions import _trial, _versions
from ..._settings._versions._versions import FILE, KUBERNETES
from . import _files, _memory

CLUSTER_VERSION = "cluster_version"
UPGRADE_ONLY = "upgrade_only"


def with_versions(
    inventory: Inventory, *, directory: str, upgrades: bool, hosts: Collection[str]
) -> tuple[Inventory, list[Problem]]:
    """Add the versions that the inventory does not name. C(hosts) are those within the limit of the run."""
    memory = _memory.read()
    try:
        recorded = _versions.parse(_files.read(directory, FILE)) or memory.versions
    except (_local.LocalError, _record.RecordError) as error:
        remedy = f"Correct the file, or delete it, and the run takes the copy that the cluster has: {directory}"
        return inventory, [Problem(place="all hosts", what=str(error), remedy=remedy)]

    try:
        trial = _trial.decide(_get_trial_request(inventory), recorded)
    except _version.VersionError as error:
        remedy = f"Give it the version to try, {_trial.ROLLBACK} or {_trial.COMPLETE}"
        return inventory, [Problem(place="all hosts", what=f"{_trial.VARIABLE}: {error}", remedy=remedy)]

    named = _get_named_versions(inventory)
    wanted = dict(named)
    if trial.request == _trial.COMPLETE and trial.recorded_state == _versions.RUNNING:
        wanted.setdefault(KUBERNETES, trial.recorded_version)
    only = _get_upgrade_only(inventory)
    renewed = () if trial.keeps_nodes else only or _version.PACKAGES
    by_upgrade = _versions.choose(named=wanted, recorded=recorded, renewed=renewed)
    # Without this condition, an upgrade of one worker would leave a new etcd to the next run of site.
    upgrades_control_plane = upgrades and {*inventory.masters, *inventory.etcd}.issubset(hosts)
    chosen = by_upgrade if upgrades_control_plane else _versions.choose(named=wanted, recorded=recorded)

    defaults = dict(inventory.defaults)
    if KUBERNETES not in named:
        defaults[CLUSTER_VERSION] = chosen[KUBERNETES]
    choice = _versions.VersionChoice(named=named, recorded=recorded, chosen=chosen, by_upgrade=by_upgrade, only=only)
    inventory = dataclasses.replace(inventory, defaults=defaults, choice=choice, trial=trial)
    return inventory, list(_check_package_names(only))


def _get_trial_request(inventory: Inventory) -> str:
    values = (str(inventory.get_variable(host, _trial.VARIABLE, "")) for host in inventory.hosts)
    return next(filter(None, values), "")


def _get_named_versions(inventory: Inventory) -> dict[str, str]:
    named = {package: str(version) for package, version in inventory.versions.items() if package != KUBERNETES}
    if any(inventory.get_variable(host, CLUSTER_VERSION, None) is not None for host in inventory.hosts):
        named[KUBERNETES] = str(inventory.get_setting(CLUSTER_VERSION)).removeprefix("v")
    return named


def _get_upgrade_only(inventory: Inventory) -> list[str]:
    packages: set[str] = set()
    for host in inventory.hosts:
        packages.update(str(package).strip() for package in inventory.get_variable(host, UPGRADE_ONLY, ()))
    return sorted(packages)


def _check_package_names(packages: Sequence[str]) -> Iterator[Problem]:
    for package in packages:
        if package not in _version.PACKAGES:
            what = f"{UPGRADE_ONLY} names {show(package)}, which is not a package"
            yield Problem(place="all hosts", what=what, remedy=f"Choose from {', '.join(_version.PACKAGES)}")


def reconcile_versions(topology: Topology, memory: _memory.Memory, *, restores: bool = False) -> list[str]:
    """Mark the topology as outdated if the cluster has other versions than the run has assumed. Return warnings.

    A cluster without a record gets its versions from the reports of its hosts.
    """
    recorded = _versions.parse(_files.read(topology["directory"], FILE))
    if recorded:
        if recorded != topology["recorded_versions"]:
            memory.is_outdated = True
        return []
    if memory.versions or memory.hosts_are_empty or topology["is_new"]:
        return []
    if not restores and _has_no_components(topology, memory):
        return []

    observed = _list_observed_versions(topology, memory)
    is_named = KUBERNETES in topology["named_versions"]
    named_kubernetes = topology["versions"][KUBERNETES] if is_named else ""
    memory.versions = _versions.infer_from_hosts(observed, kubernetes=named_kubernetes)
    if memory.versions:
        memory.is_outdated = True

    if KUBERNETES in dict(observed):
        return []
    if not is_named:
        return [
            f"Neither {FILE} nor a master tells which version of Kubernetes the cluster has, so the run assumes "
            f"{memory.versions[KUBERNETES]}. If it has another one, stop the run and set {CLUSTER_VERSION}."
        ]
    if not restores:
        return []
    unnamed = memory.versions.keys() - topology["named_versions"]
    assumed = [f"{package} {memory.versions[package]}" for package in topology["packages"] if package in unnamed]
    if not assumed:
        return []
    return [
        f"Neither {FILE} nor a master tells which versions the cluster has, so the run assumes {', '.join(assumed)}. "
        "If it has other ones, stop the run, and bring back this file or set cluster_versions."
    ]


def _has_no_components(topology: Topology, memory: _memory.Memory) -> bool:
    """Return whether a first build has ended before the first component, so that no host could store the record."""
    answering = {report.host for report in memory.reports if not report.error}
    if not answering.issuperset([*topology["masters"], *topology["etcd"]]):
        return False
    return not any(report.components for report in memory.reports)


def _list_observed_versions(topology: Topology, memory: _memory.Memory) -> list[tuple[str, str]]:
    """Return pairs of package and version. Masters count for all packages, and members only for etcd."""
    observed = []
    for report in memory.reports:
        for entry in report.versions:
            package, _slash, version = entry.partition("/")
            if report.host in memory.masters or (report.host in topology["etcd"] and package == _versions.ETCD):
                observed.append((package, version))
    # A worker may not decide what other hosts get. So the checksum file gives the packages that no master runs.
    reported = dict(observed)
    observed.extend((package, version) for package, version in memory.installed.items() if package not in reported)
    return observed


def record(topology: Topology, *, hosts: Collection[str]) -> None:
    """Write the versions of a run on these hosts."""
    trial = topology["trial"]
    if trial["refusals"]:
        # The preflight lets a repair without masters pass. Its versions must not end the trial.
        return
    directory = topology["directory"]
    old_text = _files.read(directory, FILE)
    old_versions = _versions.parse(old_text)
    # Unused packages are left out, so one that is turned on later begins with the default of that time.
    packages = {*old_versions, *topology["packages"]}
    known_versions = old_versions or topology["recorded_versions"]
    recorded = {package: version for package, version in known_versions.items() if package in packages}
    chosen = {package: version for package, version in topology["versions"].items() if package in packages}
    masters_in_run = [name in hosts for name in topology["masters"]]
    members_in_run = [name in hosts for name in topology["etcd"]]
    versions = _versions.update_record(recorded, chosen, masters=masters_in_run, members=members_in_run)
    versions = _trial.update_record(versions, before=old_versions, request=trial["request"], version=trial["version"])
    if versions != old_versions and directory:
        _files.write(directory, FILE, _versions.render(versions))
