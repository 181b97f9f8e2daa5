# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides whether the control plane runs the next minor version on trial.

In a trial the cluster keeps its version. One more line of the version record selects the binaries of the control
plane, which emulate the version of the cluster.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping

from ....module_utils import _version
from ._versions import COMPLETED, FILE, KUBERNETES, ROLLED_BACK, RUNNING, TRIAL, parse_minor

VARIABLE = "upgrade_trial"
COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")

# What a run can request.
BEGIN = "begin"
ROLLBACK = "rollback"
COMPLETE = "complete"

OUTDATED_RECORD = (
    f"If a run has begun to complete the upgrade, {FILE} is outdated, and the data needs the new version. "
    "Get the newest copy of that file, or correct it: see docs/recover.md#restore-with-an-outdated-record."
)
"""Advice for a restore. If all masters are lost, the cluster may have no copy that corrects the record."""


@dataclasses.dataclass(frozen=True)
class Trial:
    """The trial in a run. Without one, all fields are empty.

    Attributes:
        request: BEGIN, ROLLBACK or COMPLETE.
        version: that of the binaries which the control plane gets in place of those of the cluster.
        emulated: the minor version that they emulate. It is also set after a rollback, which may be unfinished.
        recorded_state: the state of the last trial before the run.
        recorded_version: the version of that trial.
    """

    request: str = ""
    version: str = ""
    emulated: str = ""
    recorded_state: str = ""
    recorded_version: str = ""

    @property
    def keeps_nodes(self) -> bool:
        """Whether the run is only meant to exchange the binaries of the control plane."""
        return self.request in (BEGIN, ROLLBACK)


def decide(value: str, recorded: Mapping[str, str]) -> Trial:
    """Return the trial of a run with this value of C(upgrade_trial). The preflight refuses what is not allowed."""
    state, version = read_state(recorded)
    trial = Trial(recorded_state=state, recorded_version=version)
    minor = _version.parse(recorded[KUBERNETES]).minor_version if KUBERNETES in recorded else ""
    word = re.sub(r"[-_ ]", "", value.lower())
    if word == COMPLETE:
        return dataclasses.replace(trial, request=COMPLETE)
    if word == ROLLBACK:
        return dataclasses.replace(trial, request=ROLLBACK, emulated=minor)
    if value:
        wanted = _version.parse(value)
        _version.get_default_versions(wanted)  # refuses an unknown minor version
        return dataclasses.replace(trial, request=BEGIN, version=str(wanted), emulated=minor)
    if state == RUNNING:
        return dataclasses.replace(trial, version=version, emulated=minor)
    if state == ROLLED_BACK:
        return dataclasses.replace(trial, emulated=minor)
    return trial


def read_state(recorded: Mapping[str, str]) -> tuple[str, str]:
    """Return the state and the version of the last trial; both are empty if it no longer matters."""
    version, _plus, ending = recorded.get(TRIAL, "").partition("+")
    if not version or KUBERNETES not in recorded:
        return "", ""
    if parse_minor(version) == parse_minor(recorded[KUBERNETES]):
        return COMPLETED, version
    # A cluster that was rebuilt with its former version has no trial.
    if is_next_minor(version, after=recorded[KUBERNETES]) and ending != COMPLETED:
        return ending or RUNNING, version
    return "", ""


def update_record(
    versions: Mapping[str, str], *, before: Mapping[str, str], request: str, version: str
) -> dict[str, str]:
    """Return the record of a run with the line of its trial. C(before) is the record that the run has found."""
    state, tried = read_state(before)
    new_state, _version_tried = read_state(versions)
    if request == BEGIN:
        return {**versions, TRIAL: version}
    if state and COMPLETED in (state, new_state):
        return {**versions, TRIAL: f"{tried}+{COMPLETED}"}
    if state == RUNNING and request == ROLLBACK:
        return {**versions, TRIAL: f"{tried}+{ROLLED_BACK}"}
    return dict(versions)


def is_next_minor(version: str, *, after: str) -> bool:
    major, minor = parse_minor(after)
    return parse_minor(version) == [major, minor + 1]


def describe_ways_out(version: str, *, command: str) -> list[str]:
    """Say how a trial ends. C(command) runs the playbook upgrade."""
    return [
        f"to roll the trial back: {command} -e {VARIABLE}={ROLLBACK}",
        f"to complete the upgrade, set cluster_version to {version}, and run: {command} -e {VARIABLE}={COMPLETE}",
    ]
