# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the reasons why an object differs in a copy, each with the way to get it."""

from __future__ import annotations

import enum

_KEEP = "To get one as it is, add its name to restore_copy_keeps."


class Reason(enum.Enum):
    """The heading of a list of objects in the preview, and the sentences that follow the list."""

    OWNED = (
        "LEFT OUT, because these are hosts, volumes, addresses and backups of the original",
        "The copy needs its own: from its inventory, or from manifests that name nothing of the original.",
    )
    CREDENTIAL = (
        "LEFT OUT, because they have a credential of the original",
        "Create them anew, with a credential of the copy.",
    )
    UNREADABLE = ("LEFT OUT, because they cannot be read", "Create them anew.")
    DELETED = ("LEFT OUT, because an operator of the original was deleting them", "Create them anew if you need them.")
    RECORD = (
        "LEFT OUT, so that no run deletes what the original has in addons_extra",
        "The objects of these add-ons stay. The copy records those that its own inventory has.",
    )
    UNKNOWN = ("LEFT OUT, because this version of the collection does not know their kind", _KEEP)
    READ_OUTSIDE = (
        "LEFT OUT, because a pod that you have named could act on them from the network of its node",
        f"The copy also deletes the objects that they own. {_KEEP}",
    )
    STORAGE = (
        "LEFT OUT, because their volumes could be those of the original",
        "Create a StorageClass of the same name with storage of the copy: see docs/clusters.md#give-the-copy-storage. "
        "Or add one to restore_copy_keeps, but only if it does not name volumes after their claims.",
    )
    WEBHOOK = (
        "LEFT OUT, because API servers would call a server outside of the cluster",
        f"{_KEEP} With isolation, add the server to cluster_isolation_allows.",
    )
    CLOUD = (
        "LEFT OUT, because these Services have a load balancer in a cloud",
        f"{_KEEP} A controller that reaches the cloud may then change that of the original.",
    )
    ADDON = (
        "LEFT OUT, because they would pass for built-in add-ons",
        f"If one is such an add-on, turn that on. {_KEEP}",
    )
    BARE_POD = ("LEFT OUT, because no isolation could stop these pods", _KEEP)
    OFF = (
        "OFF, because no isolation could stop their pods",
        "To let one run, add its name to restore_copy_keeps. It then reaches whatever its node reaches.",
    )
    CONVERSION = ("CHANGED to call no conversion webhook outside of the cluster", _KEEP)
    RETAINED = (
        "CHANGED to reclaimPolicy: Retain, because their volumes could be those of the original",
        "The volume of a deleted claim stays in the storage.",
    )
    CLAIM = (
        "CHANGED to have no volume and a new UID",
        "Each gets an empty volume, as soon as the copy has its StorageClass. To get the data, restore it there.",
    )
    CLAIM_SOURCE = ("CHANGED to have no dataSource, dataSourceRef or selector", _KEEP)
    ADDRESS = (
        "CHANGED to have no external address, and no annotation that may ask for one",
        f"They get one of addons_load_balancer_addresses. {_KEEP} It may then take the address of the original.",
    )
    FINALIZER = (
        "CHANGED to have no finalizer of an operator",
        "An operator adds its finalizer again when it runs.",
    )
    NARROWED = (
        "CHANGED to skip cluster-scoped objects and the namespaces of the collection, because their pods are held",
        "To undo that once these run, remove the entry quorate.io/copy from their matchConditions.",
    )
    TOKEN = ("CHANGED to have a token of the copy", "The old one opens only the original.")
    NEW_UID = ("CHANGED to have a new UID", "Other systems would take the old one for the original's.")
    UNBOUND = ("CHANGED to have no node", "The scheduler chooses one.")
