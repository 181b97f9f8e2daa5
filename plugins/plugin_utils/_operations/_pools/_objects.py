# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: the objects of the API that each pool has, and the settings of the approver."""

from __future__ import annotations

import base64
import json
import urllib.parse
from collections.abc import Iterable, Mapping
from typing import Any

from ....module_utils._pools import _model
from ....module_utils._pools._definition import Definition
from ..._common._facts._cluster_topology import Topology
from ..._state._pki import _pool_secrets
from . import _program

RBAC = "rbac.authorization.k8s.io"

MAX_SECRET_BYTES = 2**20
"""The API refuses a Secret whose values together are larger."""


def _build_object(kind: str, name: str, **fields: Any) -> dict[str, Any]:
    version = f"{RBAC}/v1" if kind.startswith("Role") else "v1"
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name, "namespace": _model.NAMESPACE}, **fields}


def _encode_secret_data(values: Mapping[str, bytes]) -> dict[str, str]:
    return {name: base64.b64encode(value).decode() for name, value in values.items()}


def build_pool_objects(pool: str, *, token: str, definition: Definition | None, agent: bytes) -> list[dict[str, Any]]:
    """Build the objects with the token and the definition of a pool.

    The definition is a Secret, because it may have the credentials of registries and of the log shipper.
    Objects that are to be deleted need none.
    """
    name = _model.get_secret_name(pool)
    token_id = _pool_secrets.derive_token_id(pool)
    token_fields = {
        "token-id": token_id,
        "token-secret": token.partition(".")[2],
        "usage-bootstrap-authentication": "true",
        "auth-extra-groups": _model.get_token_group(pool),
    }
    content = json.dumps(definition, sort_keys=True).encode()
    if len(agent) + len(content) > MAX_SECRET_BYTES:
        agent = _program.compress(agent)
    # A node has no group but system:nodes.
    readers = [
        {"apiGroup": RBAC, "kind": "Group", "name": group} for group in (_model.get_token_group(pool), "system:nodes")
    ]
    token_data = _encode_secret_data({key: value.encode() for key, value in token_fields.items()})
    return [
        _build_object("Secret", f"bootstrap-token-{token_id}", type="bootstrap.kubernetes.io/token", data=token_data),
        _build_object("Secret", name, data=_encode_secret_data({"agent.zip": agent, "definition.json": content})),
        _build_object(
            "Role",
            name,
            rules=[{"apiGroups": [""], "resources": ["secrets"], "resourceNames": [name], "verbs": ["get"]}],
        ),
        _build_object("RoleBinding", name, roleRef={"apiGroup": RBAC, "kind": "Role", "name": name}, subjects=readers),
    ]


def build_approver_config(
    topology: Topology, *, forget_after: int, flannel_prefix: str, banned: Iterable[str] = ()
) -> dict[str, Any]:
    """Build the ConfigMap of the approver. Unused spares and leaving hosts keep their names and addresses too.

    No machine gets the name of a banned host, because API servers would refuse its certificate.
    """
    hosts = [*topology["hosts"].values(), *topology["leaving"].values()]
    names = {host["name"] for host in hosts}.union(topology["expelled"], banned)
    addresses = {host["address"] for host in hosts}.union(topology["api"]["addresses"])
    addresses.add(urllib.parse.urlsplit(topology["api"]["endpoint"]).hostname or "")
    settings = {
        "pools": topology["pools"],
        "names": sorted(names),
        "addresses": sorted(filter(None, addresses)),
        "has_cloud_provider": topology["has_cloud_provider"],
        "forget_after": forget_after,
        "flannel_prefix": flannel_prefix,
    }
    return _build_object(
        "ConfigMap", _model.APPROVER_OBJECT, data={"settings.json": json.dumps(settings, indent=1, sort_keys=True)}
    )
