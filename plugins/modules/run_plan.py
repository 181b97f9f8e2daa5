#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: run_plan
short_description: Internal. Decide one part of the plan of a run
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Adds one more part to the plan of the run, and returns the plan. The plays of the collection read their hosts and batches from it with
    P(quorate.kubernetes.plan#lookup). No host is contacted.
  - Needs the facts C(cluster_topology) and C(host_observation), and the results of the tasks that have compared the hosts.
  - It fails if an observed host lacks such a result. That host may need changes, so it never counts as unchanged.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  compared:
    description:
      - For O(part=changes). With V(reboot) it plans reboots. Otherwise it needs the results of the stage C(compare), whatever the list has.
    type: list
    elements: str
    choices: [control_plane, etcd, nodes, reboot]
    default: []
  connected:
    description:
      - Masters that were not observed, but have answered. For O(part=survey).
    type: list
    elements: str
    default: []
  drain:
    description:
      - Whether the playbook drains nodes before it restarts or reboots them. C(upgrade_drain) of a node can turn that off. For O(part=changes).
      - If V(false), only nodes whose variable C(workers_drain) is true are drained. A node is always drained before its container runtime is replaced.
    type: bool
    default: false
  healing:
    description:
      - What the playbook C(heal) has found. For O(part=healing), O(part=replacement) and O(part=rejoin).
    type: dict
    suboptions:
      action:
        description: The decision of M(quorate.kubernetes.etcd_healing).
        type: str
      needs_machines:
        description: Whether the hook C(new_spare) has to run first.
        type: bool
        default: false
      rejoin:
        description: The members with damaged data that join again, by their component.
        type: dict
        default: {}
      resumes:
        description: Whether an earlier run has recorded a replacement.
        type: bool
        default: false
      unreachable:
        description: The members whose hosts have not answered.
        type: list
        elements: str
        default: []
      voters:
        description: The members that vote.
        type: list
        elements: str
        default: []
  hosts:
    description:
      - For O(part=wave), the hosts or the nodes of pools that are to change next.
    type: list
    elements: str
    default: []
  identify:
    description:
      - With O(part=survey), whether to check that no machine is another host of the inventory, and to find the addresses that the topology lacks.
    type: bool
    default: false
  leaves_out:
    description:
      - Whether the run goes on without a few workers that fail. For O(part=cluster).
    type: bool
    default: false
  members:
    description:
      - For O(part=rejoin) without O(healing), the members that the user has named, separated by commas.
    type: str
    default: ""
  part:
    description:
      - The part to decide. V(cluster) begins a new plan. V(order) is printed too.
      - V(api_hosts) takes all but masters and etcd nodes out of the plays that prepare hosts, until the next survey.
      - V(unchanged) compares the workers that are alike, and takes those without changes out of the plays that compare hosts.
      - V(differing) does the same for each part of a host in which M(quorate.kubernetes.compare_host) has found no difference.
      - V(wave) chooses those of O(hosts) that can still be drained together.
      - V(postponed) takes all hosts out of the plays of C(remove) that change them, if only workers leave and an upgrade is unfinished.
      - V(preview_survey) and V(preview_changes) are V(unchanged) and V(changes) for the stage C(preview).
    type: str
    choices:
      [cluster, survey, api_hosts, unchanged, differing, programs, changes, order, wave, healing, replacement, rejoin, removal,
       postponed, maintenance, preview_survey, preview_changes]
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
