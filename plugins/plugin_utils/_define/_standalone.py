# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: builds the definition, certificate and RBAC rules of standalone components.

No role defines such a component. Everything follows from its entry in the component table.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from ...module_utils import _component_table
from ...module_utils._component_table import ComponentRow
from .._common._facts._cluster_topology import Topology
from .._settings._variables._templates import ROLES

CA = "/etc/kubernetes/pki/ca.crt"
RBAC = "rbac.authorization.k8s.io"


def build_definitions(
    kinds: Collection[str],
    *,
    present: Collection[str],
    templates: Mapping[str, str],
    server: str = "",
    timeout: float = 60,
) -> list[dict[str, Any]]:
    """Define the standalone components of a host, and the removal of its former runtime, for the module components.

    Args:
        kinds: kinds of the host.
        present: names of the components that the collection installed on the host. Those that are no longer wanted get
            the state absent. A service that the collection did not install must not be listed, so that it stays.
        templates: templates that replace those of the collection: that of a unit by NAME, that of a file by NAME.FILE.
        server: URL of the API, for components with an identity.
        timeout: seconds in which each has to become ready.
    """
    wanted = _component_table.list_host_components(kinds)
    definitions: list[dict[str, Any]] = [
        {"name": name, "state": "absent"} for name in _component_table.select_former_runtime(kinds, present)
    ]
    for component in _component_table.iter_components():
        if component.role:
            continue
        if component.name in wanted:
            definition = {
                "name": component.name,
                "unit_template": templates.get(component.name, f"{component.name}.service.j2"),
                "user": component.user,
                "ready": {"url": component.metrics, "timeout": timeout},
                **_build_inputs(component, templates=templates, server=server),
            }
            definitions.append(definition)
        elif component.name in present:
            definitions.append({"name": component.name, "state": "absent"})
    return definitions


def _build_inputs(component: ComponentRow, *, templates: Mapping[str, str], server: str) -> dict[str, Any]:
    """Return the directories and files of a component, and the other files whose change restarts it."""
    owner = component.user or "root"
    files = {
        name: {"template": templates.get(f"{component.name}.{name}", f"{component.name}.{name}.j2")}
        for name in component.files
    }
    if component.identity:
        kubeconfig = build_kubeconfig(server, user=component.name, directory=component.directory)
        files["kubeconfig"] = {"content": json.dumps(kubeconfig, indent=2)}
    entries = [
        {"path": f"{component.directory}/{name}", "mode": "0600", "owner": owner, **source}
        for name, source in files.items()
    ]
    if component.script:
        script = (ROLES / "node/files" / component.script).read_text(encoding="utf-8")
        entries.append({"path": _component_table.SCRIPT_DIRECTORY + component.script, "content": script})
    return {
        "directories": [{"path": component.directory, "mode": "0700", "owner": owner}] if files else [],
        "files": entries,
        "watch": [CA] if component.identity else [],
    }


def build_kubeconfig(server: str, *, user: str, directory: str, authority: str = CA) -> dict[str, Any]:
    """Build a kubeconfig that refers to certificate files. It holds no secrets, and clients load renewed files."""
    return {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "default", "cluster": {"server": server, "certificate-authority": authority}}],
        "users": [
            {
                "name": user,
                "user": {"client-certificate": f"{directory}/client.crt", "client-key": f"{directory}/client.key"},
            }
        ],
        "contexts": [{"name": "default", "context": {"cluster": "default", "user": user}}],
        "current-context": "default",
    }


def with_certificates(table: Mapping[str, list[Any]], *, node: str) -> dict[str, list[Any]]:
    """Add the certificates of standalone components to those of the role pki, which are listed by the kind of host."""
    certificates_by_kind = dict(table)
    for component, identity in _component_table.list_standalone_identities():
        certificate = {
            "name": component.name,
            "path": component.certificate,
            "authority": "kubernetes",
            "common_name": identity.user(node),
            "organizations": [identity.group],
            "usages": ["client"],
            "owner": component.user or "root",
        }
        for kind in component.kinds:
            certificates_by_kind[kind] = [*certificates_by_kind.get(kind, ()), certificate]
    return certificates_by_kind


def build_rbac_objects(*, of_pools: Collection[str]) -> Iterator[dict[str, Any]]:
    """Yield the roles and bindings for a cluster whose pools have these kinds.

    A component that is turned off keeps its binding, because a run may not reach all nodes.
    """
    # The settings of a pool may turn on any option.
    on_pools = _component_table.list_host_components(
        [*of_pools, *_component_table.list_option_variables()] if of_pools else []
    )
    for component, identity in _component_table.list_standalone_identities():
        groups = [identity.group]
        if component.name in on_pools:
            # All components of a node of a pool have the certificate of its kubelet.
            groups.append("system:nodes")
        common = {"apiVersion": f"{RBAC}/v1", "metadata": {"name": identity.group}}
        rules = [
            {"apiGroups": [group], "resources": list(names), "verbs": ["list", "watch"]}
            for group, names in identity.reads.items()
        ]
        yield {**common, "kind": "ClusterRole", "rules": rules}
        yield {
            **common,
            "kind": "ClusterRoleBinding",
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": identity.group},
            "subjects": [{"apiGroup": RBAC, "kind": "Group", "name": group} for group in groups],
        }


def list_rbac_objects(topology: Topology) -> list[dict[str, Any]]:
    of_pools = ["node", *topology["network"]["node_kinds"]] if topology["pools"] else []
    return list(build_rbac_objects(of_pools=of_pools))
