# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides which claims may be in the snapshots that storage drivers have made for Velero.

The API has only the number of snapshots in each backup, and only the bucket says of which volumes they are.
So this can rule a backup out, but never confirm one.
"""

from __future__ import annotations

import fnmatch
from collections.abc import Iterable

from .._kubernetes._model import KubernetesObject
from .._timestamp import parse_api_time
from ._model import get_creation_time, get_field

WITHOUT_DRIVER = ("hostPath", "local", "nfs")


def moves_data(backup: KubernetesObject) -> bool:
    """Whether Velero copies its CSI snapshots to the bucket. A DataUpload then names each claim."""
    return bool(get_field(backup, "spec", "snapshotMoveData"))


def count_snapshots(backup: KubernetesObject) -> int:
    """Return the largest number of volumes that a backup may have saved without naming them."""
    return _count_csi_snapshots(backup) + _count_other_snapshots(backup)


def _count_csi_snapshots(backup: KubernetesObject) -> int:
    return 0 if moves_data(backup) else get_field(backup, "status", "csiVolumeSnapshotsCompleted") or 0


def _count_other_snapshots(backup: KubernetesObject) -> int:
    """A plugin reports snapshots, or only its operations. Those of CSI are among the operations too."""
    count = get_field(backup, "status", "volumeSnapshotsCompleted") or 0
    if moves_data(backup) or _count_csi_snapshots(backup):
        return count
    return count + (get_field(backup, "status", "backupItemOperationsCompleted") or 0)


def may_have_saved(backup: KubernetesObject, claim: KubernetesObject, volume: KubernetesObject) -> bool:
    """Whether a backup may have a snapshot of a claim. Its selector rules nothing out, because pods bring their claims."""
    sources = get_field(volume, "spec") or {}
    has_csi_snapshot = "csi" in sources and _count_csi_snapshots(backup)
    has_other_snapshot = not any(name in sources for name in WITHOUT_DRIVER) and _count_other_snapshots(backup)
    if not has_csi_snapshot and not has_other_snapshot:
        return False
    ended_at = parse_api_time(get_field(backup, "status", "completionTimestamp"))
    if ended_at and ended_at < get_creation_time(claim):
        return False
    namespace = claim["metadata"]["namespace"]
    included = get_field(backup, "spec", "includedNamespaces") or ["*"]
    excluded = get_field(backup, "spec", "excludedNamespaces") or []
    return _matches(namespace, included) and not _matches(namespace, excluded)


def _matches(name: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(name, pattern) for pattern in patterns)
