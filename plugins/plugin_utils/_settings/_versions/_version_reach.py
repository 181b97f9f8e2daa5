# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds where a version that the user asks for has no effect.

Whoever patches a package takes a successful run to mean that the old version is gone.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterator, Mapping, Sequence

from ....module_utils._problem import Problem, show_hosts
from ..._common._facts._cluster_topology import Topology
from .. import _addon_table
from .._model import Inventory
from . import _versions

GAPS = "version_gaps"
"""The file of the run that has the gaps for its summary."""

BUNDLED: Mapping[str, Mapping[str, str]] = {
    "containerd": {"docker": "containerd"},
    "cri_tools": {"crio": "crictl"},
    "runc": {"crio": "crun", "docker": "runc"},
}
"""For a package, the container runtimes that bring a binary of their own in its place."""

PAGE = "docs/upgrades.md#patch-runc-or-containerd"


@dataclasses.dataclass(frozen=True)
class _Gap:
    """Something that keeps running although a package gets a new version."""

    cause: str
    remedy: str


@dataclasses.dataclass(frozen=True)
class Reach:
    """Which machines get which packages.

    Attributes:
        inventory: the checked inventory.
        topology: its topology.
        pool_kinds: the kinds of the machines of each pool, as far as they can be computed.
    """

    inventory: Inventory
    topology: Topology
    pool_kinds: Sequence[Sequence[str]] = ()

    def check_upgrade_only(self, hosts: Collection[str]) -> list[Problem]:
        """Refuse an upgrade that would install none of its packages on the hosts within its limit."""
        only = self.topology["upgrade_only"]
        has_unknown_pools = len(self.pool_kinds) < len(self.topology["pools"])
        if not only or has_unknown_pools:
            return []
        kinds = [host["kinds"] for name, host in self.topology["hosts"].items() if name in hosts]
        installed = _versions.list_used_packages([*kinds, *self.pool_kinds])
        if any(package in installed and not self._find_replaced_image(package) for package in only):
            return []
        return [self._explain_refusal(package, hosts) for package in only]

    def describe_gaps(self, *, upgrades: bool) -> list[str]:
        """Say what stays as it is, although the run is asked for a new version of it."""
        requested = self._list_changed_packages()
        if upgrades:
            requested.update(self.topology["upgrade_only"])
        lines: list[str] = []
        for package in sorted(requested):
            version = self.topology["versions"][package]
            gaps = self._find_gaps(package, self.topology["hosts"], handled=requested)
            lines.extend(f"{package} {version}, because {gap.cause}. {gap.remedy}" for gap in gaps)
        return lines

    def _list_changed_packages(self) -> set[str]:
        """Return those for which the inventory names a version that the cluster does not run yet."""
        topology = self.topology
        return {
            package
            for package in topology["named_versions"]
            if topology["versions"][package] != topology["recorded_versions"].get(package)
            or package not in topology["packages"]
        }

    def _explain_refusal(self, package: str, hosts: Collection[str]) -> Problem:
        gaps = list(self._find_gaps(package, hosts))
        if gaps:
            cause = ", and ".join(gap.cause for gap in gaps)
            remedy = ". ".join(gap.remedy for gap in gaps)
        elif package in self.topology["packages"]:
            cause = "only hosts outside of the limit have it"
            remedy = "Run without --limit, or add these hosts to it"
        else:
            cause = "this cluster does not use it"
            remedy = f"Choose from {', '.join(self.topology['packages'])}"
        what = f"upgrade_only names {package}, but no host would get it: {cause}"
        return Problem(place="all hosts", what=what, remedy=remedy)

    def _find_gaps(self, package: str, hosts: Collection[str], *, handled: Collection[str] = ()) -> Iterator[_Gap]:
        """Yield the gaps on these hosts and in pools. The run upgrades the C(handled) packages too."""
        for runtime, binary in BUNDLED.get(package, {}).items():
            machines = self._name_machines(runtime, hosts)
            if machines and runtime not in handled:
                cause = f"the package {runtime} brings its own {binary} to {machines}"
                yield _Gap(cause, f"To patch that, upgrade {runtime}: see {PAGE}")
        if gap := self._find_replaced_image(package):
            yield gap

    def _name_machines(self, kind: str, hosts: Collection[str]) -> str:
        """Name those of these hosts that have a kind, and the pools. Empty if there are none."""
        names = [name for name, host in self.topology["hosts"].items() if name in hosts and kind in host["kinds"]]
        places = [show_hosts(names)] if names else []
        if any(kind in kinds for kinds in self.pool_kinds):
            places.append("the machines of a pool")
        return " and ".join(places)

    def _find_replaced_image(self, package: str) -> _Gap | None:
        """Return the gap if the add-on of a package does not run its image."""
        if package not in self.topology["packages"]:
            return None
        master = self.inventory.masters[0]
        if package == "coredns" and not self.inventory.get_variable(master, "addons_coredns", True):
            return _Gap("addons_coredns is false", "Upgrade CoreDNS with the tool that manages it")
        for addon in _addon_table.BUILT_IN.values():
            for variable, image_package in addon.images.items():
                image = self.inventory.get_variable(master, variable, "") if image_package == package else ""
                if image and self.topology["versions"][package] not in image:
                    return _Gap(f"{variable} names the image", f"Put the new image into {variable}")
        return None
