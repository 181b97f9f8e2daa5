# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the proposed inventory takes from the inventory of the run."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorate.kubernetes.plugins.plugin_utils._adoption._survey import (
    _answer,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._inventory import (
    _variables,
)
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._plain import plain
from ansible_collections.quorate.kubernetes.plugins.plugin_utils._settings import _expressions

KEPT = (
    *("adopt_accept_downtime", "artifacts_bundle", "artifacts_directory", "artifacts_images", "artifacts_source"),
    *("cluster_accept_unsupported", "cluster_allow_even_etcd", "cluster_pod_network", "cluster_versions"),
)
"""Choices that a cluster does not show. Where it does, the cluster wins."""

_CONNECTION = re.compile(
    r"ansible_((ssh_)?(host|port|user|private_key_file|timeout|pipelining|host_key_checking)|connection|python_interpreter|remote_tmp"
    r"|become(_method|_user|_exe|_flags)?|ssh_(common_|extra_)?args|ssh_executable|control_path(_dir)?)"
)
_SECRET = re.compile(r"ansible_(\w+_)?(pass|password|passphrase|private_key)")


def connection(variables: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """The connection variables that can be copied, and the names of the others. An expression may lead to a secret, so it is not evaluated."""
    names = [name for name in variables if _CONNECTION.fullmatch(name) or _SECRET.fullmatch(name)]
    literal = {name: plain(variables[name]) for name in names if _CONNECTION.fullmatch(name) and _expressions.is_plain(variables[name])}
    copied = {name: value for name, value in literal.items() if _answer.without_secrets(value) == value and "sshpass" not in str(value)}
    return json.loads(json.dumps(copied)), [name for name in names if name not in copied]


def value(variables: Mapping[str, Any], name: str) -> Any:
    """A variable of the collection with its type, or its default. Raises C(VariableError)."""
    known, given = _expressions.known(), plain(variables.get(name))
    if given is None or known.means_default(name, given):
        return known.default(name)
    try:
        return json.loads(json.dumps(_variables.coerce(given, spec=known.specs[name])))
    except _variables.VariableError as error:
        raise _variables.VariableError(f"{name}{error}. Correct it.") from None


def choices(variables: Mapping[str, Any]) -> dict[str, Any]:
    return {name: found for name in KEPT if (found := value(variables, name)) != _expressions.known().default(name)}
