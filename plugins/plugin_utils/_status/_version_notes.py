# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what is known about the versions of a cluster. It is no problem of the cluster, and does not change its state."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _component_table, _version
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory._versions import is_valid, minor, order
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._status._model import Facts


def notes(facts: Facts) -> list[str]:
    """The most urgent first."""
    topology = facts.topology
    in_force = {**topology["versions"], **topology["recorded_versions"]}
    running = {
        package: in_force[package] for package in topology["packages"] if package != "coredns" or facts.settings.coredns
    }
    today = datetime.datetime.fromtimestamp(facts.now, tz=datetime.timezone.utc).date().isoformat()
    return [*_vulnerable(running), *_ended(running, today=today), *_newer(facts, running)]


def _vulnerable(running: Mapping[str, str]) -> Iterator[str]:
    for package, version in running.items():
        if advisory := _component_table.VULNERABLE.get(package, {}).get(version):
            yield f"{package} {version} has the vulnerability {advisory}"


def _ended(running: Mapping[str, str], *, today: str) -> Iterator[str]:
    for package, version in running.items():
        line = ".".join(map(str, minor(version)))
        if (end := _component_table.END_OF_LIFE.get(package, {}).get(line)) and end < today:
            yield f"{package} {line} has reached its end of life on {end}, and gets no more fixes. Upgrade to the next minor version"


def _newer(facts: Facts, running: Mapping[str, str]) -> Iterator[str]:
    offered = facts.topology["upgrade_versions"]
    if found := [
        f"{one} {version} -> {offered[one]}" for one, version in running.items() if order(offered[one]) > order(version)
    ]:
        yield f"the playbook upgrade would install {', '.join(found)}"
    known = {*(one for release in _version.RELEASES.values() for one in release.packages.items()), *facts.pinned}
    patches = []
    for package, version in running.items():
        same = [one for name, one in known if name == package and is_valid(name, one) and minor(one) == minor(version)]
        newest = max([version, *same], key=order)
        if order(newest) > max(order(version), order(offered[package])):
            patches.append(f"{package} {version} -> {newest}")
    if patches:
        yield f"newer patches are known: {', '.join(patches)}. Set them in the inventory, and run the playbook upgrade"
