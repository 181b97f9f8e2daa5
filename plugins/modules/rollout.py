#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: rollout
short_description: Deprecated. Decide the order in which hosts are restarted
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
deprecated:
  removed_in: 2.0.0
  why: The playbooks make this decision in the plan of the run.
  alternative: Run the playbook site, upgrade or reboot. Each prints the order of its restarts.
description:
  - Reads the plans that M(quorate.kubernetes.component_plan) returned. They must be registered as C(etcd_plan), C(masters_plan) and
    C(workers_plan). The result of M(quorate.kubernetes.reboot_plan) must be registered as C(reboot_plan).
  - Reads the etcd leader from C(etcd_cluster), the registered result of M(quorate.kubernetes.etcd_info). Reads the leaders of the controllers
    from C(upgrade_cluster) or C(masters_cluster), a registered result of M(quorate.kubernetes.cluster_info).
  - Needs the facts C(cluster_topology) and C(host_observation).
  - Hosts that are down come first, and leaders last. Hosts without a restart are not part of the order, except members that join etcd.
  - Masters and etcd nodes reboot one at a time, then the workers in batches.
  - The module prints the order. Add the hosts to groups in this order for the plays that follow.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  drain:
    description:
      - Whether the playbook drains nodes before it restarts or reboots them. C(upgrade_drain) of a node can turn that off.
      - If V(false), only nodes whose variable C(workers_drain) is true are drained.
      - A node is always drained before its container runtime is replaced.
    type: bool
    default: false
"""

EXAMPLES = "# Only the playbooks of the collection call this module."
