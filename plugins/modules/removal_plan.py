#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: removal_plan
short_description: Internal. Plan the removal of hosts from a cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Decides which etcd members are removed in which order, and which nodes are drained, banned and deleted. It prints the plan.
  - The module fails if the cluster needs one of the hosts, or if it does not know one of them.
  - Reads the members from C(remove_etcd), the registered result of M(quorate.kubernetes.etcd_info). Reads the nodes from C(remove_nodes), that of
    M(quorate.kubernetes.nodes_info).
  - Needs the fact C(cluster_topology), whose C(leaving) contains the hosts to remove.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  abandon_volumes:
    description:
      - Whether hosts may leave although they have local or hostPath PersistentVolumes. Compromised hosts always may.
    type: bool
    default: false
  compromised:
    description:
      - Whether an attacker may have the keys of the hosts.
      - If V(true), the plan does not drain or contact the hosts. Instead, the API servers deny their certificates, and their pods are deleted at once.
    type: bool
    default: false
  dead:
    description:
      - Names of the hosts to remove that are unreachable.
    type: list
    elements: str
    default: []
  force:
    description:
      - Whether to remove members even if the remaining ones may lose quorum.
    type: bool
    default: false
  hosts:
    description:
      - Names of the hosts that are removed completely.
    type: list
    elements: str
    default: []
  members:
    description:
      - Names of the hosts that only lose their etcd member.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
