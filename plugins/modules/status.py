#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: status
short_description: Internal. Report the state of a cluster, and what to do about its problems
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decides what is broken from the results that the tasks before it have registered. These are the results of M(quorate.kubernetes.host_facts) in
    C(status_host), of M(quorate.kubernetes.cluster_info) in C(status_cluster), and of M(quorate.kubernetes.etcd_info) in C(status_etcd).
  - Prints the report. With O(directory), it also writes C(status.json) and C(status.html).
  - The module runs on the control node, once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  backup_days:
    description:
      - Days after which the last backup, the last upload of a member, or the last backup of a volume is too old.
    type: int
    default: 7
  backup_directory:
    description:
      - Directory on the control node with etcd snapshots.
    type: path
  begun:
    description:
      - When the wait began, in seconds since the epoch. O(wait) counts from this time. V(0) means now.
      - If you repeat the task because of C(again), pass C(begun) of the previous result.
    type: float
    default: 0
  certificate_days:
    description:
      - Lifetime of the certificates of hosts. V(0) stands for that of their CA.
    type: int
    default: 365
  checksum_file:
    description:
      - The checksum file of the cluster. The report names the newer patch releases that are pinned in it.
    type: path
  coredns:
    description:
      - Whether the cluster should have CoreDNS.
    type: bool
    default: true
  directory:
    description:
      - Directory on the control node for C(status.json) and C(status.html). Without it no files are written.
    type: path
  drill_days:
    description:
      - Days after which the last successful test restore, by the playbook C(drill), is too old. V(0) means never.
    type: int
    default: 30
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
  renew_before_days:
    description:
      - Days before its expiry when a certificate is renewed. If half of this time is over, the report has a warning.
    type: int
    default: 1825
  wait:
    description:
      - Seconds to wait until nothing is broken. The module pauses for a part of this time, and returns C(again=true).
    type: float
    default: 0
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
