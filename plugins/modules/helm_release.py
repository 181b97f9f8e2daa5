#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: helm_release
short_description: Internal. Install, upgrade or uninstall the release of a Helm chart
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Runs Helm on the control node, with a short-lived client certificate. It does not call Helm for an unchanged release.
  - It rolls a failed upgrade back, and finishes what an interrupted run has begun.
  - It keeps PersistentVolumeClaims, PersistentVolumes, CustomResourceDefinitions and Namespaces.
  - It needs the fact C(cluster_topology), and reads C(artifacts_lock_file), C(artifacts_cache) and C(artifacts_bundle).
requirements:
  - Helm 4.2 or a later Helm 4 on the control node.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details: It downloads the chart into the cache, and does not pin it.
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  after_changes:
    description: In check mode, whether the run would first create objects that the chart may need.
    type: bool
    default: false
  after_removals:
    description: Whether the run first deletes objects, whose names the chart may need.
    type: bool
    default: false
  chart:
    description: The keys of the row that describe the chart. With O(state=absent), only C(release) and C(namespace).
    type: dict
    required: true
  defined:
    description: The CustomResourceDefinitions that manifests of the inventory have. Their copies in the directory C(crds) are skipped.
    type: list
    elements: str
    default: []
  namespace_managers:
    description:
      - The field manager of each Namespace that the run applies.
    type: dict
    default: {}
  namespaces:
    description: The namespaces that entries of the inventory name. The release may take them over if its templates have them.
    type: list
    elements: str
    default: []
  extend_timeout:
    description: Whether O(wait_timeout) rises to the C(activeDeadlineSeconds) of a hook.
    type: bool
    default: false
  helm:
    description: Name or path of the binary.
    type: str
    default: helm
  name:
    description: The name of the row in C(addons_extra), and the default name of the release.
    type: str
    required: true
  pki_directory:
    description: The directory with the CAs of the cluster.
    type: path
    required: true
  pki_passphrase:
    description: The passphrase of their keys.
    type: str
    default: ""
  pod_security:
    description: The Pod Security levels of the inventory, by namespace.
    type: dict
    default: {}
  reducible:
    description: The CustomResourceDefinitions that may lose a version or a field.
    type: list
    elements: str
    default: []
  relative_to:
    description: The directory of the inventory, where relative paths begin. The default is that of the playbook.
    type: path
  state:
    description: Whether the release is installed.
    type: str
    choices: [absent, present]
    default: present
  stop_after:
    description: How far the task goes. Only V(change) changes the cluster.
    type: str
    choices:
      comparison: Compares the release with the inventory, and returns C(kube_versions).
      checks: Also pins and renders the chart, and refuses early what the change would refuse.
      change: Installs, upgrades or uninstalls the release.
    default: change
  wait:
    description: Whether to wait until the objects are ready, or gone.
    type: bool
    default: true
  wait_timeout:
    description: Seconds for this wait, and for each hook.
    type: float
    default: 300
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
