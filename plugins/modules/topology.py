#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: topology
short_description: Internal. Check the inventory and compute the cluster topology
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Checks the groups, hosts and variables of the whole inventory and computes the cluster topology.
  - Always reads all hosts of the groups C(masters), C(workers), C(etcd) and C(etcd_spares), regardless of the play and of C(--limit).
  - Checks the name, type and choices of each variable that a role of the collection declares in C(meta/argument_specs.yml).
  - Checks that templates and directories on the control node exist if variables refer to them.
  - Reports likely misspellings of these variables, and the names that other installers have for them. Other variables are not evaluated.
  - Reports inventory files that Ansible has skipped or read only in part.
  - Reports all problems at once.
  - With C(cluster_remote), it first updates the copy of the CAs and records beside the inventory from there. It does this in check mode too.
  - The module runs on the control node, once for all hosts. No host is contacted.
extends_documentation_fragment:
  - quorate.kubernetes._attributes.info_module
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
options:
  abilities:
    description:
      - What the kernels of all nodes can do, such as V(nftables) and V(policies). It decides the defaults of a new cluster.
      - V(policies) also makes a running cluster enforce NetworkPolicies by default.
    type: list
    elements: str
    default: []
  addresses:
    description:
      - Addresses that this run has found, by host. They are added to C(node_addresses.txt) next to the inventory, if the module takes the run lock.
    type: dict
    default: {}
  expelled:
    description:
      - Hosts that will be expelled in this run, in addition to those in C(expelled_hosts.txt) next to the inventory.
    type: list
    elements: str
    default: []
  installs:
    description:
      - Whether this run installs binaries. The module then checks that their source directory exists.
    type: bool
    default: false
  lock:
    description:
      - Whether to take the run lock that prevents two runs on the same inventory. It is never taken in check mode.
    type: bool
    default: true
  manifests:
    description:
      - Whether to read and check the manifests that the inventory names. A playbook that applies none must not depend on them.
    type: bool
    default: true
  needs_addresses:
    description:
      - Whether to fail if the address of a master or of an etcd member is not known yet.
    type: bool
    default: false
  playbook:
    description:
      - What the playbook says about itself. The module begins the plan of the run with it.
    type: dict
    default: {}
    suboptions:
      name:
        description:
          - Its name in plan files. Without one it has no plan files.
          - Only a playbook with a name adds hosts, so only it is refused for an even number of etcd members.
        type: str
        default: ""
      drains:
        description: Whether C(upgrade_drain) decides which nodes are drained, and not C(workers_drain).
        type: bool
        default: false
      fits_window:
        description: Whether it begins no host after C(cluster_window_end).
        type: bool
        default: false
      leaves_out:
        description: Whether it goes on without a few workers that fail.
        type: bool
        default: false
      tests_canaries:
        description: Whether it tests a canary that an earlier run has left, before other workers change.
        type: bool
        default: false
      renews_pods:
        description: Whether it replaces outdated pods, on the nodes that it may drain.
        type: bool
        default: false
      upgrades:
        description: Whether packages whose version the inventory does not name get newer defaults.
        type: bool
        default: false
      keeps_etcd:
        description: Whether it leaves the etcd members as they are.
        type: bool
        default: false
      replaces_etcd:
        description: Whether it replaces the etcd data, so that it does not matter which data the members have.
        type: bool
        default: false
      bans_nodes:
        description: Whether it bans nodes, and so changes the masters also if the limit has only workers.
        type: bool
        default: false
      changes_passphrases:
        description: Whether C(rotate_former_passphrases) also open the keys and the archives.
        type: bool
        default: false
      ignores_maintenance:
        description: Whether it treats a host that is out for maintenance like any other. By default it leaves such a host alone.
        type: bool
        default: false
      needs_all_hosts:
        description: Whether it is refused while a host is out for maintenance.
        type: bool
        default: false
      needs_all_members:
        description: Whether it is refused while an etcd member is out for maintenance.
        type: bool
        default: false
      takes_out:
        description: The host that it takes out for maintenance.
        type: str
        default: ""
      brings_back:
        description: The host whose maintenance it ends.
        type: str
        default: ""
      lacks_pki:
        description: Internal. Whether the cluster runs although its PKI directory is missing or cannot be opened.
        type: bool
        default: false
      waits_for_lock:
        description: Whether it waits for another run, for up to C(cluster_lock_timeout) seconds.
        type: bool
        default: false
  provisional:
    description:
      - Whether the run reads the cluster records next. It then computes the topology again if O(needs_addresses) is not met.
    type: bool
    default: false
  refuses:
    description:
      - The mildest kind of problem that stops the run. Milder ones give a warning.
      - V(ineffective) is for a run that applies settings, and V(no_start) for one that has another purpose but writes the files of components.
    type: str
    choices: [ineffective, no_start, unusable]
    default: ineffective
  replaced:
    description:
      - Etcd members that will be replaced in this run, each with its spare. They are added to those in C(etcd_replaced.txt) next to the inventory.
    type: dict
    default: {}
  run:
    description:
      - ID of the run, if it already has one. Facts that were collected with this ID stay valid.
    type: str
    default: ""
  saves_keys:
    description:
      - Whether this run saves an archive of the keys. The module then refuses an empty C(pki_archive_passphrase).
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
