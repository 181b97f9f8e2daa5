# Copyright: (c) 2026, quorate.kubernetes contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Private to quorate.kubernetes: what the proposed inventory takes from the inventory of the run."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

from ...._common._plain import to_plain
from ...._settings._values import _value_reader
from ...._settings._variables import _expressions
from . import _answer

CHOICE_VARIABLES = (
    "adopt_accept_downtime",
    "artifacts_bundle",
    "artifacts_directory",
    "artifacts_images",
    "artifacts_source",
    "cluster_accept_unsupported",
    "cluster_allow_even_etcd",
    "cluster_pod_network",
    "cluster_versions",
)
"""Choices that a cluster does not show. Where it does, the cluster wins."""

_CONNECTION_VARIABLE = re.compile(
    r"ansible_((ssh_)?(host|port|user|private_key_file|timeout|pipelining|host_key_checking)"
    r"|connection|python_interpreter|remote_tmp"
    r"|become(_method|_user|_exe|_flags)?|ssh_(common_|extra_)?args|ssh_executable|control_path(_dir)?)"
)
_SECRET_VARIABLE = re.compile(r"ansible_(\w+_)?(pass|password|passphrase|private_key)")


def split_connection_variables(variables: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Return the connection variables that can be copied, and the names of those that cannot."""
    copied = {}
    left_out = []
    for name in variables:
        is_connection = _CONNECTION_VARIABLE.fullmatch(name)
        if is_connection and _is_safe_to_copy(variables[name]):
            copied[name] = to_plain(variables[name])
        elif is_connection or _SECRET_VARIABLE.fullmatch(name):
            left_out.append(name)
    return json.loads(json.dumps(copied)), left_out


def _is_safe_to_copy(raw_value: Any) -> bool:
    # An expression may lead to a secret, so it is not evaluated.
    if not _expressions.is_plain(raw_value):
        return False
    value = to_plain(raw_value)
    return _answer.redact_secrets(value) == value and "sshpass" not in str(value)


def read_variable(variables: Mapping[str, Any], name: str) -> Any:
    """Return a variable of the collection with its declared type, or its default. An invalid value raises an error."""
    known = _expressions.load_declared_variables()
    value = to_plain(variables.get(name))
    if value is None or known.means_default(name, value):
        return known.get_default(name)
    typed_value = _value_reader.read(value, known.get_type(name), place=name)
    return json.loads(json.dumps(typed_value))


def read_choices(variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return those of C(CHOICE_VARIABLES) that differ from their defaults."""
    choices = {}
    for name in CHOICE_VARIABLES:
        value = read_variable(variables, name)
        if value != _expressions.load_declared_variables().get_default(name):
            choices[name] = value
    return choices
