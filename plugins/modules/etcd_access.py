#!/usr/bin/python
# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_access
short_description: Manage users, roles and authentication of etcd
version_added: 1.0.0
author: quorate.kubernetes contributors (@quorate)
description:
  - Creates etcd users and roles, and enables authentication.
  - Users have no password. etcd identifies a client by the common name of its certificate.
  - Without authentication, every client with a certificate of etcd's CA can read and write all keys, Secrets included.
  - The module works before and after authentication is enabled. It refuses to enable it if this host would then lose its access.
  - Roles and users that the task does not name are not changed.
extends_documentation_fragment:
  - quorate.kubernetes._attributes
  - quorate.kubernetes._etcd
options:
  enabled:
    description:
      - Whether etcd enforces the permissions. Not changed if omitted.
    type: bool
  openssl:
    description:
      - Path of the C(openssl) binary on the host. The module reads the common name of O(certificate) with it.
    type: path
    default: openssl
  roles:
    description:
      - Roles, each with all its permissions.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - Name of the role. The role C(root) always exists and has all permissions.
        type: str
        required: true
      permissions:
        description:
          - What the role may do.
        type: list
        elements: dict
        default: []
        suboptions:
          access:
            description:
              - Kind of access.
            type: str
            choices: [read, write, readwrite]
            default: readwrite
          key:
            description:
              - A single key.
            type: str
          prefix:
            description:
              - All keys with this prefix.
            type: str
  users:
    description:
      - Users, each with all its roles.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description:
          - Name of the user, and common name of its certificate.
        type: str
        required: true
      roles:
        description:
          - Names of its roles.
        type: list
        elements: str
        default: []
      state:
        description:
          - With V(absent), the user is deleted, and its certificate no longer grants any access.
        type: str
        choices: [present, absent]
        default: present
"""

EXAMPLES = r"""
- name: Limit flannel to its own keys
  quorate.kubernetes.etcd_access:
    roles:
      - name: flannel
        permissions:
          - prefix: /coreos.com/network/
    users:
      - {name: root, roles: [root]}
      - {name: kube-apiserver, roles: [root]}
      - {name: flannel, roles: [flannel]}
    enabled: true

- name: Revoke the access of a node
  quorate.kubernetes.etcd_access:
    users:
      - {name: flannel-w1, state: absent}
"""

RETURN = r"""
plan:
  description: What was done, or would be in check mode.
  returned: always
  type: list
  elements: str
"""

from concurrent.futures import ThreadPoolExecutor
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.module_utils import _module
from ansible_collections.quorate.kubernetes.plugins.module_utils._etcd import _access_plan, _client, _model
from ansible_collections.quorate.kubernetes.plugins.module_utils._host import _host

PROCESSES = 8
"""How many etcdctl processes run at the same time."""

_PERMISSION: dict[str, Any] = {
    "type": "list",
    "elements": "dict",
    "default": [],
    "options": {
        "access": {"type": "str", "choices": ["read", "write", "readwrite"], "default": "readwrite"},
        "key": {"type": "str", "no_log": False},
        "prefix": {"type": "str"},
    },
    "mutually_exclusive": [("key", "prefix")],
    "required_one_of": [("key", "prefix")],
}
ARGUMENT_SPEC: dict[str, Any] = {
    **_client.ETCD_ARGUMENTS,
    "enabled": {"type": "bool"},
    "openssl": {"type": "path", "default": "openssl"},
    "roles": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {"name": {"type": "str", "required": True}, "permissions": _PERMISSION},
    },
    "users": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "roles": {"type": "list", "elements": "str", "default": []},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
        },
    },
}


class EtcdAccess:
    """Users and roles of an etcd cluster."""

    def __init__(self, params: dict[str, Any], *, check_mode: bool) -> None:
        self._params = params
        self._client = _client.EtcdClient(_client.Connection.of(params))
        self.wanted = _access_plan.parse(params)
        if check_mode and not self._client.reachable():
            # There is no cluster yet, so everything will be created.
            self.current = _access_plan.Access(roles={}, users={}, enabled=False)
            self.steps = _access_plan.plan(self.wanted, self.current, own_user="root")
            return
        self.current = self._observe()
        self.steps = _access_plan.plan(self.wanted, self.current, own_user=self._own_user())

    def _observe(self) -> _access_plan.Access:
        """Read the roles and users that the task names. All users are read if authentication is to be enabled."""
        endpoints = [self._client.quorum_endpoint()]

        def ask(*arguments: str) -> str:
            return self._client.control(arguments, endpoints=endpoints)

        roles, users = (_model.parse_names(ask(kind, "list"), f"{kind}s") for kind in ("role", "user"))
        asked = [name for name in users if name in {*self.wanted.users, *self.wanted.absent} or self._params["enabled"]]
        # There can be one user for each node, and each query needs a process.
        with ThreadPoolExecutor(max_workers=PROCESSES) as pool:
            answers = list(pool.map(lambda name: ask("user", "get", name), asked))
        return _access_plan.Access(
            roles={
                name: _model.parse_permissions(ask("role", "get", name)) for name in roles if name in self.wanted.roles
            },
            users={name: frozenset(_model.parse_names(answer, "roles")) for name, answer in zip(asked, answers)},
            enabled=_model.parse_flag(ask("auth", "status"), "enabled"),
        )

    def _own_user(self) -> str:
        """The user that this module is for etcd: the common name of its client certificate."""
        arguments = ["x509", "-noout", "-subject", "-nameopt", "multiline", "-in", self._params["certificate"]]
        return _access_plan.common_name(_host.run([self._params["openssl"], *arguments]).out)

    def diff(self) -> dict[str, Any]:
        after = {**self.current.as_data()}
        wanted = self.wanted.as_data()
        kept = {name: roles for name, roles in after["users"].items() if name not in self.wanted.absent}
        after["roles"], after["users"] = {**after["roles"], **wanted["roles"]}, {**kept, **wanted["users"]}
        after["enabled"] = after["enabled"] if wanted["enabled"] is None else wanted["enabled"]
        return {"before": self.current.as_data(), "after": after}

    def apply(self) -> None:
        for step in self.steps:
            self._client.retry(step.arguments, timeout=_client.COMMAND_SECONDS)


def main() -> None:
    module = _module.HostModule(argument_spec=ARGUMENT_SPEC, supports_check_mode=True)
    with module.failing_on(
        _model.EtcdError, _access_plan.AccessError, _host.HostError, prefix="Setting etcd users and roles failed"
    ):
        access = EtcdAccess(module.params, check_mode=module.check_mode)
        if not module.check_mode:
            access.apply()
    module.exit_json(changed=bool(access.steps), plan=[str(step) for step in access.steps], diff=access.diff())


if __name__ == "__main__":
    main()
