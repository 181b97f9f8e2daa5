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
      - Internal. Whether to read and check the manifests that the inventory names. A playbook that applies none must not depend on them.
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
        description: Internal. Whether it begins no host after C(cluster_window_end).
        type: bool
        default: false
      leaves_out:
        description: Whether it goes on without a few workers that fail.
        type: bool
        default: false
      tests_canaries:
        description: Internal. Whether it tests a canary that an earlier run has left, before other workers change.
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
      changes_passphrases:
        description: Internal. Whether C(rotate_former_passphrases) also open the keys and the archives.
        type: bool
        default: false
      ignores_maintenance:
        description: Internal. Whether it treats a host that is out for maintenance like any other. By default it leaves such a host alone.
        type: bool
        default: false
      needs_all_hosts:
        description: Internal. Whether it is refused while a host is out for maintenance.
        type: bool
        default: false
      needs_all_members:
        description: Internal. Whether it is refused while an etcd member is out for maintenance.
        type: bool
        default: false
      takes_out:
        description: Internal. The host that it takes out for maintenance.
        type: str
        default: ""
      brings_back:
        description: Internal. The host whose maintenance it ends.
        type: str
        default: ""
      waits_for_lock:
        description: Internal. Whether it waits for another run, for up to C(cluster_lock_timeout) seconds.
        type: bool
        default: false
  provisional:
    description:
      - Whether the run reads the cluster records next. It then computes the topology again if O(needs_addresses) is not met.
    type: bool
    default: false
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
- name: Check the inventory and all variables
  quorate.kubernetes.topology:
  run_once: true
  register: checked

- name: Show the etcd members
  ansible.builtin.debug:
    var: checked.topology.etcd
"""

RETURN = r"""
converted:
  description:
    - For each host, the variables that roles must not read as the inventory has them, such as a list in an INI file or an empty value.
    - P(quorate.kubernetes.variable#lookup) returns their values.
  returned: success
  type: dict
  sample: {m1: [masters_admission_plugins]}
play_variables:
  description: Internal. The names of the variables that the play sets, for P(quorate.kubernetes.variable#lookup).
  returned: success
  type: list
  elements: str
topology:
  description: The topology. C(plugins/plugin_utils/_cluster_topology.py) has all its fields.
  returned: success
  type: dict
  contains:
    name:
      description: Cluster name.
      returned: success
      type: str
      sample: kubernetes
    domain:
      description: Cluster DNS domain.
      returned: success
      type: str
      sample: cluster.local
    layout:
      description: V(stacked) if the masters are the etcd members, V(external) otherwise.
      returned: success
      type: str
      sample: stacked
    versions:
      description: Version of each package.
      returned: success
      type: dict
      sample: {kubernetes: 1.37.1, etcd: 3.7.3}
    binaries:
      description: Directory of each package on the hosts.
      returned: success
      type: dict
      sample: {etcd: /opt/quorate/etcd/3.7.3}
    images:
      description: References of each image by its source, C(archives) or C(registry).
      returned: success
      type: dict
      sample: {pause: {archives: "registry.k8s.io/pause:3.10", registry: "registry.k8s.io/pause@sha256:..."}}
    components:
      description: Names of all components that the collection can install. Each is a systemd unit.
      returned: success
      type: list
      elements: str
      sample: [kube-apiserver, kubelet, etcd]
    networks:
      description: Networks of pods and Services.
      returned: success
      type: dict
      sample: {pods: 10.244.0.0/16, services: 10.96.0.0/16}
    network:
      description: The pod network, the networks of both address families, and the defaults that follow from them.
      returned: success
      type: dict
      sample: {plugin: flannel, pods: [10.244.0.0/14], services: [10.96.0.0/16], proxy_mode: nftables}
    flannel_store:
      description: Where flannel stores its network configuration, V(kubernetes) or V(etcd). Empty without flannel.
      returned: success
      type: str
      sample: kubernetes
    fixed_settings:
      description: Settings that cannot change in an existing cluster. Each node has a copy of them.
      returned: success
      type: dict
      sample: {cluster_domain: cluster.local}
    pools:
      description: Each pool of C(cluster_pools) with its defaults, and without its C(settings).
      type: dict
      returned: always
    has_cloud_provider:
      description: Whether C(cluster_cloud_provider) is V(external).
      returned: success
      type: bool
    sandbox:
      description: The lines that C(cluster_unit_sandbox) adds to units, for their templates.
      returned: success
      type: dict
    scale:
      description: The C(size) that the settings are chosen for, the same C(without_pools), and the C(pod_network) that the cluster has by default.
      returned: success
      type: dict
    by_size:
      description: The settings that follow from the size, by the variable that overrides each.
      returned: success
      type: dict
    dns_port:
      description: Internal. The port of the CoreDNS pods.
      returned: success
      type: int
    room_for_nodes:
      description: For how many nodes the pod network has a subnet. V(0) if the settings do not tell.
      returned: success
      type: int
    is_new:
      description: Whether the cluster has no keys yet.
      returned: success
      type: bool
    hooks:
      description: Path of the tasks file for each hook that C(cluster_hooks) sets.
      returned: success
      type: dict
      sample: {before_drain: /srv/hooks/drain.yml}
    services:
      description: Cluster IPs of the Services of the API and of DNS.
      returned: success
      type: dict
      sample: {api: 10.96.0.1, dns: 10.96.0.10}
    api:
      description: Port and URLs of the API, and the names in its certificate.
      returned: success
      type: dict
      sample: {port: 6443, local: "https://127.0.0.1:7443", endpoint: "https://192.0.2.11:6443", servers: {m1: "https://192.0.2.11:6443"}}
    hosts:
      description: Each host by its name. C(peer_url) is its URL as an etcd member, also if it is none.
      returned: success
      type: dict
      sample:
        w1:
          name: w1
          address: 192.0.2.21
          peer_url: https://192.0.2.21:2380
          kinds: [node, worker]
          zone: a
          region: ""
          labels: {}
          taints: []
          requirements: {clock_skew: 5, free_space: 4294967296, features: [overlay], cgroup_v1: false, firewall_configured: false, allows_selinux: false}
    leaving:
      description:
        - Hosts that the playbook remove removes, by name. C(kinds) says which roles a host loses.
        - Hosts of the group C(leaving) are in no other part of the topology. Hosts of C(leaving_etcd) are not in C(etcd).
      returned: success
      type: dict
      sample: {}
    maintenance:
      description: Internal. The hosts that are out for maintenance, each with the time since when.
      returned: success
      type: dict
      sample: {m2: "2026-11-21T12:00:00Z"}
    in_use:
      description: Names of all hosts except unused spares, sorted.
      returned: success
      type: list
      elements: str
      sample: [m1, m2, m3, w1, w2]
    etcd:
      description: Names of the etcd members, sorted.
      returned: success
      type: list
      elements: str
      sample: [m1, m2, m3]
    etcd_urls:
      description: Client URL of each etcd member, by name.
      returned: success
      type: dict
      sample: {m1: "https://192.0.2.11:2379"}
    etcd_initial_cluster:
      description: Name and peer URL of each etcd member, as the flag C(--initial-cluster) takes them.
      returned: success
      type: str
      sample: m1=https://192.0.2.11:2380,m2=https://192.0.2.12:2380,m3=https://192.0.2.13:2380
    etcd_events_urls:
      description: Client URL of each member of the etcd for Events. Empty if the cluster has none.
      returned: success
      type: dict
      sample: {m1: "https://192.0.2.11:2382"}
    etcd_events_initial_cluster:
      description: Value of C(initial-cluster) for a bootstrap of the etcd for Events.
      returned: success
      type: str
    etcd_spares:
      description: Names of the hosts that may replace an etcd member, sorted.
      returned: success
      type: list
      elements: str
      sample: []
    etcd_replaced:
      description: Hosts that the inventory lists as etcd members, but that a spare has replaced, each with its spare.
      returned: success
      type: dict
      sample: {}
    expelled:
      description: Hosts that API servers refuse, each with its line in C(expelled_hosts.txt).
      returned: success
      type: dict
      sample: {}
    masters:
      description: Names of the masters, sorted.
      returned: success
      type: list
      elements: str
      sample: [m1, m2, m3]
    workers:
      description: Names of the workers, sorted.
      returned: success
      type: list
      elements: str
      sample: [w1, w2]
    nodes:
      description: Names of masters and workers, sorted.
      returned: success
      type: list
      elements: str
      sample: [m1, m2, m3, w1, w2]
    directory:
      description: Directory on the control node for the CAs, the lock, the records and the kubeconfig of the cluster.
      returned: success
      type: str
      sample: /home/ada/inventory
    inventory_directory:
      description: Inventory directory. It is also RV(topology.directory), unless C(cluster_state_directory) is set.
      returned: success
      type: str
      sample: /home/ada/inventory
    remote:
      description:
        - Empty without C(cluster_remote). Otherwise its C(path), its latest C(snapshot), the C(problem) if it was not reached, and the C(owner) that
          this run would record there. With C(cluster_remote_member_settings), C(uploads) has the newest snapshot of each member there.
      returned: success
      type: dict
    run:
      description: ID of the run. Facts of hosts count only if they were collected with it.
      returned: success
      type: str
failure:
  description: The problems as data.
  returned: failure
  type: dict
  contains:
    problems:
      description: The first 20 problems, sorted by place.
      returned: failure
      type: list
      elements: dict
      contains:
        where:
          description: The hosts, the group or the variable concerned.
          returned: failure
          type: str
          sample: group etcd
        what:
          description: What is wrong, and why.
          returned: failure
          type: str
          sample: "4 etcd members tolerate the loss of 1. So does a cluster of 3, so the extra member adds no fault tolerance"
        remedy:
          description: What to do.
          returned: failure
          type: str
          sample: Make it 3 or 5
"""
