# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
name: standalone_access
short_description: Internal. Define the RBAC rules of standalone components
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Each standalone component with an identity has a ClusterRole and a ClusterRoleBinding.
extends_documentation_fragment:
  - quorate.kubernetes._internal.filter
positional: _input
options:
  _input:
    description:
      - The fact C(cluster_topology).
    type: dict
    required: true
"""

from collections.abc import Callable
from typing import Any

from ..plugin_utils._common._facts._cluster_topology import Topology
from ..plugin_utils._define import _standalone


def standalone_access(_input: Topology) -> list[dict[str, Any]]:
    of_pools = ["node", *_input["network"]["node_kinds"]] if _input["pools"] else []
    return list(_standalone.build_rbac_objects(of_pools=of_pools))


class FilterModule:
    """The filter standalone_access."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"standalone_access": standalone_access}
