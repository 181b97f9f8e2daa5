# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: upload_config
short_description: Internal. Tell an etcd member where it uploads its snapshots
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Returns the configuration file of the unit C(etcd-upload). It has the keys of the members.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description: The options of an rclone backend, as in C(cluster_remote_member_settings).
    type: dict
    required: true
  path:
    description: The directory in the backup storage, as in C(cluster_remote).
    type: str
    required: true
  member:
    description: Name of the member.
    type: str
    required: true
  key:
    description: The key that encrypts the snapshots of the members. Without one, they upload nothing.
    type: str
    required: true
  keep:
    description: Number of its snapshots to keep there. V(0) keeps all.
    type: int
    required: true
  proxy:
    description: The proxy of the host, as in C(container_runtime_proxy).
    type: dict
    default: {}
"""

import json
from collections.abc import Callable, Mapping
from typing import Any


def upload_config(
    _input: Mapping[str, Any],
    *,
    path: str,
    member: str,
    key: str,
    keep: int | str,
    proxy: Mapping[str, Any] | None = None,
) -> str:
    # Each run loads all filters, and one without a backup storage should not pay for this code.
    from ..plugin_utils._common._formats import _container_runtime
    from ..plugin_utils._state._remote import _uploads

    environment = _container_runtime.build_proxy_environment(proxy or {})
    config = _uploads.build_config(_input, path=path, member=member, key=key, keep=int(keep), proxy=environment)
    return f"# It has the key of the members.\n{json.dumps(config, indent=2, sort_keys=True)}\n"


class FilterModule:
    """The filter upload_config."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"upload_config": upload_config}
