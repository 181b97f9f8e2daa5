# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: says whose defaults an expression of a user sees.

As in any task of Ansible, these are the defaults of the role that reads it, and of the roles that this one loads.
"""

from __future__ import annotations

import functools
import re
from collections.abc import Collection

from . import _references, _role_files, _templates

# Roles read these variables only from the topology.
IN_TOPOLOGY = re.compile(
    r"cluster_\w+|node_(address|address_ipv6|ignores_network_policy|name|labels|taints|zone|region|metrics|logs)"
)

NODE = ("workers", "node", "container_runtime", "load_balancer", "monitoring", "log_shipper", "flannel")
"""The roles that define the components of a node."""

ETCD_OPTIONS = ("etcd", "node", "monitoring", "log_shipper")
"""The roles that define the optional components of a host that only runs etcd."""


def list_for_setting(name: str, *, groups: Collection[str]) -> tuple[str, ...]:
    """Return the roles whose defaults the value of a variable sees, on a host of these groups."""
    # All roles read the passphrases.
    if IN_TOPOLOGY.fullmatch(name) or "passphrase" in name:
        return ()
    role = _role_files.find_role(name)
    is_only_etcd = {"masters", "workers"}.isdisjoint(groups) and not {"etcd", "etcd_spares"}.isdisjoint(groups)
    roles, definition = (ETCD_OPTIONS, "__etcd_options_definition") if is_only_etcd else (NODE, "__workers_definition")
    if role in roles and role != "etcd" and name in _list_words_of_definition(definition, roles):
        return roles
    return (role,) if role else ()


@functools.cache
def _list_words_of_definition(definition: str, roles: tuple[str, ...]) -> set[str]:
    paths = [path for role in roles for path in _templates.ROLES.glob(f"{role}/templates/*")]
    texts = [f"{{{{ {definition} }}}}", *(path.read_text("utf-8") for path in paths)]
    variables = {name: value for role in roles for name, value in _role_files.load_variables(role).items()}
    return set(_references.count_words(texts, variables))
