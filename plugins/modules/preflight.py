#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: preflight
short_description: Internal. Check whether hosts can be part of a cluster, and whether versions may change
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Checks the facts C(cluster_topology) and C(host_observation) before anything is changed. It fails with the errors of all hosts of the play.
  - A host needs a supported architecture, Python, a correct clock, free space and kernel features. It must not run the same binaries from another
    source.
  - Some settings cannot change in an existing cluster. They are compared with the copy on each node of the play, and on the witness.
  - Only a playbook that drains nodes, or that restores etcd, may change the version of a running host.
  - If the running versions differ from the wanted ones, the version skew policy of Kubernetes and the etcd upgrade rules are applied. Versions
    and health of hosts outside of the run come from C(upgrade_cluster) and C(etcd_cluster), if they are registered. These are results of
    M(quorate.kubernetes.cluster_info) and M(quorate.kubernetes.etcd_info).
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  accept:
    description:
      - The names of findings about an upgrade that are not reported.
    type: list
    elements: str
    default: []
  restores:
    description:
      - Whether the run restores a snapshot. The etcd directories may change then.
    type: bool
    default: false
  flannel_network:
    description:
      - The wanted flannel network configuration. Running pods do not survive some changes of it.
      - It is compared with C(/etc/kubernetes/flanneld/net-conf.json), which exists if flannel gets its subnets from Kubernetes.
    type: dict
    default: {}
  trusts_network:
    description:
      - Whether a new cluster may send the traffic of pods in plain text between public addresses.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
