# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: one way in which a checkout differs from its cluster."""

from __future__ import annotations

import dataclasses
import enum


class Kind(enum.Enum):
    """The purpose of a run decides which kinds stop it."""

    OTHER_AUTHORITIES = enum.auto()
    MISSING_KEYS = enum.auto()
    OLDER_KEYS = enum.auto()
    NEWER_KEYS = enum.auto()
    OTHER_POOL_KEYS = enum.auto()
    OLDER_TOKEN = enum.auto()
    RUNNING_HOST = enum.auto()  # that the inventory lacks, or has at another address
    DEAD_HOST = enum.auto()
    OTHER_KIND = enum.auto()  # the inventory has the host, but not as a master or member
    ABSENT_WORKER = enum.auto()  # that the inventory of an AWX job lacks
    NO_WITNESS = enum.auto()
    SLICE = enum.auto()
    HALF_ADOPTED = enum.auto()
    ON_TRIAL = enum.auto()  # adopted, with a way back
    UNFINISHED_ADOPTION = enum.auto()


@dataclasses.dataclass(frozen=True)
class Finding:
    """Both texts are sentences without their last full stop."""

    kind: Kind
    what: str
    remedy: str
