# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides the version of each package, and has the format of the record of the versions in force.

The inventory wins over the record, and the record over the defaults. So an update of the collection changes no version by itself.
"""

from __future__ import annotations

import contextlib
import dataclasses
import re
from collections.abc import Collection, Iterable, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import _record

FILE = "cluster_versions.txt"
HEADING = (
    "# The versions that the cluster keeps, unless the inventory names others. The playbook upgrade raises them.\n"
)
LINE = re.compile(r"(\w+) (\S+)")

KUBERNETES, ETCD = "kubernetes", "etcd"
BY_MINOR = frozenset(package.name for package in _component_table.PACKAGES if not isinstance(package.version, str))
"""Packages whose default depends on the minor version of Kubernetes."""
SAME_MINOR = frozenset({"crio"})
"""Those of them that work with no other one."""

UNRECORDED: Mapping[str, Mapping[str, str]] = {
    minor: {
        **dict(zip((KUBERNETES, ETCD, "coredns", "crio"), versions, strict=True)),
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
    for minor, versions in {
        "1.35": ("1.35.4", "3.6.16", "1.13.1", "1.35.10"),
        "1.36": ("1.36.4", "3.6.16", "1.14.7", "1.36.7"),
        "1.37": ("1.37.1", "3.7.3", "1.15.0", "1.37.2"),
    }.items()
}
"""The defaults of the last release that wrote no record. They never change."""


@dataclasses.dataclass(frozen=True)
class Choice:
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
    """It may have packages of a later version of the collection."""
    found: dict[str, str] = {}
    for package, version in _record.parse(text, LINE, file=FILE, example="PACKAGE VERSION"):
        if not is_valid(package, version):
            raise _record.RecordError(f"{FILE} says {package} {version}, which is no version")
        if found.setdefault(package, version) != version:
            raise _record.RecordError(f"{FILE} has two versions of {package}: {found[package]} and {version}")
    return found


def render(versions: Mapping[str, str]) -> str:
    return HEADING + "".join(f"{package} {version}\n" for package, version in sorted(versions.items()))


def is_valid(package: str, version: str) -> bool:
    return bool((_version.PATTERN if package in (KUBERNETES, ETCD) else _version.PACKAGE).fullmatch(version))


def order(version: str) -> tuple[list[int], bool, list[tuple[int, str]]]:
    """The key by which versions of any package sort. A release follows its candidates, and precedes builds such as 1.9.1-flannel1."""
    release, suffix = re.findall(r"(?s)([0-9.]*)(.*)", version)[0]
    parts = [(int(number or 0), word) for number, word in re.findall(r"([0-9]{1,18})|([A-Za-z]+)", suffix)]
    return (
        [int(number) for number in re.findall(r"[0-9]{1,18}", release)],
        not re.match(r"[-~](alpha|beta|rc)", suffix),
        parts,
    )


def minor(version: str) -> list[int]:
    return order(version)[0][:2]


def choose(*, named: Mapping[str, str], recorded: Mapping[str, str], renewed: Collection[str] = ()) -> dict[str, str]:
    """The version of each package. The C(renewed) ones get their default if that is newer, so Kubernetes stays within its minor version."""
    kubernetes = named.get(KUBERNETES) or recorded.get(KUBERNETES) or _version.NEWEST.kubernetes
    defaults: Mapping[str, str] = {}
    with contextlib.suppress(_version.VersionError):  # the checks of the inventory report it
        defaults = _version.release(_version.parse(kubernetes)).packages
    now, before = minor(kubernetes), minor(recorded.get(KUBERNETES, kubernetes))
    # To go back is to give up an upgrade, with what it has brought.
    following = BY_MINOR if now < before else SAME_MINOR if now > before else frozenset()
    kept = {
        package: version
        for package, version in recorded.items()
        if package in _version.PACKAGES and package not in following
    }
    newer = {
        package: max(kept[package], defaults[package], key=order)
        for package in renewed
        if package in kept and package in defaults
    }
    return {**defaults, **kept, **newer, **named}


def in_force(
    recorded: Mapping[str, str], chosen: Mapping[str, str], *, masters: Collection[bool], members: Collection[bool]
) -> dict[str, str]:
    """The record after a run that has passed its checks. C(masters) and C(members) say for each of these hosts whether it is in the run.

    The checks have seen only the hosts of the run. So a new worker with another kubelet does not decide what masters get next.
    """
    has_other_minor = minor(recorded.get(KUBERNETES, chosen[KUBERNETES])) != minor(chosen[KUBERNETES])
    unproven = {
        *(BY_MINOR if has_other_minor and not all(masters) else ()),
        *(() if any(masters) else recorded.keys() - {ETCD}),
        *(() if any(members) else (ETCD,)),
    }
    return {**recorded, **chosen, **{package: recorded[package] for package in unproven if package in recorded}}


def of_checksums(files: Iterable[str]) -> dict[str, str]:
    """The binaries that a release without the record has installed last, by the files in its checksum file. Later ones are only pinned."""
    last = UNRECORDED[max(UNRECORDED)]
    # These releases agree on the others. An image has a line only if it came from an archive.
    packages = last.keys() - BY_MINOR - _version.IMAGES.keys()
    pinned = [(parts[0], parts[1]) for name in files if len(parts := name.split("/")) > 2 and parts[0] in packages]
    return _newest((package, version) for package, version in pinned if order(version) <= order(last[package]))


def of_hosts(said: Iterable[tuple[str, str]], *, kubernetes: str) -> dict[str, str]:
    """The versions of a cluster without a record: what is known of each package, and otherwise what its release has installed.

    C(kubernetes) is the version in the inventory, if it has one.
    """
    found = _newest(said)
    running = minor(found.get(KUBERNETES) or kubernetes or max(UNRECORDED))
    return {**UNRECORDED.get(".".join(map(str, running)), {}), **found}


def _newest(releases: Iterable[tuple[str, str]]) -> dict[str, str]:
    valid = [
        (package, version)
        for package, version in releases
        if package in _version.PACKAGES and is_valid(package, version)
    ]
    return dict(sorted(valid, key=lambda one: order(one[1])))


def used(kinds: Iterable[Collection[str]]) -> list[str]:
    """The packages that hosts need. Each entry has the kinds of one host."""
    distinct = {frozenset(own) for own in kinds}
    return [
        name
        for name, package in _component_table.artifacts().items()
        if any(
            own.intersection(file["kinds"]) and file.get("unless") not in own
            for file in package["files"].values()
            for own in distinct
        )
    ]
