#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_keys
short_description: Internal. Import the CAs and keys of a kubeadm cluster
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Copies the CAs, the service account signing key and the encryption keys from a master to the control node, all or none.
  - It fails if the directory has other keys. Private keys reach no result and no log.
  - It needs the result of M(quorate.kubernetes.kubeadm_info) for this master, registered as C(__adopt_read).
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._internal
attributes:
  check_mode:
    support: full
  diff_mode:
    support: full
  idempotent:
    support: full
options:
  allow_workspace:
    description:
      - Whether the directory may be in the workspace of a CI job.
    type: bool
    default: false
  passphrase:
    description:
      - Encrypts the keys.
    type: str
    default: ""
  pki_directory:
    description:
      - Directory of the CAs on the control node.
    type: path
    required: true
"""

EXAMPLES = r"""
# Only the playbooks of the collection call this module.
"""
