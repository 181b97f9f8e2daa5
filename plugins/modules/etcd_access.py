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

from ..module_utils import _module
from ..module_utils._etcd import _access_plan, _client, _model
from ..module_utils._host import _host

MAX_PROCESSES = 8
"""How many etcdctl processes run at the same time."""

_PERMISSIONS_SPEC: dict[str, Any] = {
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
        "options": {"name": {"type": "str", "required": True}, "permissions": _PERMISSIONS_SPEC},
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
        self._client = _client.EtcdClient(_client.EtcdConnection.from_params(params))
        self.wanted = _access_plan.parse_options(params)
        if check_mode and not self._client.is_reachable():
            # There is no cluster yet, so everything will be created.
            self.current = _access_plan.AccessControl(roles={}, users={}, enabled=False)
            self.steps = _access_plan.plan_access(self.wanted, self.current, own_user="root")
            return
        self.current = self._observe()
        self.steps = _access_plan.plan_access(self.wanted, self.current, own_user=self._read_own_user())

    def _observe(self) -> _access_plan.AccessControl:
        """Read the roles and users that the task names. All users are read if authentication is to be enabled."""
        endpoints = [self._client.find_quorum_endpoint()]

        def query(*arguments: str) -> str:
            return self._client.run_etcdctl(arguments, endpoints=endpoints)

        role_names = _model.parse_names(query("role", "list"), "roles")
        user_names = _model.parse_names(query("user", "list"), "users")
        if not self._params["enabled"]:
            user_names = [name for name in user_names if name in self.wanted.users or name in self.wanted.absent]

        # There can be one user for each node, and each query needs a process.
        with ThreadPoolExecutor(max_workers=MAX_PROCESSES) as pool:
            answers = list(pool.map(lambda name: query("user", "get", name), user_names))

        roles = {}
        for name in role_names:
            if name in self.wanted.roles:
                roles[name] = _model.parse_permissions(query("role", "get", name))
        users = {}
        for name, answer in zip(user_names, answers):
            users[name] = frozenset(_model.parse_names(answer, "roles"))
        enabled = _model.parse_flag(query("auth", "status"), "enabled")
        return _access_plan.AccessControl(roles=roles, users=users, enabled=enabled)

    def _read_own_user(self) -> str:
        """Read which etcd user this module authenticates as: the common name of its client certificate."""
        arguments = ["x509", "-noout", "-subject", "-nameopt", "multiline", "-in", self._params["certificate"]]
        subject = _host.run([self._params["openssl"], *arguments]).out
        return _access_plan.parse_common_name(subject)

    def build_diff(self) -> dict[str, Any]:
        wanted = self.wanted.to_dict()
        after = self.current.to_dict()
        for name in self.wanted.absent:
            after["users"].pop(name, None)
        after["users"].update(wanted["users"])
        after["roles"].update(wanted["roles"])
        if wanted["enabled"] is not None:
            after["enabled"] = wanted["enabled"]
        return {"before": self.current.to_dict(), "after": after}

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
    module.exit_json(changed=bool(access.steps), plan=[str(step) for step in access.steps], diff=access.build_diff())


if __name__ == "__main__":
    main()
