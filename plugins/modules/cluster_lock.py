#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_lock
short_description: Internal. Keep other runs from changing the cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - The run lock is a claim on each master and etcd member. It needs neither the API nor etcd.
  - A process of the control node renews each claim while the run lives, and stores the record of the run for the playbook C(history).
    A claim that is not renewed ends after 60 seconds.
  - A run that is limited to workers claims only these workers, on one host.
  - Each host returns the cluster records. Outdated records on the control node are brought up to them, also in check mode.
  - It never reports a change, because no claim outlasts its run. In check mode it claims nothing.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  host:
    description:
      - With O(state=claimed) and O(state=read), the host that the task is delegated to.
    type: str
    default: ""
  majority:
    description:
      - Whether O(state=held) needs a majority of the hosts.
    type: bool
    default: true
  state:
    description:
      - V(claimed) takes the claim on one host. It fails if another run holds it, but not if the host is unreachable.
        A playbook that may wait gives its claims back in place of failing, and waits for the other run. This needs O(update).
      - V(held) fails if the run has asked for the run lock, and does not hold it on a majority of the hosts now.
      - V(read) only reads the records of one host.
      - V(released) stores the cluster records, records that the run has finished, and gives all claims back.
    type: str
    choices: [claimed, held, read, released]
    required: true
  update:
    description:
      - Whether the run computes its topology again if records were outdated. Otherwise the task fails then.
    type: bool
    default: false
  wait:
    description:
      - Whether O(state=held) waits for claims that may return, such as that of a host that has rebooted.
    type: bool
    default: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
