# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: finds the resources that RBAC lets a ServiceAccount use. That tells the operators."""

from __future__ import annotations

import collections
import itertools

from ....module_utils._protobuf import read_field, read_repeated_field
from ._model import StoredObject, read_text, read_texts

RESOURCES = ("clusterrolebindings", "clusterroles", "rolebindings", "roles")

_RULES, _RULE_GROUPS, _RULE_RESOURCES = 2, 2, 3
_SUBJECTS, _SUBJECT_KIND, _SUBJECT_NAME, _SUBJECT_NAMESPACE = 2, 1, 3, 4
_ROLE, _ROLE_KIND, _ROLE_NAME = 3, 2, 3


class AccessRules:
    """The roles and bindings of a snapshot. It ignores verbs and namespaces, so it finds too much rather than too little."""

    def __init__(self) -> None:
        self._resources_by_role: dict[str, set[str]] = collections.defaultdict(set)
        self._roles_by_subject: dict[str, set[str]] = collections.defaultdict(set)

    def add(self, stored: StoredObject) -> None:
        if stored.resource.endswith("bindings"):
            self._add_binding(stored)
            return
        for rule in read_repeated_field(stored.message, _RULES):
            pairs = itertools.product(read_texts(rule, _RULE_GROUPS), read_texts(rule, _RULE_RESOURCES))
            self._resources_by_role[stored.key].update(f"{group}/{resource}" for group, resource in pairs)

    def _add_binding(self, binding: StoredObject) -> None:
        reference = read_field(binding.message, _ROLE)
        role = read_text(reference, _ROLE_NAME)
        if read_text(reference, _ROLE_KIND) == "Role":
            role = f"{binding.namespace}/{role}"
        for subject in read_repeated_field(binding.message, _SUBJECTS):
            name = read_text(subject, _SUBJECT_NAME)
            if read_text(subject, _SUBJECT_KIND) == "ServiceAccount":
                name = f"system:serviceaccount:{read_text(subject, _SUBJECT_NAMESPACE) or binding.namespace}:{name}"
            self._roles_by_subject[name].add(role)

    def allows(self, account: str, resource: str) -> bool:
        """Return whether the ServiceAccount NAMESPACE/NAME may use the resource GROUP/PLURAL."""
        namespace, _slash, name = account.partition("/")
        group, _slash, plural = resource.partition("/")
        patterns = {resource, f"{group}/*", f"*/{plural}", "*/*"}
        subjects = (
            f"system:serviceaccount:{namespace}:{name}",
            f"system:serviceaccounts:{namespace}",
            "system:serviceaccounts",
            "system:authenticated",
        )
        roles = (role for subject in subjects for role in self._roles_by_subject.get(subject, ()))
        return any(not patterns.isdisjoint(self._resources_by_role.get(role, ())) for role in roles)
