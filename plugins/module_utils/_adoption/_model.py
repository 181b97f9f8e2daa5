# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what a host records while it is adopted. Later versions have to read this record."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Mapping
from typing import Any, TypedDict

from .. import _component_table
from . import _survey_model

DIRECTORY = "/var/lib/quorate/adoption"
RECORD = f"{DIRECTORY}/state.json"

ENCRYPTION_SETTING = "masters_encryption"
"""The frozen setting that says whether kubeadm's API server encrypts."""

BEGUN = "begun"
ADOPTED = "adopted"
RETURNING = "returning"
FINISHING = "finishing"
STAGES = (BEGUN, ADOPTED, RETURNING, FINISHING)

CONTROL_PLANE = "control_plane"
ETCD = "etcd"
NODE = "node"
PARTS = (CONTROL_PLANE, ETCD, NODE)
"""What changes its owner in one step, in the order of an adoption.

kubeadm's API server only knows its own member, and ours knows all.
"""

# The owners of a part.
KUBEADM = "kubeadm"
MOVING = "moving"
COLLECTION = "collection"

STATIC_PODS: Mapping[str, tuple[str, ...]] = {
    CONTROL_PLANE: (_survey_model.SCHEDULER, _survey_model.CONTROLLERS, _survey_model.API_SERVER),
    ETCD: (_survey_model.ETCD,),
}
SERVICES = ("containerd", "kubelet")
"""The units that both owners have."""


class AdoptionRecord(TypedDict):
    """The progress of the adoption of one host, and what a rollback has to restore."""

    stage: str
    since: int  # when the adoption began, by the clock of the control node
    owners: dict[str, str]  # of each part that the host has
    fixed: dict[str, Any]  # the settings that must not change until the adoption is finished
    daemon_sets: list[str]  # NAMESPACE/NAME of those that units replace
    copied: list[str]  # the files of which it has made copies at its beginning
    directories: dict[str, list[str]]  # mode, owner and group from before
    held: list[str]  # the packages that the adoption has put on hold
    masks: list[str]  # the empty drop-ins that it has written
    containers: dict[str, str]  # the IDs from before the node changed its owner


class AdoptionObservation(TypedDict):
    """What a host reports before an adoption, a rollback or the finish is planned."""

    record: AdoptionRecord | None
    has_components: bool  # of the collection
    down: list[str]  # the parts of a master whose port is closed
    expired: list[str]  # certificates of kubeadm
    missing: list[str]  # copies that are lost


@dataclasses.dataclass(frozen=True)
class AdoptionStep:
    """One planned change of a host."""

    description: str
    do: Callable[[], object]


def make_step(description: str, function: Callable[..., object], *arguments: Any) -> AdoptionStep:
    """Return a step that calls a function with these arguments."""
    return AdoptionStep(description, lambda: function(*arguments))


def get_part(component: str) -> str:
    """Return the part with which a component changes its owner."""
    if component == "etcd":
        return ETCD
    if component in _component_table.list_role_components("masters"):
        return CONTROL_PLANE
    return NODE
