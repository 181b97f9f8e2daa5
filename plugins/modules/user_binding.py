#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: user_binding
short_description: Internal. Bind a ClusterRole to a user, or delete the bindings of this user
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Fails if the role or the namespace does not exist. Kubernetes would accept a binding of a missing role, and grant nothing.
  - A binding has the name C(quorate:USER). One with another role is replaced.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._attributes.action
  - quorate.kubernetes._api
  - quorate.kubernetes._internal
options:
  namespace:
    description:
      - Namespace of the binding, or V(*) for the whole cluster.
    type: str
    default: ""
  role:
    description:
      - Name of the ClusterRole.
    type: str
    default: ""
  state:
    description:
      - V(absent) deletes the bindings that this module has made for the user, in all namespaces.
    type: str
    choices: [present, absent]
    default: present
  user:
    description:
      - Name of the user.
    type: str
    required: true
"""

EXAMPLES = r"""
"""

import difflib
from collections.abc import Mapping
from typing import Any

from ..module_utils import _diff, _module
from ..module_utils._kubernetes import _client

ARGUMENT_SPEC: dict[str, dict[str, Any]] = {
    **_client.API_OPTIONS,
    "namespace": {"type": "str", "default": ""},
    "role": {"type": "str", "default": ""},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "user": {"type": "str", "required": True},
}

GROUP = "rbac.authorization.k8s.io"
ROLES = _client.Resource(f"/apis/{GROUP}/v1", "clusterroles", namespaced=False)
BINDINGS = _client.Resource(f"/apis/{GROUP}/v1", "rolebindings", namespaced=True)
CLUSTER_BINDINGS = _client.Resource(f"/apis/{GROUP}/v1", "clusterrolebindings", namespaced=False)
ALL_NAMESPACES = "*"


class BindingError(Exception):
    """The user cannot get the role."""


class UserBindings:
    """The bindings that the collection has for one user."""

    def __init__(self, client: _client.Client, user: str, *, apply: bool) -> None:
        self._client = client
        self._name = f"quorate:{user}"
        self._subjects = [{"apiGroup": GROUP, "kind": "User", "name": user}]
        self._apply = apply

    def bind(self, role: str, *, namespace: str) -> list[str]:
        """Return the steps that give the user a role. An empty namespace is the whole cluster."""
        self._require(ROLES, role, variable="pki_user_role")
        if namespace:
            self._require(_client.NAMESPACES, namespace, variable="pki_user_namespace")
        resource = BINDINGS if namespace else CLUSTER_BINDINGS
        live = self._client.get(resource.path(name=self._name, namespace=namespace))
        if live and live.get("subjects") != self._subjects:
            raise BindingError(f"{self._describe(namespace)} exists for other subjects. Choose another pki_user.")
        if live and live["roleRef"]["name"] == role:
            return []
        # The role of a binding cannot change.
        steps = [self._delete(live)] if live else []
        binding = {
            "metadata": {"name": self._name},
            "roleRef": {"apiGroup": GROUP, "kind": "ClusterRole", "name": role},
            "subjects": self._subjects,
        }
        if self._apply:
            self._client.request("POST", resource.path(namespace=namespace), body=binding)
        return [*steps, f"create {self._describe(namespace)} for the role {role}"]

    def delete_all(self) -> list[str]:
        """Return the steps that delete the bindings of the user."""
        query = _client.select_by_field("metadata.name", self._name)
        bindings = self._client.list_objects(BINDINGS.path(), query=query)
        bindings += self._client.list_objects(CLUSTER_BINDINGS.path(), query=query)
        return [self._delete(live) for live in bindings if live.get("subjects") == self._subjects]

    def _require(self, resource: _client.Resource, name: str, *, variable: str) -> None:
        if self._client.get(resource.path(name=name)):
            return
        names = [live["metadata"]["name"] for live in self._client.list_objects(resource.path())]
        similar = difflib.get_close_matches(name, names)
        hint = f"Did you mean {' or '.join(similar)}?" if similar else f"'kubectl get {resource.plural}' lists them."
        raise BindingError(f"{variable} is {name}, but the cluster has none of this name. {hint}")

    def _delete(self, live: Mapping[str, Any]) -> str:
        namespace = live["metadata"].get("namespace", "")
        resource = BINDINGS if namespace else CLUSTER_BINDINGS
        if self._apply:
            self._client.delete(resource.path(name=self._name, namespace=namespace), uid=live["metadata"]["uid"])
        return f"delete {self._describe(namespace)}"

    def _describe(self, namespace: str) -> str:
        return f"the RoleBinding {namespace}/{self._name}" if namespace else f"the ClusterRoleBinding {self._name}"


def main() -> None:
    module = _module.HostModule(
        argument_spec=ARGUMENT_SPEC, supports_check_mode=True, required_if=[("state", "present", ("role", "namespace"))]
    )
    params = module.params
    with module.failing_on(_client.KubernetesError, BindingError):
        bindings = UserBindings(_client.build_module_client(params), params["user"], apply=not module.check_mode)
        if params["state"] == "absent":
            plan = bindings.delete_all()
        elif not params["namespace"]:
            raise BindingError(f"namespace is empty. For the whole cluster, write {ALL_NAMESPACES}.")
        else:
            namespace = "" if params["namespace"] == ALL_NAMESPACES else params["namespace"]
            plan = bindings.bind(params["role"], namespace=namespace)
    module.exit_json(changed=bool(plan), plan=plan, diff=_diff.format_plan(plan))


if __name__ == "__main__":
    main()
