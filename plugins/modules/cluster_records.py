#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_records
short_description: Internal. Store the records of a cluster on its masters and etcd members
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - These are the replaced members, expelled hosts, hosts in maintenance, found addresses, versions and pinned checksums,
    the stage of a rotation, and the times of the last backup and drill.
  - They go to the hosts on which the run holds the run lock. M(quorate.kubernetes.cluster_lock) reads them at the start of a run.
  - The versions of the run are recorded once it has fetched all binaries.
  - It reports a change only for a new ban, because the task that has changed another record does. In check mode it stores nothing.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  backup:
    description:
      - What this run has saved. V(whole) is a snapshot with the CAs and keys.
    type: str
    choices: [none, snapshot, whole]
    default: none
  ban:
    description:
      - Names of nodes that leave, whose certificates are banned in C(expelled_hosts.txt) first. The result C(lines) has the new lines.
    type: list
    elements: str
    default: []
  compromised:
    description:
      - Whether O(ban) is also for all later certificates with these names.
    type: bool
    default: false
  nodes:
    description:
      - With O(ban), the names of the Nodes in the API. Such a node has joined since any earlier ban, so it gets another one.
    type: list
    elements: str
    default: []
  pki_directory:
    description:
      - With O(ban), the directory of the CAs. A ban ends when the Kubernetes CA expires.
    type: path
    default: ''
  drill:
    description:
      - How far the drill of this run is. One that has V(begun) counts as failed until it has V(passed).
    type: str
    choices: [none, begun, passed]
    default: none
  drill_snapshot:
    description:
      - With O(drill=passed), the name of its snapshot.
    type: str
    default: ''
  volume_probe:
    description:
      - With O(backup), what M(quorate.kubernetes.cluster_info) has found about the backups of volumes. Without a result, the former one stays.
    type: dict
    default: {}
  finished:
    description:
      - Whether the run has finished. If it has built or restored the cluster, empty hosts count as a loss from now on.
    type: bool
    default: false
  required:
    description:
      - Whether to fail unless most masters and members have stored the records, or all that answer.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
