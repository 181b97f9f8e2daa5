# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says which versions a run changes, and who has asked for each."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._preflight._model import NOTE, Facts, Finding


def check(facts: Facts) -> Iterator[Finding]:
    topology = facts.topology
    before, versions, packages = (
        topology.get("recorded_versions", {}),
        topology["versions"],
        topology.get("packages", []),
    )
    changed = [package for package in packages if before.get(package, versions[package]) != versions[package]]
    for source, is_named in (("the inventory", True), ("the defaults of the collection", False)):
        if steps := [
            f"{one} {before[one]} -> {versions[one]}"
            for one in changed
            if (one in topology["named_versions"]) == is_named
        ]:
            yield Finding(f"New versions from {source}: {', '.join(steps)}.", NOTE)
    if facts.upgrades and (held := [one for one in packages if topology["upgrade_versions"][one] != versions[one]]):
        listed = ", ".join(f"{one} {topology['upgrade_versions'][one]}" for one in held)
        yield Finding(
            f"The limit leaves out masters or etcd members, so the run does not take the newer defaults {listed}.",
            NOTE,
        )
