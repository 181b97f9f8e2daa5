# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans a version change of etcd. `_version` defines which changes are allowed."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping
from typing import NamedTuple

from .. import _version
from .._version import Version

UNCHANGED = "unchanged"
PATCH = "patch"
UPGRADE = "upgrade"
DOWNGRADE = "downgrade"


@dataclasses.dataclass(frozen=True)
class VersionChange:
    """The kind of a version change, with errors and warnings."""

    kind: str
    problems: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


class DowngradeStep(NamedTuple):
    """One call of etcdctl, and its description for the user."""

    arguments: tuple[str, ...]
    description: str


def check_change(members: Mapping[str, str], target: str) -> VersionChange:
    """Check a change of all members to one version. After an interrupted run some may have that version already.

    Args:
        members: the version that each member reports.
        target: the wanted version.
    """
    target_version = _version.parse(target)
    versions = {name: _version.parse(text) for name, text in sorted(members.items())}
    pending = {name: version for name, version in versions.items() if version != target_version}

    problem_by_member = {}
    advice_by_member = {}
    for name, version in pending.items():
        problem_by_member[name] = _version.check_etcd_upgrade(current=version, target=target_version)
        advice_by_member[name] = _version.advise_etcd_upgrade(current=version, target=target_version)
    problems = _group_by_reason(problem_by_member)
    warnings = _group_by_reason(advice_by_member)

    if not problems:
        minor_steps = {target_version.minors_ahead_of(version) for version in pending.values()}
        if -1 in minor_steps and 1 in minor_steps:
            problems.append(
                f"Some members have an older and some a newer minor version than {target_version}: "
                "finish the change that was started first."
            )
    return VersionChange(_classify_change(pending.values(), target_version), tuple(problems), tuple(warnings))


def plan_downgrade(members: Mapping[str, str], target: str, *, current_downgrade: str) -> list[DowngradeStep]:
    """Plan the calls that enable or cancel a downgrade. They come before the first member gets another binary.

    Args:
        members: the version that each member reports.
        target: the wanted version.
        current_downgrade: target version of a downgrade that is already enabled; empty if there is none.
    """
    target_version = _version.parse(target)
    minor = target_version.minor_version
    steps = []
    if current_downgrade:
        if _version.parse(current_downgrade).minor_version == minor:
            return []
        steps.append(DowngradeStep(("downgrade", "cancel"), f"Cancel the downgrade to {current_downgrade}."))

    # If one member still has the older version, an upgrade was interrupted.
    # The data still has the older format then, so no downgrade is needed.
    if all(_version.parse(version).minors_ahead_of(target_version) > 0 for version in members.values()):
        description = f"Check whether etcd can be downgraded to {minor}."
        steps.append(DowngradeStep(("downgrade", "validate", minor), description))
        description = f"Enable the downgrade of the stored data to {minor}, so that its binaries can read it."
        steps.append(DowngradeStep(("downgrade", "enable", minor), description))
    return steps


def has_mixed_minors(versions: Mapping[str, str]) -> bool:
    """Return whether members have different minor versions, as during a version change."""
    return len({_version.parse(version).minor_version for version in versions.values()}) > 1


def _classify_change(versions: Collection[Version], target_version: Version) -> str:
    if not versions:
        return UNCHANGED
    if all(version.minor_version == target_version.minor_version for version in versions):
        return PATCH
    # If this resumes a downgrade, some members already have the older minor version, possibly in another patch release.
    if any(version.minors_ahead_of(target_version) > 0 for version in versions):
        return DOWNGRADE
    return UPGRADE


def _group_by_reason(reasons: Mapping[str, str]) -> list[str]:
    """Return a sentence for each reason, with the members that it applies to."""
    members_by_reason: dict[str, list[str]] = {}
    for name, reason in reasons.items():
        if reason:
            members_by_reason.setdefault(reason, []).append(name)
    return [f"{reason} (members: {', '.join(names)})." for reason, names in members_by_reason.items()]
