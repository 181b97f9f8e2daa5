#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_bootstrap
short_description: Internal. Decide which etcd hosts bootstrap a cluster and which join one
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decides what each etcd host does when etcd starts, from the facts C(cluster_topology) and C(host_observation) of all hosts.
  - A cluster is bootstrapped only if all etcd hosts and masters are reachable, and no host belongs to a cluster already. An API server or a
    kubelet on any host is a sign of an existing cluster.
  - If a member is down while the others have quorum, it joins. Joining starts it with its data, or without data if it was removed.
  - The module fails if a host of the play must not start etcd, for example because hosts have data of different clusters.
  - M(quorate.kubernetes.host_facts) must have read C(/etc/etcd/bootstrap.env) with O(quorate.kubernetes.host_facts#module:contents).
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  cluster:
    description:
      - Value of C(initial-cluster) for a bootstrap.
    type: str
    required: true
  data:
    description:
      - Directory of etcd's write-ahead log. A host without files there has no data.
      - M(quorate.kubernetes.host_facts) must have checked it with O(quorate.kubernetes.host_facts#module:probes).
      - A host may have its log elsewhere. So every checked directory that is named C(wal) counts too.
    type: path
    required: true
  events:
    description:
      - Whether to decide for the etcd for Events. Only its own members count then.
      - Its data is where O(quorate.kubernetes.host_facts#module:etcd_events_directory) says, whatever O(data) is.
    type: bool
    default: false
  token:
    description:
      - Cluster token for a new bootstrap. It must be unique. Members of an abandoned cluster with the same names and addresses are then never
        taken for members of this one.
    type: str
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
