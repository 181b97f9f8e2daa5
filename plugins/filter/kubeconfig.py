# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: kubeconfig
short_description: Create a kubeconfig that refers to certificate files
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates a kubeconfig that contains the paths of a client certificate and its key instead of their content.
positional: _input
options:
  _input:
    description:
      - API server URL.
    type: str
    required: true
  user:
    description:
      - Name of the user entry.
    type: str
    required: true
  directory:
    description:
      - Directory on the host with C(client.crt) and C(client.key).
    type: path
    required: true
  authority:
    description:
      - CA bundle on the host that verifies the certificate of the server.
    type: path
    default: /etc/kubernetes/pki/ca.crt
"""

EXAMPLES = r"""
content: "{{ server | quorate.kubernetes.kubeconfig(user='kubelet', directory='/etc/kubernetes/kubelet') | to_nice_yaml }}"
"""

RETURN = r"""
_value:
  description: The kubeconfig.
  type: dict
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._define import _standalone


def kubeconfig(
    _input: str, *, user: str, directory: str, authority: str = "/etc/kubernetes/pki/ca.crt"
) -> dict[str, Any]:
    return _standalone.build_kubeconfig(_input, user=user, directory=directory, authority=authority)


class FilterModule:
    """The filter kubeconfig."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"kubeconfig": kubeconfig}
