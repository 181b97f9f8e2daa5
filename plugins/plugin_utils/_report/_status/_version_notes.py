# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: notes about vulnerable, outdated and newer versions.

They do not change the state of the cluster.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping

from ....module_utils import _component_table
from ..._common._facts._cluster_topology import get_trial_version
from ..._settings._versions import _trial
from ..._settings._versions._versions import make_sort_key, parse_minor
from . import _vulnerabilities
from ._model import ClusterFacts
from ._terms import format_playbook


def build_notes(facts: ClusterFacts) -> list[str]:
    """Return the notes, the most urgent first."""
    running = facts.get_package_versions()
    today = datetime.datetime.fromtimestamp(facts.now, tz=datetime.timezone.utc).date().isoformat()
    return [
        *_vulnerabilities.build_notes(facts),
        *_note_trial(facts),
        *_note_end_of_life(running, today=today),
        *_note_upgrades(facts, running),
        *_note_newer_patches(facts, running),
    ]


def _note_trial(facts: ClusterFacts) -> Iterator[str]:
    if version := get_trial_version(facts.topology):
        emulated = facts.topology["trial"]["emulated"]
        yield f"kubernetes {version} is on trial: the control plane emulates {emulated}"
        yield from _trial.describe_ways_out(version, command=format_playbook(facts, "upgrade"))


def _note_end_of_life(running: Mapping[str, str], *, today: str) -> Iterator[str]:
    for package, version in running.items():
        minor = ".".join(str(number) for number in parse_minor(version))
        end_date = _component_table.END_OF_LIFE.get(package, {}).get(minor)
        if end_date and end_date < today:
            yield (
                f"{package} {minor} has reached its end of life on {end_date}, and gets no more fixes. "
                "Upgrade to the next minor version"
            )


def _note_upgrades(facts: ClusterFacts, running: Mapping[str, str]) -> Iterator[str]:
    upgrades = []
    for package, version in running.items():
        target = facts.topology["upgrade_versions"][package]
        if make_sort_key(target) > make_sort_key(version):
            upgrades.append(f"{package} {version} -> {target}")
    if upgrades:
        yield f"the playbook upgrade would install {', '.join(upgrades)}"


def _note_newer_patches(facts: ClusterFacts, running: Mapping[str, str]) -> Iterator[str]:
    """Name the patch releases that the collection or the checksum file knows, but that upgrade would not install."""
    known = _vulnerabilities.list_known_versions(facts)
    patches = []
    for package, version in running.items():
        candidates = [candidate for name, candidate in known if name == package]
        same_minor = [candidate for candidate in candidates if parse_minor(candidate) == parse_minor(version)]
        newest = max(same_minor, key=make_sort_key, default=version)
        target = facts.topology["upgrade_versions"][package]
        if make_sort_key(newest) > max(make_sort_key(version), make_sort_key(target)):
            patches.append(f"{package} {version} -> {newest}")
    if patches:
        yield f"newer patches are known: {', '.join(patches)}. Set them in the inventory, and run '{format_playbook(facts, 'upgrade')}'"
