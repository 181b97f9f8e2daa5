#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_healing
short_description: Internal. Decide whether spares replace etcd members, and record it
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decides whether a member is dead, and whether it is replaced now. The decision needs reports of a majority of the members.
  - The file C(.quorate-watch.json) in O(directory) holds what earlier calls have seen. C(etcd_replaced.txt) lists the replacements.
  - The module runs on the control node, once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  idempotent:
    support: partial
    details:
      - A decision depends on how long a member has been dead.
options:
  after:
    description:
      - Seconds that a member must have been dead before it is replaced.
    type: float
    default: 0
  directory:
    description:
      - Inventory directory.
    type: path
    required: true
  events_views:
    description:
      - Like O(views), for the etcd for Events. Only damaged data of its members leads to a decision.
    type: dict
    default: {}
  has_hook:
    description:
      - Whether the hook C(new_spare) can make spares. If so, a lack of spares is not an error, and C(machines) says which to make.
    type: bool
    default: false
  in_maintenance:
    description:
      - The hosts that are out for maintenance, each with the time since when. While a member is, none is replaced.
    type: dict
    default: {}
  key:
    description:
      - With O(state=provided), the key of the machine, from C(machines).
    type: str
    default: ""
  members:
    description:
      - Names of the etcd members, as in the topology.
    type: list
    elements: str
    default: []
  own_group:
    description:
      - Whether the inventory has a group C(etcd). C(advice) depends on it.
    type: bool
    default: true
  pairs:
    description:
      - With O(state=begun), the spare that replaces each member.
    type: dict
    default: {}
  cooldown:
    description:
      - Minimum time between two replacements, in seconds.
    type: float
    default: 0
  per_day:
    description:
      - Maximum number of replacements in 24 hours. V(0) means no limit.
    type: int
    default: 0
  rejoin:
    description:
      - With O(state=rejoining) and O(state=rejoined), the result C(rejoin).
    type: dict
    default: {}
  remember:
    description:
      - With O(state=decided), record this observation. Only recorded observations count towards O(after).
    type: bool
    default: false
  replaced:
    description:
      - Replacements that are not in the inventory yet, as in the topology.
    type: dict
    default: {}
  spares:
    description:
      - Names of the available spares, as in the topology.
      - With O(state=begun) and O(state=finished), the spares that join in this run.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(decided) returns a decision.
      - V(provided) records that the hook has made the machine O(key). V(decided) does not ask for it again.
      - V(begun) records that the members are being replaced. Call it before the first change, so that an interrupted replacement can be resumed.
      - V(finished) records that all steps are done. Until then V(decided) returns V(heal), also if the spare already votes.
      - V(rejoining) and V(rejoined) record the beginning and the end of an attempt to let members with damaged data join again.
      - V(cancelled) decides again, and removes replacements from the record whose old members are running again.
      - All states but V(decided) write files. First take the run lock with M(quorate.kubernetes.topology).
      - Before V(cancelled), query the members after you have the lock. Otherwise the record of a replacement that is still running could be lost.
    type: str
    choices: [decided, provided, begun, finished, rejoining, rejoined, cancelled]
    default: decided
  version:
    description:
      - etcd version that a spare would install. A member is replaced only if a running member has the same minor version.
    type: str
    default: ""
  views:
    description:
      - Results of M(quorate.kubernetes.etcd_info) from the host of each member. Each must query only the endpoint of its own member.
    type: dict
    default: {}
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
