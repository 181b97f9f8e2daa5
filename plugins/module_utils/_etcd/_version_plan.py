# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: plans a version change of etcd. `_version` defines which changes are allowed."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Mapping

from ansible_collections.quorate.kubernetes.plugins.module_utils import _version
from ansible_collections.quorate.kubernetes.plugins.module_utils._version import Version

UNCHANGED, PATCH, UPGRADE, DOWNGRADE = "unchanged", "patch", "upgrade", "downgrade"


@dataclasses.dataclass(frozen=True)
class Verdict:
    """The kind of a version change, with errors and warnings."""

    kind: str
    problems: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()


def judge(members: Mapping[str, str], target: str) -> Verdict:
    """Check a change of all members to one version. After an interrupted run some may have that version already.

    Args:
        members: the version that each member reports.
        target: the wanted version.
    """
    goal = _version.parse(target)
    versions = {name: _version.parse(text) for name, text in sorted(members.items())}
    others = {name: version for name, version in versions.items() if version != goal}
    problems = _by_reason(
        {name: _version.etcd_upgrade_problem(current=version, target=goal) for name, version in others.items()}
    )
    steps = {goal.minors_ahead_of(version) for version in others.values()} if not problems else set()
    if {-1, 1} <= steps:
        problems = [
            f"Some members have an older and some a newer minor version than {goal}: finish the change that was started first."
        ]
    warnings = _by_reason(
        {name: _version.etcd_upgrade_advice(current=version, target=goal) for name, version in others.items()}
    )
    return Verdict(_kind(others.values(), goal), tuple(problems), tuple(warnings))


def preparation(
    members: Mapping[str, str], target: str, *, current_downgrade: str
) -> list[tuple[tuple[str, ...], str]]:
    """Calls of etcdctl that enable or cancel a downgrade, each with its description. They come before the first member gets another program.

    Args:
        members: the version that each member reports.
        target: the wanted version.
        current_downgrade: target version of a downgrade that is already enabled; empty if there is none.
    """
    goal = _version.parse(target)
    minor = goal.minor_version
    enabled = bool(current_downgrade) and _version.parse(current_downgrade).minor_version == minor
    steps: list[tuple[tuple[str, ...], str]] = []
    if current_downgrade and not enabled:
        steps.append((("downgrade", "cancel"), f"Cancel the downgrade to {current_downgrade}."))
    # If one member still has the older version, an upgrade was interrupted. The data still has the older format then, so no downgrade is needed.
    if not enabled and all(_version.parse(version).minors_ahead_of(goal) > 0 for version in members.values()):
        steps.append((("downgrade", "validate", minor), f"Check whether etcd can be downgraded to {minor}."))
        steps.append(
            (
                ("downgrade", "enable", minor),
                f"Enable the downgrade of the stored data to {minor}, so that its binaries can read it.",
            )
        )
    return steps


def is_mixed(versions: Mapping[str, str]) -> bool:
    """Whether members have different minor versions, as during a version change."""
    return len({_version.parse(version).minor_version for version in versions.values()}) > 1


def _kind(versions: Collection[Version], goal: Version) -> str:
    if not versions:
        return UNCHANGED
    if all(version.minor_version == goal.minor_version for version in versions):
        return PATCH
    # If this resumes a downgrade, some members already have the older minor version, possibly in another patch release.
    return DOWNGRADE if any(version.minors_ahead_of(goal) > 0 for version in versions) else UPGRADE


def _by_reason(reasons: Mapping[str, str]) -> list[str]:
    """A sentence for each reason, with the members that it applies to."""
    found: dict[str, list[str]] = {}
    for name, reason in reasons.items():
        if reason:
            found.setdefault(reason, []).append(name)
    return [f"{reason} (members: {', '.join(names)})." for reason, names in found.items()]
