# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says which versions a run changes, and who has asked for each."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator

from ....module_utils._problem import NOTE, Finding
from ._model import PreflightFacts

FROM_INVENTORY = "the inventory"
FROM_DEFAULTS = "the defaults of the collection"


def check(facts: PreflightFacts) -> Iterator[Finding]:
    """Note the versions that change, those that nothing uses, and the defaults that a limited upgrade leaves out."""
    topology = facts.topology
    recorded = topology.get("recorded_versions", {})
    versions = topology["versions"]
    packages = topology.get("packages", [])
    changes_by_source: dict[str, list[str]] = {FROM_INVENTORY: [], FROM_DEFAULTS: []}
    for package in packages:
        if package in recorded and recorded[package] != versions[package]:
            source = FROM_INVENTORY if package in topology["named_versions"] else FROM_DEFAULTS
            changes_by_source[source].append(f"{package} {recorded[package]} -> {versions[package]}")
    for source, changes in changes_by_source.items():
        if changes:
            yield Finding(NOTE, f"New versions from {source}: {', '.join(changes)}.")
    if facts.applies_inventory:
        yield from _note_unused("cluster_versions", topology.get("named_versions", []), used=packages)
    if not facts.upgrades:
        return
    yield from _note_unused("upgrade_only", topology["upgrade_only"], used=packages)
    held_back = [package for package in packages if topology["upgrade_versions"][package] != versions[package]]
    if held_back:
        listed = ", ".join(f"{package} {topology['upgrade_versions'][package]}" for package in held_back)
        yield Finding(
            NOTE, f"The limit leaves out masters or etcd members, so the run does not take the newer defaults {listed}."
        )


def _note_unused(variable: str, named: Iterable[str], *, used: Collection[str]) -> Iterator[Finding]:
    unused = [package for package in named if package not in used]
    if unused:
        listed = ", ".join(unused)
        yield Finding(NOTE, f"{variable} names {listed} without effect, because no host gets that.")
