# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: documents the options of all modules that use etcd."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents C(_etcd_client.ETCD_ARGUMENTS)."""

    DOCUMENTATION = r"""
options:
  ca:
    description:
      - CA bundle on the host that verifies the etcd certificates.
    type: path
    default: /etc/etcd/pki/ca.crt
  certificate:
    description:
      - Client certificate on the host.
      - If authentication is enabled in etcd, its common name must be a user with the role C(root).
    type: path
    default: /etc/etcd/pki/operator.crt
  endpoint:
    description:
      - Client URL that is tried first, usually that of the member on the host itself.
    type: str
    default: https://127.0.0.1:2379
  endpoints:
    description:
      - Client URLs that are tried if the member at O(endpoint) is down or has no quorum.
    type: list
    elements: str
    default: []
  etcdctl:
    description:
      - Path of the C(etcdctl) binary on the host.
    type: path
    default: etcdctl
  key:
    description:
      - Private key of O(certificate), on the host.
    type: path
    default: /etc/etcd/pki/operator.key
"""
