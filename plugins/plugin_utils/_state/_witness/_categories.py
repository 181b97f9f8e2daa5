# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the ways in which a checkout can differ from its cluster."""

from __future__ import annotations

import enum


class Category(enum.StrEnum):
    """The category of a finding. The purpose of a run decides which categories stop it."""

    OTHER_AUTHORITIES = enum.auto()  # The hosts have certificates of CAs that pki does not know.
    MISSING_KEYS = enum.auto()
    OLDER_KEYS = enum.auto()  # pki is older than the cluster.
    NEWER_KEYS = enum.auto()  # The cluster was restored with older keys than those in pki.
    OTHER_POOL_KEYS = enum.auto()
    OLDER_TOKEN = enum.auto()  # The inventory has an outdated token_version for a pool.
    RUNNING_HOST = enum.auto()  # The inventory lacks a running host, or has it at another address.
    DEAD_HOST = enum.auto()  # The inventory lacks a master or member that does not answer.
    OTHER_KIND = enum.auto()  # The inventory has the host, but not as a master or member.
    ABSENT_WORKER = enum.auto()  # The inventory of an AWX job lacks a worker.
    NO_WITNESS = enum.auto()  # No master can confirm the checkout.
    LOST_CLUSTER = enum.auto()  # Records or backups belong to a cluster that the hosts no longer have.
    SLICE = enum.auto()  # The run is a slice of an AWX job.
    HALF_ADOPTED = enum.auto()
    ON_TRIAL = enum.auto()  # The cluster is adopted, and can still be given back to kubeadm.
    UNFINISHED_ADOPTION = enum.auto()
