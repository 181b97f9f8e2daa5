# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says which changes are implied by a planned change.

Some modules cannot run in the preview. For example, etcd_member only runs while a member joins. The planned change of
that member implies its change, so an approved plan covers both. The change of any other module has to be in the preview.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ....module_utils._pools import _model as _pools
from .._facts._cluster_topology import Topology
from ._journal import CLUSTER, Key

PODS = ("node", "pods")
"""Kind and name of draining a node, ending its pods, and uncordoning it."""


def find_causes_for_module(module: str, arguments: Mapping[str, Any], *, host: str) -> list[Key]:
    """Return the planned changes that imply a change by this module, which may also be one of ansible.builtin."""
    if module in ("etcd_member", "etcd_quorum", "etcd_version"):
        return [
            (host, "member", "etcd"),
            (host, "member", "etcd-events"),
            (host, "component", "etcd"),
            (host, "component", "etcd-events"),
        ]
    if module == "smoke_test":
        return [(host, *PODS), (CLUSTER, "pools", "nodes")]
    if module == "timer":
        paths = [f"/etc/systemd/system/{arguments.get('name')}.{suffix}" for suffix in ("service", "timer")]
        paths.extend(arguments.get("files") or ())
        return [(host, "file", str(path)) for path in paths]
    if module in ("package", "bundled_packages", "command"):
        return [(host, "system", "packages and firewall")]
    return []


def find_causes_for_pool_nodes(topology: Topology | None) -> list[Key]:
    """Return the planned changes that imply a change of pool nodes.

    A machine may join between the preview and the new revision.
    """
    pools = topology.get("pools", {}) if topology else {}
    objects = [f"Secret {_pools.NAMESPACE}/{_pools.get_secret_name(pool)}" for pool in pools]
    objects.append(f"ConfigMap {_pools.NAMESPACE}/{_pools.APPROVER_OBJECT}")
    return [(CLUSTER, "object", name) for name in objects]
