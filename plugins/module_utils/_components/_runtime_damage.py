# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: tells from the errors of a failing container runtime whether its data is damaged."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import TYPE_CHECKING

from .. import _component_table, _failure_cause
from .._host import _units

if TYPE_CHECKING:
    from .._host_observation import Component

_DAMAGE_PATTERN = "|".join(
    (
        # containerd and Docker keep their metadata in bbolt.
        r"\(in \S*go\.etcd\.io/bbolt|invalid database|checksum error|file size too small",
        r"invalid freelist page|invalid page type|freepages: failed",
        # The metadata contradicts itself, or the files of the images.
        r"failed to recover state|blob not found|parent snapshot \S+ does not exist|/snapshots/\d+: file exists",
        # The storage of CRI-O.
        r"layer not known|(layers|images|containers)\.json.*(invalid character|unexpected end|error found in)",
    )
)


def find_damage(errors: str) -> str:
    """Return the first line that shows damaged data; empty if there is none."""
    if re.search(_failure_cause.HOST_ERROR_PATTERN, errors):
        return ""
    return next((line for line in errors.splitlines() if re.search(_DAMAGE_PATTERN, line)), "")


def observe(components: Mapping[str, Component]) -> dict[str, str]:
    """Return the section C(runtime_damage) of an observation."""
    damage = {}
    for name in _component_table.list_role_components("container_runtime"):
        is_failing = name in components and components[name]["unit"]["active"] not in ("active", "inactive")
        if is_failing and (line := find_damage(_units.explain_failure(f"{name}.service"))):
            damage[name] = line
    return damage
