# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: documents the options of all modules that use the Kubernetes API."""

from __future__ import annotations


class ModuleDocFragment:
    """Documents C(_client.API_OPTIONS)."""

    DOCUMENTATION = r"""
description:
  - The host needs only Python's standard library for the requests, neither kubectl nor a Kubernetes library.
  - The control node signs a client certificate. It is valid for half an hour longer than the module may wait.
  - The host keeps the key of this certificate in memory only. With C(pipelining), Ansible does not write it to a disk of the host either.
options:
  server:
    description:
      - API server URL, as the host reaches it.
    type: str
    default: https://127.0.0.1:6443
  ca:
    description:
      - CA bundle on the host that verifies the API server certificate.
      - By default the bundle of the control node.
    type: path
  pki_directory:
    description:
      - Directory of the CAs on the control node.
      - By default the variable C(pki_directory) of the host.
    type: path
  pki_passphrase:
    description:
      - Passphrase of the authorities' keys, if they are encrypted.
      - By default the variable C(pki_passphrase) of the host, if it is set.
    type: str
  identity:
    description:
      - Client certificate for the requests.
      - By default the control node signs one with the authority in O(pki_directory).
    type: dict
    suboptions:
      certificate:
        description:
          - The certificate with its chain, as PEM.
        type: str
        required: true
      key:
        description:
          - Its private key, as PEM.
        type: str
        required: true
      trusted:
        description:
          - CA bundle that verifies the API server certificate, as PEM. O(ca) takes precedence.
        type: str
        default: ''
  wait_part:
    description:
      - Set by the action plugin, which splits a long wait into several executions.
    type: dict
    suboptions:
      seconds:
        description:
          - Seconds that this execution may wait.
        type: float
        required: true
      last:
        description:
          - Whether it is the last one.
        type: bool
        required: true
"""
