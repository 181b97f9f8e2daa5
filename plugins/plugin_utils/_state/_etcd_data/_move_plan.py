# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: decides what brings a cluster back whose hosts have new addresses.

The member list of etcd has the address of each member, and only a quorum can change it. So site can move a minority
of the members, or the only one. Otherwise etcd has to be rebuilt from their data.
"""

from __future__ import annotations

from collections.abc import Collection

from ....module_utils._etcd import _quorum


def needs_restore(members: Collection[str], *, moved: Collection[str], has_quorum: bool) -> bool:
    """Return whether too few members have kept their addresses to form a quorum."""
    if has_quorum or len(members) == 1:
        return False
    staying = set(members).difference(moved)
    return len(staying) < _quorum.compute_quorum(len(members))
