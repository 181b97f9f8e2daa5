#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: pin
short_description: Internal. Write the checksums of releases into the checksum file
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Asks upstream for the checksums of releases, verifies their signatures, and adds them to the checksum file on the control node.
  - It writes all checksums or none, and never changes one that the file has.
  - Needs the fact C(cluster_topology).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
    details: It downloads and verifies as much as a real run, and keeps nothing.
  diff_mode: {support: full}
  idempotent: {support: full}
options:
  architectures:
    description: Architectures of the files.
    type: list
    elements: str
    choices: [amd64, arm64]
    default: [amd64, arm64]
  cache:
    description: Cache of downloads. It has the lock of O(lock_file).
    type: path
    required: true
  digests:
    description: The list of official files of the collection. Upstream must agree with it.
    type: path
    required: true
  keys:
    description: Directory with the OpenPGP keys of upstream.
    type: path
    required: true
  lock_file:
    description: The checksum file. The module fails without one.
    type: path
    default: ""
  packages:
    description: All packages, as M(quorate.kubernetes.artifacts) takes them.
    type: dict
    required: true
  signatures:
    description:
      - V(available) verifies a signature if upstream signs and the tool is installed.
      - V(required) refuses all other releases.
      - V(skip) verifies none.
    type: str
    choices: [available, required, skip]
    default: available
  source:
    description: Where runs get the files. It decides which checksums of O(digests) count as known.
    type: str
    choices: [official, mirror, directory]
    default: official
  versions:
    description:
      - The releases, each as C(PACKAGE=VERSION), or as C(PACKAGE) for the version of the cluster.
      - By default those that the cluster needs and that have no checksum.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
