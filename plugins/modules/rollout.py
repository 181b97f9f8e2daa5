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
seealso:
  - module: quorate.kubernetes.component_plan
  - module: quorate.kubernetes.reboot_plan
"""

EXAMPLES = r"""
- name: Decide the order of restarts
  quorate.kubernetes.rollout:
  register: cluster_rollout

- name: Add the hosts to groups in this order
  ansible.builtin.add_host:
    name: "{{ item.host }}"
    groups: ["rollout_{{ item.stage }}"]
  loop: "{{ cluster_rollout.steps }}"
  changed_when: false
"""

RETURN = r"""
steps:
  description: One entry for each host in each stage, in order.
  returned: always
  type: list
  elements: dict
  contains:
    stage:
      description:
        - Name of the stage. In order, V(join_etcd), V(restart_etcd), V(join_events), V(restart_events), V(restart_api_servers),
          V(restart_controllers), V(restart_leading_controllers), V(restart_nodes) and V(reboot_hosts).
      type: str
      returned: always
      sample: restart_api_servers
    batch: {description: Steps with the same stage and batch run at the same time, type: int, returned: always}
    host: {description: Name of the host in the inventory, type: str, returned: always}
    actions: {description: What happens to each component, type: dict, returned: always, sample: {kube-apiserver: restart}}
    reason: {description: Why the host reboots. Empty for all other steps, type: str, returned: always}
    drained: {description: Whether the node has to be drained before, type: bool, returned: always}
    renumbers: {description: Why the pods of the node need new addresses. That ends all pods too, type: str, returned: always}
    replaces_runtime: {description: Whether another container runtime replaces that of the node. That ends all pods, type: bool, returned: always}
    outdated_pods: {description: Internal. Why the step replaces the pods of the node, type: list, elements: str, returned: always}
    rebuilds_runtime: {description: Internal. Whether the container runtime starts again without its data, type: bool, returned: always}
    canary: {description: Internal. Whether the node has to pass the smoke test, type: bool, returned: always}
    ends_pods: {description: Internal. Whether all pods of the node are ended for any of these reasons, type: bool, returned: always}
    text: {description: The step in words. Do not parse it, type: str, returned: always}
node_batches:
  description: Number of nodes in each batch, for C(serial) of a play.
  returned: always
  type: list
  elements: int
  sample: [1, 1, 1, 1, 2, 2]
reboot_batches:
  description: Number of hosts in each batch of reboots, for C(serial) of a play.
  returned: always
  type: list
  elements: int
  sample: [1, 1, 1, 1, 2, 2]
"""
