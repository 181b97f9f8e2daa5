# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: chooses the version of each package, and parses and formats the record of them.

The inventory wins over the record, and the record over the defaults. So an update of the collection changes no version
by itself.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import re
from collections.abc import Collection, Iterable, Mapping

from ....module_utils import _component_table, _version
from ....module_utils._names import find_within_edits
from .. import _record

FILE = "cluster_versions.txt"
HEADING = (
    "# The versions that the cluster keeps, unless the inventory names others. The playbook upgrade raises them.\n"
)
LINE = re.compile(r"(\w+) v?(\S+)")

KUBERNETES = "kubernetes"
ETCD = "etcd"
TRIAL = "kubernetes_trial"
"""The line of a trial in the record. Format 4 takes it for an unknown package, and keeps it."""

# The states of a trial. Its line stays after the end, because a merge of two records could bring a deleted line back.
RUNNING = "running"
ROLLED_BACK = "rolled-back"
COMPLETED = "completed"
_TRIAL_ENDINGS = {
    r"[+-]roll(ed)?[-_]?back": f"+{ROLLED_BACK}",
    r"[+-]completed?": f"+{COMPLETED}",
    r"([+-]running)?": "",
}
"""What people write after the version of a trial, and what runs write for it."""

BY_MINOR = frozenset(package.name for package in _component_table.PACKAGES if not isinstance(package.version, str))
"""Packages whose default depends on the minor version of Kubernetes."""
SAME_MINOR = frozenset({"crio"})
"""Those of them that work with no other one."""

_LEGACY_COMMON = {
    "cni_plugins": "1.9.1",
    "containerd": "2.4.2",
    "cri_dockerd": "0.4.11",
    "docker": "29.8.1",
    "flannel": "0.28.10",
    "flannel_cni": "1.9.1-flannel1",
    "kube_network_policies": "1.1.1",
    "metrics_server": "0.9.0",
    "node_exporter": "1.13.1",
    "otelcol_contrib": "0.166.0",
    "pause": "3.10",
    "runc": "1.5.2",
}
LEGACY_DEFAULTS: Mapping[str, Mapping[str, str]] = {
    "1.35": {KUBERNETES: "1.35.4", ETCD: "3.6.16", "coredns": "1.13.1", "crio": "1.35.10", **_LEGACY_COMMON},
    "1.36": {KUBERNETES: "1.36.4", ETCD: "3.6.16", "coredns": "1.14.7", "crio": "1.36.7", **_LEGACY_COMMON},
    "1.37": {KUBERNETES: "1.37.1", ETCD: "3.7.3", "coredns": "1.15.0", "crio": "1.37.2", **_LEGACY_COMMON},
}
"""The defaults of format 3, the last one that wrote no record. They never change."""


@dataclasses.dataclass(frozen=True)
class VersionChoice:
    """The versions of a run, by package.

    Attributes:
        named: those in the inventory.
        recorded: those in force before the run.
        chosen: those of the run.
        by_upgrade: those that the playbook upgrade would choose without a limit.
        only: the packages in C(upgrade_only).
    """

    named: Mapping[str, str] = dataclasses.field(default_factory=dict)
    recorded: Mapping[str, str] = dataclasses.field(default_factory=dict)
    chosen: Mapping[str, str] = dataclasses.field(default_factory=dict)
    by_upgrade: Mapping[str, str] = dataclasses.field(default_factory=dict)
    only: Collection[str] = ()


def parse(text: str) -> dict[str, str]:
    """Parse the record. It may have packages of a later version of the collection."""
    versions: dict[str, str] = {}
    for package, written in _record.parse(text, LINE, file=FILE, example="PACKAGE VERSION"):
        _check_name(package)
        version = _read_trial(written) if package == TRIAL else written
        if not is_valid(package, version):
            raise _record.RecordError(f"{FILE} says {package} {version}, which is not a version")
        if versions.setdefault(package, version) != version:
            raise _record.RecordError(f"{FILE} has two versions of {package}: {versions[package]} and {version}")
    if TRIAL in versions and KUBERNETES not in versions and not versions[TRIAL].endswith(COMPLETED):
        raise _record.RecordError(f"{FILE} has a trial, but no line {KUBERNETES} with the version that it began from")
    return versions


def _check_name(package: str) -> None:
    """Refuse a misspelled name. Its line would be ignored, as that of a package of the user is."""
    known = (*_version.PACKAGES, KUBERNETES, TRIAL)
    if package in known:
        return
    # Short names differ too little from those of other packages.
    intended = find_within_edits(package.lower(), (KUBERNETES, TRIAL), max_edits=2) or package.lower()
    if intended in known:
        raise _record.RecordError(f"{FILE} has the unknown name {package}. Write {intended}")


def _read_trial(written: str) -> str:
    """Return the version and the state of a trial as runs write them."""
    for pattern, ending in _TRIAL_ENDINGS.items():
        if match := re.fullmatch(rf"([^+]+?){pattern}", written, re.IGNORECASE):
            return match[1] + ending
    raise _record.RecordError(
        f"{FILE} says {TRIAL} {written}, which is not a trial. "
        f"Write its version alone while it runs, and else with +{ROLLED_BACK} or +{COMPLETED}"
    )


def render(versions: Mapping[str, str]) -> str:
    return HEADING + "".join(f"{package} {version}\n" for package, version in sorted(versions.items()))


def is_valid(package: str, version: str) -> bool:
    if package == TRIAL:
        version = version.partition("+")[0]
    pattern = _version.PATTERN if package in (KUBERNETES, ETCD, TRIAL) else _version.PACKAGE
    return pattern.fullmatch(version) is not None


def make_sort_key(version: str) -> tuple[list[int], bool, list[tuple[int, str]]]:
    """Return the key by which versions of any package sort.

    A release follows its candidates, and precedes builds such as 1.9.1-flannel1.
    """
    release, suffix = re.findall(r"(?s)([0-9.]*)(.*)", version)[0]
    parts = [(int(number or 0), word) for number, word in re.findall(r"([0-9]{1,18})|([A-Za-z]+)", suffix)]
    numbers = [int(number) for number in re.findall(r"[0-9]{1,18}", release)]
    is_final = not re.match(r"[-~](alpha|beta|rc)", suffix)
    return numbers, is_final, parts


def parse_minor(version: str) -> list[int]:
    """Return the major and the minor number of a version."""
    return make_sort_key(version)[0][:2]


def choose(*, named: Mapping[str, str], recorded: Mapping[str, str], renewed: Collection[str] = ()) -> dict[str, str]:
    """Return the version of each package.

    The C(renewed) ones get their default if that is newer, so Kubernetes stays within its minor version.
    """
    kubernetes = named.get(KUBERNETES) or recorded.get(KUBERNETES) or _version.DEFAULT.kubernetes
    defaults: Mapping[str, str] = {}
    with contextlib.suppress(_version.VersionError):  # the checks of the inventory report it
        defaults = _version.get_default_versions(_version.parse(kubernetes)).packages
    wanted_minor = parse_minor(kubernetes)
    recorded_minor = parse_minor(recorded.get(KUBERNETES, kubernetes))
    keepable = set(_version.PACKAGES)
    if wanted_minor < recorded_minor:
        # Going back abandons an upgrade, and the versions that it has brought.
        keepable -= BY_MINOR
    elif wanted_minor > recorded_minor:
        keepable -= SAME_MINOR
    kept = {package: version for package, version in recorded.items() if package in keepable}
    for package in renewed:
        if package in kept and package in defaults:
            kept[package] = max(kept[package], defaults[package], key=make_sort_key)
    return {**defaults, **kept, **named}


def update_record(
    recorded: Mapping[str, str], chosen: Mapping[str, str], *, masters: Collection[bool], members: Collection[bool]
) -> dict[str, str]:
    """Return the record after a run that has passed its checks.

    C(masters) and C(members) say for each of these hosts whether it is in the run.

    The checks have seen only the hosts of the run. So a new worker with another kubelet does not decide what masters
    get next.
    """
    has_other_minor = parse_minor(recorded.get(KUBERNETES, chosen[KUBERNETES])) != parse_minor(chosen[KUBERNETES])
    unchecked: set[str] = set()
    if has_other_minor and not all(masters):
        unchecked.update(BY_MINOR)
    if not any(masters):
        unchecked.update(recorded.keys() - {ETCD})
    if not any(members):
        unchecked.add(ETCD)
    kept = {package: recorded[package] for package in unchecked if package in recorded}
    return {**recorded, **chosen, **kept}


def infer_from_checksums(files: Iterable[str]) -> dict[str, str]:
    """Infer from the checksum file which binaries a release without the record has installed last.

    Versions newer than the defaults of that release are only pinned.
    """
    last_defaults = LEGACY_DEFAULTS[max(LEGACY_DEFAULTS)]
    # These releases agree on the others. An image has a line only if it came from an archive.
    packages = last_defaults.keys() - BY_MINOR - _version.IMAGES.keys()
    installed = []
    for path in files:
        parts = path.split("/")
        if len(parts) < 3:
            continue
        package, version = parts[:2]
        if package in packages and make_sort_key(version) <= make_sort_key(last_defaults[package]):
            installed.append((package, version))
    return _select_newest(installed)


def infer_from_hosts(reported: Iterable[tuple[str, str]], *, kubernetes: str) -> dict[str, str]:
    """Infer the versions of a cluster without a record from those that hosts report.

    Other packages have the default of the release that built the cluster.

    C(kubernetes) is the version in the inventory, if it has one.
    """
    versions = _select_newest(reported)
    running = parse_minor(versions.get(KUBERNETES) or kubernetes or max(LEGACY_DEFAULTS))
    minor_version = ".".join(str(number) for number in running)
    return {**LEGACY_DEFAULTS.get(minor_version, {}), **versions}


def _select_newest(releases: Iterable[tuple[str, str]]) -> dict[str, str]:
    valid = [
        (package, version)
        for package, version in releases
        if package in _version.PACKAGES and is_valid(package, version)
    ]
    return dict(sorted(valid, key=lambda release: make_sort_key(release[1])))


def list_used_packages(kinds: Iterable[Collection[str]]) -> list[str]:
    """Return the packages that hosts need. Each entry has the kinds of one host."""
    distinct_kinds = {frozenset(host_kinds) for host_kinds in kinds}
    names = []
    for name, package in _component_table.build_artifact_table().items():
        for file, host_kinds in itertools.product(package["files"].values(), distinct_kinds):
            if host_kinds.intersection(file["kinds"]) and file.get("unless") not in host_kinds:
                names.append(name)
                break
    return names
